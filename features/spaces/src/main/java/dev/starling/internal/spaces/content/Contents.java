package dev.starling.internal.spaces.content;

import dev.starling.core.Bytes;
import dev.starling.internal.documents.sync.CommitLog;
import dev.starling.internal.spaces.acts.Position;
import dev.starling.internal.spaces.acts.Roster;
import dev.starling.internal.spaces.feeds.Feed;
import dev.starling.internal.spaces.feeds.Feeds;
import dev.starling.internal.spaces.keys.Seal;
import dev.starling.internal.spaces.sync.Replica;
import dev.starling.internal.spaces.sync.Signal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Sorts a replica's commits and snapshots by document, and tracks which of them are valid. It keeps no plain text, and decrypts a commit again
 * when a document needs it. This class is not thread-safe.
 */
public final class Contents {
    /** Commits of one seat that have just become withdrawn, or have arrived as such. */
    public record Withdrawal(Bytes seat, int commits, SortedSet<String> documents) {}

    /** One open document's place in its commits. */
    public final class Cursor {
        private final String document;
        private long seen;
        private int generation = -1;

        private Cursor(String document) {
            this.document = document;
        }

        /** Returns the commits since the last call without this run's own, or all commits if some have changed their validity. */
        public CommitLog.Batch readNew() {
            Log log = logs.getOrDefault(document, NO_COMMITS);
            if (generation != log.generation) {
                return readAll();
            }
            int first = log.parts.size();
            while (first > 0 && log.parts.get(first - 1).sequence() > seen) {
                first--;
            }
            List<Part> added = log.parts.subList(first, log.parts.size()).stream()
                    .filter(part -> !part.isValid() || !own.isOwn(part.reader().feed))
                    .toList();
            seen = sequence;
            return new CommitLog.Batch(Part.decrypt(added), /* isHistory= */ false);
        }

        public CommitLog.Batch readAll() {
            Log log = logs.getOrDefault(document, NO_COMMITS);
            generation = log.generation;
            seen = sequence;
            return new CommitLog.Batch(Part.decrypt(log.parts), /* isHistory= */ true);
        }
    }

    private static final class Log {
        final List<Part> parts = new ArrayList<>(1);
        int generation;
    }

    private static final Log NO_COMMITS = new Log();

    private final Replica replica;
    private final Feeds feeds;
    private final OwnFeeds own;
    private final SortedMap<String, Log> logs = new TreeMap<>();
    /** By client id. */
    private final Map<Long, FeedReader> readers = new HashMap<>();

    /** By the id of the feed. */
    private final Map<Bytes, FeedReader> snapshots = new LinkedHashMap<>();

    private final Set<String> changed = new LinkedHashSet<>();
    private final List<Withdrawal> withdrawals = new ArrayList<>();
    private @Nullable Roster roster;
    private long prunings;
    private long resets;
    private long sequence;
    private long invalidations;

    public Contents(Replica replica, OwnFeeds own) {
        this.replica = replica;
        this.own = own;
        feeds = replica.feeds();
    }

    public Cursor open(String document) {
        return new Cursor(document);
    }

    /** Returns the names of the documents that have a valid commit or a snapshot. */
    public List<String> documents() {
        return logs.entrySet().stream()
                .filter(log -> log.getValue().parts.stream().anyMatch(Part::isValid))
                .map(Map.Entry::getKey)
                .toList();
    }

    /** Returns the seat that writes under a client id. */
    public Optional<Bytes> seatOf(long client) {
        return Optional.ofNullable(readers.get(client))
                .map(reader -> reader.feed.header().seat());
    }

    /** Returns the plain text of a signal, if this device has its key. */
    public Optional<Change> open(Signal signal) {
        return replica.keyring()
                .key(signal.key())
                .flatMap(key -> new Seal(key, signal.series()).open(0, signal.sealed(), 0))
                .flatMap(Change::decode);
    }

    /** Returns the documents that have changed since the last call. */
    public List<String> takeChanged() {
        List<String> all = List.copyOf(changed);
        changed.clear();
        return all;
    }

    public List<Withdrawal> takeWithdrawals() {
        List<Withdrawal> all = List.copyOf(withdrawals);
        withdrawals.clear();
        return all;
    }

    /** Returns a copy of each document's parts. */
    SortedMap<String, List<Part>> parts() {
        SortedMap<String, List<Part>> copy = new TreeMap<>();
        logs.forEach((name, log) -> copy.put(name, List.copyOf(log.parts)));
        return copy;
    }

    Collection<FeedReader> readers() {
        return readers.values();
    }

    /** Returns the number of the latest part. */
    long sequence() {
        return sequence;
    }

    /** Returns a number that grows whenever parts disappear or change their validity. */
    long invalidations() {
        return invalidations;
    }

    /** Returns whether this device has the keys of all snapshots in effect. */
    boolean hasReadSnapshots() {
        return snapshots.values().stream().allMatch(reader -> reader.read == reader.valid);
    }

