package dev.starling.programs.jobs;

import dev.starling.core.Machine;
import dev.starling.internal.host.driver.LoopEnv;
import dev.starling.peer.protocol.LinkLoop;
import java.util.ArrayDeque;
import java.util.function.Consumer;

/** Runs a state machine on a host's event loop. Any thread may submit inputs. */
final class LoopRunner<I, O> {
    private final LinkLoop loop;
    private final Machine<I, O> machine;
    private final Consumer<? super O> performed;
    private final ArrayDeque<O> outputs = new ArrayDeque<>();
    private final LoopEnv<O> env;
    private final LinkLoop.Timer timer;
    private volatile boolean closed;

    /**
     * Creates the runner.
     *
     * @param performed receives the outputs after each input, on the loop; it must not block
     */
    LoopRunner(LinkLoop loop, Machine<I, O> machine, I tick, Consumer<? super O> performed) {
        this.loop = loop;
        this.machine = machine;
        this.performed = performed;
        env = new LoopEnv<>(loop, outputs::add);
        timer = loop.timer(() -> handle(tick));
    }

    void submit(I input) {
        loop.execute(() -> handle(input));
    }

    /** Submits an input, and runs an action on the loop just before it is handled. */
    void submit(Runnable before, I input) {
        loop.execute(() -> {
            before.run();
            handle(input);
        });
    }

    private void handle(I input) {
        if (closed) {
            return;
        }
        machine.handle(input, env.refreshTime());
        for (O output = outputs.poll(); output != null; output = outputs.poll()) {
            performed.accept(output);
        }
        timer.at(machine.deadlineNs());
    }

    void close() {
        closed = true;
    }
}
