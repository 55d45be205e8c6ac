package dev.starling.internal.transfer.wormhole;

import dev.starling.transfer.Code;
import java.util.Map;

/** An output of {@link WormholeMachine}: a command for its driver, or an event for the application. */
public sealed interface WormholeOutput {
    /** Connects to the mailbox server. */
    record Connect() implements WormholeOutput {}

    /** Sends a text message to the server. */
    record Send(String text) implements WormholeOutput {}

    /** Closes the connection to the server. */
    record Disconnect() implements WormholeOutput {}

    /** A message for the user, such as the server's message of the day. */
    record Notice(String text) implements WormholeOutput {}

    /** Reports the code as soon as it has been generated. */
    record Named(Code code) implements WormholeOutput {}

    /** Reports that no other side has claimed the code's nameplate yet. The machine keeps waiting. */
    record NobodyYet() implements WormholeOutput {}

    /**
     * The key exchange has succeeded.
     *
     * @param keys the derived keys
     * @param versions the other application's description of itself
     */
    record Agreed(WormholeKeys keys, Map<?, ?> versions) implements WormholeOutput {}

    /** An application message from the other side. Messages arrive in the order in which they were sent. */
    record Heard(Map<?, ?> message) implements WormholeOutput {}

    /** The wormhole is closed, and all messages have reached the server. */
    record Closed() implements WormholeOutput {}

    /** The wormhole has failed. */
    record Failed(WormholeFailure why, String reason) implements WormholeOutput {}
}
