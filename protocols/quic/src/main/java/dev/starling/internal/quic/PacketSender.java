package dev.starling.internal.quic;

import dev.starling.core.Env;
import dev.starling.internal.quic.recovery.ReceivedPackets;
import dev.starling.internal.quic.recovery.Recovery;
import dev.starling.internal.quic.recovery.SentPacket;
import dev.starling.internal.quic.wire.AckFrame;
import dev.starling.internal.quic.wire.FrameType;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.Space;
import dev.starling.internal.quic.wire.WireWriter;
import java.util.List;

/** Fills a connection's datagrams with packets, and those with frames (RFC 9000 §12.2, §13 and §14). */
final class PacketSender {
    /** The datagrams of one turn, after which the other connections and the receiving side have theirs. */
    private static final int BURST_DATAGRAMS = 2 * Batch.DATAGRAMS_MAX;

    /** After this many packets with only an ACK frame, a PING obtains an RTT sample and lets the frames shrink (RFC 9000 §13.2.4). */
    private static final int ACKS_PER_PING = 32;

    boolean pingPending;

    private final QuicConnection connection;
    private final Recovery recovery;
    private final Batch batch;
    private int bareAcks;

    /** Whether streams precede datagrams in the next packet. They alternate, so that neither starves. */
    private boolean streamsFirst;

    PacketSender(QuicConnection connection) {
        this.connection = connection;
        recovery = connection.recovery;
        batch = connection.endpoint.batch;
    }

    /** Sends what is pending and allowed, and returns whether the size of a burst has cut that short. */
    boolean sendBurst(Env<?> env) {
        List<Path> paths = connection.paths.all;
        for (int i = 0; i < paths.size(); i++) {
            if (paths.get(i).hasFrames(env.nowNs())) {
                sendValidation(paths.get(i), env);
            }
        }
        Path path = connection.paths.active;
        int probeBytes = recovery.mtuProbeBytes(env.nowNs());
        if (probeBytes > 0 && !isRestricted(path) && recovery.maySend(probeBytes, env.nowNs())) {
            sendMtuProbe(path, probeBytes, env);
        }
        for (int i = 0; i < BURST_DATAGRAMS; i++) {
            int bytesMax = isRestricted(path) ? PacketHeader.BASE_DATAGRAM_BYTES : recovery.datagramBytes();
            boolean allowed = recovery.maySend(bytesMax, env.nowNs());
            if (path.isBlocked() || !sendDatagram(path, bytesMax, allowed, env)) {
                if (i > 0 && path.isBlocked()) {
                    connection.endpoint.driver.count(QuicCounter.SENDS_WITHHELD);
                }
                if (allowed) {
                    recovery.onApplicationLimited();
                }
                return false;
            }
        }
        return true;
    }

    /** Returns whether datagrams must have the base size. A probe timeout may mean that larger ones vanish. */
    private boolean isRestricted(Path path) {
        return !path.validated || recovery.needsProbe(Space.APPLICATION);
    }

    /** Sends CONNECTION_CLOSE at each level that the remote peer might read, unless the amplification limit forbids it. */
    boolean sendClose(Env<?> env) {
        Path path = connection.paths.active;
        return !path.isBlocked() && sendDatagram(path, PacketHeader.BASE_DATAGRAM_BYTES, false, env);
    }

    private boolean sendDatagram(Path path, int bytesMax, boolean allowed, Env<?> env) {
        WireWriter out = batch.begin(bytesMax);
        int start = out.position();
        PacketBuilder last = null;
        int bytesMin = connection.closure() == null && recovery.sizeTest() == Recovery.SizeTest.FULL ? bytesMax : 0;
        for (int i = 0;
                i < Space.ALL.size() && out.remaining() > PacketBuilder.OVERHEAD_BYTES_MAX + AckFrame.BYTES_MIN;
                i++) {
            Space space = Space.ALL.get(i);
            if (!connection.keys.has(space)) {
                continue;
            }
            SentPacket packet = recovery.draft(space);
            PacketBuilder builder = begin(space, packet.number(), path);
            if (fill(space, out, packet, allowed, env)) {
                builder.end();
                builder.pending = packet;
                last = builder;
                bytesMin = Math.max(bytesMin, datagramBytesMin(space, packet));
            } else {
                builder.abandon();
            }
        }
        if (last == null) {
            return false;
        }
        last.padTo(start + bytesMin);
        commit(path, recovery.batchDatagramsMax(env.nowNs()), env);
        return true;
    }

    private int datagramBytesMin(Space space, SentPacket packet) {
        if (space == Space.INITIAL && (connection.client || packet.isAckEliciting())) {
            return PacketHeader.BASE_DATAGRAM_BYTES;
        }
        // A peer that has lost its state must be able to respond with a smaller stateless reset.
        return packet.isAckEliciting() ? StatelessResponder.RESET_BYTES_MAX + 1 : 0;
    }

