package dev.starling.internal.quic;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.internal.quic.recovery.ReceivedPackets;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.PacketNumbers;
import dev.starling.internal.quic.wire.Space;
import dev.starling.internal.quic.wire.TransportError;
import dev.starling.internal.quic.wire.TransportException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/** Splits a connection's datagrams into packets, authenticates them, and discards those that must not be processed (RFC 9000 §12). */
final class PacketReceiver {
    /** The limit for packets that arrive before their keys, which is an initial congestion window (RFC 9001 §5.7). */
    private static final int EARLY_PACKETS_MAX = 10;

    private final QuicConnection connection;
    private final PacketHeader header;
    private final FrameReceiver frames;
    private final List<byte[]> early = new ArrayList<>(0);
    private long largestNonProbing = PacketNumbers.NONE;

    PacketReceiver(QuicConnection connection) {
        this.connection = connection;
        header = connection.endpoint.header;
        frames = new FrameReceiver(connection);
    }

    /** See {@link QuicConnection#receive}. */
    boolean receive(Endpoint from, int end, Env<?> env) throws TransportException {
        if (connection.paths.find(from) == null && (connection.client || !connection.handshake.isConfirmed())) {
            return drop(QuicCounter.DROPPED_UNKNOWN_ADDRESS);
        }
        int datagramBytes = end - header.start;
        Bytes firstId = header.end < end ? header.destinationId() : Bytes.EMPTY;
        boolean processed = receivePacket(from, datagramBytes, env);
        while (header.end < end && header.parse(header.array, header.end, end)) {
            processed |= header.destinationId().equals(firstId)
                    ? receivePacket(from, datagramBytes, env)
                    : drop(QuicCounter.DROPPED_UNEXPECTED);
        }
        // Each pass can yield the keys for further early packets.
        for (boolean progress = processed; progress && !early.isEmpty(); ) {
            List<byte[]> waiting = List.copyOf(early);
            early.clear();
            progress = false;
            for (byte[] packet : waiting) {
                progress |= header.parse(packet, 0, packet.length) && receivePacket(from, packet.length, env);
            }
        }
        return processed;
    }

    private boolean receivePacket(Endpoint from, int datagramBytes, Env<?> env) throws TransportException {
        if (connection.closure() != null) {
            return false;
        }
        return switch (header.type) {
            case ONE_RTT -> receiveProtected(Space.APPLICATION, from, datagramBytes, env);
            case HANDSHAKE -> receiveProtected(Space.HANDSHAKE, from, datagramBytes, env);
            case INITIAL -> receiveInitial(from, datagramBytes, env);
            case RETRY -> receiveRetry();
            case VERSION_NEGOTIATION -> receiveVersionNegotiation();
            case ZERO_RTT, OTHER_VERSION -> drop(QuicCounter.DROPPED_UNEXPECTED);
        };
    }

    private boolean receiveInitial(Endpoint from, int datagramBytes, Env<?> env) throws TransportException {
        if (connection.client && !header.token.isEmpty()) {
            return drop(QuicCounter.DROPPED_UNEXPECTED);
        }
        if (!connection.client && datagramBytes < PacketHeader.BASE_DATAGRAM_BYTES) {
            return drop(QuicCounter.DROPPED_SMALL_INITIAL);
        }
        return receiveProtected(Space.INITIAL, from, datagramBytes, env);
    }

    private boolean receiveRetry() {
        if (!connection.ids.acceptRetry(header)) {
            return drop(QuicCounter.DROPPED_UNEXPECTED);
        }
        connection.remoteIds.first.bytes = header.sourceId;
        connection.keys.installInitial(header.sourceId, true);
        connection.recovery.restart();
        return true;
    }

    private boolean receiveVersionNegotiation() {
        if (!connection.ids.acceptsVersionNegotiation(header)) {
            return drop(QuicCounter.DROPPED_UNEXPECTED);
        }
        connection.end(new Closure(Closure.Cause.NO_COMMON_VERSION, 0, "the server does not support QUIC version 1"));
        return true;
    }

    private boolean receiveProtected(Space space, Endpoint from, int datagramBytes, Env<?> env)
            throws TransportException {
        if (connection.handshake.awaitsKeys(space) && early.size() < EARLY_PACKETS_MAX) {
            early.add(Arrays.copyOfRange(header.array, header.start, header.end));
            return false;
        }
        Bytes remoteId = connection.ids.remoteId;
        if (!connection.keys.has(space)
                || (space != Space.APPLICATION && remoteId != null && !remoteId.equals(header.sourceId))) {
            return drop(QuicCounter.DROPPED_UNEXPECTED);
        }
        ReceivedPackets received = connection.received(space);
        long number = connection.keys.unprotectHeader(space, header, received.largest());
        int length = connection.keys.decrypt(space, header, number, connection.endpoint.plaintext, env.nowNs());
        if (length < 0) {
            return drop(QuicCounter.DROPPED_UNDECRYPTABLE);
        }
        if (received.isDuplicate(number)) {
            return drop(QuicCounter.DROPPED_DUPLICATE);
        }
        if (connection.qlog != null) {
            connection.qlog.packet(
                    false, space, number, header.end - header.start, connection.endpoint.plaintext, 0, length);
        }
        if (remoteId == null) {
            connection.ids.remoteId = header.sourceId;
            connection.remoteIds.first.bytes = header.sourceId;
        }
        if (header.hasReservedBits() || length == 0) {
            throw TransportError.PROTOCOL_VIOLATION.exception("a packet has reserved bits set, or no frames");
        }
        Path path = connection.paths.find(from);
        process(
                space,
                number,
                length,
                path == null ? connection.paths.add(from, header.localId(), datagramBytes) : path,
                env);
        return true;
    }

    private void process(Space space, long number, int length, Path path, Env<?> env) throws TransportException {
        if (path.local == null && !connection.client) {
            path.local = connection.endpoint.destination;
        }
        frames.receive(space, length, path, env);
        connection
                .received(space)
                .add(number, frames.ackEliciting, space != Space.APPLICATION || frames.challenged, env.nowNs());
        connection.idle.onReceived(env.nowNs());
        if (space == Space.HANDSHAKE && !connection.client) {
            connection.handshake.onClientPacket();
        } else if (space == Space.APPLICATION && !frames.probing && number > largestNonProbing) {
            largestNonProbing = number;
            connection.paths.onLatestPacket(path, header.localId(), env.nowNs());
        }
    }

    private boolean drop(QuicCounter reason) {
        connection.endpoint.driver.count(reason);
        if (connection.qlog != null) {
            connection.qlog.dropped(reason);
        }
        return false;
    }
}
