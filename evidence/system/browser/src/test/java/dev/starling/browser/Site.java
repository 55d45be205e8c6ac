package dev.starling.browser;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/** A web server for pages that Starling does not serve. */
final class Site implements AutoCloseable {
    private static final Map<String, String> TYPES =
            Map.of("js", "text/javascript", "css", "text/css", "svg", "image/svg+xml", "txt", "text/plain");

    private final Map<String, String> files = new ConcurrentHashMap<>();
    private final HttpServer server;

    Site() throws IOException {
        server = HttpServer.create(new InetSocketAddress("127.0.0.1", 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                String path = exchange.getRequestURI().getPath();
                String type = TYPES.getOrDefault(path.substring(path.lastIndexOf('.') + 1), "text/html");
                byte[] body = files.getOrDefault(path, "").getBytes(UTF_8);
                exchange.getResponseHeaders().set("Content-Type", type + "; charset=utf-8");
                exchange.sendResponseHeaders(200, body.length);
                exchange.getResponseBody().write(body);
            }
        });
        server.start();
    }

    String origin() {
        return "http://127.0.0.1:" + server.getAddress().getPort();
    }

    void put(String path, String content) {
        files.put(path, content);
    }

    /** Serves a home page with a body and a module. */
    void putPage(String body, String module) {
        put("/", "<!doctype html>" + body + "<script type=module src=/module.js></script>");
        put("/module.js", module);
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
