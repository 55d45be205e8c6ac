package dev.starling.conformance;

import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * One conformance case.
 *
 * @param expected the outcome in both worlds
 */
record Case(String name, String expected, Function<Network, String> program) {
    /** Returns all cases, the longest ones first. */
    static List<Case> all() {
        List<Case> all = new ArrayList<>();
        for (Transport transport : Transport.values()) {
            all.addAll(FaultCases.of(transport));
        }
        for (Transport transport : Transport.values()) {
            all.addAll(DialCases.of(transport));
            all.addAll(StreamCases.of(transport));
            all.addAll(PeerDatagramCases.of(transport));
        }
        all.addAll(DatagramCases.all());
        all.addAll(DefaultsCases.all());
        return all;
    }

    /** Returns "ok", or the code with which the action fails. */
    static String outcome(Runnable action) {
        try {
            action.run();
            return "ok";
        } catch (PeerException e) {
            return e.code().name();
        }
    }

    /** Returns the outcome, followed by the actual duration if that is outside the given seconds. */
    static String timed(World world, int secondsMin, int secondsMax, Runnable action) {
        Duration start = world.elapsed();
        String outcome = outcome(action);
        long ms = world.elapsed().minus(start).toMillis();
        return ms >= secondsMin * 1000L && ms <= secondsMax * 1000L
                ? outcome
                : outcome + " after " + ms + " ms instead of " + secondsMin + " to " + secondsMax + " s";
    }

    @Override
    public String toString() {
        return name;
    }
}
