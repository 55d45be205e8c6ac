package dev.starling.testbed.check;

import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.run.Verdict;
import java.util.HashSet;
import java.util.Set;

/** Checks that no item is delivered twice to one peer's application. */
final class DuplicateDeliveryChecker implements Checker {
    private record Delivery(int peer, String item) {}

    private final Set<Delivery> seen = new HashSet<>();
    private String broken = "";

    DuplicateDeliveryChecker() {}

    @Override
    public void saw(Observation observation) {
        if (observation instanceof Observation.Delivered delivered
                && !seen.add(new Delivery(delivered.peer(), delivered.item()))
                && broken.isEmpty()) {
            broken = "item " + delivered.item() + " was delivered to peer " + delivered.peer() + " twice";
        }
    }

    @Override
    public Verdict verdict(Ending ending) {
        if (!broken.isEmpty()) {
            return Verdict.broken(broken);
        }
        return seen.isEmpty() ? Verdict.broken("nothing was delivered") : Verdict.held(seen.size() + " deliveries");
    }
}
