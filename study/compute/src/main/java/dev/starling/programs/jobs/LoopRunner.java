package dev.starling.programs.jobs;

import dev.starling.core.Machine;
import dev.starling.internal.host.driver.MachineDriver;
import dev.starling.peer.protocol.LinkLoop;
import java.util.function.Consumer;

/** Lets any thread submit inputs to a state machine on a host's event loop. */
final class LoopRunner<I, O> {
    private final LinkLoop loop;
    private final MachineDriver<I, O> driver;
    private volatile boolean closed;

    /**
     * Creates the runner.
     *
     * @param performed receives the outputs after each input, on the loop; it must not block
     */
    LoopRunner(LinkLoop loop, Machine<I, O> machine, I tick, Consumer<? super O> performed) {
        this.loop = loop;
        driver = MachineDriver.of(loop, machine, () -> handle(tick), performed);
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
            driver.stop();
        } else {
            driver.feed(input);
        }
    }

    void close() {
        closed = true;
    }
}
