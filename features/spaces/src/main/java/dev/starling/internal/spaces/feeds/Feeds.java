package dev.starling.internal.spaces.feeds;

import static dev.starling.internal.spaces.acts.Wire.require;

import dev.starling.core.Bytes;
import dev.starling.internal.spaces.acts.ActLog;
import dev.starling.internal.spaces.acts.Body;
import dev.starling.internal.spaces.acts.Entry;
import dev.starling.internal.spaces.acts.Grant;
import dev.starling.internal.spaces.acts.Position;
import dev.starling.internal.spaces.acts.Roster;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongConsumer;

/**
 * All feeds of a space, with their withdrawn commits. It takes the commits of every seat that has ever had the right to write, so that the
 * order of arrival does not matter. This class is not thread-safe.
 */
public final class Feeds {
    /** The commits that a segment has added to a feed. */
    public record Growth(Feed feed, Segment added) {}

    /** Thrown for a segment whose predecessors this replica lacks. */
    public static final class Gap extends IllegalArgumentException {
        private static final long serialVersionUID = 1;
    }

    private static final int FEED_OVERHEAD_BYTES = 1024;
    private static final int PIN_OVERHEAD_BYTES = 100;

    /** The number of a cut's latest feeds that get earlier positions too, because other replicas may lack their ends. */
    private static final int RECENT_FEEDS = 8;

    private final ActLog log;
    /** In the order of arrival. */
    private final Map<Bytes, Feed> feeds = new LinkedHashMap<>();

    private final Map<Long, List<Feed>> byClient = new HashMap<>();
    /** Verified segments whose predecessors are missing, by feed. They may be the only copies, so they wait for those. */
    private final Map<Bytes, List<Segment>> detached = new LinkedHashMap<>();

    private final Pins pins = new Pins();
    private Compactions compactions;
    private long bytes;
    private long waitingBytes;
    private long prunings;
    private long resets;

    public Feeds(ActLog log) {
        this.log = log;
        compactions = new Compactions(log, new Roster(log), (id, end) -> false);
    }

    public Collection<Feed> all() {
        return Collections.unmodifiableCollection(feeds.values());
    }

    public Pins pins() {
        return pins;
    }

    public Optional<Feed> find(Bytes id) {
        return Optional.ofNullable(feeds.get(id));
    }

    /** Returns the approximate memory use. */
    public long bytes() {
        return bytes;
    }

    /** Returns the part of {@link #bytes} that the snapshots of compactions take which are not applied. */
    public long waitingBytes() {
        return waitingBytes;
    }

    /** Returns the ids of the feeds that have commits above a gap, which no neighbour gets. */
    public Set<Bytes> detached() {
        return Collections.unmodifiableSet(detached.keySet());
    }

    /** Returns the state after the last {@link #update}. */
    public Compactions compactions() {
        return compactions;
    }

    /** Returns how often {@link #update} has changed the feeds. */
    public long prunings() {
        return prunings;
    }

    /** Returns how often an applied compaction has lost its effect. */
    public long resets() {
        return resets;
    }

    private boolean holdsSnapshot(Bytes id, Position end) {
        return holds(id, end) && find(id).orElseThrow().header().isSnapshot();
    }

    /** Returns whether this replica has a feed up to a position, or a snapshot instead. */
    private boolean holds(Bytes id, Position position) {
        Feed feed = feeds.get(id);
        return feed != null
                && feed.branches.stream()
                        .anyMatch(branch -> position.length() < branch.floor() || branch.contains(position));
    }

