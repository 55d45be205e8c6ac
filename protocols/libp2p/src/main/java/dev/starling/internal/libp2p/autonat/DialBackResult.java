package dev.starling.internal.libp2p.autonat;

import dev.starling.encoding.Multiaddr;
import java.util.Optional;

/**
 * The result of an AutoNAT reachability check.
 *
 * @param outcome the result of the server's dial
 * @param address the address that the result applies to; empty if the server did not dial
 */
public record DialBackResult(Outcome outcome, Optional<Multiaddr> address) {
    /** The possible results of a check. */
    public enum Outcome {
        /** The server dialed the address and connected. */
        REACHED,
        /** The server dialed the address and could not connect. */
        UNREACHABLE,
        /** The server did not dial, because it is busy or does not support such addresses. */
        NOT_TRIED
    }
}
