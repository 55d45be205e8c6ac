package dev.starling.internal.spaces.sync;

import dev.starling.core.Bytes;
import dev.starling.internal.spaces.acts.ActLog;
import dev.starling.internal.spaces.acts.Entry;
import dev.starling.internal.spaces.acts.Position;
import dev.starling.internal.spaces.feeds.Branch;
import dev.starling.internal.spaces.feeds.Feed;
import dev.starling.internal.spaces.feeds.Segment;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedMap;

/** What one neighbour lacks. It holds positions and no content, so a slow neighbour costs little memory. */
final class Outbox {
    private record Cursor(int branch, int from) {}

    private final ActLog log;
    private final BitSet acts = new BitSet();
    /** These go first, because the neighbour needs them before it can take the commits above a floor. */
    private final SequencedMap<Feed, Cursor> snapshots = new LinkedHashMap<>();

    private final SequencedMap<Feed, Cursor> feeds = new LinkedHashMap<>();

    Outbox(ActLog log) {
        this.log = log;
    }

    private SequencedMap<Feed, Cursor> queueOf(Feed feed) {
        return feed.header().isSnapshot() ? snapshots : feeds;
    }

    void offer(Entry act) {
        acts.set(act.index());
    }

    /** Notes that the neighbour has a feed in another state. If that state is longer, the neighbour is the one to send. */
    void offer(Feed feed, Position theirs) {
        Branch first = feed.branches().getFirst();
        if (feed.isForked()) {
            queueOf(feed).put(feed, new Cursor(0, 0));
        } else if (theirs.length() <= first.length()) {
            int from = first.contains(theirs) ? theirs.length() : 0;
            queueOf(feed).merge(feed, new Cursor(0, from), (one, other) -> one.from() <= other.from() ? one : other);
        }
    }

    /** Notes that the neighbour has an unforked feed up to a length. */
    void onReceived(Feed feed, int length) {
        if (!feed.isForked()) {
            queueOf(feed).computeIfPresent(feed, (any, cursor) -> new Cursor(0, Math.max(cursor.from(), length)));
        }
    }

    /** Notes that a compaction has removed a snapshot, or some of a feed's commits and branches. */
    void onPruned(Feed feed) {
        snapshots.remove(feed);
        feeds.computeIfPresent(
                feed, (any, cursor) -> feed.isForked() || cursor.branch() > 0 ? new Cursor(0, 0) : cursor);
    }

    /** Removes and returns the next acts, each after those that it names. */
    List<Bytes> nextActs() {
        List<Bytes> next = new ArrayList<>();
        long bytes = 0;
        for (int at = acts.nextSetBit(0); at >= 0 && bytes < Segment.JOINED_BYTES; at = acts.nextSetBit(at)) {
            acts.clear(at);
            next.add(log.entries().get(at).act().encoded());
            bytes += next.getLast().length();
        }
        return next;
    }

    /** Removes and returns the next segment. The feeds take turns, so that a long one does not delay the others. */
    Optional<Segment> nextSegment() {
        return nextOf(snapshots).or(() -> nextOf(feeds));
    }

    private static Optional<Segment> nextOf(SequencedMap<Feed, Cursor> queue) {
        for (Map.Entry<Feed, Cursor> next = queue.pollFirstEntry(); next != null; next = queue.pollFirstEntry()) {
            Feed feed = next.getKey();
            Cursor cursor = next.getValue();
            Branch branch = feed.branches().get(cursor.branch());
            int from = Math.max(cursor.from(), branch.floor());
            if (from < branch.length()) {
                Segment segment = branch.segmentFrom(from);
                if (segment.end() < branch.length()) {
                    queue.put(feed, new Cursor(cursor.branch(), segment.end()));
                } else if (cursor.branch() + 1 < feed.branches().size()) {
                    queue.put(feed, new Cursor(cursor.branch() + 1, 0));
                }
                return Optional.of(segment);
            }
        }
        return Optional.empty();
    }
}
