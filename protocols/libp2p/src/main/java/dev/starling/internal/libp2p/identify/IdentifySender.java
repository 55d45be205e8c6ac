package dev.starling.internal.libp2p.identify;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.internal.core.encoding.Varint;
import dev.starling.libp2p.IdentifyMessage;
import java.nio.ByteBuffer;
import java.util.List;

/**
 * Sends the local identify message, in one or two parts, and closes the stream. It is the responder of identify and the
 * initiator of identify push.
 */
public final class IdentifySender implements Machine<LayerInput, LayerOutput<IdentifyMessage>> {
    /** Every implementation accepts messages of this size. */
    private static final int PART_BYTES_MAX = 4096;

    /** The time within which the remote peer must read the message and close its half of the stream. */
    private static final long TIMEOUT_NS = 10_000_000_000L;

    private final IdentifyMessage message;
    private long deadlineNs = Env.NEVER;

    /** Creates the sender for one stream. */
    public IdentifySender(IdentifyMessage message) {
        this.message = message;
    }

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<IdentifyMessage>> env) {
        switch (input) {
            case LayerInput.Begin() -> {
                deadlineNs = env.nowNs() + TIMEOUT_NS;
                send(message.encoded(PART_BYTES_MAX), env);
            }
            // The remote peer should send nothing on this stream, so any data is discarded.
            case LayerInput.FromBelow(ByteBuffer data) -> data.position(data.limit());
            case LayerInput.FromAbove from ->
                throw new IllegalArgumentException("an identify stream does not carry application data: " + from);
            case LayerInput.EndBelow() -> deadlineNs = Env.NEVER;
            case LayerInput.EndAbove() -> {}
            case LayerInput.Tick() -> {
                if (env.nowNs() >= deadlineNs) {
                    deadlineNs = Env.NEVER;
                    env.out(new LayerOutput.Fail<>(
                            "identify-not-taken", "the remote peer did not close the identify stream within 10 s"));
                }
            }
        }
    }

    private static void send(List<Bytes> parts, Env<? super LayerOutput<IdentifyMessage>> env) {
        for (Bytes part : parts) {
            ByteBuffer framed = ByteBuffer.allocate(Varint.BYTES_MAX + part.length());
            framed.put(Varint.encode(part.length())).put(part.backingArray()).flip();
            env.out(new LayerOutput.Down<>(framed));
        }
        env.out(new LayerOutput.End<>());
    }
}
