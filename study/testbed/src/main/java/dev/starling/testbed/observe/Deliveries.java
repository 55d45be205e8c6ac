package dev.starling.testbed.observe;

import dev.starling.internal.core.util.Statistics;
import dev.starling.testbed.observe.Observation.Delivered;
import dev.starling.testbed.observe.Observation.Published;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.Comparator;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Optional;
import java.util.SequencedMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Records which peer has received which published item, for the commands, the checks and the page. An item's recipients are the other
 * peers that were running at its publication. Peers that join later are counted separately, and stopped peers are no longer expected. It
 * is thread-safe.
 */
public final class Deliveries {
    /** Older items count only in the totals, so that a testbed can run for weeks. */
    private static final int ITEMS_MAX = 10_000;

    private static final int LATEST_MAX = 64;

    /**
     * How far an item has spread.
     *
     * @param of the number of recipients, without those that stopped before they received it
     * @param later the number of deliveries to peers that joined after the publication
     * @param last the highest peer number at the publication; later peers get higher numbers
     * @param peers the number of running peers at the publication
     */
    public record Spread(Published item, int received, int of, int later, int last, int peers, Delays delays) {}

    /** The times from the publication to the recipients, which are NaN if there are none or the item is not among the latest. */
    public record Delays(double medianMs, double p95Ms, double maxMs) {}

    /** How many of an item's recipients that are still running have received it. */
    public record Coverage(Published item, int received, int of) {
        public double share() {
            return (double) received / of;
        }
    }

    /**
     * The results of all items.
     *
     * @param owed the number of deliveries to recipients that have not happened
     * @param repeated the first delivery of an item to a peer that already had it
     * @param slowest the delivery that took longest, which was {@code slowestNs}
     */
    public record Counts(
            int published,
            int delivered,
            long owed,
            Optional<Delivered> repeated,
            Optional<Delivered> slowest,
            long slowestNs) {}

    private final class Item {
        final Published published;
        final BitSet recipients = (BitSet) running.clone();
        final BitSet holders = new BitSet();
        final int last = running.length() - 1;
        final int peers = running.cardinality();
        /** The delays to the recipients, ascending. Only the latest items retain them. */
        long @Nullable [] delaysNs = new long[peers];

        int received;
        int of;
        int later;

        Item(Published published) {
            this.published = published;
            recipients.clear(published.peer());
            of = recipients.cardinality();
        }

        boolean awaits(int peer) {
            return recipients.get(peer) && running.get(peer) && !holders.get(peer);
        }

        /** Deliveries are reported almost in order of time, so this seldom moves a value. */
        void receivedAfter(long delayNs) {
            int at = received++;
            if (delaysNs != null) {
                for (; at > 0 && delaysNs[at - 1] > delayNs; at--) {
                    delaysNs[at] = delaysNs[at - 1];
                }
                delaysNs[at] = delayNs;
            }
        }

        double delayMs(double share) {
            return delaysNs == null ? Double.NaN : Statistics.quantile(delaysNs, received, share) / 1e6;
        }

        Spread spread() {
            return new Spread(
                    published, received, of, later, last, peers, new Delays(delayMs(0.5), delayMs(0.95), delayMs(1)));
        }

        Coverage coverage() {
            BitSet remaining = (BitSet) recipients.clone();
            remaining.and(running);
            return new Coverage(published, remaining.cardinality() - (of - received), remaining.cardinality());
        }
    }

    private final BitSet running = new BitSet();
    private final SequencedMap<String, Item> items = new LinkedHashMap<>();
    private final Deque<Item> latest = new ArrayDeque<>();
    private final SortedMap<Integer, Integer> missing = new TreeMap<>();
    private Optional<Coverage> leastOfDropped = Optional.empty();
    private int published;
    private int delivered;
    private long owed;
    private @Nullable Delivered repeated;
    private @Nullable Delivered slowest;
    private long slowestNs;

    /** Creates a record without peers. */
    public Deliveries() {}

    public synchronized void joined(int peer) {
        running.set(peer);
    }

    public synchronized void left(int peer) {
        for (Item item : items.values()) {
            if (item.awaits(peer)) {
                item.of--;
                owed--;
            }
        }
        running.clear(peer);
        missing.remove(peer);
    }

    public synchronized void published(Published publication) {
        Item item = new Item(publication);
        published++;
        owed += item.of;
        item.recipients.stream().forEach(peer -> missing.merge(peer, 1, Integer::sum));
        items.put(publication.item(), item);
        latest.addLast(item);
        if (latest.size() > LATEST_MAX) {
            latest.removeFirst().delaysNs = null;
        }
        if (items.size() > ITEMS_MAX) {
            Item dropped = items.pollFirstEntry().getValue();
            dropped.recipients.stream().filter(dropped::awaits).forEach(this::missesOneLess);
            leastOfDropped = least(Stream.of(dropped));
        }
    }

    private void missesOneLess(int peer) {
        missing.computeIfPresent(peer, (_, count) -> count == 1 ? null : count - 1);
    }

    public synchronized void delivered(Delivered delivery) {
        delivered++;
        int peer = delivery.peer();
        Item item = items.get(delivery.item());
        if (item == null) {
            return;
        }
        long delayNs = delivery.timeNs() - item.published.timeNs();
        if (slowest == null || delayNs > slowestNs) {
            slowest = delivery;
            slowestNs = delayNs;
        }
        if (item.holders.get(peer)) {
            repeated = repeated == null ? delivery : repeated;
        } else if (item.awaits(peer)) {
            item.receivedAfter(delayNs);
            owed--;
            missesOneLess(peer);
        } else if (peer != item.published.peer() && !item.recipients.get(peer)) {
            item.later++;
        }
        item.holders.set(peer);
    }

    /** Returns how far an item has spread, or empty if it is no longer retained. */
    public synchronized Optional<Spread> spread(String item) {
        return Optional.ofNullable(items.get(item)).map(Item::spread);
    }

    /** Returns the latest items, oldest first. */
    public synchronized List<Spread> latest() {
        return latest.stream().map(Item::spread).toList();
    }

    /** Returns the number of retained items that a peer lacks, for each peer that lacks any. */
    public synchronized SortedMap<Integer, Integer> missing() {
        return new TreeMap<>(missing);
    }

    public synchronized Counts counts() {
        return new Counts(
                published, delivered, owed, Optional.ofNullable(repeated), Optional.ofNullable(slowest), slowestNs);
    }

    /** Returns the lowest coverage of any item, or empty if none has a running recipient. */
    public synchronized Optional<Coverage> leastCoverage() {
        return least(items.values().stream());
    }

    private Optional<Coverage> least(Stream<Item> among) {
        return Stream.concat(leastOfDropped.stream(), among.map(Item::coverage))
                .filter(coverage -> coverage.of > 0)
                .min(Comparator.comparingDouble(Coverage::share));
    }
}
