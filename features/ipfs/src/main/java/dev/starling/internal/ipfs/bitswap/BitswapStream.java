package dev.starling.internal.ipfs.bitswap;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.internal.core.util.VarintDecoder;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The framing of a Bitswap stream. Each stream carries messages in one direction only, from the side that opened it. An inbound stream
 * emits each message in a buffer of its own, which the receiver may keep. An outbound stream passes encoded messages on.
 */
public final class BitswapStream implements Machine<LayerInput, LayerOutput<Boolean>> {
    /** A message that makes no progress for this long is abandoned, which frees its memory. */
    private static final long STALL_NS = 60_000_000_000L;

    /** The owner of an inbound stream, which accounts for the memory of incomplete messages. */
    public interface Observer {
        /** Returns whether a message of this size may be allocated. The stream fails if not. */
        boolean admits(int messageBytes);

        /** Reports that the admitted message is complete. */
        void completed();

        /** Reports that bytes of a message have arrived, but not yet all. */
        void progressed(long nowNs);
    }

    private final @Nullable Observer observer;
    private final VarintDecoder prefix = VarintDecoder.minimal();
    private @Nullable ByteBuffer message;
    private long deadlineNs = Env.NEVER;

    private BitswapStream(@Nullable Observer observer) {
        this.observer = observer;
    }

    public static BitswapStream inbound(Observer observer) {
        return new BitswapStream(observer);
    }

    public static BitswapStream outbound() {
        return new BitswapStream(null);
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<Boolean>> env) {
        switch (input) {
            case LayerInput.Begin() -> env.out(new LayerOutput.Ready<>(true));
            case LayerInput.FromAbove(ByteBuffer data) -> env.out(new LayerOutput.Down<>(data));
            case LayerInput.EndAbove() -> env.out(new LayerOutput.End<>());
            case LayerInput.FromBelow(ByteBuffer data) -> {
                if (observer != null) {
                    read(data, observer, env);
                }
                data.position(data.limit());
            }
            case LayerInput.EndBelow() -> {
                // Helia ends its side of our outbound streams at once, and still reads from them.
                if (message != null || prefix.isIncomplete()) {
                    env.out(new LayerOutput.Fail<>("malformed", "the stream ended inside a message"));
                } else if (observer != null) {
                    env.out(new LayerOutput.End<>());
                }
            }
            case LayerInput.Tick() -> {
                if (env.nowNs() >= deadlineNs) {
                    deadlineNs = Env.NEVER;
                    env.out(new LayerOutput.Fail<>("stalled", "the rest of a message did not arrive"));
                }
            }
        }
    }

    private void read(ByteBuffer data, Observer owner, Env<? super LayerOutput<Boolean>> env) {
        while (data.hasRemaining()) {
            if (message == null && !readPrefix(data.get(), owner, env)) {
                return;
            }
            ByteBuffer current = message;
            if (current != null) {
                int bytes = Math.min(current.remaining(), data.remaining());
                current.put(data.slice(data.position(), bytes));
                data.position(data.position() + bytes);
                if (!current.hasRemaining()) {
                    message = null;
                    owner.completed();
                    env.out(new LayerOutput.Up<>(current.flip()));
                }
            }
        }
        if (message == null) {
            deadlineNs = Env.NEVER;
        } else {
            // The deadline moves in steps, so that the timer is not set again for every packet.
            if (deadlineNs == Env.NEVER || deadlineNs - env.nowNs() < STALL_NS) {
                deadlineNs = env.nowNs() + STALL_NS + STALL_NS / 8;
            }
            owner.progressed(env.nowNs());
        }
    }

    /** Returns false if the stream has failed. */
    private boolean readPrefix(byte next, Observer owner, Env<? super LayerOutput<Boolean>> env) {
        try {
            if (!prefix.add(next)) {
                return true;
            }
        } catch (IllegalArgumentException e) {
            env.out(new LayerOutput.Fail<>("malformed", "the length of a message is invalid"));
            return false;
        }
        long length = prefix.value();
        if (length > BitswapCodec.MESSAGE_BYTES_MAX) {
            env.out(new LayerOutput.Fail<>(
                    "malformed", "a message of " + length + " bytes exceeds the limit of 4 MiB"));
            return false;
        }
        if (!owner.admits((int) length)) {
            env.out(new LayerOutput.Fail<>("no-memory", "too many messages are incomplete"));
            return false;
        }
        message = ByteBuffer.allocate((int) length);
        return true;
    }

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }
}
