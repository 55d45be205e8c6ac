package dev.starling.sample;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;

/** One word on one stream: what its owner writes goes out, and what the other side has written is there at its end. */
final class Word implements Machine<LayerInput, LayerOutput<Word>> {
    private static final int BYTES_MAX = 100;

    private final ByteArrayOutputStream word = new ByteArrayOutputStream();

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<Word>> env) {
        switch (input) {
            case LayerInput.Begin() -> env.out(new LayerOutput.Ready<>(this));
            case LayerInput.FromAbove(ByteBuffer data) -> env.out(new LayerOutput.Down<>(data));
            case LayerInput.EndAbove() -> env.out(new LayerOutput.End<>());
            case LayerInput.FromBelow(ByteBuffer data) -> heard(data, env);
            case LayerInput.EndBelow() -> {
                if (word.size() > 0) {
                    env.out(new LayerOutput.Up<>(ByteBuffer.wrap(word.toByteArray())));
                    env.out(new LayerOutput.End<>());
                }
            }
            case LayerInput.Tick() -> {}
        }
    }

    private void heard(ByteBuffer data, Env<? super LayerOutput<Word>> env) {
        if (word.size() + data.remaining() > BYTES_MAX) {
            env.out(new LayerOutput.Fail<>("too-long", "a word has at most " + BYTES_MAX + " bytes"));
            return;
        }
        byte[] copy = new byte[data.remaining()];
        data.get(copy);
        word.writeBytes(copy);
    }
}
