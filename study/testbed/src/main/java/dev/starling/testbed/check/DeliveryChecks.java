package dev.starling.testbed.check;

import dev.starling.testbed.observe.Deliveries;
import dev.starling.testbed.observe.Observation.Delivered;
import dev.starling.testbed.run.Verdict;
import java.time.Duration;
import java.util.Locale;

/** The checks of who has received which item. */
final class DeliveryChecks {
    private static final Verdict NOTHING_DELIVERED = Verdict.broken("nothing was delivered");

    private DeliveryChecks() {}

    /** Checks that each item is delivered to a fraction of the peers that ran from its publication to the end. */
    static Checker coverage(double share) {
        return ending -> {
            int items = ending.deliveries().counts().published();
            Deliveries.Coverage least = ending.deliveries().leastCoverage().orElse(null);
            if (least == null) {
                return Verdict.broken(items == 0 ? "nothing was published" : "no other peer ran until the end");
            }
            return least.share() < share
                    ? Verdict.broken("item " + least.item().item() + " of peer "
                            + least.item().peer() + " reached " + least.received() + " of " + least.of())
                    : Verdict.held(String.format(
                            Locale.ROOT,
                            "%d items, each to at least %.1f %% of the peers",
                            items,
                            least.share() * 100));
        };
    }

    /** Checks that no item is delivered twice to one peer's application. */
    static Verdict onceOnly(Ending ending) {
        Deliveries.Counts counts = ending.deliveries().counts();
        return counts.repeated()
                .map(again ->
                        Verdict.broken("item " + again.item() + " was delivered to peer " + again.peer() + " twice"))
                .orElse(counts.delivered() == 0 ? NOTHING_DELIVERED : Verdict.held(counts.delivered() + " deliveries"));
    }

    /** Checks that each delivery occurs within a time after the publication. */
    static Checker within(Duration most) {
        return ending -> {
            Deliveries.Counts counts = ending.deliveries().counts();
            Delivered slowest = counts.slowest().orElse(null);
            if (slowest == null) {
                return NOTHING_DELIVERED;
            }
            long tookMs = counts.slowestNs() / 1_000_000;
            return counts.slowestNs() > most.toNanos()
                    ? Verdict.broken("item " + slowest.item() + " took " + tookMs + " ms to peer " + slowest.peer()
                            + ", more than " + most.toMillis())
                    : Verdict.held("at most " + tookMs + " ms");
        };
    }
}
