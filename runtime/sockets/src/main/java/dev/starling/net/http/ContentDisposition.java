package dev.starling.net.http;

import dev.starling.display.VisibleText;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;

/** The Content-Disposition header (RFC 6266). */
public final class ContentDisposition {
    private ContentDisposition() {}

    /** Returns the value for an untrusted file name. Characters that could hide its extension become underscores. */
    public static String of(boolean attachment, String name) {
        StringBuilder safe = new StringBuilder();
        name.codePoints().forEach(c -> safe.appendCodePoint(VisibleText.isHarmless(c) ? c : '_'));
        return (attachment ? "attachment" : "inline") + "; filename*=UTF-8''"
                + URLEncoder.encode(safe.toString(), StandardCharsets.UTF_8)
                        .replace("+", "%20")
                        .replace("*", "%2A");
    }
}
