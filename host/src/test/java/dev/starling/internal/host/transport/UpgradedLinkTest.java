package dev.starling.internal.host.transport;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.YamuxConfig;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.internal.libp2p.swarm.ConnectionOutput;
import dev.starling.internal.libp2p.swarm.ConnectionSetup;
import dev.starling.internal.libp2p.yamux.YamuxMachine;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.reach.ManualLoop;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The end of a connection that has closed while its last bytes wait in the link. */
final class UpgradedLinkTest {
    private static final Multiaddr ADDRESS = Multiaddr.parse("/ip4/11.0.0.1/tcp/4001");
    private static final ConnectionSetup SETUP = new ConnectionSetup(
            true,
            List.of(new ConnectionSetup.Security("/none", () -> (input, env) -> {})),
            id -> false,
            YamuxConfig.DEFAULT,
            Duration.ofMinutes(1).toNanos());

    private final ManualLoop loop = new ManualLoop();
    private final RecordingLink link = new RecordingLink();
    private final LinkHandler events = UpgradedLink.upgrade(link, null, Owner::new);
    private final TransportConnection connection = (TransportConnection) events;

    @BeforeEach
    void closeWithUnsentBytes() {
        connection.attach(SETUP, YamuxMachine.Growth.UNLIMITED);
        connection.start();
        connection.flush();
        connection.handle(new ConnectionInput.Close());
        connection.flush();
        assertThat(connection.backlogBytes()).isGreaterThan(3);
    }

    @Test
    void a_peer_that_reads_nothing_for_ten_seconds_is_disconnected_although_it_keeps_sending() {
        for (int second = 0; second < 10; second++) {
            assertThat(link.aborted).isFalse();
            events.received(ByteBuffer.allocate(1));
            events.pause();
            loop.run(Duration.ofSeconds(1));
        }
        assertThat(link.aborted).isTrue();
    }

    @Test
    void a_peer_that_reads_slowly_gets_all_bytes_and_then_two_seconds_to_close() {
        for (int i = 0; i < 3; i++) {
            loop.run(Duration.ofSeconds(9));
            events.sent(1);
        }
        assertThat(link.finished).isFalse();
        events.sent(connection.backlogBytes());
        assertThat(link.finished).isTrue();
        loop.run(Duration.ofMillis(1999));
        assertThat(link.aborted).isFalse();
        loop.run(Duration.ofMillis(1));
        assertThat(link.aborted).isTrue();
    }

    /** Like the host, it flushes after each batch of input. */
    private record Owner(TransportConnection owned) implements TransportConnection.Owner {
        @Override
        public void out(ConnectionOutput output) {
            if (output instanceof ConnectionOutput.Closed) {
                owned.finish();
            }
        }

        @Override
        public void feed(ConnectionInput input) {
            owned.handle(input);
        }

        @Override
        public void feedInBatch(ConnectionInput input, boolean heard) {
            owned.handle(input);
        }

        @Override
        public void batchEnded() {
            owned.flush();
        }

        @Override
        public void closed(String code, String reason) {}
    }

    private final class RecordingLink implements Link {
        boolean finished;
        boolean aborted;

        @Override
        public LinkLoop loop() {
            return loop;
        }

        @Override
        public Multiaddr localAddress() {
            return ADDRESS;
        }

        @Override
        public Multiaddr remoteAddress() {
            return ADDRESS;
        }

        @Override
        public void write(ByteBuffer data) {
            data.position(data.limit());
        }

        @Override
        public void flush() {}

        @Override
        public void finish() {
            finished = true;
        }

        @Override
        public void abort() {
            aborted = true;
        }

        @Override
        public void reading(boolean wanted) {}
    }
}
