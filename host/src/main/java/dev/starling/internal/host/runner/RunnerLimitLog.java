package dev.starling.internal.host.runner;

import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.problems.LimitLog;
import dev.starling.internal.host.problems.ProblemLog;
import dev.starling.peer.World;
import java.util.function.Consumer;

/** The {@link LimitLog} of one limit of a protocol that runs without a peer. Thread-safe. */
public final class RunnerLimitLog {
    private final LimitLog log = ProblemLog.silent().limits();
    private final World world;
    private final String name;
    private final String value;
    private final String remedy;
    private final Consumer<String> output;

    /** Creates a log that passes its lines to {@code output}. The texts are those of a {@link Limit}. */
    public RunnerLimitLog(World world, String name, String value, String remedy, Consumer<String> output) {
        this.world = world;
        this.name = name;
        this.value = value;
        this.remedy = remedy;
        this.output = output;
    }

    /** Records a number of events, which may be 0. */
    public void reached(String effect, long events) {
        log.reached(
                new Limit(name, effect, value, remedy), events, world.elapsed().toNanos(), output);
    }
}
