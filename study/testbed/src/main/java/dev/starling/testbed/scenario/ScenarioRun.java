package dev.starling.testbed.scenario;

import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.Progress;
import dev.starling.testbed.check.Verdict;
import dev.starling.testbed.live.Control;
import dev.starling.testbed.live.ControlAnswer;
import dev.starling.testbed.live.ControlText;
import dev.starling.testbed.live.LiveTestbed;
import dev.starling.testbed.observe.ObservationLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Runs a scenario in a world and evaluates its checks. */
public final class ScenarioRun {
    private static final int OBSERVATIONS_MAX = 200_000;

    /**
     * An executed step.
     *
     * @param at the planned time after the start
     * @param met whether the result was as expected; without expectations, it only has to succeed
     * @param unmet a description of the unmet expectations, or an empty string
     */
    public record Step(Duration at, String command, ControlAnswer answer, boolean met, String unmet) {}

    /**
     * The result of a run.
     *
     * @param traceHash the simulator's trace hash, which is equal for the same scenario and seed; empty on real sockets
     */
    public record Result(
            Scenario scenario,
            boolean started,
            List<Step> steps,
            Map<String, Verdict> verdicts,
            MainJob.Summary summary,
            Duration lasted,
            String traceHash) {
        /** Returns whether the start, all steps and all checks succeeded. */
        public boolean held() {
            return (started || !scenario.whole())
                    && steps.stream().allMatch(Step::met)
                    && verdicts.values().stream().allMatch(Verdict::held);
        }
    }

    private ScenarioRun() {}

    /** Creates the simulated world for a scenario. */
    public static World world(Scenario scenario) {
        return world(scenario.seed(), scenario.links());
    }

    /** Creates a simulated world with these link conditions. */
    public static World world(long seed, Scenario.Links links) {
        SimulatedWorld world = SimulatedWorld.seeded(seed)
                .latency(links.latencyMin(), links.latencyMax())
                .loss(links.loss())
                .natProfile(links.nat());
        return links.bitsPerSecond() == 0 ? world : world.bandwidth(links.bitsPerSecond(), 262_144);
    }

    /**
     * Runs a scenario. The caller closes the world.
     *
     * @param alive is called many times per second; an exception from it ends the run
     * @param recorder receives each command when it starts
     * @param listener receives each step when it has finished
     */
    public static Result run(
            Scenario scenario,
            World world,
            Progress progress,
            Runnable alive,
            BiConsumer<Duration, Control> recorder,
            Consumer<Step> listener) {
        ObservationLog log = new ObservationLog(OBSERVATIONS_MAX);
        ScenarioWatch watch = new ScenarioWatch(scenario, log);
        MainJob.Settings settings = scenario.settings(world instanceof SimulatedWorld);
        try (MainJob job = MainJob.of(world, settings, progress, log)) {
            boolean started = job.start();
            LiveTestbed testbed = new LiveTestbed(world, job, log, Double.POSITIVE_INFINITY, recorder).checking(alive);
            List<Step> steps = new ArrayList<>();
            Duration begin = world.elapsed();
            for (Scenario.Event event : scenario.events()) {
                until(world, testbed, begin.plus(event.at()));
                ControlAnswer answer = testbed.obey(event.control());
                String unmet = Expectations.unmet(answer, event.expect());
                Step step = new Step(event.at(), ControlText.format(event.control()), answer, unmet.isEmpty(), unmet);
                steps.add(step);
                listener.accept(step);
            }
            until(world, testbed, begin.plus(scenario.lasts()));
            return result(scenario, world, job, started, steps, watch);
        }
    }

    static void until(World world, LiveTestbed testbed, Duration moment) {
        Duration left = moment.minus(world.elapsed());
        if (left.isPositive()) {
            testbed.idle(left);
        }
    }

    private static Result result(
            Scenario scenario, World world, MainJob job, boolean started, List<Step> steps, ScenarioWatch watch) {
        Map<String, Verdict> verdicts = new LinkedHashMap<>(watch.verdicts(world.elapsed(), job));
        if (verdicts.isEmpty()
                && scenario.events().stream().allMatch(event -> event.expect().isEmpty())) {
            verdicts.put("checks", new Verdict(false, "the scenario has neither a check nor an expect; add one"));
        }
        String hash = world instanceof SimulatedWorld simulated ? simulated.traceHash() : "";
        return new Result(scenario, started, steps, verdicts, job.summary(), world.elapsed(), hash);
    }
}
