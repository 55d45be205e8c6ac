package dev.starling.internal.webrtc.ice;

import dev.starling.core.Endpoint;
import java.util.List;
import java.util.function.Predicate;

/**
 * The settings of an agent.
 *
 * @param relayOnly whether only relayed candidates are used, which hides this host's addresses
 * @param permitted selects the signalled candidates that may be checked. It does not apply to an address from which an
 *     authenticated check has arrived
 */
public record IceConfig(
        List<Endpoint> stunServers, List<TurnServer> turnServers, boolean relayOnly, Predicate<Endpoint> permitted) {
    /** A TURN server on UDP, with long-term credentials. */
    public record TurnServer(Endpoint address, String user, String password) {
        /** Returns a description without the password. */
        @Override
        public String toString() {
            return user + "@" + address;
        }
    }

    public IceConfig {
        stunServers = List.copyOf(stunServers);
        turnServers = List.copyOf(turnServers);
    }
}
