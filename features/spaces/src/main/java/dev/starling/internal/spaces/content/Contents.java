package dev.starling.internal.spaces.content;

import dev.starling.core.Bytes;
import dev.starling.internal.documents.sync.AuthoredUpdates.Update;
import dev.starling.internal.documents.sync.CommitLog;
import dev.starling.internal.spaces.acts.Roster;
import dev.starling.internal.spaces.feeds.Branch;
import dev.starling.internal.spaces.feeds.CommitHeader;
import dev.starling.internal.spaces.feeds.Feed;
import dev.starling.internal.spaces.keys.Seal;
import dev.starling.internal.spaces.sync.Replica;
import dev.starling.internal.spaces.sync.Signal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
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
 * Sorts a replica's commits by document, and tracks which of them are valid. It keeps no plain text, and decrypts a commit again when a
 * document needs it. This class is not thread-safe.
 */
public final class Contents {
    /** Commits of one seat that have just become withdrawn, or have arrived as such. */
    public record Withdrawal(Bytes seat, int commits, SortedSet<String> documents) {}

    /** One open document's place in its commits. */
    public final class Cursor {
        private final String document;
        private int next;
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
            List<Commit> added = log.commits.subList(next, log.commits.size()).stream()
                    .filter(commit -> !commit.isValid() || !own.isOwn(commit.reader.feed))
                    .toList();
            next = log.commits.size();
            return new CommitLog.Batch(decrypt(added), /* isHistory= */ false);
        }

        public CommitLog.Batch readAll() {

            Log log = logs.getOrDefault(document, NO_COMMITS);
            generation = log.generation;
            next = log.commits.size();
            return new CommitLog.Batch(decrypt(log.commits), /* isHistory= */ true);
        }
    }

    private static final class Log {
        final List<Commit> commits = new ArrayList<>(1);
        int generation;
    }

    private static final class Reader {
        final Feed feed;
        final Branch branch;
        final SortedSet<String> documents = new TreeSet<>();
        int read;
        int valid;

        @Nullable
        Seal seal;

        Reader(Feed feed, Branch branch) {
            this.feed = feed;
            this.branch = branch;
        }
    }

    private record Commit(Reader reader, int index, Seal seal) {
        boolean isValid() {
            return index < reader.valid;
        }

        Optional<Change> open() {
            Bytes sealed = reader.branch.commit(index);
            return CommitHeader.of(sealed).flatMap(header -> seal.open(index, sealed, header.length()))
                    .flatMap(Change::decode);
        }
    }

    private static final Log NO_COMMITS = new Log();

    private final Replica replica;
    private final OwnFeeds own;
    private final SortedMap<String, Log> logs = new TreeMap<>();
    /** By client id. */
    private final Map<Long, Reader> readers = new HashMap<>();

    private final Set<String> changed = new LinkedHashSet<>();
    private final List<Withdrawal> withdrawals = new ArrayList<>();
    private @Nullable Roster roster;

    public Contents(Replica replica, OwnFeeds own) {
        this.replica = replica;
        this.own = own;
    }

    public Cursor open(String document) {
        return new Cursor(document);
    }

    /** Returns the names of the documents that have a valid commit. */
    public List<String> documents() {
        return logs.entrySet().stream()
                .filter(log -> log.getValue().commits.stream().anyMatch(Commit::isValid))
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

    /** Reads what the replica has gained. */
    public void update() {
        boolean loading = roster == null;
        Collection<Feed> feeds = replica.takeGrown();
        if (roster != replica.roster()) {
            roster = replica.roster();
            feeds = replica.feeds().all();
        }
        feeds.forEach(feed -> update(Feed.clientOf(feed.id())));
        if (loading) {
            // An earlier run has reported the stored ones.
            withdrawals.clear();
        }
    }

    private void update(long client) {
        Feed feed = ownerOf(client);
        Feed.Validity validity = validityOf(feed);
        Reader reader = readers.get(client);
        if (reader == null || reader.branch != validity.branch()) {
            if (reader != null) {
                discard(reader, validity);
            }
            reader = new Reader(feed, validity.branch());
            readers.put(client, reader);
        }
        int wereValid = Math.min(reader.valid, reader.read);
        if (wereValid != Math.min(validity.length(), reader.read)) {
            invalidate(reader, wereValid - validity.length());
        }
        reader.valid = validity.length();
        int firstUnreported = Math.max(reader.read, reader.valid);
        readCommits(reader);
        report(reader, reader.read - firstUnreported);
    }

    private Feed ownerOf(long client) {
        List<Feed> rivals = replica.feeds().withClient(client);
        return rivals.size() == 1
                ? rivals.getFirst()
                : rivals.stream()
                        .min(Comparator.comparing(
                                        (Feed feed) -> validityOf(feed).length() == 0)
                                .thenComparing(Feed::id))
                        .orElseThrow();
    }

    private Feed.Validity validityOf(Feed feed) {
        return replica.feeds().validity(feed, replica.roster());
    }

    private void discard(Reader reader, Feed.Validity successor) {
        int staying = reader.branch.contains(successor.branch().at(successor.length())) ? successor.length() : 0;
        invalidate(reader, Math.min(reader.valid, reader.read) - staying);
        reader.documents.forEach(name -> logOf(name).commits.removeIf(commit -> commit.reader == reader));
    }

    private void invalidate(Reader reader, int withdrawn) {
        // A rebuilt document might not be able to apply all own commits, and would then use their clocks again.
        own.restart();
        reader.documents.forEach(name -> logOf(name).generation++);
        changed.addAll(reader.documents);
        report(reader, withdrawn);
    }

    private void report(Reader reader, int withdrawn) {
        if (withdrawn > 0) {
            withdrawals.add(new Withdrawal(reader.feed.header().seat(), withdrawn, new TreeSet<>(reader.documents)));
        }
    }

    private Log logOf(String document) {
        return logs.computeIfAbsent(document, any -> new Log());
    }

    /** Reads until the end, or until a commit whose key this device lacks. */
    private void readCommits(Reader reader) {
        for (; reader.read < reader.branch.length() && switchKey(reader); reader.read++) {
            Commit commit =
                    reader.seal == null || reader.branch.commit(reader.read).isEmpty()
                            ? null
                            : new Commit(reader, reader.read, reader.seal);
            Change change = commit == null ? null : commit.open().orElse(null);
            if (commit == null || change == null) {
                replica.countDropped();
            } else {
                logOf(change.document()).commits.add(commit);
                reader.documents.add(change.document());
                changed.add(change.document());
            }
        }
        if (reader.seal != null) {
            reader.seal.release();
        }
    }

    private boolean switchKey(Reader reader) {
        Optional<Bytes> id = CommitHeader.of(reader.branch.commit(reader.read)).flatMap(CommitHeader::key);
        if (id.isEmpty()) {
            return true;
        }
        Optional<Bytes> key = replica.keyring().key(id.get());
        if (key.isPresent()) {
            if (reader.seal != null) {
                reader.seal.release();
            }
            reader.seal = new Seal(key.get(), reader.feed.id());
        }
        return key.isPresent();
    }

    private static List<Update> decrypt(List<Commit> commits) {
        List<Update> updates = new ArrayList<>(commits.size());
        for (Commit commit : commits) {
            updates.add(new Update(
                    Feed.clientOf(commit.reader.feed.id()),
                    commit.open().orElseThrow().content(),
                    !commit.isValid()));
        }
        commits.forEach(commit -> commit.seal.release());
        return updates;
    }
}
