package dev.starling.dht;

import dev.starling.core.Bytes;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.libp2p.kad.wire.KadCodec;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.libp2p.KadPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** Encodes the routing table for persistent storage, as a sequence of Kademlia messages with a few nodes each. */
final class RoutingTableCodec {
    private static final int PEERS_PER_MESSAGE = 20;

    private RoutingTableCodec() {}

    static Bytes write(List<KadPeer> peers) {
        ProtoWriter out = new ProtoWriter();
        for (int i = 0; i < peers.size(); i += PEERS_PER_MESSAGE) {
            List<KadPeer> some = peers.subList(i, Math.min(peers.size(), i + PEERS_PER_MESSAGE));
            out.bytes(
                    1,
                    KadCodec.encode(
                            new KadMessage(KadMessage.Type.FIND_NODE, Bytes.EMPTY, Optional.empty(), some, List.of())));
        }
        return out.toBytes();
    }

    /** Decodes the nodes up to the first corrupt entry. Corruption only makes the next start slower. */
    static List<KadPeer> read(Bytes stored) {
        List<KadPeer> peers = new ArrayList<>();
        try {
            ProtoReader in = ProtoReader.of(stored);
            while (in.next()) {
                if (in.field() == 1) {
                    peers.addAll(
                            KadCodec.decode(in.bytes(KadCodec.ANSWER_BYTES_MAX)).closer());
                }
            }
        } catch (IllegalArgumentException corrupt) {
            return peers;
        }
        return peers;
    }
}
