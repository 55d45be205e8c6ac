package dev.starling.cli.terminal;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CodingErrorAction;
import java.nio.charset.StandardCharsets;
import java.util.function.UnaryOperator;

/**
 * Decodes UTF-8, filters the text, and writes it in a given encoding. A character may be split across writes, and invalid UTF-8 becomes
 * U+FFFD. This class is thread-safe.
 */
public class Utf8OutputStream extends OutputStream {
    private static final int BYTES_MAX = 4;

    private final OutputStream terminal;
    private final Charset encoding;
    private final UnaryOperator<String> filter;
    private final CharsetDecoder decoder = StandardCharsets.UTF_8
            .newDecoder()
            .onMalformedInput(CodingErrorAction.REPLACE)
            .onUnmappableCharacter(CodingErrorAction.REPLACE);
    /** The bytes of an incomplete character. */
    private final ByteBuffer cut = ByteBuffer.allocate(BYTES_MAX);

    public Utf8OutputStream(OutputStream terminal, Charset encoding, UnaryOperator<String> filter) {
        this.terminal = terminal;
        this.encoding = encoding;
        this.filter = filter;
    }

    @Override
    public void write(int b) throws IOException {
        write(new byte[] {(byte) b}, 0, 1);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
        cut.flip();
        ByteBuffer all = ByteBuffer.allocate(cut.remaining() + length).put(cut).put(bytes, offset, length);
        cut.clear();
        CharBuffer text = CharBuffer.allocate(all.flip().remaining() + 1);
        decoder.reset().decode(all, text, false);
        cut.put(all);
        writeText(text);
    }

    /** Writes an incomplete last character as U+FFFD. */
    public synchronized void end() throws IOException {
        cut.flip();
        CharBuffer text = CharBuffer.allocate(cut.remaining() + 1);
        decoder.reset().decode(cut, text, true);
        decoder.flush(text);
        cut.clear();
        writeText(text);
    }

    private void writeText(CharBuffer text) throws IOException {
        terminal.write(filter.apply(text.flip().toString()).getBytes(encoding));
    }

    @Override
    public void flush() throws IOException {
        terminal.flush();
    }
}
