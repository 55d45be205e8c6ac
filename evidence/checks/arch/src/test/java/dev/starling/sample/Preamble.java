package dev.starling.sample;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Each side says one line first; then bytes pass as they are. */
final class Preamble implements Machine<LayerInput, LayerOutput<String>> {
    private static final int LINE_BYTES_MAX = 200;

    private final String line;
    private final StringBuilder other = new StringBuilder();
    private boolean agreed;

    Preamble(String line) {
        this.line = line;
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<String>> env) {
        switch (input) {
            case LayerInput.Begin() -> env.out(new LayerOutput.Down<>(StandardCharsets.UTF_8.encode(line + "\n")));
            case LayerInput.FromBelow(ByteBuffer data) -> below(data, env);
            case LayerInput.FromAbove(ByteBuffer data) -> env.out(new LayerOutput.Down<>(data));
            case LayerInput.EndAbove() -> env.out(new LayerOutput.End<>());
            case LayerInput.EndBelow() -> {}
            case LayerInput.Tick() -> {}
        }
    }

    private void below(ByteBuffer data, Env<? super LayerOutput<String>> env) {
        while (!agreed && data.hasRemaining()) {
            char next = (char) data.get();
            if (next == '\n') {
                agreed = true;
                env.out(new LayerOutput.Ready<>(other.toString()));
            } else if (other.append(next).length() > LINE_BYTES_MAX) {
                env.out(new LayerOutput.Fail<>("too-long", "a line has at most " + LINE_BYTES_MAX + " bytes"));
                return;
            }
        }
        if (data.hasRemaining()) {
            env.out(new LayerOutput.Up<>(data));
        }
    }
}
