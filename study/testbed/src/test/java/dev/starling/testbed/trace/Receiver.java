package dev.starling.testbed.trace;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** Takes what is posted. */
final class Receiver implements AutoCloseable {
    record Post(String path, String type, String key, byte[] body) {}

    /** An answer, with seconds after which to come again; 0 for none. */
    record Answer(int status, int retryAfterSeconds, byte[] body) {
        Answer(int status) {
            this(status, 0, new byte[0]);
        }
    }

    final List<Post> posts = new CopyOnWriteArrayList<>();
    private final HttpServer server;

    Receiver(int status) throws IOException {
        this(new Answer(status));
    }

    /** Gives these answers in turn, the last one again and again. */
    Receiver(Answer... answers) throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.createContext("/", exchange -> take(exchange, answers[Math.min(posts.size(), answers.length - 1)]));
        server.start();
    }

    private void take(HttpExchange exchange, Answer answer) throws IOException {
        try (exchange) {
            posts.add(new Post(
                    exchange.getRequestURI().getPath(),
                    String.valueOf(exchange.getRequestHeaders().getFirst("Content-Type")),
                    String.valueOf(exchange.getRequestHeaders().getFirst("X-Key")),
                    exchange.getRequestBody().readAllBytes()));
            if (answer.retryAfterSeconds() > 0) {
                exchange.getResponseHeaders().set("Retry-After", String.valueOf(answer.retryAfterSeconds()));
            }
            exchange.sendResponseHeaders(answer.status(), answer.body().length == 0 ? -1 : answer.body().length);
            exchange.getResponseBody().write(answer.body());
        }
    }

    URI uri() {
        return URI.create("http://127.0.0.1:" + server.getAddress().getPort());
    }

    @Override
    public void close() {
        server.stop(0);
    }
}
