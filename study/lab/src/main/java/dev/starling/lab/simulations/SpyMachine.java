package dev.starling.lab.simulations;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import java.util.function.ToLongFunction;

/** A peer that follows the protocol and records the sender and time of each message that it receives. */
final class SpyMachine<M, C, E> implements Machine<OverlayInput<M, C>, OverlayOutput<M, E>> {
    /** A callback for the observations of spies. */
    interface Observer {
        void saw(long item, int from, long atNs);
    }

    private final Machine<OverlayInput<M, C>, OverlayOutput<M, E>> delegate;
    private final ToLongFunction<M> itemOf;
    private final Observer observer;

    SpyMachine(Machine<OverlayInput<M, C>, OverlayOutput<M, E>> delegate, ToLongFunction<M> itemOf, Observer observer) {
        this.delegate = delegate;
        this.itemOf = itemOf;
        this.observer = observer;
    }

    @Override
    public void handle(OverlayInput<M, C> input, Env<? super OverlayOutput<M, E>> env) {
        if (input instanceof OverlayInput.Received<M, C> in) {
            observer.saw(itemOf.applyAsLong(in.message()), in.from(), env.nowNs());
        }
        delegate.handle(input, env);
    }

    @Override
    public long deadlineNs() {
        return delegate.deadlineNs();
    }
}
