package dev.starling.internal.inspector.page;

import dev.starling.internal.http.site.WebAnswer;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Serves the files of one page and those in the resource folder {@code shared}, and nothing else. */
public final class WebFiles {
    private static final Map<String, String> TYPES = Map.of(
            "html", "text/html; charset=utf-8",
            "js", "text/javascript; charset=utf-8",
            "css", "text/css; charset=utf-8",
            "svg", "image/svg+xml",
            "txt", "text/plain; charset=utf-8");

    private final Map<String, Optional<WebAnswer>> found = new ConcurrentHashMap<>();

    private final Function<String, @Nullable InputStream> own;

    /** @param own opens one of the page's own files by name, or returns null if it has no such file */
    public WebFiles(Function<String, @Nullable InputStream> own) {
        this.own = own;
    }

    static WebFiles ofInspector() {
        return new WebFiles(name -> WebFiles.class.getResourceAsStream("inspector/" + name));
    }

    /**
     * Returns the file for a path. Names are limited to letters, digits, dashes and single dots, which prevents path
     * traversal.
     */
    public Optional<WebAnswer> file(String path) {
        String name = path.equals("/") ? "index.html" : path.substring(1);
        if (!name.matches("(lib/)?[a-z0-9-]{1,40}(\\.min)?\\.(html|js|css|svg|txt)")) {
            return Optional.empty();
        }
        Optional<WebAnswer> known = found.getOrDefault(name, Optional.empty());
        if (known.isPresent()) {
            return known;
        }
        // Misses are not cached, because the names come from requests.
        Optional<WebAnswer> read = read(name);
        if (read.isPresent()) {
            found.put(name, read);
        }
        return read;
    }

    private @Nullable InputStream open(String name) {
        InputStream shared = WebFiles.class.getResourceAsStream("shared/" + name);
        return shared != null ? shared : own.apply(name);
    }

    private Optional<WebAnswer> read(String name) {
        try (InputStream in = open(name)) {
            if (in == null) {
                return Optional.empty();
            }
            String type = TYPES.getOrDefault(name.substring(name.lastIndexOf('.') + 1), "text/plain");
            return Optional.of(new WebAnswer.Content(200, type, in.readAllBytes()));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