    private PacketBuilder begin(Space space, long number, Path path) {
        PacketBuilder builder = batch.builder(space);
        builder.number(number, recovery.largestAcked(space));
        builder.begin(path.remoteId.bytes, connection.localIds.first, connection.ids.token);
        return builder;
    }

    /** Writes the frames of a packet, and returns whether it is worth sending. */
    private boolean fill(Space space, WireWriter out, SentPacket packet, boolean allowed, Env<?> env) {
        Closure closure = connection.closure();
        if (closure != null) {
            closure.write(out, space);
            return true;
        }
        boolean application = space == Space.APPLICATION;
        if (application && recovery.sizeTest() == Recovery.SizeTest.SMALL) {
            out.u8(FrameType.PING);
            packet.markAckEliciting();
            return true;
        }
        ReceivedPackets received = connection.received(space);
        boolean probe = recovery.needsProbe(space);
        // An ACK frame could keep a large datagram out of every packet. It therefore leaves early, or is omitted
        // if no packet has elicited it (RFC 9000 §13.2.1).
        boolean datagramWaits = application && allowed && connection.datagrams.unsent() > 0;
        boolean omitAck = datagramWaits && !probe && received.deadlineNs() == Env.NEVER;
        boolean hasAck = !omitAck && received.write(out, packet, probe, env.nowNs());
        boolean ackDue = hasAck && (received.deadlineNs() <= env.nowNs() || datagramWaits);
        if (allowed || probe) {
            writeFrames(space, out, packet, env);
            if (probe && !packet.isAckEliciting()) {
                recovery.requeueForProbe(space);
                writeFrames(space, out, packet, env);
            }
            boolean ping = probe || (application && (pingPending || (ackDue && bareAcks >= ACKS_PER_PING)));
            if (ping && !packet.isAckEliciting() && out.remaining() > 0) {
                out.u8(FrameType.PING);
                packet.markAckEliciting();
            }
        }
        if (!packet.isAckEliciting() && !ackDue) {
            return false;
        }
        received.onAckSent();
        return true;
    }

    private void writeFrames(Space space, WireWriter out, SentPacket packet, Env<?> env) {
        connection.handshake.write(space, out, packet);
        if (space != Space.APPLICATION) {
            return;
        }
        connection.localIds.write(out, packet, env);
        connection.remoteIds.write(out, packet);
        if (streamsFirst) {
            connection.streams.write(out, packet);
            streamsFirst = connection.datagrams.write(out, packet);
        } else {
            streamsFirst = connection.datagrams.write(out, packet);
            connection.streams.write(out, packet);
        }
    }

    /** Protects and records the pending packets, and ends their datagram. */
    private void commit(Path path, int batchDatagramsMax, Env<?> env) {
        int position = batch.position(path);
        for (int i = 0; i < Space.ALL.size(); i++) {
            PacketBuilder builder = batch.builder(Space.ALL.get(i));
            SentPacket packet = builder.pending;
            if (packet == null) {
                continue;
            }
            builder.pending = null;
            packet.setBatchPosition(position);
            builder.log(connection.qlog);
            recovery.onSent(builder.space, packet, builder.protect(connection.keys), env);
            bareAcks = packet.isAckEliciting() ? 0 : bareAcks + 1;
            if (packet.isAckEliciting()) {
                pingPending = false;
                connection.idle.onAckElicitingSent(env.nowNs());
            }
            if (builder.space == Space.HANDSHAKE && connection.client) {
                connection.handshake.discard(Space.INITIAL);
            }
        }
        path.onSent(batch.commit(path.local, path.address, batchDatagramsMax));
    }

    private void sendMtuProbe(Path path, int bytes, Env<?> env) {
        WireWriter out = batch.begin(bytes);
        SentPacket packet = recovery.draft(Space.APPLICATION);
        packet.markMtuProbe();
        PacketBuilder builder = begin(Space.APPLICATION, packet.number(), path);
        out.u8(FrameType.PING);
        out.padTo(out.position() + out.remaining());
        builder.end();
        builder.pending = packet;
        // The kernel refuses a whole batch whose segments exceed the interface's MTU.
        commit(path, 1, env);
    }

    private void sendValidation(Path path, Env<?> env) {
        WireWriter out = batch.begin(path.allowedBytes());
        PacketBuilder builder = begin(Space.APPLICATION, recovery.takeNumber(Space.APPLICATION), path);
        path.write(out, env);
        if (!path.isBlocked()) {
            out.padTo(out.position() + out.remaining());
        }
        builder.end();
        builder.log(connection.qlog);
        builder.protect(connection.keys);
        path.onSent(batch.commit(path.local, path.address, 1));
    }
}
