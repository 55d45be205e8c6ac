package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.testing.Eventually;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The end of a stream waits where there may be no room for it, and on a quiet connection no packet comes to wake it. */
@Timeout(60)
@Tag("system")
class WaitingEndTest {
    private static final String QUIC = "/ip4/127.0.0.1/udp/%d/quic-v1";

    private static final Duration SOON = Duration.ofSeconds(20);

    /** With this idle timeout, the first keep-alive is due long after the test has ended. */
    private static final QuicOptions NO_KEEP_ALIVE = QuicOptions.DEFAULT.times(Duration.ofMinutes(30), SOON);

    /** Their first packets are more than a new connection's window. */
    private static final int DIALS = 24;

    @Test
    void an_end_that_waits_for_room_leaves_before_the_next_keep_alive() throws Exception {
        try (QuicPeers peers = new QuicPeers()) {
            Peer server = peers.listening(NO_KEEP_ALIVE);
            Peer client = peers.listening(NO_KEEP_ALIVE);
            Semaphore arrived = new Semaphore(0);
            server.handle("/sink", stream -> {
                stream.readExactly(1);
                arrived.release();
                stream.readAll(0);
                arrived.release();
            });
            try (Stream stream = client.open(server.addresses().getFirst(), "/sink")) {
                stream.write(new byte[1]);
                arrived.acquire();
                client.connections().getFirst().identified().await(SOON);
                Eventually.holds(SOON, () -> !server.connections().isEmpty());
                server.connections().getFirst().identified().await(SOON);
                // The stimulus: a quiet connection. A late acknowledgement would wake the stream and could not fail the
                // test.
                Thread.sleep(1000);
                for (int i = 0; i < DIALS; i++) {
                    dialUnanswered(client);
                }
                stream.closeWrite();
                assertThat(arrived.tryAcquire(SOON.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
            }
        }
    }

    /** All that leaves the socket counts against the room of each of its connections until something comes. */
    private static void dialUnanswered(Peer from) throws IOException {
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getByName("127.0.0.1"))) {
            List<Multiaddr> there = List.of(Multiaddr.parse(QUIC.formatted(silent.getLocalPort())));
            Thread dialer = Thread.ofVirtual().start(() -> {
                try {
                    from.connectAnew(there, Duration.ofSeconds(20));
                } catch (PeerException givenUp) {
                    // As wanted.
                }
            });
            silent.receive(new DatagramPacket(new byte[1], 1));
            dialer.interrupt();
        }
    }
}
