package dev.starling.transfer;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.liveness.DirectConnections;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;

/**
 * Exchanges pieces between the receivers of one transfer. Any peer that knows the transfer's id, which the sender
 * chooses at random, may request pieces.
 */
final class PieceExchange {
    static final String PROTOCOL = "/starling/transfer/piece/1.0.0";
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(5);
    private static final Duration RESPONSE_TIMEOUT = Duration.ofSeconds(20);
    private static final int COPY_BYTES = 64 << 10;

    private final Peer peer;
    private final Map<Bytes, LocalPieces> held = new ConcurrentHashMap<>();

    /** The pieces of one transfer that this peer has. */
    record LocalPieces(Bytes id, Listing listing, Store.Part part, BitSet pieces) {
        boolean add(int piece) {
            synchronized (pieces) {
                boolean fresh = !pieces.get(piece);
                pieces.set(piece);
                return fresh;
            }
        }

        private boolean has(int piece) {
            synchronized (pieces) {
                return piece >= 0 && pieces.get(piece);
            }
        }
    }

    PieceExchange(Peer peer) {
        this.peer = peer;
    }

    LocalPieces hold(Bytes id, Listing listing, Store.Part part, BitSet pieces) {
        LocalPieces made = new LocalPieces(id, listing, part, pieces);
        held.put(id, made);
        return made;
    }

    void release(Bytes id) {
        held.remove(id);
    }

    /** Serves one stream of another receiver. Each request has the transfer's id and a piece number. */
    void serve(Stream stream) {
        while (true) {
            byte[] first = new byte[1];
            if (stream.read(first, 0, 1) < 0) {
                return;
            }
            byte[] rest = stream.readExactly(PieceReceiver.ID_BYTES + Integer.BYTES - 1);
            ByteBuffer wanted =
                    ByteBuffer.allocate(1 + rest.length).put(first).put(rest).flip();
            byte[] id = new byte[PieceReceiver.ID_BYTES];
            wanted.get(id);
            int piece = wanted.getInt();
            LocalPieces of = held.get(Bytes.wrap(id));
            if (of == null || !of.has(piece)) {
                stream.reset();
                return;
            }
            int bytes = of.listing.bytesOf(piece);
            byte[] slice = new byte[Math.min(bytes, COPY_BYTES)];
            for (int at = 0; at < bytes; at += slice.length) {
                int count = Math.min(slice.length, bytes - at);
                of.part.read((long) piece * of.listing.pieceBytes() + at, slice, 0, count);
                stream.write(slice, 0, count);
            }
        }
    }

    /** Downloads a piece from another receiver. The caller verifies it. */
    byte[] fetch(LoopbackPolicy machine, PeerId from, List<Multiaddr> addresses, Bytes id, int piece, int length) {
        List<Multiaddr> whole = addresses.stream()
                .map(address -> address.peerId().isPresent() ? address : address.encapsulate(Multiaddr.of(from)))
                .toList();
        if (whole.isEmpty()) {
            throw new PeerException(
                    PeerException.Code.UNKNOWN_PEER,
                    from + " has announced no address, so pieces cannot be fetched from that receiver");
        }
        ProtocolHost host = ProtocolHost.of(peer);
        Connection first = machine.connect(host, from, whole, CONNECT_TIMEOUT);
        Connection connection = DirectConnections.await(peer, first, Transfers.DIRECT_WAIT);
        if (connection.relayed()) {
            throw new PeerException(
                    PeerException.Code.UNREACHABLE,
                    from + " is reached only by a relay, so pieces are not fetched from that receiver");
        }
        try (Stream stream = connection.open(PROTOCOL)) {
            stream.timeout(RESPONSE_TIMEOUT);
            stream.write(ByteBuffer.allocate(PieceReceiver.ID_BYTES + Integer.BYTES)
                    .put(id.backingArray())
                    .putInt(piece)
                    .array());
            return stream.readExactly(length);
        }
    }
}
