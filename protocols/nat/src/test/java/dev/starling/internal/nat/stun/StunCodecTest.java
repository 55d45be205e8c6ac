package dev.starling.internal.nat.stun;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The vectors of RFC 5769 and RFC 8489, and what the codec refuses. */
class StunCodecTest {
    private static final Bytes PASSWORD = StunSeal.shortTermKey("VOkJxbRl1RmTxUk/WvJxBt");

    /** RFC 5769 §2.1. */
    private static final String REQUEST =
            "000100582112a442b7e7a701bc34d686fa87dfae802200105354554e207465737420636c69656e74"
                    + "002400046e0001ff80290008932ff9b151263b36000600096576746a3a68367659202020000800149aeaa70cbfd8cb56781ef2b5b2d3"
                    + "f249c1b571a280280004e57a3bcf";

    /** RFC 5769 §2.2. */
    private static final String IPV4 =
            "0101003c2112a442b7e7a701bc34d686fa87dfae8022000b7465737420766563746f722000200008"
                    + "0001a147e112a643000800142b91f599fd9e90c38c7489f92af9ba53f06be7d780280004c07d4c96";

    /** RFC 5769 §2.3. */
    private static final String IPV6 =
            "010100482112a442b7e7a701bc34d686fa87dfae8022000b7465737420766563746f722000200014"
                    + "0002a1470113a9faa5d3f179bc25f4b5bed2b9d900080014a382954e4be67bf11784c97c8292c275bfe3ed4180280004c8fb0b4c";

    /** RFC 5769 §2.4. */
    private static final String LONG_TERM =
            "000100602112a44278ad3433c6ad72c029da412e00060012e3839ee38388e383aae38383e382"
                    + "afe382b900000015001c662f2f3439396b393534643"
                    + "64f4c33346f4c394653547679363473410014000b6578616d706c652e6f72670000080014f67024656dd64a3e02b8e0712e85c9a28c"
                    + "a89666";

    /** RFC 8489, appendix B.1, as its erratum 6268 has it. */
    private static final String SHA256 =
            "000100902112a44278ad3433c6ad72c029da412e001e00204a3cf38fef6992bda952c6780417da0f"
                    + "24819415569e60b205c46e41407f1704001500296f624d61744a6f733241414143662f2f3439396b39353464364f4c33346f4c3946"
                    + "5354767936347341000000"
                    + "0014000b6578616d706c652e6f726700001d000400020000"
                    + "001c0020b5c7bf005b6c52a21c51c5e892f81924136296cb927c43149309278cc6518e65";

    private static byte[] bytes(String hex) {
        return Bytes.fromHex(hex).toArray();
    }

    @Test
    void the_request_of_rfc_5769_is_understood_and_authentic() {
        StunMessage request = StunCodec.decode(bytes(REQUEST));
        assertThat(request.type()).isEqualTo(StunMessage.Type.REQUEST);
        assertThat(request.method()).isEqualTo(StunMessage.BINDING);
        assertThat(request.transaction()).isEqualTo(Bytes.fromHex("b7e7a701bc34d686fa87dfae"));
        assertThat(request.text(StunAttribute.SOFTWARE)).contains("STUN test client");
        assertThat(request.text(StunAttribute.USERNAME)).contains("evtj:h6vY");
        assertThat(request.number(StunAttribute.PRIORITY)).contains(0x6e0001ff);
        assertThat(StunSeal.SHA1.isValid(bytes(REQUEST), PASSWORD)).isTrue();
        assertThat(StunSeal.SHA1.isValid(bytes(REQUEST), StunSeal.shortTermKey("another")))
                .isFalse();
        assertThat(StunSeal.SHA256.isValid(bytes(REQUEST), PASSWORD))
                .as("it has none")
                .isFalse();
    }

    @Test
    void the_answers_of_rfc_5769_name_the_address_that_was_seen() {
        assertThat(StunCodec.decode(bytes(IPV4)).mapped()).contains(Endpoint.parse("192.0.2.1:32853"));
        assertThat(StunSeal.SHA1.isValid(bytes(IPV4), PASSWORD)).isTrue();
        assertThat(StunCodec.decode(bytes(IPV6)).mapped())
                .contains(Endpoint.parse("[2001:db8:1234:5678:11:2233:4455:6677]:32853"));
        assertThat(StunSeal.SHA1.isValid(bytes(IPV6), PASSWORD)).isTrue();
    }

    @Test
    void the_long_term_key_of_rfc_5769_fits() {
        Bytes key = StunSeal.longTermKey("マトリックス", "example.org", "TheMatrIX");
        assertThat(StunSeal.SHA1.isValid(bytes(LONG_TERM), key)).isTrue();
        assertThat(StunCodec.decode(bytes(LONG_TERM)).text(StunAttribute.NONCE))
                .contains("f//499k954d6OL34oL9FSTvy64sA");
    }

    @Test
    void the_vector_of_rfc_8489_is_authentic_by_sha_256() {
        Bytes key = StunSeal.longTermKeySha256("マトリックス", "example.org", "TheMatrIX");
        assertThat(StunSeal.SHA256.isValid(bytes(SHA256), key)).isTrue();
    }

