package dev.starling.testbed.web;

import dev.starling.internal.http.site.WebAnswer;
import dev.starling.internal.inspector.page.WebFiles;
import java.util.Optional;

/** Serves the web UI's files: the resource folder {@code static} beside this class, and those shared with the inspector. */
final class StaticFiles {
    private final WebFiles files = new WebFiles(name -> StaticFiles.class.getResourceAsStream("static/" + name));

    Optional<WebAnswer> file(String path) {
        return files.file(path);
    }
}
