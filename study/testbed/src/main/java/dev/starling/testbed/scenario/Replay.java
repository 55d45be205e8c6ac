package dev.starling.testbed.scenario;

import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.JobTraces;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.Progress;
import dev.starling.testbed.live.ControlAnswer;
import dev.starling.testbed.live.ControlText;
import dev.starling.testbed.live.LiveTestbed;
import dev.starling.testbed.live.Moment;
import dev.starling.testbed.observe.ObservationLog;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;

/** Replays a recorded run. */
public final class Replay {
    /**
     * The result of a replay.
     *
     * @param exact whether the trace hash equals the recorded one; false if there is no hash
     * @param traceHash the hash of the replay, which is empty on real sockets
     */
    public record Result(boolean exact, String traceHash, Duration lasted, MainJob.Summary summary) {}

    private record StartedCommand(String line, CompletableFuture<ControlAnswer> answer) {}

    private static final Duration UNFINISHED_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration POLL_INTERVAL = Duration.ofMillis(100);

    private Replay() {}

    /**
     * Replays a recording in a world that the caller creates with {@link ScenarioRun#world(long, Scenario.Links)} and
     * closes.
     *
     * @param alive is called many times per second; an exception from it ends the run
     * @param listener receives each command and its result
     */
    public static Result run(
            Recording recording,
            World world,
            ObservationLog log,
            Progress progress,
            Runnable alive,
            BiConsumer<String, ControlAnswer> listener) {
        return run(recording, 1, world, log, progress, alive, listener);
    }

    /** Replays a run that sampled its traces; see {@link Recording#traceRate}. */
    public static Result run(
            Recording recording,
            double traceRate,
            World world,
            ObservationLog log,
            Progress progress,
            Runnable alive,
            BiConsumer<String, ControlAnswer> listener) {
        try (JobTraces traces = JobTraces.of(world, recording.seed(), traceRate, List.of());
                MainJob job = MainJob.of(world, recording.settings(), progress, traces, log)) {
            job.start();
            LiveTestbed testbed =
                    new LiveTestbed(world, job, log, Double.POSITIVE_INFINITY, (at, control) -> {}).checking(alive);
            List<StartedCommand> asked = new ArrayList<>();
            for (Moment moment : recording.controls()) {
                // Time commands affect only the recorded times of the others.
                if (!LiveTestbed.aboutTime(moment.control())) {
                    ScenarioRun.until(world, testbed, moment.at());
                    asked.add(
                            new StartedCommand(ControlText.format(moment.control()), testbed.begin(moment.control())));
                }
            }
            ScenarioRun.until(world, testbed, recording.lasted());
            // A recording that was saved during its run has no end, and its last commands have only begun.
            Duration limit = world.elapsed().plus(UNFINISHED_TIMEOUT);
            while (recording.lasted().isZero()
                    && world.elapsed().compareTo(limit) < 0
                    && !asked.stream().allMatch(each -> each.answer.isDone())) {
                testbed.idle(POLL_INTERVAL);
            }
            for (StartedCommand each : asked) {
                listener.accept(each.line, each.answer.getNow(LiveTestbed.UNANSWERED));
            }
            String hash = world instanceof SimulatedWorld simulated ? simulated.traceHash() : "";
            boolean exact = !hash.isEmpty() && hash.equals(recording.traceHash());
            return new Result(exact, hash, world.elapsed(), job.summary());
        }
    }
}
