package dev.starling.swarm;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.secure.Secured;
import java.nio.ByteBuffer;

/** What is below a connection's multiplexer: it becomes ready once, and then carries the multiplexer's bytes. */
interface LowerHalf {
    /** What the upper half learns. Buffers are lent. */
    interface Above {
        void ready(Secured channel, String muxer, Env<? super ConnectionOutput> env);

        void up(ByteBuffer data, Env<? super ConnectionOutput> env);

        void end(Env<? super ConnectionOutput> env);

        void fail(String code, String reason, Env<? super ConnectionOutput> env);
    }

    void begin(Env<? super ConnectionOutput> env);

    void fromBelow(LayerInput input, Env<? super ConnectionOutput> env);

    /** Bytes of the muxer, or of the negotiation about it, for the other side. */
    void down(ByteBuffer data, Env<? super ConnectionOutput> env);

    void tick(Env<? super ConnectionOutput> env);

    long deadlineNs();

    /**
     * Lets out what the upper half has said last, announces the end where there is a way to, and then does {@code last}; at once, or
     * when what is being done has come to its end. Nothing more passes.
     */
    void close(Env<? super ConnectionOutput> env, Runnable last);
}
