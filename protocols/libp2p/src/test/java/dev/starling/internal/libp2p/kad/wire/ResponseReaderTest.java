package dev.starling.internal.libp2p.kad.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.encoding.LengthPrefixed;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.libp2p.KadPeer;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Answers as long as go-libp2p sends them. */
final class ResponseReaderTest {
    private static PeerId id(int number) {
        return Identity.generate(new SplittableRandom(number)).peerId();
    }

    private static ProtoWriter peer(PeerId id) {
        ProtoWriter peer = new ProtoWriter().bytes(1, id.bytes());
        for (int i = 0; i < 10; i++) {
            peer.bytes(
                    2,
                    Multiaddr.parse("/dns4/" + "a".repeat(60) + ".example/tcp/" + (4000 + i))
                            .bytes());
        }
        return peer;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 1000, 1 << 22})
    void closer_peers_behind_thousands_of_providers_are_read_in_chunks_of_any_size(int chunk) {
        ProtoWriter message = new ProtoWriter().varint(1, KadMessage.Type.GET_PROVIDERS.ordinal());
        ProtoWriter provider = peer(id(1));
        for (int i = 0; i < 4000; i++) {
            message.message(9, provider);
        }
        byte[] wire = LengthPrefixed.framed(
                        message.message(8, peer(id(2))).fixed64(20, 1).toBytes())
                .array();
        assertThat(wire.length).isBetween(3_000_000, ResponseReader.WIRE_BYTES_MAX);

        ResponseReader reader = new ResponseReader();
        List<KadMessage> answers = new ArrayList<>();
        for (int at = 0; at < wire.length; at += chunk) {
            KadMessage answer = reader.read(ByteBuffer.wrap(wire, at, Math.min(chunk, wire.length - at)));
            if (answer != null) {
                answers.add(answer);
            }
        }
        assertThat(answers).singleElement().satisfies(answer -> {
            assertThat(answer.type()).isEqualTo(KadMessage.Type.GET_PROVIDERS);
            assertThat(answer.providers()).hasSize(KadCodec.PEERS_MAX);
            assertThat(answer.closer()).extracting(KadPeer::id).containsExactly(id(2));
        });
    }

    @ParameterizedTest
    @ValueSource(strings = {"81808002", "0108", "020880", "024a05", "010b", "0100", "0109", "03080480"})
    void an_answer_that_is_too_long_or_truncated_is_refused(String hex) {
        ByteBuffer wire = ByteBuffer.wrap(Bytes.fromHex(hex).backingArray());
        assertThatThrownBy(() -> new ResponseReader().read(wire)).isInstanceOf(IllegalArgumentException.class);
    }
}
