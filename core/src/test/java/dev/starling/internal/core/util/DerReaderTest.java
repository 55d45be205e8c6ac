package dev.starling.internal.core.util;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import java.util.HexFormat;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class DerReaderTest {
    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }

    @ParameterizedTest
    @CsvSource({"00, 0", "7f, 127", "8180, 128", "81ff, 255", "820100, 256", "82ffff, 65535", "83010000, 65536"})
    void a_length_is_read_in_its_shortest_form_and_must_fit_the_input(String field, int length) {
        String element = "04" + field + "aa".repeat(length);
        DerReader in = DerReader.of(hex(element));
        assertThat(in.content(DerReader.OCTET_STRING)).hasSize(length);
        in.finish();
        DerReader truncated = DerReader.of(hex(element.substring(0, element.length() - 2)));
        assertThatIllegalArgumentException().isThrownBy(() -> truncated.enter(DerReader.OCTET_STRING));
    }

    @ParameterizedTest
    @CsvSource({"8100, 0", "817f, 127", "8200ff, 255", "8300ffff, 65535"})
    void a_padded_length_is_accepted_only_on_request_and_within_the_limit(String field, int length) {
        byte[] element = hex("04" + field + "aa".repeat(length));
        int lengthBytes = field.length() / 2 - 1;
        assertThat(DerReader.withPaddedLengths(element, lengthBytes).content(DerReader.OCTET_STRING))
                .hasSize(length);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DerReader.of(element).enter(DerReader.OCTET_STRING));
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        DerReader.withPaddedLengths(element, lengthBytes - 1).enter(DerReader.OCTET_STRING));
    }

    @Test
    void nested_elements_follow_the_rules_of_their_reader() {
        byte[] padded = hex("3004048101aa");
        assertThat(DerReader.withPaddedLengths(padded, 1)
                        .enter(DerReader.SEQUENCE)
                        .element(DerReader.OCTET_STRING))
                .isEqualTo(hex("048101aa"));
        DerReader strict = DerReader.of(padded).enter(DerReader.SEQUENCE);
        assertThatIllegalArgumentException().isThrownBy(() -> strict.enter(DerReader.OCTET_STRING));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "30",
                "3081",
                "308200",
                "30800000",
                "308400000000",
                "3084ffffffff",
                "3083ffffff",
                "30ff",
                "3100"
            })
    void every_reader_rejects_a_truncated_indefinite_or_oversized_length_and_another_tag(String der) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> DerReader.of(hex(der)).enter(DerReader.SEQUENCE));
        assertThatIllegalArgumentException()
                .isThrownBy(() ->
                        DerReader.withPaddedLengths(hex(der), Integer.MAX_VALUE).enter(DerReader.SEQUENCE));
    }

    @Test
    void an_element_cannot_reach_beyond_its_container() {
        DerReader outer = DerReader.of(hex("30020402aaaa"));
        DerReader inner = outer.enter(DerReader.SEQUENCE);
        assertThatIllegalArgumentException().isThrownBy(() -> inner.enter(DerReader.OCTET_STRING));
        assertThatIllegalArgumentException().isThrownBy(outer::finish);
        DerReader empty = DerReader.of(hex("30000400")).enter(DerReader.SEQUENCE);
        assertThat(empty.isNext(DerReader.OCTET_STRING)).isFalse();
        assertThatIllegalArgumentException().isThrownBy(empty::nextTag);
    }

    @ParameterizedTest
    @CsvSource({"020100, 0", "02017f, 127", "02020080, 128"})
    void an_unsigned_integer_is_read(String der, int value) {
        assertThat(DerReader.of(hex(der)).unsignedInteger()).isEqualTo(value);
    }

    @ParameterizedTest
    @ValueSource(strings = {"0200", "020180", "0202007f", "02020000"})
    void an_empty_negative_or_padded_integer_is_rejected(String der) {
        assertThatIllegalArgumentException().isThrownBy(DerReader.of(hex(der))::unsignedInteger);
    }

    @Test
    void a_bit_string_must_have_whole_bytes() {
        assertThat(DerReader.of(hex("030200aa")).bits()).isEqualTo(hex("aa"));
        assertThatIllegalArgumentException().isThrownBy(DerReader.of(hex("030201aa"))::bits);
        assertThatIllegalArgumentException().isThrownBy(DerReader.of(hex("030000"))::bits);
    }
}
