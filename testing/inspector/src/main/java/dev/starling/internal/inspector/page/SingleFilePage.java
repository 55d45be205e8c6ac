package dev.starling.internal.inspector.page;

import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.http.site.WebAnswer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Bundles the page and a recording into one HTML file. Every resource becomes a {@code data:} URL, and the file's content
 * security policy forbids all network access.
 */
public final class SingleFilePage {
    private static final Pattern REFERENCE = Pattern.compile("(src|href)=\"/([a-z-]+\\.[a-z]+)\"");
    private static final Pattern IMPORT = Pattern.compile("from '\\./([a-z-]+\\.js)'");
    private static final String CHARSET = "<meta charset=\"utf-8\">";

    private final WebFiles files = WebFiles.ofInspector();
    /** The entries of the import map by file name. A module at a {@code data:} URL cannot import a relative path. */
    private final Map<String, String> imports = new LinkedHashMap<>();

    private SingleFilePage() {}

    /** Returns the file's content for a recording. */
    public static byte[] of(String json) {
        return new SingleFilePage().bundle(json).getBytes(StandardCharsets.UTF_8);
    }

    private String bundle(String json) {
        String html = REFERENCE
                .matcher(text(file("index.html")))
                .replaceAll(found -> found.group(1) + "=\"" + dataUrl(found.group(2)) + "\"");
        String map = "{\"imports\":{" + String.join(",", imports.values()) + "}}";
        String hash = Base64.getEncoder().encodeToString(Hashes.sha256(map.getBytes(StandardCharsets.UTF_8)));
        String policy = "default-src 'none'; base-uri 'none'; img-src data:; style-src data:; script-src data: 'sha256-"
                + hash + "'";
        // Without a literal '<', no text of the application can end the element or start a comment in it.
        String run = json.replace("<", "\\u003c");
        return html.replace(
                        CHARSET,
                        CHARSET + "\n<meta http-equiv=\"Content-Security-Policy\" content=\"" + policy
                                + "\">\n<script type=\"importmap\">" + map + "</script>")
                .replace("</body>", "<script type=\"application/json\" id=\"run\">" + run + "</script>\n</body>");
    }

    private String dataUrl(String name) {
        WebAnswer.Content file = file(name);
        String text = IMPORT.matcher(text(file)).replaceAll(found -> "from '" + specifier(found.group(1)) + "'");
        return "data:" + file.type().replace(" ", "") + ";base64,"
                + Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
    }

    private String specifier(String module) {
        String specifier = "starling/" + module;
        if (imports.putIfAbsent(module, "") == null) {
            imports.put(module, "\"" + specifier + "\":\"" + dataUrl(module) + "\"");
        }
        return specifier;
    }

    private WebAnswer.Content file(String name) {
        if (files.file("/" + name).orElse(null) instanceof WebAnswer.Content content) {
            return content;
        }
        throw new IllegalStateException(
                "the resource " + name + " is missing; keep the resources of starling-inspector when you repackage it");
    }

    private static String text(WebAnswer.Content file) {
        return new String(file.body(), StandardCharsets.UTF_8);
    }
}
