package dev.starling.internal.inspector.recording;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/** Limits the texts that the recording retains. */
final class Texts {
    static final int PREVIEW_BYTES = 64;
    private static final int NAME_MAX = 120;
    private static final int LINE_MAX = 2000;

    private Texts() {}

    static String name(String text) {
        return truncate(text, NAME_MAX);
    }

    static String line(String text) {
        return truncate(text, LINE_MAX);
    }

    static String truncate(String text, int max) {
        return text.length() <= max
                ? text
                : text.substring(0, max) + "… (" + (text.length() - max) + " more characters)";
    }

    /** Returns the first bytes as text, with a dot for each unprintable character. The buffer's position does not change. */
    static String preview(ByteBuffer data) {
        byte[] first = new byte[Math.min(PREVIEW_BYTES, data.remaining())];
        data.get(data.position(), first);
        char[] text = new String(first, StandardCharsets.UTF_8).toCharArray();
        for (int i = 0; i < text.length; i++) {
            if (Character.isISOControl(text[i]) || text[i] == 0xFFFD) {
                text[i] = '·';
            }
        }
        return new String(text) + (data.remaining() > first.length ? "…" : "");
    }
}
