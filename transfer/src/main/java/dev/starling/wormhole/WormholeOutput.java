package dev.starling.wormhole;

import java.util.Map;

/** What one side of a wormhole wants to be done, and what it tells. */
public sealed interface WormholeOutput {
    /** The mailbox server is to be dialed. */
    record Connect() implements WormholeOutput {}

    /** A text for the server. */
    record Send(String text) implements WormholeOutput {}

    /** The connection with the server is needed no more. */
    record Disconnect() implements WormholeOutput {}

    /** What whoever runs the server wants everybody to read. */
    record Notice(String text) implements WormholeOutput {}

    /** The code, as soon as it is known. */
    record Named(Code code) implements WormholeOutput {}

    /** Nobody waits at the place that the code names; whoever comes there is waited for. */
    record NobodyYet() implements WormholeOutput {}

    /**
     * The other side is there and knows the code.
     *
     * @param versions what its application says of itself
     */
    record Agreed(WormholeKeys keys, Map<?, ?> versions) implements WormholeOutput {}

    /** The other side's application has said something; in the order in which it did. */
    record Heard(Map<?, ?> message) implements WormholeOutput {}

    /** It is over: all that was said has reached the server. */
    record Closed() implements WormholeOutput {}

    /** It is over, and did not come to its end. */
    record Failed(WormholeFailure why, String reason) implements WormholeOutput {}
}
