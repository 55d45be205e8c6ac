package dev.starling.internal.core.util;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.nio.ByteBuffer;
import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CborReaderTest {
    private static ByteBuffer hex(String digits) {
        return ByteBuffer.wrap(HexFormat.of().parseHex(digits));
    }

    @ParameterizedTest
    @CsvSource({
        "17, 23",
        "1818, 24",
        "18ff, 255",
        "190100, 256",
        "19ffff, 65535",
        "1a00010000, 65536",
        "1affffffff, 4294967295",
        "1b0000000100000000, 4294967296",
        "1bffffffffffffffff, -1"
    })
    void a_head_is_written_in_its_shortest_form_and_read_only_if_complete(String head, long argument) {
        CborWriter out = new CborWriter();
        out.head(CborReader.UNSIGNED, argument);
        assertThat(HexFormat.of().formatHex(out.toArray())).isEqualTo(head);
        CborReader in = CborReader.definite(hex(head));
        assertThat(in.expect(CborReader.UNSIGNED)).isEqualTo(argument);
        in.finish();
        assertThatIllegalArgumentException()
                .isThrownBy(CborReader.definite(hex(head.substring(0, head.length() - 2)))::readHead);
    }

    @Test
    void a_head_may_be_longer_than_necessary() {
        assertThat(CborReader.definite(hex("1b0000000000000001")).expect(CborReader.UNSIGNED))
                .isOne();
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "4200",
                "8200",
                "a200",
                "5a7fffffff00",
                "5b000000010000000000",
                "9b8000000000000000",
                "bbffffffffffffffff"
            })
    void a_length_beyond_the_input_is_rejected_before_allocating(String item) {
        CborReader in = CborReader.definite(hex(item));
        in.readHead();
        assertThatIllegalArgumentException().isThrownBy(in::length);
        assertThatIllegalArgumentException().isThrownBy(in::content);
        assertThatIllegalArgumentException().isThrownBy(in::skipContent);
    }

    @ParameterizedTest
    @ValueSource(strings = {"5f", "7f", "9f", "bf"})
    void an_indefinite_length_is_accepted_only_on_request(String head) {
        assertThatIllegalArgumentException().isThrownBy(CborReader.definite(hex(head + "ff"))::readHead);
        CborReader in = CborReader.withIndefiniteLengths(hex(head + "ff"));
        in.readHead();
        assertThat(in.hasMore(0, in.length())).isFalse();
        in.finish();
    }

    @ParameterizedTest
    @ValueSource(strings = {"1c", "5d", "9e", "1f", "3f", "df", "ff"})
    void a_reserved_head_and_a_stray_break_are_always_rejected(String head) {
        assertThatIllegalArgumentException()
                .isThrownBy(CborReader.withIndefiniteLengths(hex(head + "00".repeat(128)))::readHead);
    }

    @Test
    void the_chunks_of_a_string_are_joined_or_skipped() {
        CborReader in = CborReader.withIndefiniteLengths(hex("5f4101420203ff".repeat(2)));
        assertThat(in.string(CborReader.BYTES)).containsExactly(1, 2, 3);
        in.readHead();
        in.skipContent();
        in.finish();
    }

    @ParameterizedTest
    @ValueSource(strings = {"5f4101", "5f6161ff", "5f5f4101ffff", "6161"})
    void an_unterminated_string_and_a_chunk_or_string_of_another_type_are_rejected(String item) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> CborReader.withIndefiniteLengths(hex(item)).string(CborReader.BYTES));
    }

    @Test
    void the_reader_stays_within_its_buffer_and_detects_trailing_bytes() {
        CborReader in = CborReader.definite(hex("ff41aa00ff").position(1).limit(4));
        assertThat(in.string(CborReader.BYTES)).containsExactly(0xaa);
        assertThatIllegalArgumentException().isThrownBy(in::finish);
        in.readHead();
        assertThatIllegalArgumentException().isThrownBy(in::readHead);
    }
}
