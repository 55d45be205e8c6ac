package dev.starling.internal.spaces.content;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.document.MalformedUpdate.DocumentFull;
import dev.starling.internal.documents.sync.AuthoredUpdates;
import dev.starling.internal.documents.sync.AuthoredUpdates.Update;
import dev.starling.internal.spaces.acts.Body;
import dev.starling.internal.spaces.acts.Position;
import dev.starling.internal.spaces.acts.Roster;
import dev.starling.internal.spaces.feeds.Pin;
import dev.starling.internal.spaces.feeds.Segment;
import dev.starling.internal.spaces.sync.Replica;
import dev.starling.spaces.Role;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;

/**
 * One attempt of an administrator's device to replace commits by snapshots. The driver calls {@link #next} and then runs the result, until
 * that is empty, and finally calls {@link #publish}. Only the results of {@code next}, which do most of the work, need no lock.
 */
public final class Compaction {
    /** With as many covers, the act has less than half of its largest size. */
    private static final int ITEMS_MAX = 7_000;

    /** A document's content, and the files that it refers to. */
    private record State(Bytes content, Set<Pin> pins) {}

    private final Replica replica;
    private final OwnFeeds own;
    private final Contents contents;
    private final boolean discarding;
    private final Bytes epoch;
    private final long invalidations;
    private final long memoryBytesMax;

    private final SortedMap<String, List<Part>> parts;
    private final List<String> remaining = new ArrayList<>();
    /** The length up to which the snapshots contain each feed. */
    private final Map<FeedReader, Integer> ends = new HashMap<>();

    private final SortedMap<String, State> states = new TreeMap<>();
    private boolean blocked;

    /**
     * @param wanted chooses the documents that are worth a snapshot; a feed is covered up to its first commit of another one
     * @param discarding whether the withdrawn commits are removed, so that they can no longer be restored
     */
    Compaction(Replica replica, OwnFeeds own, Contents contents, Predicate<List<Part>> wanted, boolean discarding) {
        this.replica = replica;
        this.own = own;
        this.contents = contents;
        this.discarding = discarding;
        epoch = replica.roster().epoch();
        invalidations = contents.invalidations();
        memoryBytesMax = replica.bytesMax();
        parts = contents.parts();
        contents.readers()
                .forEach(reader -> ends.put(
                        reader,
                        discarding && reader.read >= reader.valid
                                ? reader.branch.length()
                                : Math.min(reader.read, reader.valid)));
        parts.forEach((name, all) -> {
            List<Part> taken = all.stream().filter(this::takes).toList();
            if (taken.size() > 1 || taken.stream().anyMatch(part -> !part.isSnapshot())) {
                if (remaining.size() < ITEMS_MAX && wanted.test(all)) {
                    remaining.add(name);
                } else {
                    taken.forEach(this::leave);
                }
            }
        });
    }

    private boolean takes(Part part) {
        return discarding || part.isValid();
    }

    private void leave(Part part) {
        ends.computeIfPresent(part.reader(), (reader, end) -> Math.min(end, part.index()));
    }

    private List<Part> partsOf(String document) {
        return parts.getOrDefault(document, List.of());
    }

    /** Returns whether the replica has changed so that this attempt must be given up. */
    private boolean isOutdated() {
        own.flush();
        contents.update();
        return !epoch.equals(replica.roster().epoch())
                || invalidations != contents.invalidations()
                || !contents.hasReadSnapshots()
                || replica.seat()
                        .filter(seat -> seat.role() == Role.ADMINISTRATOR)
                        .isEmpty();
    }

    /** Returns the work for the next document. */
    public Optional<Runnable> next() {
        if (remaining.isEmpty() || isOutdated()) {
            return Optional.empty();
        }
        String name = remaining.getLast();
        List<Part> taken = partsOf(name).stream().filter(this::takes).toList();
        boolean someWithdrawn = taken.size() < partsOf(name).size();
        List<Update> updates = Part.decrypt(taken);
        return Optional.of(() -> {
            build(name, taken, updates, someWithdrawn);
            // If the build has thrown, this attempt never becomes ready.
            remaining.removeLast();
        });
    }

