package dev.starling.internal.libp2p.swarm;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.internal.libp2p.security.Secured;
import java.nio.ByteBuffer;

/** The lower layers of a connection whose transport is already secure and multiplexed. Bytes pass through unchanged. */
record PassThroughLayer(Secured channel, String muxer, Listener above) implements SecureLayer {
    @Override
    public void begin(Env<? super ConnectionOutput> env) {
        above.ready(channel, muxer, env);
    }

    @Override
    public void fromBelow(LayerInput input, Env<? super ConnectionOutput> env) {
        switch (input) {
            case LayerInput.FromBelow(ByteBuffer data) -> above.up(data, env);
            case LayerInput.EndBelow() -> above.end(env);
            case LayerInput.Begin unused -> {}
            case LayerInput.FromAbove unused -> {}
            case LayerInput.EndAbove unused -> {}
            case LayerInput.Tick unused -> {}
        }
    }

    @Override
    public void down(ByteBuffer data, Env<? super ConnectionOutput> env) {
        env.out(new ConnectionOutput.Down(data));
    }

    @Override
    public void tick(Env<? super ConnectionOutput> env) {}

    @Override
    public long deadlineNs() {
        return Env.NEVER;
    }

    @Override
    public void close(Env<? super ConnectionOutput> env, Runnable last) {
        last.run();
    }
}
