package dev.starling.internal.quic;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.quic.recovery.FrameOwner;
import dev.starling.internal.quic.recovery.SentPacket;
import dev.starling.internal.quic.wire.FrameType;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.TransportError;
import dev.starling.internal.quic.wire.TransportException;
import dev.starling.internal.quic.wire.TransportParameters;
import dev.starling.internal.quic.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** The connection IDs that this side has issued (RFC 9000 §5.1.1). A retired one is replaced only when its successor can be sent. */
public final class LocalIds implements FrameOwner {
    private static final int ACTIVE_MAX = 4;
    private static final int FRAME_BYTES_MAX =
            3 + WireWriter.VARINT_BYTES_MAX + PacketHeader.LOCAL_ID_BYTES + TransportParameters.RESET_TOKEN_BYTES;

    /** The ID of the handshake. */
    public final Bytes first;

    private record Issued(long sequence, long id) {}

    private final QuicConnection connection;
    private final List<Issued> active = new ArrayList<>(ACTIVE_MAX);
    private final List<Issued> lost = new ArrayList<>(0);
    private long nextSequence;
    private int limit;

    LocalIds(QuicConnection connection, RandomGenerator random) {
        this.connection = connection;
        first = new WireWriter(PacketHeader.LOCAL_ID_BYTES)
                .number(PacketHeader.LOCAL_ID_BYTES, issue(random).id)
                .toBytes();
    }

    Bytes firstResetToken() {
        return connection.endpoint.tokens.resetToken(active.getFirst().id);
    }

    void onParameters(TransportParameters remote) {
        limit = (int) Math.min(ACTIVE_MAX, remote.get(TransportParameters.Numeric.ACTIVE_CONNECTION_ID_LIMIT));
    }

    private Issued issue(RandomGenerator random) {
        Issued issued = new Issued(nextSequence++, connection.endpoint.routes.addLocalId(connection, random));
        active.add(issued);
        return issued;
    }

    void write(WireWriter out, SentPacket packet, Env<?> env) {
        while ((!lost.isEmpty() || active.size() < limit) && out.remaining() >= FRAME_BYTES_MAX) {
            Issued next = lost.isEmpty() ? issue(env.random()) : lost.removeFirst();
            out.u8(FrameType.NEW_CONNECTION_ID).varint(next.sequence).varint(0);
            out.u8(PacketHeader.LOCAL_ID_BYTES).number(PacketHeader.LOCAL_ID_BYTES, next.id);
            out.bytes(connection.endpoint.tokens.resetToken(next.id));
            packet.add(this, FrameType.NEW_CONNECTION_ID, next.sequence, 0);
        }
    }

    void onRetire(long sequence) throws TransportException {
        if (sequence >= nextSequence) {
            throw TransportError.PROTOCOL_VIOLATION.exception("a retired connection ID was never issued");
        }
        Issued retired = find(sequence);
        if (retired != null) {
            active.remove(retired);
            lost.remove(retired);
            connection.endpoint.routes.removeLocalId(retired.id);
        }
    }

    @Override
    public void onLost(int type, long sequence, int length) {
        Issued issued = find(sequence);
        if (issued != null && !lost.contains(issued)) {
            lost.add(issued);
        }
    }

    private @Nullable Issued find(long sequence) {
        for (Issued issued : active) {
            if (issued.sequence == sequence) {
                return issued;
            }
        }
        return null;
    }

    void release() {
        active.forEach(issued -> connection.endpoint.routes.removeLocalId(issued.id));
    }
}
