package dev.starling.internal.quic;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.quic.crypto.Tokens;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.TransportParameters;
import java.util.HashMap;
import java.util.Map;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Matches packets to connections (RFC 9000 §5.2). The keys that remote peers choose are comparable, which defeats hash flooding. */
public final class Routes {
    private final Tokens tokens;
    private final Map<Long, QuicConnection> byLocalId = new HashMap<>();
    private final Map<Bytes, QuicConnection> byInitialId = new HashMap<>();
    private final Map<Bytes, QuicConnection> byResetToken = new HashMap<>();

    // Most packets have the ID of the previous one, and then need no lookup.
    private long lastId;
    private @Nullable QuicConnection last;

    Routes(Tokens tokens) {
        this.tokens = tokens;
    }

    @Nullable
    QuicConnection find(PacketHeader header, Endpoint from) {
        long id = header.localId();
        if (last == null || id != lastId) {
            lastId = id;
            last = byLocalId.get(id);
        }
        return last == null && header.type == PacketHeader.Type.INITIAL
                ? byInitialId.get(initialKey(from, header.destinationId()))
                : last;
    }

    @Nullable
    QuicConnection findByResetToken(byte[] datagram, int end) {
        int length = TransportParameters.RESET_TOKEN_BYTES;
        return byResetToken.isEmpty() ? null : byResetToken.get(tokens.blind(Bytes.of(datagram, end - length, length)));
    }

    /** Issues a random connection ID. */
    long addLocalId(QuicConnection connection, RandomGenerator random) {
        long id;
        do {
            id = random.nextLong();
        } while (id == 0 || byLocalId.putIfAbsent(id, connection) != null);
        return id;
    }

    void removeLocalId(long id) {
        byLocalId.remove(id);
        last = null;
    }

    void addInitialId(Endpoint client, Bytes id, QuicConnection connection) {
        byInitialId.put(initialKey(client, id), connection);
    }

    void removeInitialId(Endpoint client, Bytes id) {
        byInitialId.remove(initialKey(client, id));
    }

    /** The key includes the address, so that a copy of an Initial packet from elsewhere cannot capture the handshake. */
    private static Bytes initialKey(Endpoint client, Bytes id) {
        return Bytes.concat(
                Bytes.of((byte) id.length(), (byte) (client.port() >> 8), (byte) client.port()),
                id,
                Bytes.wrap(client.ip().toArray()));
    }

    void addResetToken(Bytes token, QuicConnection connection) {
        byResetToken.put(tokens.blind(token), connection);
    }

    void removeResetToken(Bytes token, QuicConnection connection) {
        byResetToken.remove(tokens.blind(token), connection);
    }

    public int size() {
        return byLocalId.size() + byInitialId.size() + byResetToken.size();
    }
}
