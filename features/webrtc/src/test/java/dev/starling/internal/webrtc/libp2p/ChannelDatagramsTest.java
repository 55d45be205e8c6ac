package dev.starling.internal.webrtc.libp2p;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.datagram.Datagram;
import dev.starling.datagram.PeerDatagramSocket;
import dev.starling.peer.Peer;
import dev.starling.sim.SimulatedWorld;
import dev.starling.webrtc.WebRtc;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ChannelDatagramsTest {
    @Test
    void over_webrtc_a_lost_datagram_is_not_retransmitted_and_delays_no_other() {
        try (SimulatedWorld world =
                SimulatedWorld.seeded(3).latency(ofMillis(20), ofMillis(20)).loss(0.05)) {
            Peer server = world.peer(options -> options.srp(false)
                    .protocol(WebRtc.transports(defaults -> {}))
                    .listen("/ip4/0.0.0.0/udp/4001/webrtc-direct"));
            Peer client = world.peer(options -> options.srp(false).protocol(WebRtc.transports(defaults -> {})));
            PeerDatagramSocket receiver = PeerDatagramSocket.bind(server, "/game/1");
            PeerDatagramSocket sender = PeerDatagramSocket.bind(client, "/game/1");
            client.connect(server.addresses(), ofSeconds(30));
            sender.connect(server.peerId(), ofSeconds(30));

            int inTime = 0;
            int delayed = 0;
            for (int number = 0; number < 500; number++) {
                sender.send(
                        server.peerId(), ByteBuffer.allocate(64).putInt(number).array());
                world.run(ofMillis(25));
                for (Optional<Datagram> next = receiver.receive(Duration.ZERO);
                        next.isPresent();
                        next = receiver.receive(Duration.ZERO)) {
                    if (ByteBuffer.wrap(next.get().payload()).getInt() == number) {
                        inTime++;
                    } else {
                        delayed++;
                    }
                }
            }
            assertThat(inTime).isBetween(450, 490);
            assertThat(delayed).isZero();
            assertThat(client.status().counters()).containsEntry("host.datagram-sent", 500L);
        }
    }
}
