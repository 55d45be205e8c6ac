package dev.starling.peer.http;

import dev.starling.peer.link.TextLink;
import java.time.Duration;
import java.util.Optional;

/** The handler of a WebSocket connection that can replace the client's default time limit for connecting. */
public interface TimedHandler extends TextLink.Handler {
    /** Returns the limit for the TCP connection and for each read of the handshake, or empty for the default. */
    Optional<Duration> connectTimeout();
}
