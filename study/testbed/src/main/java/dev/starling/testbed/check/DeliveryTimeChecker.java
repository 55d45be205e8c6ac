package dev.starling.testbed.check;

import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.run.Verdict;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/** Checks that each delivery occurs within a time limit after the publication. */
final class DeliveryTimeChecker implements Checker {
    private final Duration most;
    private final Map<String, Long> published = new HashMap<>();
    private String broken = "";
    private long slowestNs;
    private boolean anyDelivered;

    DeliveryTimeChecker(Duration most) {
        this.most = most;
    }

    @Override
    public void saw(Observation observation) {
        if (observation instanceof Observation.Published item) {
            published.putIfAbsent(item.item(), item.timeNs());
        } else if (observation instanceof Observation.Delivered delivered) {
            long tookNs = delivered.timeNs() - published.getOrDefault(delivered.item(), delivered.timeNs());
            anyDelivered = true;
            slowestNs = Math.max(slowestNs, tookNs);
            if (tookNs > most.toNanos() && broken.isEmpty()) {
                broken = "item " + delivered.item() + " took " + tookNs / 1_000_000 + " ms to peer " + delivered.peer()
                        + ", more than " + most.toMillis();
            }
        }
    }

    @Override
    public Verdict verdict(Ending ending) {
        if (!broken.isEmpty()) {
            return Verdict.broken(broken);
        }
        return !anyDelivered
                ? Verdict.broken("nothing was delivered")
                : Verdict.held("at most " + slowestNs / 1_000_000 + " ms");
    }
}
