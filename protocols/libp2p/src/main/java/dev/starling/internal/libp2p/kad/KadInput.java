package dev.starling.internal.libp2p.kad;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.libp2p.KadPeer;
import java.util.List;
import java.util.Optional;

/** An input of a {@link KadMachine}. */
public sealed interface KadInput {
    /** Sets the addresses at which other peers can reach this node. */
    record Reached(List<Multiaddr> addresses) implements KadInput {}

    /**
     * Supplies nodes from an earlier process run or from a trusted source. Each is queried, and added to the routing
     * table if it responds.
     */
    record Known(List<KadPeer> peers) implements KadInput {}

    /**
     * Restores the records that were persisted in an earlier process run, oldest first. They retain their original
     * expiry times.
     */
    record Kept(List<Left> left) implements KadInput {}

    /** A connected peer has announced that it is a DHT server. */
    record Serves(KadPeer peer, Optional<IpAddress> seenAt) implements KadInput {}

    /** A peer has announced that it is no longer a DHT server. */
    record ServesNoMore(KadPeer peer) implements KadInput {}

    /**
     * An inbound request. The machine responds immediately with {@link KadOutput.Answer} or {@link KadOutput.NoAnswer}
     * and the same token.
     *
     * @param named the peer that the request's key identifies, if the host knows it from outside the DHT, for example
     *     because it is connected
     */
    record Asked(long token, PeerId from, Optional<IpAddress> seenAt, KadMessage question, Optional<KadPeer> named)
            implements KadInput {}

    /**
     * A {@link KadOutput.Ask} has succeeded.
     *
     * @param answer the response, or empty if the peer accepted a request type that has no response
     */
    record Answered(long ask, Optional<IpAddress> seenAt, Optional<KadMessage> answer) implements KadInput {}

    /** A request has failed, because the peer was unreachable, timed out or sent an invalid response. */
    record Unanswered(long ask) implements KadInput {}

    /** Starts a query for the application. */
    record Begin(long quest, KadWish wish) implements KadInput {}

    /** Cancels a query. */
    record GiveUp(long quest) implements KadInput {}

    /** Stops republishing a value or provider record of this node. */
    record Withdraw(KadWish wish) implements KadInput {}

    /** The machine's deadline has been reached. */
    record Tick() implements KadInput {}
}
