package dev.starling.internal.libp2p.swarm;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import java.util.List;
import java.util.Optional;

/**
 * An input of a {@link SwarmMachine}.
 *
 * <p>A link is a byte stream that is or may become a connection. Links that the machine has requested with
 * {@link SwarmOutput.Dial} have odd numbers, and the driver gives inbound links even numbers. Numbers are never reused.
 * Inputs for a link or token that no longer exists are ignored.
 */
public sealed interface SwarmInput {
    /** The code of a {@link Gone} link that exceeded a local resource limit. The address is not penalized. */
    String RESOURCE_LIMIT = "resource-limit";

    /**
     * The code of a {@link Gone} link that the application's connection gater rejected. The address is not penalized.
     */
    String GATED = "gated";

    /** Sets our own addresses, without the peer id. They are never dialed. */
    record Listens(List<Multiaddr> addresses) implements SwarmInput {}

    /**
     * Requests a connection. The result is {@link SwarmOutput.Reached}, immediately if a connection exists, or
     * {@link SwarmOutput.Unreachable}.
     *
     * @param token a value that identifies the result and is not in use
     * @param peer the required peer, or empty to accept any peer at the addresses
     * @param addresses addresses to dial in addition to the peer's known ones; a trailing {@code /p2p} must match
     *     {@code peer}
     * @param anew whether to open an additional connection even if one exists
     * @param timeoutNs the timeout of the whole request, in nanoseconds
     */
    record Connect(long token, Optional<PeerId> peer, List<Multiaddr> addresses, boolean anew, long timeoutNs)
            implements SwarmInput {}

    /**
     * Requests an additional connection that probes whether the network has returned. Only the given addresses are dialed,
     * regardless of their backoff, and failures start no backoff. The caller must limit the rate of such requests.
     */
    record Redial(Connect request) implements SwarmInput {}

    /** Cancels a request. It gets no result, and dials that no other request needs are cancelled. */
    record GiveUp(long token) implements SwarmInput {}

    /**
     * An inbound link has been accepted. The machine responds with {@link SwarmOutput.Admit} or
     * {@link SwarmOutput.Drop}.
     */
    record Incoming(long link, Multiaddr remote) implements SwarmInput {}

    /** The byte stream of a dial is connected. The driver continues with the upgrade without waiting for a response. */
    record Arrived(long link) implements SwarmInput {}

    /**
     * The link has authenticated its peer. The machine responds with {@link SwarmOutput.Keep} or
     * {@link SwarmOutput.Drop}.
     */
    record Secured(long link, PeerId peer) implements SwarmInput {}

    /** Reports the link's current number of streams. Idle connections are trimmed first. */
    record Streams(long link, int count) implements SwarmInput {}

    /** One side has begun to close the link, so it is no longer returned for connect requests. */
    record Leaving(long link) implements SwarmInput {}

    /** A link has ended: its dial or upgrade has failed, or its connection has closed. */
    record Gone(long link, String code, String reason) implements SwarmInput {}

    /** Closes all connections with a peer. */
    record Disconnect(PeerId peer) implements SwarmInput {}

    /**
     * Sets a named tag on a peer. Connections with a higher total value are trimmed later, and protected ones never.
     *
     * @param value the tag's value; 0 removes the tag unless it protects the peer
     */
    record Tag(PeerId peer, String name, int value, boolean protect) implements SwarmInput {}

    /**
     * Bans a peer for the given duration. It is neither dialed nor admitted, and its connections are dropped. A
     * duration of 0 lifts the ban.
     */
    record Ban(PeerId peer, long durationNs) implements SwarmInput {}

    /**
     * Bans an IP prefix, like {@link Ban}.
     *
     * @param address any address in the prefix
     * @param bits the prefix length: 0 to 32 for IPv4, 0 to 128 for IPv6
     */
    record BanPrefix(IpAddress address, int bits, long durationNs) implements SwarmInput {
        public BanPrefix {
            if (bits < 0 || bits > (address.v4() ? 32 : 128)) {
                throw new IllegalArgumentException("invalid prefix length " + bits + " for " + address);
            }
        }
    }

    /** The machine's deadline has been reached. */
    record Tick() implements SwarmInput {}
}
