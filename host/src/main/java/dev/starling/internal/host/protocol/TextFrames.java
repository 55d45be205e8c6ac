package dev.starling.internal.host.protocol;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.internal.core.encoding.LengthPrefixed;
import java.nio.ByteBuffer;

/** Splits a stream into length-prefixed messages. Outgoing messages are framed by {@link #framed} and passed through. */
final class TextFrames implements Machine<LayerInput, LayerOutput<Boolean>> {
    static final int MESSAGE_BYTES_MAX = 256 << 10;

    private final LengthPrefixed messages = new LengthPrefixed(MESSAGE_BYTES_MAX);
    private boolean failed;

    static ByteBuffer framed(String text) {
        return LengthPrefixed.framed(Bytes.utf8(text));
    }

    @Override
    public long deadlineNs() {
        return Env.NEVER;
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<Boolean>> env) {
        switch (input) {
            case LayerInput.Begin() -> env.out(new LayerOutput.Ready<>(true));
            case LayerInput.FromBelow(ByteBuffer data) -> read(data, env);
            case LayerInput.FromAbove(ByteBuffer data) -> env.out(new LayerOutput.Down<>(data));
            case LayerInput.EndAbove() -> env.out(new LayerOutput.End<>());
            case LayerInput.EndBelow unused -> {}
            case LayerInput.Tick unused -> {}
        }
    }

    private void read(ByteBuffer data, Env<? super LayerOutput<Boolean>> env) {
        try {
            while (!failed && data.hasRemaining()) {
                Bytes message = messages.read(data);
                if (message != null) {
                    env.out(new LayerOutput.Up<>(ByteBuffer.wrap(message.backingArray())));
                }
            }
        } catch (IllegalArgumentException e) {
            failed = true;
            env.out(new LayerOutput.Fail<>("text-malformed", String.valueOf(e.getMessage())));
        }
        data.position(data.limit());
    }
}
