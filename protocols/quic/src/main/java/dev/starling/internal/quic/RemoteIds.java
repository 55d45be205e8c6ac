package dev.starling.internal.quic;

import dev.starling.core.Bytes;
import dev.starling.internal.quic.recovery.FrameOwner;
import dev.starling.internal.quic.recovery.SentPacket;
import dev.starling.internal.quic.wire.FrameType;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.RangeSet;
import dev.starling.internal.quic.wire.TransportError;
import dev.starling.internal.quic.wire.TransportException;
import dev.starling.internal.quic.wire.TransportParameters;
import dev.starling.internal.quic.wire.WireReader;
import dev.starling.internal.quic.wire.WireWriter;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The connection IDs that the remote peer has issued, with their reset tokens (RFC 9000 §5.1.2 and §19.15). */
public final class RemoteIds implements FrameOwner {
    static final int ACTIVE_MAX = 4;

    /** The limit for unacknowledged retirements, and for gaps in the sequence numbers. */
    private static final int BACKLOG_MAX = 32;

    /** One connection ID. */
    public static final class Id {
        public Bytes bytes;
        boolean retired;

        private final long sequence;
        private @Nullable Bytes resetToken;
        private boolean used;

        private Id(long sequence, Bytes bytes, @Nullable Bytes resetToken) {
            this.sequence = sequence;
            this.bytes = bytes;
            this.resetToken = resetToken;
        }
    }

    /** The ID of the handshake, which a client learns from the server's first packets. */
    final Id first;

    private final QuicConnection connection;
    private final List<Id> active = new ArrayList<>(ACTIVE_MAX);
    private final RangeSet seen = new RangeSet();
    private final List<Long> retiring = new ArrayList<>(0);
    private final RangeSet unsent = new RangeSet();
    private long retirePriorTo;

    RemoteIds(QuicConnection connection, Bytes firstId) {
        this.connection = connection;
        first = new Id(0, firstId, null);
        first.used = true;
        active.add(first);
        seen.add(0, 1);
    }

    void onParameters(TransportParameters remote) {
        first.resetToken = remote.get(TransportParameters.Opaque.STATELESS_RESET_TOKEN);
        use(first);
        if (remote.get(TransportParameters.Opaque.PREFERRED_ADDRESS) != null) {
            seen.add(1, 2);
            queueRetirement(1);
        }
    }

    /** Reads the fields of a NEW_CONNECTION_ID frame after its type. */
    void onFrame(WireReader in) throws TransportException {
        long sequence = in.varint();
        long priorTo = in.varint();
        Bytes bytes = in.bytes(in.u8());
        Bytes token = in.bytes(TransportParameters.RESET_TOKEN_BYTES);
        if (bytes.isEmpty() || bytes.length() > PacketHeader.ID_BYTES_MAX || priorTo > sequence) {
            throw TransportError.FRAME_ENCODING_ERROR.exception("a NEW_CONNECTION_ID frame is invalid");
        }
        if (first.bytes.isEmpty()) {
            throw TransportError.PROTOCOL_VIOLATION.exception(
                    "a peer with a zero-length connection ID has issued another");
        }
        if (!seen.intersects(sequence, sequence + 1)) {
            seen.add(sequence, sequence + 1);
            active.add(new Id(sequence, bytes, token));
        }
        retirePriorTo = Math.max(retirePriorTo, priorTo);
        active.stream().filter(id -> id.sequence < retirePriorTo).toList().forEach(this::retire);
        if (active.isEmpty()
                || active.size() > ACTIVE_MAX
                || retiring.size() > BACKLOG_MAX
                || seen.size() > BACKLOG_MAX) {
            throw TransportError.CONNECTION_ID_LIMIT_ERROR.exception(
                    "the number of connection IDs is outside its limits");
        }
    }

    boolean hasUnused() {
        return active.stream().anyMatch(id -> !id.used);
    }

    /** Returns an unused ID if there is one, and otherwise one that is in use. */
    Id take() {
        return use(active.stream().filter(id -> !id.used).findFirst().orElseGet(active::getFirst));
    }

    private Id use(Id id) {
        id.used = true;
        if (id.resetToken != null) {
            connection.endpoint.routes.addResetToken(id.resetToken, connection);
        }
        return id;
    }

    void retire(Id id) {
        if (active.remove(id)) {
            id.retired = true;
            forgetToken(id);
            queueRetirement(id.sequence);
        }
    }

    private void queueRetirement(long sequence) {
        retiring.add(sequence);
        unsent.add(sequence, sequence + 1);
    }

    private void forgetToken(Id id) {
        if (id.used && id.resetToken != null) {
            connection.endpoint.routes.removeResetToken(id.resetToken, connection);
        }
    }

    void write(WireWriter out, SentPacket packet) {
        while (!unsent.isEmpty() && out.remaining() > WireWriter.VARINT_BYTES_MAX) {
            long sequence = unsent.start(0);
            unsent.remove(sequence, sequence + 1);
            out.u8(FrameType.RETIRE_CONNECTION_ID).varint(sequence);
            packet.add(this, FrameType.RETIRE_CONNECTION_ID, sequence, 0);
        }
    }

    @Override
    public void onAcked(int type, long sequence, int length) {
        retiring.remove(sequence);
        unsent.remove(sequence, sequence + 1);
    }

    @Override
    public void onLost(int type, long sequence, int length) {
        if (retiring.contains(sequence)) {
            unsent.add(sequence, sequence + 1);
        }
    }

    void release() {
        active.forEach(this::forgetToken);
    }
}
