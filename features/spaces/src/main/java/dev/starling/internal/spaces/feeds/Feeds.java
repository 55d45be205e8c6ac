package dev.starling.internal.spaces.feeds;

import static dev.starling.internal.spaces.acts.Wire.require;

import dev.starling.core.Bytes;
import dev.starling.internal.spaces.acts.ActLog;
import dev.starling.internal.spaces.acts.Entry;
import dev.starling.internal.spaces.acts.Grant;
import dev.starling.internal.spaces.acts.Position;
import dev.starling.internal.spaces.acts.Roster;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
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

    private static final int FEED_OVERHEAD_BYTES = 1024;

    /** The number of a cut's latest feeds that get earlier positions too, because other replicas may lack their ends. */
    private static final int RECENT_FEEDS = 8;

    private final ActLog log;
    /** In the order of arrival. */
    private final Map<Bytes, Feed> feeds = new LinkedHashMap<>();

    private final Map<Long, List<Feed>> byClient = new HashMap<>();

    private final Pins pins = new Pins();

    public Feeds(ActLog log) {
        this.log = log;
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

    /**
     * Adds a segment, and returns empty if all its commits are there already.
     *
     * @param verified whether the signature needs no check
     * @param reserve receives the memory that is needed before anything changes, and may throw to refuse it
     * @throws IllegalArgumentException if the segment is not authorized, or does not continue known commits
     */
    public Optional<Growth> add(Segment segment, boolean verified, LongConsumer reserve) {
        FeedHeader header = segment.header();
        Entry seat = log.get(Grant.Kind.SEAT.of(header.seat()));
        require(
                log.get(Grant.Kind.WRITE.of(header.write())).person().equals(seat.person()),
                "a feed uses another person's grant");
        Bytes id = header.id();
        Feed feed = find(id).orElseGet(() -> new Feed(id, header, seat.person()));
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
            throw new IllegalArgumentException("a segment does not continue its feed");
        }
        if (known == hashes.size()) {
            return Optional.empty();
        }
        int from = segment.start().length() + known;
        List<Bytes> commits = segment.commits().subList(known, hashes.size());
        long bytes = Segment.weightOf(commits);
        require(base.unsignedBytes(from) + bytes <= Segment.BYTES_MAX, "a segment is too long");
        require(verified || segment.isSignedBy(seat.device(), hashes.getLast()), "a segment has a wrong signature");
        boolean forks = from < base.length();
        reserve.accept(bytes + (from == 0 || forks ? FEED_OVERHEAD_BYTES + base.weight(from) : 0));
        if (forks) {
            base = base.prefix(from);
            feed.branches.add(base);
        }
        Segment added = new Segment(header, base.head(), commits, segment.signature());
        base.append(commits, hashes.subList(known, hashes.size()), segment.signature());
        commits.forEach(commit -> CommitHeader.pinsOf(commit).forEach(pins::add));
        if (feeds.putIfAbsent(id, feed) == null) {
            byClient.computeIfAbsent(Feed.clientOf(id), any -> new ArrayList<>(1))
                    .add(feed);
        }
        return Optional.of(new Growth(feed, added));
    }

    /** Returns how many of a segment's first commits a branch has, or -1 if it lacks the segment's start. */
    private static int sharedCommits(Branch branch, Segment segment, List<Bytes> hashes) {
        if (!branch.contains(segment.start())) {
            return -1;
        }
        int start = segment.start().length();
        int shared = Math.min(hashes.size(), branch.length() - start);
        while (shared > 0 && !branch.contains(new Position(start + shared, hashes.get(shared - 1)))) {
            shared--;
        }
        return shared;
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
                .filter(feed -> feed.uses().stream().anyMatch(grants::contains))
                .toList();
        Map<Bytes, List<Position>> cut = new TreeMap<>();
        Map<Bytes, Integer> later = new HashMap<>();
        for (Feed feed : affected.reversed()) {
            Feed.Validity valid = validity(feed, roster);
            int end = restoring ? valid.branch().length() : valid.length();
            boolean recent = later.merge(feed.header().seat(), 1, Integer::sum) <= RECENT_FEEDS;
            for (long back = 0; back < end && (recent || back == 0); back = Math.max(1, 2 * back)) {
                cut.computeIfAbsent(feed.id(), any -> new ArrayList<>())
                        .add(valid.branch().at(end - (int) back));
            }
        }
        return cut;
    }
}
