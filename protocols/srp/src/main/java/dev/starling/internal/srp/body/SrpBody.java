package dev.starling.internal.srp.body;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import org.jspecify.annotations.Nullable;

/**
 * The JSON body of a control packet (docs/protocol/srp.md §3). Components are named after the JSON keys, and null means
 * that the key is absent. Peer ids have 32 bytes and summary hashes 20. Ports are in 1…65535, NAT types satisfy
 * {@link SrpBodies#isNatType}, times are in milliseconds, and addresses are IPv4. {@code reflectionId} (12 digits) and
 * {@code pingId} (12 or 13 digits) are hexadecimal strings, because they must be echoed verbatim.
 */
public sealed interface SrpBody {
    /** Returns the kind of this body. */
    BodyType type();

    /**
     * A keep-alive, a reflection request or, with {@code isConnection} and {@code natType}, a connection request.
     *
     * @param natType null if the key is absent or null; reference peers write null until they know their type
     */
    record Ping(
            Bytes requesterPeerId,
            @Nullable Bytes cacheSummaryHash,
            @Nullable Integer probeExternalPort,
            @Nullable String reflectionId,
            @Nullable String pingId,
            @Nullable Integer natType,
            @Nullable Long uptime,
            @Nullable Long cacheSize,
            @Nullable Boolean isConnection,
            @Nullable Boolean isReflection,
            @Nullable Boolean isProbe,
            @Nullable Boolean isDebug,
            @Nullable Long timestamp)
            implements SrpBody {
        @Override
        public BodyType type() {
            return BodyType.PING;
        }
    }

    /**
     * The response to a {@link Ping}.
     *
     * @param requesterPeerId the sender of the ping
     * @param responderPeerId the sender of this response
     * @param port the requester's port as the responder observed it, or the requested probe port
     * @param address the requester's address as the responder observed it
     */
    record Pong(
            Bytes requesterPeerId,
            Bytes responderPeerId,
            @Nullable Bytes cacheSummaryHash,
            @Nullable Integer port,
            @Nullable IpAddress address,
            @Nullable Long uptime,
            @Nullable Long cacheSize,
            @Nullable Integer natType,
            @Nullable Boolean isReflection,
            @Nullable Boolean isConnection,
            @Nullable String reflectionId,
            @Nullable String pingId,
            @Nullable Boolean isDebug,
            @Nullable Boolean isProbe,
            @Nullable Boolean rejected)
            implements SrpBody {
        @Override
        public BodyType type() {
            return BodyType.PONG;
        }
    }

    /**
     * An introduction of a peer to connect to.
     *
     * @param requesterPeerId the introduced peer, to which the NAT type, address and port belong
     * @param responderPeerId the introducer
     */
    record Intro(
            Bytes requesterPeerId,
            Bytes responderPeerId,
            @Nullable Boolean isRendezvous,
            int natType,
            IpAddress address,
            int port,
            @Nullable Long timestamp)
            implements SrpBody {
        @Override
        public BodyType type() {
            return BodyType.INTRO;
        }
    }

    /**
     * A peer's announcement in a group or, with {@code rendezvousRequesterPeerId}, a reply to such an announcement
     * through a rendezvous (§7).
     *
     * @param rendezvousDeadline the expiry of the rendezvous, in milliseconds since 1970
     * @param key the cluster id and the subcluster id in Base64, separated by a colon
     */
    record Join(
            @Nullable IpAddress rendezvousAddress,
            @Nullable Integer rendezvousPort,
            @Nullable Integer rendezvousType,
            @Nullable Bytes rendezvousPeerId,
            @Nullable Long rendezvousDeadline,
            @Nullable Bytes rendezvousRequesterPeerId,
            Bytes requesterPeerId,
            int natType,
            IpAddress address,
            @Nullable String key,
            int port,
            @Nullable Boolean isConnection)
            implements SrpBody {
        @Override
        public BodyType type() {
            return BodyType.JOIN;
        }
    }

    /**
     * A multicast query, which may be any JSON object.
     *
     * @param json the object as it was received
     * @param packetId the id of a requested packet, if the key of that name holds 64 hexadecimal digits
     */
    record QueryRequest(Bytes json, @Nullable Bytes packetId) implements SrpBody {
        /** Returns a query for the packet with this id. */
        public static QueryRequest packet(Bytes packetId) {
            return new QueryRequest(Bytes.utf8("{\"packetId\":\"" + packetId.hex() + "\"}"), packetId);
        }

        @Override
        public BodyType type() {
            return BodyType.QUERY;
        }
    }
}
