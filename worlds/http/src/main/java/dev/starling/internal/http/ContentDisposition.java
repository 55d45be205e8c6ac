package dev.starling.internal.http;

import dev.starling.internal.core.text.VisibleText;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** The Content-Disposition header (RFC 6266). */
public final class ContentDisposition {
    private ContentDisposition() {}

    /** Returns the value for an untrusted file name. Characters that could hide its extension become underscores. */
    public static String of(boolean attachment, String name) {
        return type(attachment) + extendedName(name);
    }

    /** Like {@link #of}, but also gives the name in ASCII, for clients such as {@code curl -J} that read no other. */
    public static String withAsciiName(boolean attachment, String name) {
        StringBuilder ascii = new StringBuilder();
        name.codePoints().forEach(c -> ascii.append(c >= ' ' && c <= '~' && "\"\\%/".indexOf(c) < 0 ? (char) c : '_'));
        return type(attachment) + "; filename=\"" + ascii + "\"" + extendedName(name);
    }

    private static String type(boolean attachment) {
        return attachment ? "attachment" : "inline";
    }

    private static String extendedName(String name) {
        StringBuilder safe = new StringBuilder();
        name.codePoints().forEach(c -> safe.appendCodePoint(VisibleText.isHarmless(c) ? c : '_'));
        return "; filename*=UTF-8''"
                + URLEncoder.encode(safe.toString(), StandardCharsets.UTF_8)
                        .replace("+", "%20")
                        .replace("*", "%2A");
    }
}
