package dev.starling.node.rooms;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import java.nio.ByteBuffer;

/** One end of a {@link RoomTunnels tunnel}. The dialing end sends a request and waits for one byte; then both ends pass bytes through. */
final class TunnelEndpoint implements Machine<LayerInput, LayerOutput<Boolean>> {
    private final Bytes request;
    private final boolean permitted;
    private boolean ready;

    private TunnelEndpoint(Bytes request, boolean permitted) {
        this.request = request;
        this.permitted = permitted;
    }

    static TunnelEndpoint dialing(Bytes request) {
        return new TunnelEndpoint(request, true);
    }

    static TunnelEndpoint accepting(boolean permitted) {
        return new TunnelEndpoint(Bytes.EMPTY, permitted);
    }

    @Override
    public long deadlineNs() {
        return Env.NEVER;
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<Boolean>> env) {
        switch (input) {
            case LayerInput.Begin() -> begin(env);
            case LayerInput.FromBelow(ByteBuffer data) -> read(data, env);
            case LayerInput.FromAbove(ByteBuffer data) -> env.out(new LayerOutput.Down<>(data));
            case LayerInput.EndAbove() -> env.out(new LayerOutput.End<>());
            case LayerInput.EndBelow() -> {}
            case LayerInput.Tick() -> {}
        }
    }

    private void begin(Env<? super LayerOutput<Boolean>> env) {
        if (!permitted) {
            env.out(new LayerOutput.Fail<>("tunnel-refused", "the peer is not a member of this room"));
        } else if (request.isEmpty()) {
            ready = true;
            env.out(new LayerOutput.Ready<>(true));
        } else {
            env.out(new LayerOutput.Down<>(ByteBuffer.wrap(request.backingArray())));
        }
    }

    private void read(ByteBuffer data, Env<? super LayerOutput<Boolean>> env) {
        if (!ready && data.hasRemaining()) {
            data.get();
            ready = true;
            env.out(new LayerOutput.Ready<>(true));
        } else if (data.hasRemaining()) {
            env.out(new LayerOutput.Up<>(data));
        }
    }
}
