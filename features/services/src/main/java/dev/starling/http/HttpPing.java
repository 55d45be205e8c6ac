package dev.starling.http;

import java.io.IOException;

/** The protocol {@code /http-ping/1} (libp2p specs, {@code http/ping}): the server echoes a POST of 32 bytes. */
final class HttpPing {
    static final String PROTOCOL = "/http-ping/1";
    static final String CONTENT_TYPE = "application/octet-stream";
    static final int BYTES = 32;

    private HttpPing() {}

    static void serve(PeerHttpExchange exchange) throws IOException {
        if (!exchange.method().equals("POST")) {
            exchange.responseHeader("Allow", "POST").respond(405, "A ping is a POST request.\n");
            return;
        }
        byte[] payload = exchange.body().readNBytes(BYTES + 1);
        if (payload.length == BYTES) {
            exchange.responseHeader("Content-Type", CONTENT_TYPE).respond(200, payload);
        } else {
            exchange.respond(400, "A ping has exactly " + BYTES + " bytes.\n");
        }
    }
}
