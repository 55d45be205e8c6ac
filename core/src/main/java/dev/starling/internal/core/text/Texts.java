package dev.starling.internal.core.text;

import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CoderResult;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * Decodes text files as editors and shells save them: UTF-8 with or without a byte-order mark, and UTF-16 with a
 * byte-order mark, which Notepad and PowerShell write. Other encodings are rejected, because replacement characters
 * could make two different texts equal.
 */
public final class Texts {
    private static final int MARK = '\ufeff';

    private Texts() {}

    /**
     * Decodes the bytes and removes the byte-order mark.
     *
     * @throws IllegalArgumentException if the encoding is not supported; the message identifies the invalid byte and
     *     suggests a fix, but does not quote the text
     */
    public static String decode(byte[] bytes) {
        boolean little = starts(bytes, 0xff, 0xfe);
        if (little || starts(bytes, 0xfe, 0xff)) {
            return decode(bytes, 2, little ? StandardCharsets.UTF_16LE : StandardCharsets.UTF_16BE, "UTF-16");
        }
        String text = decode(bytes, starts(bytes, 0xef, 0xbb, 0xbf) ? 3 : 0, StandardCharsets.UTF_8, "UTF-8");
        if (text.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("it has zero bytes, as UTF-16 without a byte-order mark does and"
                    + " binary files do; save it as text in UTF-8");
        }
        return text;
    }

    private static boolean starts(byte[] bytes, int... with) {
        for (int i = 0; i < with.length; i++) {
            if (i >= bytes.length || (bytes[i] & 0xff) != with[i]) {
                return false;
            }
        }
        return true;
    }

    private static String decode(byte[] bytes, int from, Charset charset, String name) {
        ByteBuffer in = ByteBuffer.wrap(bytes, from, bytes.length - from);
        CharBuffer out = CharBuffer.allocate(bytes.length - from + 1);
        CoderResult result = charset.newDecoder().decode(in, out, true);
        if (result.isError()) {
            throw new IllegalArgumentException(String.format(
                    Locale.ROOT,
                    "byte %d (0x%02x) is not %s; save it as UTF-8",
                    in.position() + 1,
                    bytes[in.position()],
                    name));
        }
        return out.flip().toString();
    }

    /** Removes leading and trailing spaces, line breaks and byte-order marks, which copied text often has. */
    public static String stripped(String text) {
        int from = 0;
        int to = text.length();
        while (from < to && isStrippable(text.charAt(from))) {
            from++;
        }
        while (from < to && isStrippable(text.charAt(to - 1))) {
            to--;
        }
        return text.substring(from, to);
    }

    /**
     * Cleans a code, an address, a link or an ID that a person has pasted. Removes surrounding white space, quotes, angle brackets and
     * sentence punctuation, invisible characters, and line breaks with their indentation. Not for secrets or file names, in which every
     * character counts.
     */
    public static String pasted(String text) {
        return PastedText.clean(text);
    }

    private static boolean isStrippable(char c) {
        // Character.isWhitespace excludes non-breaking and zero-width spaces.
        return Character.isWhitespace(c) || Character.isSpaceChar(c) || c == MARK || c == '\u200b';
    }
}
