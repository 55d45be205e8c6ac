package dev.starling.documents;

import dev.starling.core.Env;
import dev.starling.internal.core.util.Callbacks;
import dev.starling.internal.core.util.Nanos;
import dev.starling.peer.protocol.LinkLoop;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** Runs the periodic work of all documents of a peer from one timer, so that the event loop wakes once a second. Thread-safe. */
final class Ticker {
    private final LinkLoop loop;
    private final LinkLoop.Timer timer;
    /** Accessed only on the event loop. */
    private final Set<Runnable> tasks = new LinkedHashSet<>();

    Ticker(LinkLoop loop) {
        this.loop = loop;
        timer = loop.timer(this::tick);
    }

    /** Runs a task on the event loop, soon and then every second. */
    void add(Runnable task) {
        loop.execute(() -> {
            if (tasks.isEmpty()) {
                timer.at(loop.nowNs() + Nanos.SECOND);
            }
            tasks.add(task);
            task.run();
        });
    }

    void remove(Runnable task) {
        loop.execute(() -> {
            if (tasks.remove(task) && tasks.isEmpty()) {
                timer.at(Env.NEVER);
            }
        });
    }

    private void tick() {
        timer.at(loop.nowNs() + Nanos.SECOND);
        Callbacks.forEach(List.copyOf(tasks), Runnable::run);
    }
}
