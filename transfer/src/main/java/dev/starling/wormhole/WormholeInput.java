package dev.starling.wormhole;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** What happens to one side of a wormhole. */
public sealed interface WormholeInput {
    /** The mailbox server has been reached; a connection of WebSocket's. */
    record Connected() implements WormholeInput {}

    /** The server has sent a text. */
    record Received(String text) implements WormholeInput {}

    /** The connection is gone, or did not come to be. */
    record Disconnected(String reason) implements WormholeInput {}

    /** The deadline has come. */
    record Tick() implements WormholeInput {}

    /** The application has something to say to the other side; before there is one, it waits. */
    record Say(Map<String, @Nullable Object> message) implements WormholeInput {}

    /** The application is done; what it has said before still arrives. */
    record Close() implements WormholeInput {}
}
