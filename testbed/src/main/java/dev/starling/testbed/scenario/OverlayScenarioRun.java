package dev.starling.testbed.scenario;

import dev.starling.peer.World;
import dev.starling.testbed.Progress;
import dev.starling.testbed.check.Verdict;
import dev.starling.testbed.overlay.OverlayJob;
import dev.starling.testbed.overlay.OverlayRound;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Runs a scenario of an overlay in a world, and says what held. */
public final class OverlayScenarioRun {
    /** Hears of what happens, as it does. */
    public interface Listener {
        /** An event has come, and this was done. */
        void happened(OverlayScenario.Event event, String what);

        /** A round is over. */
        void round(OverlayRound round);
    }

    /** How it ended. */
    public record Result(boolean started, List<OverlayRound> rounds, Map<String, Verdict> verdicts) {
        /** Whether everything held. */
        public boolean held() {
            return started && verdicts.values().stream().allMatch(Verdict::held);
        }
    }

    private OverlayScenarioRun() {}

    /**
     * Runs it to its end.
     *
     * @param checking called now and then while it waits; what it throws ends the run
     */
    public static Result run(
            OverlayScenario scenario, World world, Progress progress, Runnable checking, Listener listener) {
        boolean simulated = world.name().equals("simulated");
        try (OverlayJob job = new OverlayJob(world, scenario.settings(simulated), progress, checking)) {
            boolean started = job.start();
            List<OverlayRound> rounds = new ArrayList<>();
            for (int number = 1; number <= scenario.rounds(); number++) {
                for (OverlayScenario.Event event : scenario.events()) {
                    if (event.round() == number) {
                        listener.happened(event, job.obey(event.control()));
                    }
                }
                OverlayRound round = job.round();
                rounds.add(round);
                listener.round(round);
            }
            return new Result(started, rounds, verdicts(scenario, rounds));
        }
    }

    /**
     * How the checks of a scenario stand.
     *
     * @param rounds so far, at least one
     */
    public static Map<String, Verdict> verdicts(OverlayScenario scenario, List<OverlayRound> rounds) {
        Map<String, Verdict> verdicts = new TreeMap<>();
        scenario.checks()
                .forEach((name, value) ->
                        verdicts.put(name + " = " + value, OverlayChecks.judge(name, value, scenario, rounds)));
        return verdicts;
    }
}
