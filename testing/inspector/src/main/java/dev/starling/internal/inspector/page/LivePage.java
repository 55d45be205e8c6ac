package dev.starling.internal.inspector.page;

import dev.starling.internal.http.site.LocalServer;
import dev.starling.internal.http.site.Token;
import dev.starling.internal.http.site.WebAnswer;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/** Serves the page and its recording on loopback, with the token and origin checks of {@link LocalServer}. */
public final class LivePage implements AutoCloseable {
    private final String token = Token.random();
    private final LocalServer server;

    /** @param json returns the current recording, on any thread */
    public LivePage(Supplier<String> json) throws IOException {
        WebFiles files = WebFiles.ofInspector();
        server = LocalServer.open(new LocalServer.Settings("localhost", 0, token, 0), request -> {
            if (!request.method().equals("GET")) {
                return WebAnswer.error(405, "the inspector is read-only; use GET");
            }
            if (request.path().equals("/api/run")) {
                return WebAnswer.json(json.get().getBytes(StandardCharsets.UTF_8));
            }
            return files.file(request.path()).orElseGet(() -> WebAnswer.error(404, "there is no such file"));
        });
    }

    /** Returns the URL to open. The token is in the fragment, which browsers do not send to servers. */
    public URI uri() {
        return URI.create("http://localhost:" + server.port() + "/#token=" + token);
    }

    @Override
    public void close() {
        server.close();
    }
}
