package dev.starling.internal.ipfs.bitswap;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.encoding.Cid;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Entry;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Kind;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Payload;
import dev.starling.internal.ipfs.bitswap.BitswapMessage.Presence;
import dev.starling.internal.ipfs.ipld.Blocks;
import dev.starling.testing.TestEnv;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The hexadecimal messages were exchanged with Kubo 0.40.1. */
class BitswapCodecTest {
    private static final Cid HELLO = Cid.parse("bafkreifzjut3te2nhyekklss27nh3k72ysco7y32koao5eei66wof36n5e");
    private static final String HELLO_HEX = HELLO.bytes().hex();

    private final List<LayerOutput<Boolean>> outputs = new ArrayList<>();
    private final BitswapStream stream = BitswapStream.inbound(new BitswapStream.Observer() {
        @Override
        public boolean admits(int messageBytes) {
            return messageBytes != 77;
        }

        @Override
        public void completed() {}

        @Override
        public void progressed(long nowNs) {}
    });

    private static String encode(BitswapMessage message, BitswapVersion version) {
        return BitswapCodec.encode(message, version).stream()
                .map(piece -> HexFormat.of().formatHex(Blocks.copy(piece)))
                .collect(Collectors.joining());
    }

    private void feed(String hex) {
        for (byte one : HexFormat.of().parseHex(hex)) {
            stream.handle(new LayerInput.FromBelow(ByteBuffer.wrap(new byte[] {one})), new TestEnv<>(0, outputs::add));
        }
    }

    private BitswapMessage decode(String hex) {
        feed(hex);
        return BitswapCodec.decode(((LayerOutput.Up<Boolean>) outputs.removeLast()).data());
    }

    @Test
    void a_stream_that_ends_inside_a_length_fails() {
        feed("80");
        stream.handle(new LayerInput.EndBelow(), new TestEnv<>(0, outputs::add));
        assertThat(outputs).singleElement().isInstanceOf(LayerOutput.Fail.class);
    }

    @Test
    void wants_are_encoded_for_each_version() {
        BitswapMessage have = BitswapMessage.request(List.of(new Entry(HELLO, Kind.WANT_HAVE, 1, true)));
        assertThat(encode(have, BitswapVersion.V1_2)).isEqualTo("300a2e0a2c0a24" + HELLO_HEX + "100120012801");
        assertThat(encode(have, BitswapVersion.V1_1)).isEqualTo("2c0a2a0a280a24" + HELLO_HEX + "1001");
    }

    @Test
    void kubos_wants_and_presences_are_decoded() {
        assertThat(decode("320a300a2e0a24" + HELLO_HEX + "10ffffffff072001").entries())
                .containsExactly(new Entry(HELLO, Kind.WANT_HAVE, Integer.MAX_VALUE, false));
        assertThat(decode("2c0a2a0a280a24" + HELLO_HEX + "1801").entries())
                .containsExactly(new Entry(HELLO, Kind.CANCEL, 0, false));
        assertThat(decode("2c0a0022280a24" + HELLO_HEX + "1001").presences())
                .containsExactly(new Presence(HELLO, false));
        assertThat(decode("2a0a0022260a24" + HELLO_HEX).presences()).containsExactly(new Presence(HELLO, true));
    }

    @Test
    void kubos_blocks_hash_to_their_cids() {
        assertThat(decode("170a001a130a0401551220120b68656c6c6f20776f726c64")
                        .blocks()
                        .getFirst()
                        .hash())
                .isEqualTo(HELLO.hash());
        assertThat(decode("170a0012130a110802120b68656c6c6f20776f726c64180b")
                        .blocks()
                        .getFirst()
                        .hash())
                .isEqualTo(Cid.parse("Qmf412jQZiuVUtdgnB36FXFX7xg5V6KEbSJ4dpQuhkLyfD")
                        .hash());
    }

    @Test
    void responses_are_encoded_for_each_version() {
        Payload block =
                Payload.of(HELLO, ByteBuffer.wrap(Bytes.utf8("served to Kubo").toArray()));
        BitswapMessage response = BitswapMessage.response(List.of(block), List.of());
        BitswapMessage have = BitswapMessage.response(List.of(), List.of(new Presence(HELLO, true)));
        assertThat(encode(response, BitswapVersion.V1_2))
                .isEqualTo("181a160a0401551220120e73657276656420746f204b75626f");
        assertThat(encode(response, BitswapVersion.V1_0)).isEqualTo("10120e73657276656420746f204b75626f");
        assertThat(encode(have, BitswapVersion.V1_2)).isEqualTo("2822260a24" + HELLO_HEX);
        assertThat(encode(have, BitswapVersion.V1_1)).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"81808002, malformed", "8000, malformed", "4d, no-memory"})
    void a_length_that_is_too_large_invalid_or_not_admitted_fails_the_stream(String hex, String code) {
        feed(hex);
        assertThat(outputs).singleElement().hasFieldOrPropertyWithValue("code", code);
    }

    @Test
    void a_message_that_stalls_fails_the_stream() {
        feed("0501");
        stream.handle(new LayerInput.Tick(), new TestEnv<>(stream.deadlineNs(), outputs::add));
        assertThat(outputs).singleElement().hasFieldOrPropertyWithValue("code", "stalled");
    }

    @Test
    void a_block_above_two_mebibytes_is_refused() {
        byte[] message =
                new ProtoWriter().bytes(2, new byte[Blocks.BYTES_MAX + 1]).toArray();
        assertThatThrownBy(() -> BitswapCodec.decode(ByteBuffer.wrap(message)))
                .hasMessageContaining("exceeds the limit of 2 MiB");
    }
}
