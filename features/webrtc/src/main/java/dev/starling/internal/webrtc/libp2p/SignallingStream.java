package dev.starling.internal.webrtc.libp2p;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import java.nio.ByteBuffer;
import java.time.Duration;

/** Passes the bytes of a signalling stream through, and limits its duration and its size. */
final class SignallingStream implements Machine<LayerInput, LayerOutput<Boolean>> {
    private static final int RECEIVED_BYTES_MAX = 64 << 10;

    private final long timeoutNs;
    private long deadlineNs = Env.NEVER;
    private long receivedBytes;

    SignallingStream(Duration timeout) {
        timeoutNs = timeout.toNanos();
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<Boolean>> env) {
        switch (input) {
            case LayerInput.Begin() -> {
                deadlineNs = env.nowNs() + timeoutNs;
                env.out(new LayerOutput.Ready<>(true));
            }
            case LayerInput.FromBelow(ByteBuffer data) -> {
                receivedBytes += data.remaining();
                env.out(
                        receivedBytes > RECEIVED_BYTES_MAX
                                ? new LayerOutput.Fail<>("too-large", "the remote peer signalled more than 64 KiB")
                                : new LayerOutput.Up<>(data));
                data.position(data.limit());
            }
            case LayerInput.FromAbove(ByteBuffer data) -> env.out(new LayerOutput.Down<>(data));
            case LayerInput.EndAbove() -> env.out(new LayerOutput.End<>());
            case LayerInput.EndBelow() -> {}
            case LayerInput.Tick() -> {
                if (env.nowNs() >= deadlineNs) {
                    deadlineNs = Env.NEVER;
                    env.out(new LayerOutput.Fail<>("timeout", "the WebRTC signalling did not end in time"));
                }
            }
        }
    }

    @Override
    public long deadlineNs() {
        return deadlineNs;
    }
}
