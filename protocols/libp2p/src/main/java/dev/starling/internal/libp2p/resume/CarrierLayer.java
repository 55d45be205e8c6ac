package dev.starling.internal.libp2p.resume;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import java.nio.ByteBuffer;

/** The layer on a carrier. It passes all bytes through, because the state belongs to the {@link ResumeMachine}, which outlives it. */
public final class CarrierLayer implements Machine<LayerInput, LayerOutput<Boolean>> {
    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<Boolean>> env) {
        switch (input) {
            case LayerInput.Begin() -> env.out(new LayerOutput.Ready<>(true));
            case LayerInput.FromBelow(ByteBuffer data) -> env.out(new LayerOutput.Up<>(data));
            case LayerInput.FromAbove(ByteBuffer data) -> env.out(new LayerOutput.Down<>(data));
            case LayerInput.EndAbove() -> env.out(new LayerOutput.End<>());
            case LayerInput.EndBelow() -> {}
            case LayerInput.Tick() -> {}
        }
    }
}
