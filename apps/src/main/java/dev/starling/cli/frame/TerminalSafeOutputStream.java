package dev.starling.cli.frame;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;

/**
 * Makes a remote peer's bytes safe for a terminal. Control characters become visible escapes as in
 * {@link TerminalText}, and invalid UTF-8 becomes U+FFFD. A character may be split across writes.
 */
public final class TerminalSafeOutputStream extends OutputStream {
    private static final int BYTES_MAX = 4;

    private final OutputStream terminal;
    private final CharsetDecoder decoder = StandardCharsets.UTF_8
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .onUnmappableCharacter(CodingErrorAction.REPLACE);
    /** The bytes of an incomplete character. */
    private final ByteBuffer cut = ByteBuffer.allocate(BYTES_MAX);

    public TerminalSafeOutputStream(OutputStream terminal) {
        this.terminal = terminal;
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        cut.flip();
        ByteBuffer all = ByteBuffer.allocate(cut.remaining() + length).put(cut).put(bytes, offset, length);
        cut.clear();
        CharBuffer text = CharBuffer.allocate(all.flip().remaining() + 1);
        decoder.reset().decode(all, text, false);
        cut.put(all);
        writeEscaped(text);
    }

    /** Writes an incomplete last character as U+FFFD. */
    public void end() throws IOException {
        cut.flip();
        CharBuffer text = CharBuffer.allocate(cut.remaining() + 1);
        decoder.reset().decode(cut, text, true);
        decoder.flush(text);
        cut.clear();
        writeEscaped(text);
    }

    private void writeEscaped(CharBuffer text) throws IOException {
        terminal.write(TerminalText.block(text.flip().toString()).getBytes(StandardCharsets.UTF_8));
    }

    @Override
    public void flush() throws IOException {
        terminal.flush();
    }
}