    private void build(String name, List<Part> taken, List<Update> updates, boolean someWithdrawn) {
        Document document = new Document(0);
        document.memoryBytesMax(memoryBytesMax);
        AuthoredUpdates replay = CRDT.replay(document, updates);
        try {
            replay.apply(() -> {});
        } catch (DocumentFull tooLarge) {
            taken.forEach(this::leave);
            return;
        }
        Set<Update> waiting = Collections.newSetFromMap(new IdentityHashMap<>());
        waiting.addAll(replay.waiting());
        for (int i = 0; i < taken.size() && !waiting.isEmpty(); i++) {
            if (waiting.contains(updates.get(i))) {
                leave(taken.get(i));
                blocked |= someWithdrawn;
            }
        }
        // The encoded state has the keys of deleted entries, and splits a reference in a text at each deleted
        // character.
        Set<Pin> pins = new LinkedHashSet<>(Reference.pinsIn(Bytes.wrap(CRDT.visibleContent(document))));
        states.put(name, new State(Bytes.wrap(document.encodeState()), pins));
    }

    /** Returns whether valid commits could not be covered, in a document that has withdrawn ones. */
    public boolean isBlockedByWithdrawal() {
        return blocked;
    }

    /** Returns the feeds that get a higher floor. */
    private List<FeedReader> covered() {
        return ends.entrySet().stream()
                .filter(end -> end.getValue() > end.getKey().branch.floor())
                .map(Map.Entry::getKey)
                .sorted(Comparator.comparing(reader -> reader.feed.id()))
                .limit(ITEMS_MAX)
                .toList();
    }

    /** Returns the parts that this compaction would remove, by document. */
    private SortedMap<String, List<Part>> removed() {
        Set<FeedReader> covered = new HashSet<>(covered());
        SortedMap<String, List<Part>> removed = new TreeMap<>();
        for (String name : states.keySet()) {
            List<Part> gone = partsOf(name).stream()
                    .filter(part -> part.isSnapshot()
                            || (covered.contains(part.reader()) && part.index() < ends.getOrDefault(part.reader(), 0)))
                    .toList();
            if (gone.size() > 1 || gone.stream().anyMatch(part -> !part.isSnapshot())) {
                removed.put(name, gone);
            }
        }
        return removed;
    }

    /** Returns whether all documents have been built, and the replica still is as it was. */
    public boolean isReady() {
        return !isOutdated() && remaining.isEmpty();
    }

    /** Returns whether a built document had a reference that its snapshot lacks. The attempt must be ready. */
    boolean dropsReference() {
        return states.entrySet().stream().anyMatch(state -> {
            Set<Pin> live = state.getValue().pins();
            return partsOf(state.getKey()).stream()
                    .filter(this::takes)
                    .flatMap(Part::pins)
                    .anyMatch(pin -> !live.contains(pin));
        });
    }

    /** Returns whether this compaction would free a file, or a quarter of what it replaces. The attempt must be ready. */
    boolean pays() {
        long before = 0;
        long after = 0;
        for (Map.Entry<String, List<Part>> document : removed().entrySet()) {
            State state = Objects.requireNonNull(states.get(document.getKey()));
            Set<Pin> live = state.pins();
            if (document.getValue().stream().flatMap(Part::pins).anyMatch(pin -> !live.contains(pin))) {
                return true;
            }
            before += document.getValue().stream().mapToLong(Part::weight).sum();
            after += state.content().length()
                    + OwnFeeds.SNAPSHOT_OVERHEAD_BYTES
                    + (long) live.size() * OwnFeeds.PIN_BYTES;
        }
        return after < before * 3 / 4;
    }

    /** Adds the act and its snapshots to the replica, unless they would replace nothing. The attempt must be ready. */
    public void publish() {
        SortedMap<String, List<Part>> removed = removed();
        List<Body.Cover> covers = covered().stream()
                .map(reader -> reader.feed.coverUpTo(reader.branch, ends.getOrDefault(reader, 0)))
                .toList();
        if (removed.isEmpty() && covers.isEmpty()) {
            return;
        }
        List<Segment> segments = new ArrayList<>();
        Map<Bytes, Position> snapshots = new TreeMap<>();
        Set<Bytes> replaced = new TreeSet<>();
        removed.forEach((name, gone) -> {
            State state = Objects.requireNonNull(states.get(name));
            segments.addAll(own.snapshot(new Change(name, state.content()), List.copyOf(state.pins())));
            snapshots.put(segments.getLast().header().id(), segments.getLast().endPosition());
            gone.stream()
                    .filter(Part::isSnapshot)
                    .forEach(part -> replaced.add(part.reader().feed.id()));
        });
        Roster roster = replica.roster();
        Set<Bytes> base = replica.feeds().compactions().latest();
        replica.addOwn(
                new Body.Compact(
                        epoch,
                        base,
                        roster.otherAdministrators(replica.identity().publicKey()),
                        covers,
                        snapshots,
                        replaced),
                segments);
    }
}
