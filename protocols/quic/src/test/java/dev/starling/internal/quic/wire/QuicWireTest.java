package dev.starling.internal.quic.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.testing.Seeds;
import java.util.Arrays;
import java.util.BitSet;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

final class QuicWireTest {
    private static byte[] hex(String text) {
        return Bytes.fromHex(text.replace(" ", "")).toArray();
    }

    @ParameterizedTest
    @CsvSource({"c2197c5eff14e88c, 151288809941952652", "9d7f3e7d, 494878333", "7bbd, 15293", "25, 37"})
    void integers_match_the_rfc(String encoded, long value) throws TransportException {
        assertThat(WireReader.of(hex(encoded)).varint()).isEqualTo(value);
        assertThat(new WireWriter(8).varint(value).toBytes().hex()).isEqualTo(encoded);
    }

    @Test
    void packet_numbers_match_the_rfc() {
        assertThat(PacketNumbers.encodedBytes(0xac5c02, 0xabe8b3)).isEqualTo(2);
        assertThat(PacketNumbers.encodedBytes(0xace8fe, 0xabe8b3)).isEqualTo(3);
        assertThat(PacketNumbers.decode(0x9b32, 2, 0xa82f30eaL)).isEqualTo(0xa82f9b32L);
        assertThat(PacketNumbers.decode(0xff, 1, -1)).isEqualTo(0xff);
        assertThat(PacketNumbers.decode(0x80, 1, 0xff)).isEqualTo(0x180);
        assertThat(PacketNumbers.decode(0x81, 1, 0xff)).isEqualTo(0x81);
        assertThat(PacketNumbers.decode(0, 1, WireWriter.VARINT_MAX - 1)).isEqualTo(WireWriter.VARINT_MAX - 0xff);
    }

    @Seeds(20)
    void a_range_set_equals_a_bit_set_and_survives_an_ack_frame(RandomGenerator random) throws TransportException {
        RangeSet ranges = new RangeSet();
        BitSet model = new BitSet();
        ranges.add(500, 501);
        model.set(500);
        for (int step = 0; step < 300; step++) {
            int start = random.nextInt(110);
            int end = start + random.nextInt(8);
            boolean add = random.nextBoolean();
            model.set(start, end, add);
            if (add) {
                ranges.add(start, end);
            } else {
                ranges.remove(start, end);
            }
            WireWriter out = new WireWriter(1200);
            AckFrame.write(out, ranges, 0, step);
            WireReader in = WireReader.of(out.toBytes().toArray());
            AckFrame ack = new AckFrame();
            ack.read(in.u8(), in);
            BitSet decoded = new BitSet();
            for (int i = 0; i < ack.ranges(); i++) {
                decoded.set((int) ack.smallest(i), (int) ack.largest(i) + 1);
            }
            assertThat(decoded).isEqualTo(model);
            assertThat(ack.delayNs(3)).isEqualTo(8000L * step);
            assertThat(ranges.prefix()).isEqualTo(model.nextClearBit(0));
            assertThat(ranges.intersects(end, end + 2)).isEqualTo(model.get(end) || model.get(end + 1));
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "03 02 44af",
                "08 08 d000000000000001",
                "09 08 d000000000000001",
                "0a 01 15",
                "0b 04 80004000",
                "0e 01 01",
                "01 00",
                "01 02 0000",
                "01 05 00",
                "01 01 00 01 01 00",
                "0c 01 00",
                "02 01 00",
                "0f 15 000000000000000000000000000000000000000000",
                "0d 29 000000000000000000000000000000000000000000000000 00 00000000000000000000000000000000"
            })
    void invalid_parameters_are_rejected(String encoded) {
        assertThatThrownBy(() -> TransportParameters.decode(hex(encoded), true))
                .hasFieldOrPropertyWithValue("code", 0x08L);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "00 01 07",
                "10 01 07",
                "02 10 00000000000000000000000000000000",
                "0d 2a 000000000000000000000000000000000000000000000000 01 07 00000000000000000000000000000000"
            })
    void only_a_server_may_send_some_parameters(String encoded) throws TransportException {
        assertThat(TransportParameters.decode(hex(encoded), true).encode().toArray())
                .isEqualTo(hex(encoded));
        assertThatThrownBy(() -> TransportParameters.decode(hex(encoded), false))
                .hasFieldOrPropertyWithValue("code", 0x08L);
    }

    @Test
    void unknown_parameters_are_ignored() throws TransportException {
        assertThat(TransportParameters.decode(hex("1b 02 ffff 01 02 4025"), false)
                        .encode()
                        .hex())
                .isEqualTo("010125");
    }

    @ParameterizedTest
    @CsvSource({
        "40, 29, true",
        "40, 28, false",
        "00, 29, false",
        "e0 00000001 00 00 14, 28, true",
        "e0 00000001 00 00 13, 28, false",
        "e0 00000001 00 00 15, 28, false",
        "a0 00000001 00 00 14, 28, false",
        "f0 00000001 14, 99, true",
        "f0 00000001 15, 99, false",
        "f0 00000001 00 15, 99, false",
        "80 00000002 15, 99, true"
    })
    void a_header_needs_the_fixed_bit_short_ids_and_a_sample(String start, int length, boolean valid) {
        assertThat(new PacketHeader().parse(Arrays.copyOf(hex(start), length), 0, length))
                .isEqualTo(valid);
    }
}
