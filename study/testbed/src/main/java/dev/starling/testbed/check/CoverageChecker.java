package dev.starling.testbed.check;

import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.run.Verdict;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * Checks that each published item is delivered to a minimum fraction of the peers that ran from its publication to the
 * end.
 */
final class CoverageChecker implements Checker {
    private record Item(int from, long timeNs, Set<Integer> receivers) {}

    private final double share;
    private final Map<Integer, Long> since = new HashMap<>();
    private final Map<String, Item> items = new LinkedHashMap<>();
    private final Map<String, Set<Integer>> early = new HashMap<>();

    CoverageChecker(double share) {
        this.share = share;
    }

    @Override
    public void saw(Observation observation) {
        if (observation instanceof Observation.PeerUp up) {
            since.put(up.peer(), up.timeNs());
        } else if (observation instanceof Observation.Published item) {
            // A delivery may be observed before the publication is.
            Set<Integer> receivers = early.getOrDefault(item.item(), new HashSet<>());
            items.put(item.item(), new Item(item.peer(), item.timeNs(), receivers));
        } else if (observation instanceof Observation.Delivered delivered) {
            Item item = items.get(delivered.item());
            Set<Integer> receivers =
                    item == null ? early.computeIfAbsent(delivered.item(), id -> new HashSet<>()) : item.receivers;
            receivers.add(delivered.peer());
        }
    }

    @Override
    public Verdict verdict(Ending ending) {
        double least = 1;
        boolean anyWanted = false;
        for (Map.Entry<String, Item> each : items.entrySet()) {
            Item item = each.getValue();
            long wanted = ending.peers().stream()
                    .filter(peer -> peer != item.from && since.getOrDefault(peer, Long.MAX_VALUE) <= item.timeNs)
                    .count();
            long got = ending.peers().stream()
                    .filter(peer -> peer != item.from
                            && since.getOrDefault(peer, Long.MAX_VALUE) <= item.timeNs
                            && item.receivers.contains(peer))
                    .count();
            anyWanted |= wanted > 0;
            double reached = wanted == 0 ? 1 : (double) got / wanted;
            least = Math.min(least, reached);
            if (reached < share) {
                return Verdict.broken(String.format(
                        Locale.ROOT, "item %s of peer %d reached %d of %d", each.getKey(), item.from, got, wanted));
            }
        }
        return !anyWanted
                ? Verdict.broken(items.isEmpty() ? "nothing was published" : "no other peer ran until the end")
                : Verdict.held(String.format(
                        Locale.ROOT, "%d items, each to at least %.1f %% of the peers", items.size(), least * 100));
    }
}
