package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.net.InetSocketAddress;
import java.util.HexFormat;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Proofs of address, and the packets that carry them. */
class RetryTokensTest {
    private static final long SECOND = 1_000_000_000L;
    private static final byte[] ID = HexFormat.of().parseHex("8394c8f03e515708");
    private static final InetSocketAddress HIM = new InetSocketAddress("192.0.2.1", 4001);

    private final RetryTokens tokens = new RetryTokens(new Random(1));

    private ByteBuf token(long nowNs) {
        ByteBuf out = Unpooled.buffer();
        tokens.write(out, ID, HIM, nowNs);
        return out;
    }

    @Test
    void the_tag_of_a_retry_packet_is_that_of_the_specification() {
        // RFC 9001 appendix A.4.
        byte[] packet = HexFormat.of().parseHex("ff000000010008f067a5502a4262b5746f6b656e");
        assertThat(RetryTokens.tag(ID, packet)).isEqualTo(HexFormat.of().parseHex("04a265ba2eff4d829058fb3f0f2496ba"));
    }

    @Test
    void a_token_holds_for_its_address_and_for_ten_seconds() {
        ByteBuf token = token(SECOND);
        assertThat(tokens.isValid(token, HIM, 10 * SECOND)).isTrue();
        assertThat(tokens.isValid(token, new InetSocketAddress("192.0.2.1", 9), 10 * SECOND))
                .as("a router may have chosen another port")
                .isTrue();
        assertThat(tokens.isValid(token, new InetSocketAddress("192.0.2.2", 4001), 10 * SECOND))
                .isFalse();
        assertThat(tokens.isValid(token, HIM, 11 * SECOND)).isFalse();
    }

    @Test
    void no_bit_of_a_token_can_be_changed_and_none_of_others_holds() {
        ByteBuf token = token(0);
        for (int bit = 0; bit < 8 * token.readableBytes(); bit++) {
            ByteBuf changed = token.copy();
            changed.setByte(bit / 8, changed.getByte(bit / 8) ^ 1 << bit % 8);
            assertThat(tokens.isValid(changed, HIM, 0)).as("bit %s", bit).isFalse();
        }
        assertThat(new RetryTokens(new Random(2)).isValid(token, HIM, 0)).isFalse();
        for (int bytes = 0; bytes < token.readableBytes(); bytes++) {
            assertThat(tokens.isValid(token.slice(0, bytes), HIM, 0)).isFalse();
        }
    }

    @Test
    void an_initial_packet_is_read_and_pieces_of_it_are_none() {
        ByteBuf packet = Unpooled.buffer()
                .writeByte(0xc3)
                .writeInt(1)
                .writeByte(ID.length)
                .writeBytes(ID)
                .writeByte(0)
                .writeShort(0x4000 | 3)
                .writeBytes(new byte[] {7, 8, 9});
        InitialPacket read = InitialPacket.of(packet);
        assertThat(read).isNotNull();
        assertThat(read.destinationId()).isEqualTo(ID);
        assertThat(read.sourceId()).isEmpty();
        assertThat(read.token()).isEqualTo(Unpooled.wrappedBuffer(new byte[] {7, 8, 9}));
        for (int bytes = 0; bytes < packet.readableBytes(); bytes++) {
            assertThat(InitialPacket.of(packet.slice(0, bytes))).isNull();
        }
        assertThat(InitialPacket.of(packet.copy().setByte(0, 0xe3)))
                .as("a Handshake packet")
                .isNull();
    }
}