    /**
     * Adds a segment, and returns empty if it has nothing that this replica needs or can use now.
     *
     * @param verified whether the signature needs no check; such a segment is kept even if its predecessors are missing
     * @param reserve receives the memory that is needed before anything changes, and may throw to refuse it
     * @throws IllegalArgumentException if the segment is not authorized, or does not continue known commits
     */
    public Optional<Growth> add(Segment segment, boolean verified, LongConsumer reserve) {
        FeedHeader header = segment.header();
        Bytes id = header.id();
        Feed feed = find(id).orElseGet(() -> newFeed(header));
        if (header.isSnapshot() && !compactions.wants(id)) {
            return Optional.empty();
        }
        List<Bytes> hashes = Segment.hashes(segment.start(), segment.commits());
        Branch base = null;
        int known = -1;
        for (Branch branch : feed.branches) {
            int shared = sharedCommits(branch, segment, hashes);
            if (shared > known) {
                base = branch;
                known = shared;
            }
        }
        if (base == null) {
            if (!verified) {
                throw new Gap();
            }
            detach(id, segment);
            return Optional.empty();
        }
        if (known == hashes.size()) {
            return Optional.empty();
        }
        int from = segment.start().length() + known;
        List<Bytes> commits = segment.commits().subList(known, hashes.size());
        require(base.unsignedBytes(from) + Segment.weightOf(commits) <= Segment.BYTES_MAX, "a segment is too long");
        require(
                verified || segment.isSignedBy(log.get(header.seat()).device(), hashes.getLast()),
                "a segment has a wrong signature");
        boolean forks = from < base.length();
        long weight = memoryOf(commits);
        weight += forks || !feeds.containsKey(id) ? FEED_OVERHEAD_BYTES + base.weight(base.floor(), from) : 0;
        reserve.accept(weight);
        bytes += weight;
        waitingBytes += header.isSnapshot() ? weight : 0;
        if (forks) {
            base = base.prefix(from);
            feed.branches.add(base);
        }
        Segment added = new Segment(header, base.head(), commits, segment.signature());
        base.append(commits, hashes.subList(known, hashes.size()), segment.signature());
        commits.forEach(commit -> CommitHeader.pinsOf(commit).forEach(pins::add));
        register(feed);
        return Optional.of(new Growth(feed, added));
    }

    private static long memoryOf(List<Bytes> commits) {
        long memory = Segment.weightOf(commits);
        for (Bytes commit : commits) {
            memory += (long) PIN_OVERHEAD_BYTES * CommitHeader.pinsOf(commit).size();
        }
        return memory;
    }

    private Feed newFeed(FeedHeader header) {
        Entry seat = log.get(Grant.Kind.SEAT.of(header.seat()));
        require(
                log.get(Grant.Kind.WRITE.of(header.write())).person().equals(seat.person()),
                "a feed uses another person's grant");
        return new Feed(header.id(), header, seat.person());
    }

    private void register(Feed feed) {
        if (feeds.putIfAbsent(feed.id(), feed) == null && !feed.header().isSnapshot()) {
            byClient.computeIfAbsent(Feed.clientOf(feed.id()), any -> new ArrayList<>(1))
                    .add(feed);
        }
    }

    /** Returns how many of a segment's first commits a branch has or has compacted, or -1 if the two do not meet. */
    private static int sharedCommits(Branch branch, Segment segment, List<Bytes> hashes) {
        if (segment.end() <= branch.floor()) {
            return hashes.size();
        }
        int start = segment.start().length();
        for (int shared = Math.min(hashes.size(), branch.length() - start); shared >= 0; shared--) {
            if (branch.contains(shared == 0 ? segment.start() : new Position(start + shared, hashes.get(shared - 1)))) {
                return shared;
            }
        }
        return -1;
    }

    private void detach(Bytes feed, Segment segment) {
        detached.computeIfAbsent(feed, any -> new ArrayList<>()).add(segment);
        bytes += memoryOf(segment.commits());
        segment.commits().forEach(commit -> CommitHeader.pinsOf(commit).forEach(pins::add));
    }

    /** Removes and returns a feed's detached segments if the first of them may fit now. The caller must add them again. */
    public List<Segment> takeAttachable(Feed feed) {
        List<Segment> waiting = detached.getOrDefault(feed.id(), List.of());
        if (waiting.stream().noneMatch(segment -> holds(feed.id(), segment.start()))) {
            return List.of();
        }
        detached.remove(feed.id());
        waiting.forEach(segment -> bytes -= memoryOf(segment.commits()));
        waiting.sort(Comparator.comparingInt(Segment::end));
        return waiting;
    }

    /** Returns all that this replica must store, with each feed's segments in their order. */
    public List<Segment> segments() {
        List<Segment> all = new ArrayList<>();
        feeds.values().forEach(feed -> feed.branches.forEach(branch -> all.addAll(branch.segments())));
        detached.values().forEach(all::addAll);
        return all;
    }

