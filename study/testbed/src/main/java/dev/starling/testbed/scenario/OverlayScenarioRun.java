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

/** Runs an overlay scenario in a world and evaluates its checks. */
public final class OverlayScenarioRun {
    /** A callback for the progress of a run. */
    public interface Listener {
        /** Reports an executed event and a description of its effect. */
        void happened(OverlayScenario.Event event, String what);

        /** Reports a completed round. */
        void round(OverlayRound round);
    }

    /** The result of a run. */
    public record Result(boolean started, List<OverlayRound> rounds, Map<String, Verdict> verdicts) {
        /** Returns whether the job started and all checks held. */
        public boolean held() {
            return started && verdicts.values().stream().allMatch(Verdict::held);
        }
    }

    private OverlayScenarioRun() {}

    /**
     * Runs a scenario to its end.
     *
     * @param checking is called periodically while the run waits; an exception from it ends the run
     */
    public static Result run(
            OverlayScenario scenario, World world, Progress progress, Runnable checking, Listener listener) {
        boolean simulated = world.isSimulated();
        try (OverlayJob job = new OverlayJob(world, scenario.settings(simulated), progress, checking)) {
            boolean started = job.start();
            List<OverlayRound> rounds = new ArrayList<>();
            Map<String, Verdict> refusals = new TreeMap<>();
            for (int number = 1; number <= scenario.rounds(); number++) {
                for (OverlayScenario.Event event : scenario.events()) {
                    if (event.round() == number) {
                        listener.happened(event, obey(job, event, refusals));
                    }
                }
                OverlayRound round = job.round();
                rounds.add(round);
                listener.round(round);
            }
            Map<String, Verdict> verdicts = verdicts(scenario, rounds);
            if (verdicts.isEmpty()) {
                verdicts.put("checks", new Verdict(false, "the scenario has no check; add one"));
            }
            verdicts.putAll(refusals);
            return new Result(started, rounds, verdicts);
        }
    }

    /** Returns the effect of an event. One that the overlay refuses fails the run, like a check. */
    private static String obey(OverlayJob job, OverlayScenario.Event event, Map<String, Verdict> refusals) {
        try {
            return job.obey(event.control());
        } catch (IllegalArgumentException refusal) {
            String reason = "refused: " + refusal.getMessage();
            refusals.put("round " + event.round() + ", " + event.line(), new Verdict(false, reason));
            return reason;
        }
    }

    /**
     * Evaluates a scenario's checks.
     *
     * @param rounds the rounds so far, at least one
     */
    public static Map<String, Verdict> verdicts(OverlayScenario scenario, List<OverlayRound> rounds) {
        Map<String, Verdict> verdicts = new TreeMap<>();
        scenario.checks()
                .forEach((name, value) ->
                        verdicts.put(name + " = " + value, OverlayChecks.judge(name, value, scenario, rounds)));
        return verdicts;
    }
}