    @ParameterizedTest
    @EnumSource
    void what_is_signed_is_valid_until_a_bit_changes(StunSeal seal) {
        StunMessage message =
                StunMessage.binding(new SplittableRandom(3), StunAttribute.text(StunAttribute.USERNAME, "ab"));
        byte[] signed = seal.sign(StunCodec.encode(message), PASSWORD);
        byte[] whole = StunSeal.fingerprint(signed);
        assertThat(StunCodec.decode(whole)).isEqualTo(message);
        assertThat(seal.isValid(whole, PASSWORD)).isTrue();
        for (int i = 0; i < signed.length * 8; i++) {
            byte[] changed = signed.clone();
            changed[i / 8] ^= (byte) (1 << i % 8);
            assertThat(seal.isValid(changed, PASSWORD)).as("bit %d", i).isFalse();
        }
    }

    @Test
    void a_wrong_fingerprint_is_no_stun() {
        byte[] whole = StunSeal.fingerprint(StunCodec.encode(StunMessage.binding(new SplittableRandom(3))));
        whole[10] ^= 1;
        assertThatThrownBy(() -> StunCodec.decode(whole)).hasMessageContaining("FINGERPRINT");
    }

    @Test
    void what_follows_the_integrity_is_nobody_s_word() {
        StunMessage message = StunMessage.binding(new SplittableRandom(3));
        byte[] signed = StunSeal.SHA1.sign(StunCodec.encode(message), PASSWORD);
        byte[] longer = java.util.Arrays.copyOf(signed, signed.length + 8);
        StunFields.putU16(longer, 2, longer.length - StunCodec.HEADER_BYTES);
        StunCodec.put(longer, signed.length, StunAttribute.port(StunAttribute.RESPONSE_PORT, 7));
        assertThat(StunCodec.decode(longer)).isEqualTo(message);
        assertThat(StunSeal.SHA1.isValid(longer, PASSWORD)).isTrue();
    }

    @Test
    void every_method_and_type_is_read_as_it_is_written() {
        Bytes transaction = Bytes.fromHex("000102030405060708090a0b");
        for (StunMessage.Type type : StunMessage.Type.values()) {
            for (int method = 0; method <= 0xfff; method++) {
                StunMessage message = new StunMessage(type, method, transaction, List.of());
                byte[] encoded = StunCodec.encode(message);
                assertThat(StunCodec.isStun(encoded)).isTrue();
                assertThat(StunCodec.decode(encoded)).isEqualTo(message);
            }
        }
        assertThat(StunCodec.encode(new StunMessage(StunMessage.Type.ERROR, 3, transaction, List.of())))
                .as("an error to Allocate")
                .startsWith(0x01, 0x13);
    }

    @Test
    void attributes_hold_what_was_put_in() {
        Bytes transaction = Bytes.fromHex("000102030405060708090a0b");
        Endpoint relayed = Endpoint.parse("[2001:db8::1]:49152");
        StunMessage message = new StunMessage(
                StunMessage.Type.ERROR,
                3,
                transaction,
                List.of(
                        StunAttribute.error(438, "Stale Nonce"),
                        StunAttribute.unknown(List.of(0x7ffe, 0x1234)),
                        StunAttribute.port(StunAttribute.CHANNEL_NUMBER, 0x4001),
                        StunAttribute.xorAddress(StunAttribute.XOR_RELAYED_ADDRESS, relayed, transaction),
                        StunAttribute.address(StunAttribute.OTHER_ADDRESS, relayed)));
        StunMessage read = StunCodec.decode(StunCodec.encode(message));
        assertThat(read).isEqualTo(message);
        assertThat(read.failure()).contains(new StunMessage.Failure(438, "Stale Nonce"));
        assertThat(read.port(StunAttribute.CHANNEL_NUMBER)).contains(0x4001);
        assertThat(read.xorAddress(StunAttribute.XOR_RELAYED_ADDRESS)).contains(relayed);
        assertThat(read.address(StunAttribute.OTHER_ADDRESS)).contains(relayed);
        assertThat(read.value(StunAttribute.UNKNOWN_ATTRIBUTES)).contains(Bytes.fromHex("7ffe1234"));
        assertThat(read.unknown(Set.of(StunAttribute.ERROR_CODE, StunAttribute.UNKNOWN_ATTRIBUTES)))
                .as("0x8000 and above may be passed over")
                .containsExactly(StunAttribute.CHANNEL_NUMBER, StunAttribute.XOR_RELAYED_ADDRESS);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "0001",
                "000100002112a442000102030405060708090a", // a byte short
                "000100002112a442000102030405060708090a0b00000000", // longer than it says
                "000100032112a442000102030405060708090a0b000000", // no multiple of four
                "400100002112a442000102030405060708090a0b", // a channel of TURN
                "000100042112a442000102030405060708090a0b80220001", // an attribute that ends behind the message
                "000100042112a442000102030405060708090a0b8022ffff"
            })
    void what_is_no_message_is_refused(String hex) {
        assertThatThrownBy(() -> StunCodec.decode(bytes(hex))).isInstanceOf(IllegalArgumentException.class);
    }

    @Test
    void a_message_of_very_many_attributes_is_refused() {
        List<StunAttribute> many = new ArrayList<>();
        for (int i = 0; i <= StunCodec.ATTRIBUTES_MAX; i++) {
            many.add(StunAttribute.text(StunAttribute.SOFTWARE, ""));
        }
        StunMessage message =
                new StunMessage(StunMessage.Type.INDICATION, 1, Bytes.fromHex("000102030405060708090a0b"), many);
        assertThatThrownBy(() -> StunCodec.decode(StunCodec.encode(message))).hasMessageContaining("64 attributes");
    }
}