    /** Reads what the replica has gained. */
    public void update() {
        boolean loading = roster == null;
        Collection<Feed> updated = replica.takeGrown();
        if (roster != replica.roster() || prunings != feeds.prunings()) {
            roster = replica.roster();
            if (prunings != feeds.prunings()) {
                prunings = feeds.prunings();
                prune();
            }
            readSnapshots();
            updated = feeds.all();
        }
        for (Feed feed : updated) {
            if (!feed.header().isSnapshot()) {
                update(Feed.clientOf(feed.id()));
            }
        }
        if (loading) {
            // Withdrawals that are loaded from the store were reported when they arrived.
            withdrawals.clear();
        }
    }

    /** Forgets what compactions have replaced. An open document keeps its state, and merges the snapshots into it. */
    private void prune() {
        invalidations++;
        if (resets != feeds.resets()) {
            resets = feeds.resets();
            readers.clear();
            snapshots.clear();
            logs.values().forEach(log -> log.parts.clear());
            rebuild(logs.keySet());
        }
        snapshots.keySet().retainAll(feeds.compactions().snapshots().keySet());
        for (Log log : logs.values()) {
            log.parts.removeIf(part -> part.isSnapshot()
                    ? !snapshots.containsKey(part.reader().feed.id())
                    : part.index() < part.reader().branch.floor());
        }
    }

    private void readSnapshots() {
        for (Map.Entry<Bytes, Position> snapshot :
                feeds.compactions().snapshots().entrySet()) {
            FeedReader known = snapshots.get(snapshot.getKey());
            FeedReader reader = known != null ? known : readerOf(snapshot.getKey(), snapshot.getValue());
            snapshots.put(snapshot.getKey(), reader);
            if (reader.read == reader.valid) {
                continue;
            }
            if (!reader.switchKey(replica.keyring())) {
                // A document that is opened now lacks own commits, whose clocks it must not use again.
                own.restart();
                continue;
            }
            reader.read = reader.valid;
            add(reader, 0);
            reader.release();
            if (known != null) {
                // The commits above the floors have been dropped for lack of this snapshot.
                rebuild(reader.documents);
            }
        }
    }

    private FeedReader readerOf(Bytes snapshot, Position end) {
        Feed feed = feeds.find(snapshot).orElseThrow();
        FeedReader reader = new FeedReader(
                feed,
                feed.branches().stream()
                        .filter(branch -> branch.contains(end))
                        .findFirst()
                        .orElseThrow());
        reader.valid = end.length();
        return reader;
    }

    private void update(long client) {
        Feed feed = ownerOf(client);
        Feed.Validity validity = validityOf(feed);
        FeedReader reader = readers.get(client);
        if (reader == null || reader.branch != validity.branch()) {
            if (reader != null) {
                discard(reader, validity);
            }
            reader = new FeedReader(feed, validity.branch());
            readers.put(client, reader);
        }
        int wereValid = Math.min(reader.valid, reader.read);
        if (wereValid != Math.min(validity.length(), reader.read)) {
            invalidate(reader, wereValid - validity.length());
        }
        reader.valid = validity.length();
        reader.skipToFloor();
        int firstUnreported = Math.max(reader.read, reader.valid);
        for (; reader.read < reader.branch.length() && reader.switchKey(replica.keyring()); reader.read++) {
            add(reader, reader.read);
        }
        reader.release();
        report(reader, reader.read - firstUnreported);
    }

    private Feed ownerOf(long client) {
        List<Feed> rivals = feeds.withClient(client);
        return rivals.size() == 1
                ? rivals.getFirst()
                : rivals.stream()
                        .min(Comparator.comparing(
                                        (Feed feed) -> validityOf(feed).length() == 0)
                                .thenComparing(Feed::id))
                        .orElseThrow();
    }

    private Feed.Validity validityOf(Feed feed) {
        return feeds.validity(feed, replica.roster());
    }

    private void discard(FeedReader reader, Feed.Validity successor) {
        int staying = reader.branch.contains(successor.branch().at(successor.length())) ? successor.length() : 0;
        invalidate(reader, Math.min(reader.valid, reader.read) - staying);
        reader.documents.forEach(name -> logOf(name).parts.removeIf(part -> part.reader() == reader));
    }

    private void invalidate(FeedReader reader, int withdrawn) {
        rebuild(reader.documents);
        report(reader, withdrawn);
    }

    private void rebuild(Set<String> documents) {
        // A rebuilt document might not be able to apply all own commits, and would then use their clocks again.
        own.restart();
        invalidations++;
        documents.forEach(name -> logOf(name).generation++);
        changed.addAll(documents);
    }

    private void report(FeedReader reader, int withdrawn) {
        if (withdrawn > 0) {
            withdrawals.add(new Withdrawal(reader.feed.header().seat(), withdrawn, new TreeSet<>(reader.documents)));
        }
    }

    private Log logOf(String document) {
        return logs.computeIfAbsent(document, any -> new Log());
    }

    private void add(FeedReader reader, int index) {
        Part part = reader.seal == null ? null : new Part(reader, index, reader.seal, ++sequence);
        Change change = part == null ? null : part.open().orElse(null);
        if (part == null || change == null) {
            replica.countDropped();
        } else {
            logOf(change.document()).parts.add(part);
            reader.documents.add(change.document());
            changed.add(change.document());
        }
    }
}
