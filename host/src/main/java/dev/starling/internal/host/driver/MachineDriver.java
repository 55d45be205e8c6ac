package dev.starling.internal.host.driver;

import dev.starling.core.Machine;
import dev.starling.peer.protocol.LinkLoop;
import java.util.function.Consumer;

/**
 * Runs a state machine on an event loop, to which this class is confined. It ticks the machine at its deadline, and performs each output
 * while the machine emits it, so an output may borrow a buffer. An input that an output causes waits until the current one is complete.
 */
public final class MachineDriver<I, O> {
    private final Machine<I, O> machine;
    private final LoopEnv<O> env;
    private final DeadlineTimer timer;
    private final LazyQueue<I> inputs = new LazyQueue<>();
    private boolean handling;
    private boolean stopped;

    /**
     * Creates a driver.
     *
     * @param tick the input that signals the machine's deadline
     * @param perform receives each output, and must not block
     */
    public MachineDriver(LinkLoop loop, Machine<I, O> machine, I tick, Consumer<? super O> perform) {
        this.machine = machine;
        env = new LoopEnv<>(loop, perform);
        timer = new DeadlineTimer(loop, machine::deadlineNs, () -> feed(tick));
    }

    /** Handles an input, and then those that it causes. If another input is being handled, this one only joins the queue. */
    public void feed(I input) {
        inputs.add(input);
        if (handling) {
            return;
        }
        handling = true;
        try {
            for (I next = inputs.poll(); next != null; next = inputs.poll()) {
                if (!stopped) {
                    machine.handle(next, env.refreshTime());
                }
            }
        } finally {
            handling = false;
        }
        timer.update();
    }

    /** Ends the ticks, and ignores all further inputs. */
    public void stop() {
        stopped = true;
        timer.stop();
    }
}
