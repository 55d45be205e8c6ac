package dev.starling.requests;

import java.io.IOException;
import java.time.Duration;
import java.util.function.UnaryOperator;

/** A protocol that returns each request to its sender. A process is either its server or its client. */
interface Echo {
    Duration TIMEOUT = Duration.ofSeconds(20);

    /** Starts the server, and returns its address. */
    String serve() throws IOException;

    /** Returns a thread-safe function that sends a request to the server, and blocks for the response. */
    UnaryOperator<byte[]> connect(String address) throws IOException;
}
