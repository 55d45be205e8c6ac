package dev.starling.internal.libp2p.swarm;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import java.util.List;
import java.util.Optional;

/** An output of a {@link SwarmMachine}. */
public sealed interface SwarmOutput {
    /**
     * Dials an address and upgrades the link. The driver first reports {@link SwarmInput.Arrived} or
     * {@link SwarmInput.Gone}.
     *
     * @param expected the peer that the handshake must authenticate
     */
    record Dial(long link, Multiaddr address, Optional<PeerId> expected) implements SwarmOutput {}

    /** The inbound link may begin its upgrade. */
    record Admit(long link) implements SwarmOutput {}

    /** The link is now an established connection. This output comes once per link, before {@link Reached}. */
    record Keep(long link, PeerId peer, boolean outbound) implements SwarmOutput {}

    /**
     * Aborts a link in any state, including a dial in flight. The driver need not report {@link SwarmInput.Gone} for
     * it.
     *
     * @param code the cause for counters, such as {@code lost-race}, {@code too-many}, {@code trimmed}, {@code banned}
     *     or {@code self}
     */
    record Drop(long link, String code, String reason) implements SwarmOutput {}

    /** The connect request with {@code token} has succeeded. */
    record Reached(long token, long link) implements SwarmOutput {}

    /** The connect request with {@code token} has failed. */
    record Unreachable(long token, String code, String reason, List<Attempt> attempts) implements SwarmOutput {
        /**
         * The outcome for one address.
         *
         * @param answered whether the transport has connected, so that a handshake began
         */
        public record Attempt(Multiaddr address, String code, String reason, boolean answered) {
            public Attempt(Multiaddr address, String code, String reason) {
                this(address, code, reason, false);
            }
        }
    }

    /** The first connection with a peer has been established, or the last one has closed. */
    record Presence(PeerId peer, boolean connected) implements SwarmOutput {}
}
