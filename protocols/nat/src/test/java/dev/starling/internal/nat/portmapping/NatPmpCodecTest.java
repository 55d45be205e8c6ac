package dev.starling.internal.nat.portmapping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import org.junit.jupiter.api.Test;

/** RFC 6886 §3.2 and §3.3, byte by byte. */
final class NatPmpCodecTest {
    private static final PortMapping WEB = new PortMapping(PortMapping.Kind.TCP, 4001);

    private static void same(String hex, NatPmpMessage message) {
        assertThat(Bytes.of(NatPmpCodec.encode(message)).hex()).isEqualTo(hex);
        assertThat(NatPmpCodec.decode(Bytes.fromHex(hex).toArray())).contains(message);
    }

    @Test
    void questions_and_answers_have_the_bytes_of_the_rfc() {
        same("0000", new NatPmpMessage.AddressRequest());
        same("008000000000000ac6336401", new NatPmpMessage.AddressResponse(10, IpAddress.parse("198.51.100.1")));
        same("000200000fa10fa100001c20", new NatPmpMessage.MapRequest(WEB, 4001, 7200));
        same("000100000035000000000000", new NatPmpMessage.MapRequest(new PortMapping(PortMapping.Kind.UDP, 53), 0, 0));
        same("008200000000000a0fa10fa200001c20", new NatPmpMessage.MapResponse(10, WEB, 4002, 7200));
        same("008200020000000a", new NatPmpMessage.ErrorResponse(2, 2, 10));
    }

    @Test
    void a_refusal_may_repeat_the_rest_of_the_question() {
        assertThat(NatPmpCodec.decode(
                        Bytes.fromHex("008200020000000a0fa10fa200001c20").toArray()))
                .contains(new NatPmpMessage.ErrorResponse(2, 2, 10));
    }

    @Test
    void what_is_cut_off_or_of_another_version_is_none() {
        byte[] whole = Bytes.fromHex("008200000000000a0fa10fa200001c20").toArray();
        for (int length = 0; length < whole.length; length++) {
            assertThat(NatPmpCodec.decode(java.util.Arrays.copyOf(whole, length)))
                    .as("%s bytes", length)
                    .isEmpty();
        }
        whole[0] = 2;
        assertThat(NatPmpCodec.decode(whole)).isEmpty();
    }
}
