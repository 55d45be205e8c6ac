package dev.starling.reach;

import dev.starling.peer.protocol.LinkLoop;
import java.time.Duration;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Random;
import java.util.random.RandomGenerator;

/** An event loop whose time passes only when a test says so. */
public final class ManualLoop implements LinkLoop {
    private final Map<Runnable, Long> deadlinesNs = new LinkedHashMap<>();
    private final RandomGenerator random = new Random(1);
    private long nowNs = Duration.ofHours(1).toNanos();

    public ManualLoop() {}

    /** Runs the tasks that are due within a duration, in order. */
    public void run(Duration duration) {
        long endNs = nowNs + duration.toNanos();
        while (!deadlinesNs.isEmpty() && Collections.min(deadlinesNs.values()) <= endNs) {
            Runnable next = Collections.min(deadlinesNs.entrySet(), Map.Entry.comparingByValue())
                    .getKey();
            nowNs = Math.max(nowNs, deadlinesNs.remove(next));
            next.run();
        }
        nowNs = endNs;
    }

    public void runDue() {
        run(Duration.ZERO);
    }

    @Override
    public void execute(Runnable task) {
        timer(task).at(nowNs);
    }

    @Override
    public Timer timer(Runnable task) {
        return deadlineNs -> deadlinesNs.put(task, deadlineNs);
    }

    @Override
    public boolean inLoop() {
        return true;
    }

    @Override
    public long nowNs() {
        return nowNs;
    }

    @Override
    public long epochMs() {
        return nowNs / 1_000_000;
    }

    @Override
    public RandomGenerator random() {
        return random;
    }
}
