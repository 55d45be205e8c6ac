package dev.starling.sample;

import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import java.nio.ByteBuffer;

/** A handshake in which each side sends one line of ASCII. It is ready with the remote line, and then passes all data through. */
final class LineHandshake implements Machine<LayerInput, LayerOutput<String>> {
    private static final int LINE_BYTES_MAX = 200;

    private final String localLine;
    private final StringBuilder remoteLine = new StringBuilder();
    private boolean complete;

    LineHandshake(String localLine) {
        this.localLine = localLine;
    }

    @Override
    public void handle(LayerInput input, Env<? super LayerOutput<String>> env) {
        switch (input) {
            case LayerInput.Begin() -> env.out(new LayerOutput.Down<>(US_ASCII.encode(localLine + "\n")));
            case LayerInput.FromBelow(ByteBuffer data) -> receive(data, env);
            case LayerInput.FromAbove(ByteBuffer data) -> env.out(new LayerOutput.Down<>(data));
            case LayerInput.EndAbove() -> env.out(new LayerOutput.End<>());
            default -> {}
        }
    }

    private void receive(ByteBuffer data, Env<? super LayerOutput<String>> env) {
        while (!complete && data.hasRemaining()) {
            char next = (char) data.get();
            if (next == '\n') {
                complete = true;
                env.out(new LayerOutput.Ready<>(remoteLine.toString()));
            } else if (remoteLine.append(next).length() > LINE_BYTES_MAX) {
                env.out(new LayerOutput.Fail<>("too-long", "a line has at most " + LINE_BYTES_MAX + " bytes"));
                return;
            }
        }
        if (data.hasRemaining()) {
            env.out(new LayerOutput.Up<>(data));
        }
    }
}
