package dev.starling.internal.core.text;

import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Locale;

/**
 * Decodes text files, which are UTF-8 with or without a byte-order mark. Other encodings are rejected, because replacement characters
 * could make two different texts equal.
 */
public final class Texts {
    private static final int MARK = '\ufeff';

    private Texts() {}

    /**
     * Decodes the bytes and removes the byte-order mark.
     *
     * @throws IllegalArgumentException if the bytes are not UTF-8; the message identifies the invalid byte and
     *     suggests a fix, but does not quote the text
     */
    public static String decode(byte[] bytes) {
        String text = decodeLeniently(bytes);
        ByteBuffer in = ByteBuffer.wrap(bytes);
        try {
            StandardCharsets.UTF_8.newDecoder().decode(in);
        } catch (CharacterCodingException e) {
            throw new IllegalArgumentException(
                    String.format(
                            Locale.ROOT,
                            "byte %d (0x%02x) is not UTF-8; save it as UTF-8",
                            in.position() + 1,
                            bytes[in.position()]),
                    e);
        }
        if (text.indexOf('\0') >= 0) {
            throw new IllegalArgumentException(
                    "it has zero bytes, as UTF-16 and binary files do; save it as text in UTF-8");
        }
        return text;
    }

    /**
     * Like {@link #decode}, but replaces invalid bytes. It suits a file of which only parts in ASCII count, such as a key with a comment.
     *
     * @throws IllegalArgumentException if the file is UTF-16
     */
    public static String decodeLeniently(byte[] bytes) {
        if (isUtf16(bytes, bytes.length)) {
            throw new IllegalArgumentException("it is UTF-16 text; save it as UTF-8");
        }
        String text = new String(bytes, StandardCharsets.UTF_8);
        return text.indexOf(MARK) == 0 ? text.substring(1) : text;
    }

    /** Returns whether a text begins with a byte-order mark or two Latin characters of UTF-16, so that its refusal can name the cause. */
    public static boolean isUtf16(byte[] start, int length) {
        boolean marked = length >= 2
                && ((start[0] == (byte) 0xff && start[1] == (byte) 0xfe)
                        || (start[0] == (byte) 0xfe && start[1] == (byte) 0xff));
        boolean firstIsZero = length > 0 && start[0] == 0;
        return marked
                || (length >= 4
                        && (start[1] == 0) != firstIsZero
                        && (start[2] == 0) == firstIsZero
                        && (start[3] == 0) != firstIsZero);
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
