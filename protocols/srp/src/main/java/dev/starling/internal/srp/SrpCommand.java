package dev.starling.internal.srp;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.core.crypto.ClusterKeys;
import org.jspecify.annotations.Nullable;

/**
 * A command from the application to an {@link SrpMachine}. The caller chooses the tokens, and the resulting
 * {@link SrpEvent}s echo them.
 */
public sealed interface SrpCommand {
    /**
     * Restores stored state. The first {@code Restore} precedes all other commands. A further {@code Restore} adds the packets that
     * the store could not read at startup.
     */
    record Restore(SrpState state) implements SrpCommand {}

    /** Adds a publicly reachable bootstrap peer. */
    record AddBootstrap(Endpoint endpoint) implements SrpCommand {}

    /** Joins a group, so that the peer announces itself there and delivers its messages. The command is idempotent. */
    record Join(ClusterKeys keys) implements SrpCommand {}

    /** Leaves a group, which stops announcements and deliveries. */
    record Leave(Bytes clusterId, Bytes subclusterId) implements SrpCommand {}

    /**
     * Encrypts, fragments, caches and multicasts a message. The result is {@link SrpEvent.Failed} or
     * {@link SrpEvent.Published}. With confirmation, {@link SrpEvent.Holders} follows whenever another peer is known to
     * hold the whole message.
     *
     * @param event the event name, or null for a bare packet
     * @param after the packet id of the message that this one follows, or null
     * @param ttlMs the lifetime, at most 7 days; 0 and any value from 6 to 12 hours select the default
     * @param confirm whether to determine which peers hold the message, at about 300 bytes per packet and peer
     */
    record Publish(
            long token,
            ClusterKeys keys,
            @Nullable String event,
            Bytes message,
            @Nullable Bytes after,
            long ttlMs,
            boolean confirm)
            implements SrpCommand {}

    /** Starts to determine which peers hold an earlier publication. The results are {@link SrpEvent.Holders} events. */
    record Confirm(long token) implements SrpCommand {}

    /**
     * Sends a message to one known peer, directly or through its proxy. Delivery is unreliable, as for a datagram. The
     * only result is {@link SrpEvent.Failed}, if the peer is unknown, the message is too large or too much data is
     * queued.
     *
     * @param to the peer's id, 32 bytes
     */
    record Stream(
            long token,
            ClusterKeys keys,
            Bytes to,
            @Nullable String event,
            Bytes message) implements SrpCommand {}

    /**
     * Sends a {@link Stream} and reports {@link SrpEvent.Sent} once its last packet has been sent, or
     * {@link SrpEvent.Failed} if it cannot be sent.
     */
    record AwaitedStream(Stream stream) implements SrpCommand {}

    /**
     * Multicasts a query. Responses arrive as {@link SrpEvent.Answered}. In a strict group, both are sealed.
     *
     * @param json the query, a JSON object in ASCII of at most {@link SrpMachine#queryBytesMax} bytes
     */
    record Query(long token, ClusterKeys keys, Bytes json) implements SrpCommand {}

    /** Requests a packet by its id. If it arrives, it is verified, cached and delivered as usual. */
    record Fetch(Bytes packetId) implements SrpCommand {}

    /** Responds to an {@link SrpEvent.Asked} event as a member of a group, which must happen within one tick. */
    record Answer(ClusterKeys keys, Bytes queryId, Bytes message) implements SrpCommand {}

    /** Drops all connections and detects the NAT type again, for example after a network change. */
    record Reconnect() implements SrpCommand {}

    /**
     * Reports that the host's networks have changed. The peer announces its address to all connected peers immediately
     * and drops no connection.
     */
    record Moved() implements SrpCommand {}

    /**
     * Reports that a router's port mapping to the main socket was created or has ended. The endpoint is announced only
     * after a datagram has arrived through it.
     *
     * @param outer the external endpoint of the mapping, or null if it has ended
     */
    record Mapped(@Nullable Endpoint outer) implements SrpCommand {}

    /** Stops the peer. It sends what can be sent immediately, and then ignores all input and sends nothing more. */
    record Stop() implements SrpCommand {}
}
