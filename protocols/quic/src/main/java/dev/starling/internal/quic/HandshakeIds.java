package dev.starling.internal.quic;

import dev.starling.core.Bytes;
import dev.starling.internal.quic.crypto.RetryPacket;
import dev.starling.internal.quic.crypto.Tokens;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.TransportError;
import dev.starling.internal.quic.wire.TransportException;
import dev.starling.internal.quic.wire.TransportParameters;
import dev.starling.internal.quic.wire.TransportParameters.Opaque;
import java.util.Objects;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The connection IDs that a handshake negotiates in the clear and then authenticates (RFC 9000 §7.2 and §7.3). */
public final class HandshakeIds {
    /** This differs from the length of a local ID, so the two kinds cannot collide. */
    private static final int RANDOM_ID_BYTES = 12;

    /** A longer token would leave too little of an Initial packet for its frames. */
    private static final int TOKEN_BYTES_MAX = 1024;

    /** The Destination Connection ID of the client's first packet. */
    final Bytes originalId;

    /** The token for this side's Initial packets. */
    public Bytes token = Bytes.EMPTY;

    /** The Source Connection ID of the remote peer's first Initial packet. */
    @Nullable
    Bytes remoteId;

    private @Nullable Bytes retryId;

    private HandshakeIds(Bytes originalId) {
        this.originalId = originalId;
    }

    static HandshakeIds forClient(RandomGenerator random) {
        return new HandshakeIds(randomId(random));
    }

    static HandshakeIds forServer(PacketHeader initial, Tokens.@Nullable Retry retry) {
        HandshakeIds ids = new HandshakeIds(retry == null ? initial.destinationId() : retry.originalId());
        ids.retryId = retry == null ? null : initial.destinationId();
        ids.remoteId = initial.sourceId;
        return ids;
    }

    static Bytes randomId(RandomGenerator random) {
        byte[] id = new byte[RANDOM_ID_BYTES];
        random.nextBytes(id);
        return Bytes.wrap(id);
    }

    boolean isRetried() {
        return retryId != null;
    }

    /** Returns the ID from which the Initial keys derive. */
    public Bytes initialId() {
        return retryId == null ? originalId : retryId;
    }

    Bytes destinationId() {
        return remoteId == null ? initialId() : remoteId;
    }

    /** Adopts the ID and the token of a Retry packet, unless it must be discarded (RFC 9000 §17.2.5.2). */
    boolean acceptRetry(PacketHeader retry) {
        Bytes offered =
                awaitsServer() && !retry.sourceId.equals(originalId) ? RetryPacket.verify(retry, originalId) : null;
        if (offered == null || offered.length() > TOKEN_BYTES_MAX) {
            return false;
        }
        token = offered;
        retryId = retry.sourceId;
        return true;
    }

    /** Returns whether a Version Negotiation packet ends the connection attempt (RFC 9000 §6.2). */
    boolean acceptsVersionNegotiation(PacketHeader packet) {
        return awaitsServer() && packet.sourceId.equals(originalId) && packet.excludesVersion1();
    }

    private boolean awaitsServer() {
        return remoteId == null && retryId == null;
    }

    void addServerParameters(TransportParameters local) {
        local.set(Opaque.ORIGINAL_DESTINATION_CONNECTION_ID, originalId)
                .set(Opaque.RETRY_SOURCE_CONNECTION_ID, retryId);
    }

    void authenticate(TransportParameters remote, boolean client) throws TransportException {
        boolean matching = Objects.equals(destinationId(), remote.get(Opaque.INITIAL_SOURCE_CONNECTION_ID));
        if (client) {
            matching &= Objects.equals(originalId, remote.get(Opaque.ORIGINAL_DESTINATION_CONNECTION_ID))
                    && Objects.equals(retryId, remote.get(Opaque.RETRY_SOURCE_CONNECTION_ID))
                    && (!destinationId().isEmpty() || remote.get(Opaque.PREFERRED_ADDRESS) == null);
        }
        if (!matching) {
            throw TransportError.TRANSPORT_PARAMETER_ERROR.exception(
                    "the transport parameters contradict the connection IDs of the handshake");
        }
    }
}
