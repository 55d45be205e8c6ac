package dev.starling.internal.nat.portmapping;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import java.util.Arrays;
import org.junit.jupiter.api.Test;

/** RFC 6887 §7.1, §7.2 and §11.1, byte by byte. */
final class PcpCodecTest {
    private static final String V4 = "00000000000000000000ffff";
    private static final String NONCE = "0102030405060708090a0b0c";
    private static final IpAddress SELF = IpAddress.parse("10.0.1.2");
    private static final PortMapping WEB = new PortMapping(PortMapping.Kind.TCP, 4001);

    private static void same(String hex, PcpMessage message) {
        assertThat(Bytes.of(PcpCodec.encode(message)).hex()).isEqualTo(hex);
        assertThat(PcpCodec.decode(Bytes.fromHex(hex).toArray())).contains(message);
    }

    private static PcpMessage.Mapping mapping(int outerPort, IpAddress outer) {
        return new PcpMessage.Mapping(Bytes.fromHex(NONCE), WEB, outerPort, outer);
    }

    @Test
    void questions_and_answers_have_the_bytes_of_the_rfc() {
        same("0200000000000000" + V4 + "0a000102", new PcpMessage.AnnounceRequest(SELF));
        same(
                "0201000000001c20" + V4 + "0a000102" + NONCE + "06000000" + "0fa10fa1" + V4 + "00000000",
                new PcpMessage.MapRequest(SELF, mapping(4001, IpAddress.ANY), 7200));
        same("0280000000000000" + "0000000a" + "00".repeat(12), new PcpMessage.AnnounceResponse(10));
        same(
                "0281000000001c20" + "0000000a" + "00".repeat(12) + NONCE + "06000000" + "0fa10fa2" + V4 + "c6336401",
                new PcpMessage.MapResponse(10, mapping(4002, IpAddress.parse("198.51.100.1")), 7200));
        same("0281000200000000" + "0000000a" + "00".repeat(12), new PcpMessage.ErrorResponse(1, 2, 10));
    }

    @Test
    void what_is_cut_off_or_of_another_version_is_none() {
        byte[] whole = PcpCodec.encode(new PcpMessage.MapResponse(10, mapping(4002, SELF), 7200));
        for (int length = 0; length < whole.length; length++) {
            assertThat(PcpCodec.decode(Arrays.copyOf(whole, length)))
                    .as("%s bytes", length)
                    .isEmpty();
        }
        whole[0] = 0;
        assertThat(PcpCodec.decode(whole)).isEmpty();
    }
}
