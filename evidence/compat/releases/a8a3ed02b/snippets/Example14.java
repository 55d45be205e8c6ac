// From docs/how-to/http-and-rpc.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import dev.starling.sim.SimulatedWorld;
import dev.starling.sockets.PeerServerSocketFactory;
import dev.starling.sockets.PeerSocketAddress;
import dev.starling.sockets.PeerSocketFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example14 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        try (SimulatedWorld world = SimulatedWorld.seeded(4)) {
            Peer server = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
            Peer client = world.peer(options -> {});
            var serverSockets = PeerServerSocketFactory.of(server, "/x/greeting", client.peerId()::equals);
            var sockets = PeerSocketFactory.of(client, server.addresses().getFirst(), "/x/greeting");

            try (var listener = serverSockets.createServerSocket(0);
                    var outbound = sockets.createSocket("127.0.0.1", 80);
                    var inbound = listener.accept()) {
                assertThat(PeerSocketAddress.peerIdOf(inbound.getRemoteSocketAddress())).contains(client.peerId());
                inbound.getOutputStream().write("hello".getBytes(UTF_8));
                inbound.shutdownOutput();
                assertThat(outbound.getInputStream()).hasContent("hello");
            }
        }
    }
}
