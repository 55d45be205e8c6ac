package dev.starling.cli.frame;

/** Escapes, as {@code \}{@code uXXXX}, the characters in JSON that {@link TerminalText} considers unsafe. */
public final class VisibleEscapes {
    private VisibleEscapes() {}

    /** Returns equivalent JSON. In one-line JSON, unsafe characters can occur only inside strings. */
    public static String in(String json) {
        StringBuilder out = null;
        for (int i = 0; i < json.length(); ) {
            int c = json.codePointAt(i);
            int next = i + Character.charCount(c);
            if (!TerminalText.isHarmless(c)) {
                out = out == null ? new StringBuilder(json.length() + 32).append(json, 0, i) : out;
                for (int k = i; k < next; k++) {
                    out.append(String.format("\\u%04x", (int) json.charAt(k)));
                }
            } else if (out != null) {
                out.appendCodePoint(c);
            }
            i = next;
        }
        return out == null ? json : out.toString();
    }
}
