package dev.starling.testbed.check;

import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.run.Verdict;
import java.util.HashSet;
import java.util.Set;

/** Checks that every received message was sent earlier, and to the peer that received it. */
final class CausalityChecker implements Checker {
    private final Set<Observation.Sent> open = new HashSet<>();
    private String broken = "";
    private long arrivals;

    CausalityChecker() {}

    @Override
    public void saw(Observation observation) {
        if (observation instanceof Observation.Sent sent) {
            open.add(sent);
        } else if (observation instanceof Observation.Received received) {
            arrived(received);
        } else if (observation instanceof Observation.Lost lost) {
            open.remove(lost.sent());
        }
    }

    private void arrived(Observation.Received received) {
        arrivals++;
        boolean right = open.remove(received.sent()) && received.sent().timeNs() <= received.timeNs();
        if (!right && broken.isEmpty()) {
            broken = "the arrival " + received + " does not follow the sending of its message";
        }
    }

    @Override
    public Verdict verdict(Ending ending) {
        if (!broken.isEmpty()) {
            return Verdict.broken(broken);
        }
        return arrivals == 0
                ? Verdict.broken("no message arrived")
                : Verdict.held(arrivals + " arrivals, " + open.size() + " in flight");
    }
}