    /** Applies the compactions that follow from the acts and the snapshots, and returns the feeds that this has changed or removed. */
    public List<Feed> update(Roster roster) {
        Compactions before = compactions;
        compactions = new Compactions(log, roster, this::holdsSnapshot);
        List<Feed> changed = new ArrayList<>();
        if (before.settled().isEmpty()
                && before.pending().isEmpty()
                && compactions.applied().isEmpty()) {
            return changed;
        }
        feeds.values().stream()
                .filter(feed -> feed.header().isSnapshot() && !compactions.wants(feed.id()))
                .forEach(changed::add);
        changed.forEach(feed -> feeds.remove(feed.id()));
        boolean applies = !idsOf(before.applied()).equals(idsOf(compactions.applied()));
        if (applies) {
            resets += idsOf(compactions.applied()).containsAll(idsOf(before.applied())) ? 0 : 1;
            moveFloors(changed);
        }
        if (applies || !changed.isEmpty()) {
            prunings++;
            recount();
        }
        return changed;
    }

    private static Set<Bytes> idsOf(List<Entry> entries) {
        Set<Bytes> ids = new LinkedHashSet<>();
        entries.forEach(entry -> ids.add(entry.id()));
        return ids;
    }

    private void moveFloors(List<Feed> changed) {
        Map<Bytes, Body.Cover> floors = compactions.floors();
        floors.forEach((id, cover) -> register(find(id).orElseGet(() -> newFeed(FeedHeader.of(cover)))));
        for (Feed feed : feeds.values()) {
            Optional<Body.Cover> cover = Optional.ofNullable(floors.get(feed.id()));
            if (!cover.equals(feed.cover())) {
                feed.moveFloor(cover).forEach(segment -> detach(feed.id(), segment));
                changed.add(feed);
            }
        }
    }

    private void recount() {
        List<List<Bytes>> held = new ArrayList<>();
        feeds.values().forEach(feed -> feed.branches.forEach(branch -> held.add(branch.commits())));
        bytes = (long) FEED_OVERHEAD_BYTES * held.size();
        detached.values().forEach(segments -> segments.forEach(segment -> held.add(segment.commits())));
        Set<Pin> remaining = new LinkedHashSet<>();
        for (List<Bytes> commits : held) {
            bytes += memoryOf(commits);
            commits.forEach(commit -> remaining.addAll(CommitHeader.pinsOf(commit)));
        }
        pins.retain(remaining);
        waitingBytes = feeds.values().stream()
                .filter(feed ->
                        feed.header().isSnapshot() && !compactions.snapshots().containsKey(feed.id()))
                .flatMap(feed -> feed.branches.stream())
                .mapToLong(branch -> FEED_OVERHEAD_BYTES + memoryOf(branch.commits()))
                .sum();
    }

    /** Returns the feeds that have a client id. There are several only if a writer has searched for a collision. */
    public List<Feed> withClient(long client) {
        return byClient.getOrDefault(client, List.of());
    }

    public Feed.Validity validity(Feed feed, Roster roster) {
        return feed.validity(roster, feed.uses().stream().anyMatch(grant -> roster.isVoid(log.get(grant))));
    }

    /**
     * Returns the cut for a revocation of some grants.
     *
     * @param restoring whether the cut also covers the commits that are withdrawn now
     */
    public Map<Bytes, List<Position>> cut(Set<Grant> grants, Roster roster, boolean restoring) {
        List<Feed> affected = feeds.values().stream()
                .filter(feed ->
                        !feed.header().isSnapshot() && feed.uses().stream().anyMatch(grants::contains))
                .toList();
        Map<Bytes, List<Position>> cut = new TreeMap<>();
        Map<Bytes, Integer> later = new HashMap<>();
        for (Feed feed : affected.reversed()) {
            Feed.Validity valid = validity(feed, roster);
            int end = restoring ? valid.branch().length() : valid.length();
            // The floor is included for the replicas that have not applied its compaction.
            int lowest = Math.max(1, valid.branch().floor());
            boolean recent = later.merge(feed.header().seat(), 1, Integer::sum) <= RECENT_FEEDS;
            for (long back = 0; end - back >= lowest && (recent || back == 0); back = Math.max(1, 2 * back)) {
                cut.computeIfAbsent(feed.id(), any -> new ArrayList<>())
                        .add(valid.branch().at(end - (int) back));
            }
        }
        return cut;
    }
}
