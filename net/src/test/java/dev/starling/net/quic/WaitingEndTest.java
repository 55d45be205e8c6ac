package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** The end of a stream waits where there may be no room for it, and on a quiet connection no packet comes to wake it. */
@Timeout(60)
class WaitingEndTest {
    private static final String QUIC = "/ip4/127.0.0.1/udp/%d/quic-v1";

    /** Their first packets are more than a new connection's window. */
    private static final int DIALS = 24;

    @Test
    void an_end_that_waits_for_room_leaves_before_the_next_keep_alive() throws Exception {
        try (RealWorld world = RealWorld.open((text, cause) -> {})) {
            Peer server = world.peer(options -> options.listen(QUIC.formatted(0)));
            Peer client = world.peer(options -> options.listen(QUIC.formatted(0)));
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
                // Until identify and its acknowledgements are over.
                Thread.sleep(1000);
                for (int i = 0; i < DIALS; i++) {
                    dialUnanswered(client);
                }
                stream.closeWrite();
                assertThat(arrived.tryAcquire(6, TimeUnit.SECONDS)).isTrue();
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
