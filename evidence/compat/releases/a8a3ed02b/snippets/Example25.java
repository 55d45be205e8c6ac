// From docs/how-to/use-the-library.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.datagram.Datagram;
import dev.starling.datagram.PeerDatagramSocket;
import dev.starling.peer.Peer;
import dev.starling.sim.SimulatedWorld;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example25 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        try (SimulatedWorld world = SimulatedWorld.seeded(7).strict()) {
            Peer ann = world.peer(options -> options.listen("/ip4/0.0.0.0/udp/4001/quic-v1"));
            Peer bob = world.peer(options -> {});
            bob.connect(ann.addresses(), Duration.ofSeconds(10)); // With a common seed, the peer id is enough.

            PeerDatagramSocket annSocket = PeerDatagramSocket.bind(ann, "/game/1.0.0");
            PeerDatagramSocket bobSocket = PeerDatagramSocket.bind(bob, "/game/1.0.0");
            bobSocket.send(ann.peerId(), "jump".getBytes(UTF_8));

            Datagram datagram = annSocket.receive();
            assertThat(datagram.sender()).isEqualTo(bob.peerId());
            assertThat(datagram.payload()).asString().isEqualTo("jump");
        }
    }
}
