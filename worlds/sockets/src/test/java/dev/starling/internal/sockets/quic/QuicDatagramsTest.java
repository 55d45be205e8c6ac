package dev.starling.internal.sockets.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.datagram.Datagram;
import dev.starling.datagram.PeerDatagramSocket;
import dev.starling.internal.host.flow.DatagramFrames;
import dev.starling.internal.quic.QuicConfig;
import dev.starling.internal.sockets.udp.WorldClock;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.testing.Eventually;
import java.lang.reflect.Method;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(90)
@Tag("system")
class QuicDatagramsTest {
    private static final String PROTOCOL = "/game/1";
    private static final Duration SOON = Duration.ofSeconds(30);
    private static final Duration MAX_DELAY = Duration.ofSeconds(10);

    private final QuicPeers peers = new QuicPeers(true, WorldClock.system());
    private final Peer server = peers.listening("/ip4/127.0.0.1");
    private final Peer client = peers.peer();
    private final PeerDatagramSocket receiver = PeerDatagramSocket.bind(server, PROTOCOL, MAX_DELAY);
    private final PeerDatagramSocket sender = PeerDatagramSocket.bind(client, PROTOCOL, MAX_DELAY);

    @AfterEach
    void close() {
        peers.close();
    }

    private void send(int number, int bytes) {
        sender.send(server.peerId(), ByteBuffer.allocate(bytes).putInt(number).array());
    }

    private int receive() {
        Datagram datagram = receiver.receive(SOON).orElseThrow();
        return ByteBuffer.wrap(datagram.payload()).getInt();
    }

    @Test
    void a_lost_datagram_is_not_retransmitted() throws Exception {
        try (LossyPath path = new LossyPath(QuicPeers.port(server), 0.2, Duration.ZERO, 1)) {
            client.connect(QuicPeers.behind(path, server), SOON);
            sender.connect(server.peerId(), SOON);
            int count = 0;
            int newest = -1;
            for (int number = 0; newest < 100; number++) {
                send(number, 1000);
                Datagram next = receiver.receive(Duration.ofMillis(10)).orElse(null);
                if (next != null) {
                    newest = Math.max(newest, ByteBuffer.wrap(next.payload()).getInt());
                    count++;
                }
            }
            assertThat(count).as("a stream would deliver all up to the newest").isLessThan(newest);
        }
    }

    @Test
    void a_frame_above_the_limit_is_refused_and_one_for_no_flow_is_counted() throws ReflectiveOperationException {
        HostConnection connection = (HostConnection) client.connect(server.addresses(), SOON);
        sender.connect(server.peerId(), SOON);
        // The host's module does not export the interface that has this method.
        Method accessor = connection.getClass().getMethod("datagramFrames");
        accessor.setAccessible(true);
        DatagramFrames frames = (DatagramFrames) accessor.invoke(connection);
        List<Boolean> taken = CompletableFuture.supplyAsync(
                        () -> List.of(
                                frames.send(ByteBuffer.allocate(QuicConfig.SEND_BYTES_MIN)),
                                frames.send(ByteBuffer.allocate(DatagramFrames.BYTES_MAX))),
                        connection.loop()::execute)
                .join();
        assertThat(taken).containsExactly(false, true);
        Eventually.holds(SOON, () -> server.status().counters().containsKey("host.datagram-dropped-unknown-flow"));
    }

    @Test
    void a_burst_beyond_the_congestion_window_and_the_queue_arrives_completely() {
        client.connect(server.addresses(), SOON);
        sender.connect(server.peerId(), SOON);
        List<Integer> numbers = IntStream.range(0, 150).boxed().toList();
        numbers.forEach(number -> send(number, PeerDatagramSocket.MAX_UNFRAGMENTED_BYTES));
        List<Integer> received = new ArrayList<>();
        numbers.forEach(unused -> received.add(receive()));
        assertThat(received).containsExactlyInAnyOrderElementsOf(numbers);
    }
}
