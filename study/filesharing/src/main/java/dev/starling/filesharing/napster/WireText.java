package dev.starling.filesharing.napster;

import dev.starling.core.Bytes;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.CharsetDecoder;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;

/**
 * A lossless conversion between wire bytes and strings. Old clients sent names in their local character set, while
 * current ones send UTF-8. Bytes that are not valid UTF-8 are decoded to lone surrogates, which encode back to the same
 * bytes. This lets a client request a file by exactly the name that another client shared.
 */
final class WireText {
    private static final int SURROGATE_BASE = 0xdc00;
    private static final int HIGH_BYTES = 0x80;

    private WireText() {}

    static String of(byte[] bytes) {
        CharsetDecoder utf8 = StandardCharsets.UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length);
        for (CoderResult result = utf8.decode(in, out, true); result.isError(); result = utf8.decode(in, out, true)) {
            for (int i = 0; i < result.length(); i++) {
                out.put((char) (SURROGATE_BASE + Byte.toUnsignedInt(in.get())));
            }
        }
        return out.flip().toString();
    }

    static Bytes bytes(String text) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(text.length());
        int plain = 0;
        for (int i = 0; i < text.length(); i += Character.charCount(text.codePointAt(i))) {
            int c = text.codePointAt(i);
            if (isByte(c)) {
                out.writeBytes(text.substring(plain, i).getBytes(StandardCharsets.UTF_8));
                out.write(c - SURROGATE_BASE);
                plain = i + 1;
            }
        }
        out.writeBytes(text.substring(plain).getBytes(StandardCharsets.UTF_8));
        return Bytes.wrap(out.toByteArray());
    }

    private static boolean isByte(int c) {
        return c >= SURROGATE_BASE + HIGH_BYTES && c <= SURROGATE_BASE + 0xff;
    }

    /**
     * Converts text for display or for use as a file name. Bytes that are not UTF-8 are read as Latin-1, which most old
     * clients used.
     */
    static String readable(String text) {
        return text.codePoints()
                .map(c -> isByte(c) ? c - SURROGATE_BASE : c)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }
}
