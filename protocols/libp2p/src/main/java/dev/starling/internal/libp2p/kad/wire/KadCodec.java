package dev.starling.internal.libp2p.kad.wire;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.libp2p.KadPeer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;

/**
 * Encodes and decodes Kademlia messages: {@code {1 type, 2 key, 3 record {1 key, 2 value, 5 received}, 8 closer…, 9
 * providers…}}, where a peer is {@code {1 id, 2 addresses…, 3 connection}}. Field 3 of a peer and field 10 of a message
 * are obsolete.
 */
public final class KadCodec {
    /** The protocol id of the public IPFS DHT. */
    public static final String PUBLIC_PROTOCOL = "/ipfs/kad/1.0.0";

    /** The maximum size of a sent message, which is the most that rust-libp2p reads. */
    public static final int SENT_BYTES_MAX = 16 << 10;

    /** The maximum number of bytes retained from a response's closer peers, and likewise from its providers. */
    public static final int ANSWER_BYTES_MAX = 256 << 10;

    /** The maximum size of a value, which equals the limit for IPNS records. */
    public static final int VALUE_BYTES_MAX = 10 << 10;

    /** The maximum size of a key. */
    public static final int KEY_BYTES_MAX = 1024;

    /** The maximum number of closer peers, and of providers, read from one message. */
    static final int PEERS_MAX = 128;

    /**
     * The maximum number of addresses per peer, both sent and retained. The shortest are preferred, because long ones
     * with certificate hashes or relay paths are mostly redundant.
     */
    static final int ADDRESSES_MAX = 16;

    private static final int ADDRESSES_READ_MAX = 128;

    private static final int PEER_ID_BYTES_MAX = 64;
    private static final int RECEIVED_BYTES_MAX = 64;

    private KadCodec() {}

    /**
     * Encodes a message in at most {@link #SENT_BYTES_MAX} bytes. If necessary, it omits addresses first and then the
     * last peers.
     */
    public static Bytes encode(KadMessage message) {
        int peers = PEERS_MAX;
        int addresses = ADDRESSES_MAX;
        ProtoWriter out = write(message, peers, addresses);
        while (out.length() > SENT_BYTES_MAX && peers > 0) {
            if (addresses > 2) {
                addresses /= 2;
            } else {
                peers = Math.min(
                                peers,
                                Math.max(
                                        message.closer().size(),
                                        message.providers().size()))
                        - 1;
            }
            out = write(message, peers, addresses);
        }
        return out.toBytes();
    }

    private static ProtoWriter write(KadMessage message, int peers, int addresses) {
        ProtoWriter out = new ProtoWriter().varint(1, message.type().ordinal()).bytes(2, message.key());
        message.record().ifPresent(record -> {
            ProtoWriter inner = new ProtoWriter().bytes(1, record.key()).bytes(2, record.value());
            if (!record.received().isEmpty()) {
                inner.text(5, record.received());
            }
            out.message(3, inner);
        });
        message.closer().stream().limit(peers).forEach(peer -> out.message(8, peer(peer, addresses)));
        message.providers().stream().limit(peers).forEach(peer -> out.message(9, peer(peer, addresses)));
        return out;
    }

    private static ProtoWriter peer(KadPeer peer, int addresses) {
        ProtoWriter out = new ProtoWriter().bytes(1, peer.id().bytes());
        shortest(peer.addresses(), addresses).forEach(address -> out.bytes(2, address.bytes()));
        return out;
    }

    /** Returns the {@code max} shortest addresses, or the unchanged list if it has no more than that. */
    private static List<Multiaddr> shortest(List<Multiaddr> addresses, int max) {
        return addresses.size() <= max
                ? addresses
                : addresses.stream()
                        .sorted(Comparator.comparingInt(
                                address -> address.bytes().length()))
                        .limit(max)
                        .toList();
    }

    /**
     * Decodes a message. Unsupported peer ids and addresses are skipped, because the set of protocols changes over
     * time.
     *
     * @throws IllegalArgumentException if the bytes are not a valid message
     */
    public static KadMessage decode(Bytes encoded) {
        long type = 0;
        Bytes key = Bytes.EMPTY;
        Optional<KadRecord> record = Optional.empty();
        List<KadPeer> closer = new ArrayList<>();
        List<KadPeer> providers = new ArrayList<>();
        ProtoReader in = ProtoReader.of(encoded);
        while (in.next()) {
            switch (in.field()) {
                case 1 -> type = in.varint();
                case 2 -> key = in.bytes(KEY_BYTES_MAX);
                case 3 -> record = Optional.of(record(in.message()));
                case 8 -> peer(in.message(), closer);
                case 9 -> peer(in.message(), providers);
                default -> in.skip();
            }
        }
        KadMessage.Type[] types = KadMessage.Type.values();
        if (type < 0 || type >= types.length) {
            throw new IllegalArgumentException("unknown Kademlia message type " + Long.toUnsignedString(type));
        }
        return new KadMessage(types[(int) type], key, record, closer, providers);
    }

    private static KadRecord record(ProtoReader in) {
        Bytes key = Bytes.EMPTY;
        Bytes value = Bytes.EMPTY;
        String received = "";
        while (in.next()) {
            switch (in.field()) {
                case 1 -> key = in.bytes(KEY_BYTES_MAX);
                case 2 -> value = in.bytes(VALUE_BYTES_MAX);
                case 5 -> received = in.text(RECEIVED_BYTES_MAX);
                default -> in.skip();
            }
        }
        return new KadRecord(key, value, received);
    }

    private static void peer(ProtoReader in, List<KadPeer> into) {
        if (into.size() >= PEERS_MAX) {
            return;
        }
        Bytes id = Bytes.EMPTY;
        List<Multiaddr> addresses = new ArrayList<>();
        while (in.next()) {
            switch (in.field()) {
                case 1 -> id = in.bytes(PEER_ID_BYTES_MAX);
                case 2 -> address(in.bytes(SENT_BYTES_MAX), addresses);
                default -> in.skip();
            }
        }
        Optional<PeerId> peer = peerId(id);
        peer.ifPresent(known -> into.add(new KadPeer(known, shortest(withoutId(known, addresses), ADDRESSES_MAX))));
    }

    /** Returns the peer id in a key, or empty if the key is not a peer id. */
    public static Optional<PeerId> peerId(Bytes binary) {
        try {
            return Optional.of(PeerId.of(binary));
        } catch (IllegalArgumentException noPeer) {
            return Optional.empty();
        }
    }

    private static void address(Bytes binary, List<Multiaddr> into) {
        if (into.size() >= ADDRESSES_READ_MAX || binary.isEmpty() || binary.length() > Multiaddr.BYTES_MAX) {
            return;
        }
        try {
            into.add(Multiaddr.of(binary));
        } catch (IllegalArgumentException unknown) {
            // The other addresses are still usable.
        }
    }

    /** Strips the redundant trailing peer id from addresses, and drops those that end in another peer's id. */
    private static List<Multiaddr> withoutId(PeerId peer, List<Multiaddr> addresses) {
        return addresses.stream()
                .filter(address -> address.peerId().map(peer::equals).orElse(true))
                .flatMap(address -> address.withoutPeerId().stream())
                .toList();
    }
}
