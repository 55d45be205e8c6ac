package dev.starling.internal.quic;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.libp2p.security.handshake.HandshakeSetup;
import dev.starling.internal.quic.crypto.PacketKeys;
import dev.starling.internal.quic.crypto.Tokens;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.PacketNumbers;
import dev.starling.internal.quic.wire.TransportError;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Decides whether the first Initial packet of a client gets a connection, a Retry or a refusal (RFC 9000 §5.2.2 and §8.1). */
final class Acceptor {
    private static final int FIRST_ID_BYTES_MIN = 8;

    @Nullable
    HandshakeSetup setup;

    private final QuicEndpoint endpoint;
    private final StatelessResponder responder;
    private final Map<IpAddress, Integer> handshakesBySource = new HashMap<>();
    private int handshakes;

    Acceptor(QuicEndpoint endpoint, StatelessResponder responder) {
        this.endpoint = endpoint;
        this.responder = responder;
    }

    void onInitial(Endpoint from, int datagramBytes, Env<?> env) {
        PacketHeader header = endpoint.header;
        Bytes id = header.destinationId();
        if (datagramBytes < PacketHeader.BASE_DATAGRAM_BYTES || id.length() < FIRST_ID_BYTES_MIN) {
            endpoint.driver.count(QuicCounter.DROPPED_SMALL_INITIAL);
            return;
        }
        HandshakeLimits limits = endpoint.config.handshakes;
        HandshakeSetup server = setup;
        int ofSource = handshakesBySource.getOrDefault(source(from), 0);
        // An unknown token counts as absent. It may come from a NEW_TOKEN frame of an earlier server at this address.
        Tokens.Retry retry = endpoint.tokens.verifyRetry(header.token, from, id);
        if (server == null
                || handshakes >= limits.max()
                || ofSource >= limits.maxPerSource()
                || endpoint.connectionCount() >= endpoint.config.connectionsMax) {
            responder.refuse(header, from, TransportError.CONNECTION_REFUSED, env);
            if (handshakes >= limits.max() || ofSource >= limits.maxPerSource()) {
                endpoint.driver.reached(limits);
            }
        } else if (retry == null && (handshakes >= limits.retryFrom() || ofSource >= limits.retryFromPerSource())) {
            responder.retry(header, from, env);
        } else if (retry != null && env.nowNs() - retry.issuedNs() > limits.timeoutNs()) {
            responder.refuse(header, from, TransportError.INVALID_TOKEN, env);
        } else if (!isAuthentic(header)) {
            endpoint.driver.count(QuicCounter.DROPPED_UNDECRYPTABLE);
        } else {
            handshakes++;
            handshakesBySource.put(source(from), ofSource + 1);
            QuicConnection connection = endpoint.add(from, server, HandshakeIds.forServer(header, retry), env);
            endpoint.routes.addInitialId(from, id, connection);
            connection.receive(from, header.start + datagramBytes, env);
        }
    }

    /** Decrypts a copy of the packet, so that a corrupted one creates no state. */
    private boolean isAuthentic(PacketHeader header) {
        byte[] packet = Arrays.copyOfRange(header.array, header.start, header.end);
        PacketHeader copy = new PacketHeader();
        PacketKeys keys = PacketKeys.initial(header.destinationId(), true);
        return copy.parse(packet, 0, packet.length)
                && keys.decrypt(copy, keys.unprotectHeader(copy, PacketNumbers.NONE), endpoint.plaintext) >= 0;
    }

    /** Returns whether at most half of the slots are taken that clients get without a Retry. */
    boolean hasSpareSlots(Endpoint client) {
        HandshakeLimits limits = endpoint.config.handshakes;
        return 2 * handshakes <= Math.min(limits.retryFrom(), limits.max())
                && 2 * handshakesBySource.getOrDefault(source(client), 0)
                        <= Math.min(limits.retryFromPerSource(), limits.maxPerSource());
    }

    /** Frees the slot of a handshake that has succeeded, or whose connection is gone. A failed one keeps it while it is closing. */
    void onHandshakeEnded(Endpoint client) {
        handshakes--;
        handshakesBySource.computeIfPresent(source(client), (source, count) -> count == 1 ? null : count - 1);
    }

    private static IpAddress source(Endpoint client) {
        return client.ip().v4() ? client.ip() : client.ip().prefix();
    }
}
