package dev.starling.internal.host.driver;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.peer.protocol.LinkLoop;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;

/**
 * Runs a state machine on an event loop, to which this class is confined. It ticks the machine at its deadline, and never enters it twice: an
 * input that arrives while the machine handles another one waits until that is complete.
 */
public final class MachineDriver<I, O> {
    private final Machine<I, O> machine;
    private final Consumer<? super O> perform;
    private final LoopEnv<O> env;
    private final DeadlineTimer timer;
    private final LazyQueue<Consumer<Env<O>>> waiting = new LazyQueue<>();
    private final Deque<O> outputs = new ArrayDeque<>(0);
    private boolean handling;

    private MachineDriver(
            LinkLoop loop, Machine<I, O> machine, Runnable onDeadline, Consumer<? super O> perform, boolean immediate) {
        this.machine = machine;
        this.perform = perform;
        env = new LoopEnv<>(loop, immediate ? perform : outputs::add);
        timer = new DeadlineTimer(loop, machine::deadlineNs, onDeadline);
    }

    /**
     * Returns a driver that performs the outputs in order after the machine has returned.
     *
     * @param onDeadline feeds the machine its tick
     * @param perform receives each output, and must not block
     */
    public static <I, O> MachineDriver<I, O> of(
            LinkLoop loop, Machine<I, O> machine, Runnable onDeadline, Consumer<? super O> perform) {
        return new MachineDriver<>(loop, machine, onDeadline, perform, /* immediate= */ false);
    }

    /** Like {@link #of}, but performs each output while the machine emits it. The machine then sees its effect, and may lend it a buffer. */
    public static <I, O> MachineDriver<I, O> immediate(
            LinkLoop loop, Machine<I, O> machine, Runnable onDeadline, Consumer<? super O> perform) {
        return new MachineDriver<>(loop, machine, onDeadline, perform, /* immediate= */ true);
    }

    /** Handles an input and performs its outputs, unless the input has to wait. */
    public void feed(I input) {
        call(now -> machine.handle(input, now));
    }

    /** Like {@link #feed}, for another method of the machine that has outputs or moves its deadline. */
    public void call(Consumer<Env<O>> step) {
        if (handling) {
            waiting.add(step);
            return;
        }
        handling = true;
        try {
            for (Consumer<Env<O>> next = step; next != null; next = waiting.poll()) {
                next.accept(env.refreshTime());
            }
        } finally {
            handling = false;
        }
        for (O output = outputs.poll(); output != null; output = outputs.poll()) {
            perform.accept(output);
        }
        timer.update();
    }

    /** Ends the ticks for good. */
    public void stop() {
        timer.stop();
    }
}
