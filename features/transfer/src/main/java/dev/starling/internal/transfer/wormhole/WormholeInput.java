package dev.starling.internal.transfer.wormhole;

import java.util.Map;
import org.jspecify.annotations.Nullable;

/** An input of {@link WormholeMachine}. */
public sealed interface WormholeInput {
    /** The WebSocket connection to the mailbox server is open. */
    record Connected() implements WormholeInput {}

    /** The server has sent a text message. */
    record Received(String text) implements WormholeInput {}

    /** The connection has ended, or could not be established. */
    record Disconnected(String reason) implements WormholeInput {}

    /** The deadline has passed. */
    record Tick() implements WormholeInput {}

    /** Sends an application message to the other side. It is queued until the key exchange is complete. */
    record Say(Map<String, @Nullable Object> message) implements WormholeInput {}

    /** Closes the wormhole after the earlier messages have reached the server. */
    record Close() implements WormholeInput {}
}
