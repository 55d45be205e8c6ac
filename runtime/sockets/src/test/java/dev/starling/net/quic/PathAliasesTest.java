package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.socket.DatagramPacket;
import java.net.InetSocketAddress;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** An alias redirects only the packets of the client that has migrated. */
final class PathAliasesTest {
    private static final InetSocketAddress OLD = new InetSocketAddress("192.0.2.1", 1000);
    private static final InetSocketAddress NEW = new InetSocketAddress("192.0.2.1", 2000);
    private static final long MIGRATED_ID = 1;
    private static final long SUCCESSOR_ID = 2;

    private final PathAliases aliases = new PathAliases();

    @BeforeEach
    void migrate() {
        aliases.add(OLD, NEW);
    }

    @Test
    void a_new_client_at_the_old_address_receives_its_own_packets() {
        assertThat(destination(handshake(SUCCESSOR_ID))).isEqualTo(OLD);
        assertThat(destination(data(SUCCESSOR_ID))).isEqualTo(OLD);
        assertThat(destination(data(MIGRATED_ID))).isEqualTo(NEW);
    }

    @Test
    void a_hole_punch_is_not_redirected() {
        assertThat(destination(Unpooled.buffer().writeZero(64))).isEqualTo(OLD);
    }

    @Test
    void the_new_client_is_redirected_when_it_migrates_later() {
        assertThat(destination(handshake(SUCCESSOR_ID))).isEqualTo(OLD);
        aliases.add(OLD, NEW);

        assertThat(destination(data(SUCCESSOR_ID))).isEqualTo(NEW);
    }

    private InetSocketAddress destination(ByteBuf content) {
        DatagramPacket sent = aliases.outbound(new DatagramPacket(content, OLD));
        sent.release();
        return sent.recipient();
    }

    private static ByteBuf handshake(long id) {
        return Unpooled.buffer()
                .writeByte(0xe0)
                .writeInt(1)
                .writeByte(8)
                .writeLong(id)
                .writeZero(40);
    }

    private static ByteBuf data(long id) {
        return Unpooled.buffer().writeByte(0x40).writeLong(id).writeZero(40);
    }
}
