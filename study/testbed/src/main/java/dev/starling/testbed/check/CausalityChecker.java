package dev.starling.testbed.check;

import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.run.Verdict;
import java.util.HashMap;
import java.util.Map;

/** Checks that every received message was sent earlier, and to the peer that received it. */
final class CausalityChecker implements Checker {
    private final Map<Long, Observation.Sent> open = new HashMap<>();
    private String broken = "";
    private long arrivals;

    CausalityChecker() {}

    @Override
    public void saw(Observation observation) {
        if (observation instanceof Observation.Sent sent) {
            open.put(sent.message(), sent);
        } else if (observation instanceof Observation.Received received) {
            arrived(received);
        } else if (observation instanceof Observation.Lost lost) {
            open.remove(lost.message());
        }
    }

    private void arrived(Observation.Received received) {
        arrivals++;
        Observation.Sent sent = open.remove(received.message());
        boolean right = sent != null
                && sent.timeNs() <= received.timeNs()
                && sent.from() == received.from()
                && sent.to() == received.to()
                && sent.bytes() == received.bytes();
        if (!right && broken.isEmpty()) {
            broken = "the arrival " + received + " does not match " + (sent == null ? "any sent message" : sent);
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
