package dev.starling.internal.libp2p.kad.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.Multihash;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.libp2p.KadPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Kademlia's messages on the wire. */
final class KadCodecTest {
    private static final Multiaddr ADDRESS = Multiaddr.parse("/ip4/198.51.100.7/tcp/4001");

    private static PeerId id(int number) {
        return PeerId.of(Multihash.sha2_256(
                Bytes.wrap(Hashes.sha256(new byte[] {(byte) (number >> 8), (byte) number}))));
    }

    private static List<KadPeer> peers(int count, int addresses) {
        List<Multiaddr> all = IntStream.range(0, addresses)
                .mapToObj(
                        i -> Multiaddr.parse("/dns4/a-rather-long-name-of-a-host-" + i + ".example.org/tcp/443/tls/ws"))
                .toList();
        return IntStream.range(0, count).mapToObj(i -> new KadPeer(id(i), all)).toList();
    }

    @Test
    void a_question_is_its_type_and_its_key() {
        KadMessage question = KadMessage.about(KadMessage.Type.FIND_NODE, Bytes.utf8("ab"));
        assertThat(KadCodec.encode(question).hex()).isEqualTo("080412026162");
        assertThat(KadCodec.decode(Bytes.fromHex("080412026162"))).isEqualTo(question);
        // js-libp2p leaves out numbers that are 0.
        assertThat(KadCodec.decode(Bytes.fromHex("12026162")).type()).isEqualTo(KadMessage.Type.PUT_VALUE);
    }

    @Test
    void everything_comes_back() {
        KadMessage message = new KadMessage(
                KadMessage.Type.GET_VALUE,
                Bytes.utf8("/pk/x"),
                Optional.of(new KadRecord(Bytes.utf8("/pk/x"), Bytes.utf8("v"), "2026-01-02T03:04:05Z")),
                peers(2, 1),
                peers(1, 2));
        KadMessage read = KadCodec.decode(KadCodec.encode(message));
        assertThat(read).isEqualTo(message);
        assertThat(read.closer().getFirst().addresses())
                .isEqualTo(message.closer().getFirst().addresses());
    }

    @Test
    void no_message_is_longer_than_the_shortest_limit_of_others() {
        Bytes value = Bytes.wrap(new byte[KadCodec.VALUE_BYTES_MAX]);
        Optional<KadRecord> record = Optional.of(new KadRecord(Bytes.utf8("/k/x"), value, ""));
        for (int addresses : new int[] {1, 5, 16}) {
            Bytes encoded = KadCodec.encode(new KadMessage(
                    KadMessage.Type.GET_VALUE,
                    Bytes.utf8("/k/x"),
                    record,
                    peers(20, addresses),
                    peers(100, addresses)));
            assertThat(encoded.length()).isLessThanOrEqualTo(KadCodec.SENT_BYTES_MAX);
            KadMessage read = KadCodec.decode(encoded);
            assertThat(read.record()).isEqualTo(record);
            assertThat(read.closer()).hasSizeGreaterThan(10);
        }
    }

    @Test
    void of_somebody_with_many_addresses_the_longest_are_left_out() {
        // As go-libp2p has them: for browsers, with the hashes of two certificates, on each interface and at each
        // relay.
        List<Multiaddr> many = new ArrayList<>(IntStream.range(0, 20)
                .mapToObj(i -> Multiaddr.parse("/ip4/198.51.100." + i + "/udp/4001/quic-v1/webtransport"
                        + "/certhash/uEiDhHOxGiv_hGxZc3tN_9mTv0vY7aV0Ymf3i9OY98ubAeA"))
                .toList());
        many.add(ADDRESS);
        ProtoWriter peer = new ProtoWriter().bytes(1, id(1).bytes());
        many.forEach(address -> peer.bytes(2, address.bytes()));
        KadMessage read =
                KadCodec.decode(new ProtoWriter().varint(1, 4).message(8, peer).toBytes());
        assertThat(read.closer().getFirst().addresses()).hasSize(16).contains(ADDRESS);
        KadMessage sent = new KadMessage(
                KadMessage.Type.FIND_NODE, Bytes.EMPTY, Optional.empty(), List.of(new KadPeer(id(1), many)), List.of());
        assertThat(KadCodec.decode(KadCodec.encode(sent)).closer().getFirst().addresses())
                .hasSize(16)
                .contains(ADDRESS);
    }

    @Test
    void addresses_that_nobody_understands_and_those_of_others_are_left_out() {
        KadPeer peer = new KadPeer(id(1), List.of(ADDRESS));
        Bytes own = ADDRESS.withPeerId(peer.id()).bytes();
        Bytes foreign = ADDRESS.withPeerId(id(2)).bytes();
        ProtoWriter told = new ProtoWriter()
                .bytes(1, peer.id().bytes())
                .bytes(2, Bytes.fromHex("ffff03"))
                .bytes(2, foreign)
                .bytes(2, own);
        ProtoWriter nobody = new ProtoWriter().bytes(1, Bytes.fromHex("0102"));
        Bytes message = new ProtoWriter()
                .varint(1, 4)
                .message(8, nobody)
                .message(8, told)
                .toBytes();
        assertThat(KadCodec.decode(message).closer()).containsExactly(peer);
        assertThat(KadCodec.decode(message).closer().getFirst().addresses()).containsExactly(ADDRESS);
    }

    @Test
    void more_than_anybody_needs_is_not_read() {
        Bytes huge = KadCodec.encode(KadMessage.about(KadMessage.Type.GET_VALUE, Bytes.wrap(new byte[2000])));
        assertThatIllegalArgumentException().isThrownBy(() -> KadCodec.decode(huge));
        ProtoWriter many = new ProtoWriter().varint(1, 4);
        IntStream.range(0, 5000).forEach(i -> many.message(8, new ProtoWriter().bytes(1, id(i).bytes())));
        assertThat(KadCodec.decode(many.toBytes()).closer()).hasSize(KadCodec.PEERS_MAX);
        assertThatIllegalArgumentException().isThrownBy(() -> KadCodec.decode(Bytes.fromHex("0806")));
        assertThatIllegalArgumentException().isThrownBy(() -> KadCodec.decode(Bytes.fromHex("0805")));
    }
}
