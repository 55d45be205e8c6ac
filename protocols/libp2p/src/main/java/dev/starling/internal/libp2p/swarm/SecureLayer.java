package dev.starling.internal.libp2p.swarm;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.internal.libp2p.security.Secured;
import java.nio.ByteBuffer;

/** The layers below a connection's multiplexer. They become ready once, and then carry the multiplexer's bytes. */
interface SecureLayer {
    /** The callbacks to the layers above. Buffers are borrowed. */
    interface Listener {
        void ready(Secured channel, String muxer, Env<? super ConnectionOutput> env);

        void up(ByteBuffer data, Env<? super ConnectionOutput> env);

        void end(Env<? super ConnectionOutput> env);

        void fail(String code, String reason, Env<? super ConnectionOutput> env);
    }

    void begin(Env<? super ConnectionOutput> env);

    void fromBelow(LayerInput input, Env<? super ConnectionOutput> env);

    /** Sends bytes from the multiplexer, or from its negotiation, to the remote peer. */
    void down(ByteBuffer data, Env<? super ConnectionOutput> env);

    /** Implements {@link ConnectionStack#cork}. A layer without records has nothing to hold. */
    default void cork() {}

    default void uncork(Env<? super ConnectionOutput> env) {}

    /** Returns whether the handshake has shown that {@link ConnectionStack#allowEarlyFin} is safe. */
    default boolean remoteAcceptsEarlyFin() {
        return false;
    }

    void tick(Env<? super ConnectionOutput> env);

    long deadlineNs();

    /**
     * Flushes the last data from above, sends a close notification if the protocol has one, and then runs {@code last}.
     * This happens immediately, or after the current input has been handled. No data passes afterwards.
     */
    void close(Env<? super ConnectionOutput> env, Runnable last);
}
