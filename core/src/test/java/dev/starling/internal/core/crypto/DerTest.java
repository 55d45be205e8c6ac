package dev.starling.internal.core.crypto;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.starling.core.Bytes;
import java.util.Base64;
import java.util.List;
import org.bouncycastle.asn1.ASN1Encodable;
import org.bouncycastle.asn1.DEROctetString;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The limits that Starling expects from BouncyCastle's ASN.1 and PEM parsers, and those that it adds. */
final class DerTest {
    private static byte[] hex(String text) {
        return Bytes.fromHex(text.replace(" ", "")).toArray();
    }

    @ParameterizedTest
    @ValueSource(strings = {"04 8101 aa", "04 820001 aa", "30 80 0500 0000", "24 03 0401aa", "30 04 04 8101 aa"})
    void another_encoding_of_the_same_value_is_only_ber(String element) {
        assertThat(Der.parseBer(hex(element))).isNotNull();
        assertThatIllegalArgumentException().isThrownBy(() -> Der.parse(hex(element)));
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "30",
                "30 81",
                "04 02 aa",
                "30 02 0402aaaa",
                "04 847fffffff",
                "04 84ffffffff",
                "0500 0500",
                "0200",
                "0202 0001",
                "0300"
            })
    void a_malformed_element_is_refused(String element) {
        assertThatIllegalArgumentException().isThrownBy(() -> Der.parseBer(hex(element)));
    }

    @Test
    void size_and_depth_are_limited() {
        byte[] large = Der.encode(new DEROctetString(new byte[0x10000]));
        assertThatIllegalArgumentException().isThrownBy(() -> Der.parse(large));
        byte[] indefinite = hex("3080".repeat(16_000) + "0000".repeat(16_000));
        assertThatIllegalArgumentException().isThrownBy(() -> Der.parseBer(indefinite));
        ASN1Encodable nested = Der.sequence();
        for (int depth = 0; depth < 100; depth++) {
            nested = Der.sequence(nested);
        }
        byte[] definite = Der.encode(nested);
        assertThatIllegalArgumentException().isThrownBy(() -> Der.parse(definite));
    }

    @Test
    void a_key_or_signature_has_whole_bytes() {
        assertThat(Der.bits(Der.parse(hex("030200aa")))).isEqualTo(hex("aa"));
        assertThatIllegalArgumentException().isThrownBy(() -> Der.bits(Der.parse(hex("030201aa"))));
    }

    @ParameterizedTest
    @ValueSource(strings = {"\n", "\r\n", " ", "\n    "})
    void a_pem_block_may_be_quoted_indented_or_on_one_line(String separator) {
        Bytes content = Bytes.wrap(new byte[100]);
        String block = "-----BEGIN X-----\r\n" + Base64.getMimeEncoder().encodeToString(content.toArray())
                + "\r\n-----END X-----";
        assertThat(PemBlock.parse("key: \"" + block.replace("\r\n", separator) + "\""))
                .isEqualTo(List.of(new PemBlock("X", false, content)));
    }
}
