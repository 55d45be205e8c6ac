package dev.starling.net.quic;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.quic.QuicProtocol;
import java.time.Duration;
import java.util.Arrays;
import java.util.SplittableRandom;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs QUIC's state machine on real sockets against quiche. */
final class QuicMachineSocketsTest {
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void data_is_echoed_in_either_role(boolean machineDials) {
        try (RealWorld world = RealWorld.open()) {
            Peer machine = world.peer(options -> options.srp(false).protocol(new QuicProtocol()));
            Peer quiche = world.peer(options -> options.srp(false));
            Peer server = machineDials ? quiche : machine;
            server.handle("/echo/1", stream -> stream.write(stream.readAll(1 << 20)));
            Multiaddr address = ProtocolHost.of(server)
                    .listen(Multiaddr.parse("/ip4/127.0.0.1/udp/0/quic-v1"))
                    .addresses()
                    .getFirst();
            byte[] data = new byte[600_000];
            new SplittableRandom(1).nextBytes(data);
            try (Stream stream =
                    (machineDials ? machine : quiche).open(address.withPeerId(server.peerId()), "/echo/1")) {
                stream.timeout(Duration.ofSeconds(30));
                stream.write(data);
                stream.closeWrite();
                assertThat(Arrays.mismatch(stream.readAll(1 << 20), data)).isEqualTo(-1);
            }
        }
    }
}
