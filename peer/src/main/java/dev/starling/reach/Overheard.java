package dev.starling.reach;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import java.util.function.Consumer;

/** A machine of a stream of which somebody else hears, too, with what it is ready. */
record Overheard<R>(Machine<LayerInput, LayerOutput<R>> machine, Consumer<R> listener)
        implements Machine<LayerInput, LayerOutput<R>> {
    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<R>> env) {
        machine.handle(input, env.as(output -> {
            if (output instanceof LayerOutput.Ready<R>(R value)) {
                listener.accept(value);
            }
            env.out(output);
        }));
    }

    @Override
    public long deadlineNs() {
        return machine.deadlineNs();
    }
}
