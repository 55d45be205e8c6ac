package dev.starling.internal.documents.web;

import dev.starling.net.web.RoomPage;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/** The page of a room as static files, which reach a peer by WebRTC instead of a WebSocket. */
public final class ExportedRoomPage {
    private static final List<String> FILES = List.of(
            "index.html",
            "style.css",
            "mark.svg",
            "page.js",
            "cursors.js",
            "anchors.js",
            "invitation.js",
            "whereabouts.js",
            "room.js",
            "board-history.js",
            "board.js",
            "chat.js",
            "text.js",
            "way.js",
            "link.js",
            "sealed.js",
            "call.js",
            "call-panel.js",
            "devices.js",
            "tile.js",
            "origins.js",
            "outbox.js",
            "status.js",
            "storage.js",
            "yjs.js",
            "yjs-license.txt",
            "codemirror.js",
            "codemirror-license.txt",
            "uqr.js",
            "uqr-license.txt");

    /** A static site sends no such headers by itself. */
    private static final String POLICY = """
            <meta charset="utf-8">
              <meta http-equiv="Content-Security-Policy" content="default-src 'self'; style-src 'self' 'unsafe-inline'; img-src 'self' data:; base-uri 'none'; form-action 'none'; object-src 'none'">
              <meta name="referrer" content="no-referrer">""";

    private ExportedRoomPage() {}

    /** Returns the content of each file by its name. The files refer to each other by relative URLs. */
    public static Map<String, byte[]> files() {
        Map<String, byte[]> files = new LinkedHashMap<>();
        FILES.forEach(name -> files.put(name, read(name)));
        String index = new String(read("index.html"), StandardCharsets.UTF_8)
                .replace("\"/-/", "\"")
                .replace("<html ", "<html data-exported ")
                .replace("<meta charset=\"utf-8\">", POLICY);
        files.put("index.html", index.getBytes(StandardCharsets.UTF_8));
        return files;
    }

    private static byte[] read(String name) {
        try (InputStream in = RoomPage.class.getResourceAsStream("page/" + name)) {
            return Objects.requireNonNull(in, name).readAllBytes();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
