package dev.starling.internal.core.util;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class VarintDecoderTest {
    private static List<Long> decode(VarintDecoder decoder, String hex) {
        List<Long> values = new ArrayList<>();
        for (byte next : HexFormat.of().parseHex(hex)) {
            if (decoder.add(next)) {
                values.add(decoder.value());
            }
        }
        return values;
    }

    @Test
    void successive_varints_are_decoded_across_any_split() {
        for (VarintDecoder decoder : List.of(VarintDecoder.minimal(), VarintDecoder.protobuf())) {
            assertThat(decode(decoder, "7f00ac")).containsExactly(127L, 0L);
            assertThat(decoder.isIncomplete()).isTrue();
            assertThat(decode(decoder, "02ffffffffffffffff7f01")).containsExactly(300L, Long.MAX_VALUE, 1L);
            assertThat(decoder.isIncomplete()).isFalse();
        }
    }

    @ParameterizedTest
    @CsvSource({"8000, 0", "ff8000, 127", "81808080808080808000, 1", "ffffffffffffffffff01, -1"})
    void only_protobuf_allows_padding_and_the_64th_bit(String varint, long value) {
        assertThat(decode(VarintDecoder.protobuf(), varint)).containsExactly(value);
        assertThatIllegalArgumentException().isThrownBy(() -> decode(VarintDecoder.minimal(), varint));
    }

    @ParameterizedTest
    @ValueSource(strings = {"02", "7f", "80", "81"})
    void a_protobuf_varint_has_at_most_64_bits(String tenthByte) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> decode(VarintDecoder.protobuf(), "80".repeat(9) + tenthByte));
    }

    @ParameterizedTest
    @CsvSource({"1, 1", "2, 2", "9, 9", "10, 9"})
    void a_minimal_varint_fails_at_its_limit_without_waiting_for_another_byte(int requested, int limit) {
        VarintDecoder decoder = VarintDecoder.minimal(requested);
        assertThat(decode(decoder, "ff".repeat(limit - 1) + "7f")).containsExactly(-1L >>> (64 - 7 * limit));
        assertThat(decode(decoder, "ff".repeat(limit - 1))).isEmpty();
        assertThatIllegalArgumentException().isThrownBy(() -> decoder.add((byte) 0x80));
    }
}
