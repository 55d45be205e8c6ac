package dev.starling.internal.srp;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** An event that an {@link SrpMachine} reports to the application and its driver. */
public sealed interface SrpEvent {
    /**
     * The local NAT type and public endpoint are known, so JOINs and publications are now sent. The event is repeated
     * when either changes.
     */
    record Ready(NatType natType, Endpoint publicEndpoint) implements SrpEvent {}

    /** The path on which a peer is reached. */
    enum Path {
        /** The peer has responded from its own address. */
        DIRECT,
        /** The peer is reached through the peer that introduced it. */
        PROXIED
    }

    /** A peer has connected, or its path has changed. */
    record Connected(
            Bytes peerId, Endpoint endpoint, @Nullable NatType natType, Path path) implements SrpEvent {}

    /** A peer has timed out or was evicted for another. */
    record Disconnected(Bytes peerId) implements SrpEvent {}

    /** A peer has announced itself in a joined group. */
    record Joined(Bytes clusterId, Bytes subclusterId, Bytes peerId) implements SrpEvent {}

    /**
     * A decrypted message of a joined group.
     *
     * @param packetId the id of its only packet or of its head
     * @param previousId the id of the message that it follows, or {@link SrpPacket#UNSET}
     * @param nextId the field as it was sent, or {@link SrpPacket#UNSET}
     * @param eventHash the SHA-256 of the event name, or {@link SrpPacket#UNSET} for a bare packet
     * @param signer the author's Ed25519 key, which is only a claim unless {@code verified}, or {@link SrpPacket#UNSET}
     * @param verified whether the signer has signed the whole message, which holds in strict groups and only there
     * @param hops the hop count of the packet that completed the message
     */
    record Delivered(
            Bytes clusterId,
            Bytes subclusterId,
            Bytes packetId,
            Bytes previousId,
            Bytes nextId,
            Bytes eventHash,
            Bytes signer,
            boolean verified,
            long hops,
            long clock,
            Bytes message)
            implements SrpEvent {}

    /**
     * An authentic message of a strict group is not delivered, because it has expired by the local clock and could be a replay. If that
     * clock is set back in time, {@link Delivered} follows.
     */
    record Withheld(Delivered message) implements SrpEvent {}

    /** A message addressed to this peer alone. Its source is only claimed unless {@code verified} is true. */
    record Streamed(
            Bytes clusterId,
            Bytes subclusterId,
            Bytes packetId,
            Bytes from,
            Bytes eventHash,
            Bytes signer,
            boolean verified,
            Bytes message)
            implements SrpEvent {}

    /**
     * A query for the application has arrived. Respond with {@link SrpCommand.Answer}.
     *
     * @param verified whether a member of the named strict group has sealed it; otherwise any peer may have sent it
     */
    record Asked(Bytes queryId, Bytes clusterId, Bytes subclusterId, boolean verified, Bytes json)
            implements SrpEvent {}

    /** A response to a local {@link SrpCommand.Query}. */
    record Answered(long token, Endpoint from, Bytes message) implements SrpEvent {}

    /** The message is encrypted and cached. The event lists its packet ids, head first. */
    record Published(long token, List<Bytes> packetIds) implements SrpEvent {}

    /** The given number of other peers have proven that they hold the whole message. It is 0 if the search has ended without one. */
    record Holders(long token, int count) implements SrpEvent {}

    /** A command has failed. After {@link Published}, the message has left the cache unconfirmed, or is no longer tracked. */
    record Failed(long token, String reason) implements SrpEvent {}

    /**
     * A packet was added to the cache. The event serves persistence and tracing.
     *
     * @param from the endpoint that sent it, or null for a local packet; {@link SrpMachine#idAt} returns the peer there
     */
    record Stored(SrpPacket packet, @Nullable Endpoint from) implements SrpEvent {}

    /** The wall clock has jumped forward, so these cached packets must be stored again, like {@link Stored} ones. */
    record Renewed(List<SrpPacket> packets) implements SrpEvent {}

    /**
     * Packets were removed from the cache.
     *
     * @param evicted whether they made space for others before their lifetime had ended
     */
    record Removed(List<Bytes> packetIds, boolean evicted) implements SrpEvent {
        /** Creates the event for packets that were not evicted. */
        public Removed(List<Bytes> packetIds) {
            this(packetIds, false);
        }
    }

    /** The last packet of an {@link SrpCommand.AwaitedStream} has been sent. */
    record Sent(long token) implements SrpEvent {}
}
