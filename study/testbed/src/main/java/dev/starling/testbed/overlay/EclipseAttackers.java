package dev.starling.testbed.overlay;

import dev.starling.core.Bytes;
import dev.starling.dht.DhtOptions;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.internal.core.encoding.LengthPrefixed;
import dev.starling.internal.libp2p.kad.wire.KadCodec;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.internal.libp2p.kad.wire.KadStream;
import dev.starling.libp2p.KadPeer;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.peer.World;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;

/**
 * Simulates an eclipse attack on one Kademlia key. The attackers' IDs are generated to be closest to the key; they
 * accept every request, store nothing and return only each other.
 */
final class EclipseAttackers {
    /** The factor by which the attackers are closer to the key than the closest honest node is expected to be. */
    private static final int CLOSER = 4;

    private final KadKey hidden;
    private final List<KadPeer> colluders = new CopyOnWriteArrayList<>();

    EclipseAttackers(Bytes key) {
        hidden = KadKey.of(key);
    }

    /** Generates identities until one is close enough to the key. */
    Identity identity(World world, int members) {
        while (true) {
            Identity made = world.newIdentity();
            if (hidden.distance(KadKey.of(made.peerId().bytes())) * members * CLOSER < 1) {
                return made;
            }
        }
    }

    /** Makes this peer one of the attackers. */
    void join(Peer peer) {
        colluders.add(new KadPeer(
                peer.peerId(),
                peer.addresses().stream()
                        .map(Multiaddr::withoutPeerId)
                        .flatMap(Optional::stream)
                        .toList()));
        peer.handle(DhtOptions.PUBLIC, this::serve);
    }

    private void serve(Stream stream) {
        LengthPrefixed questions = new LengthPrefixed(KadCodec.SENT_BYTES_MAX);
        for (byte[] some = stream.read(); some.length > 0; some = stream.read()) {
            ByteBuffer data = ByteBuffer.wrap(some);
            for (Bytes next = questions.read(data); next != null; next = questions.read(data)) {
                KadMessage question = KadCodec.decode(next);
                if (question.type() != KadMessage.Type.ADD_PROVIDER) {
                    ByteBuffer answer = KadStream.framed(
                            new KadMessage(question.type(), question.key(), Optional.empty(), colluders, List.of()));
                    byte[] bytes = new byte[answer.remaining()];
                    answer.get(bytes);
                    stream.write(bytes);
                }
            }
        }
    }
}
