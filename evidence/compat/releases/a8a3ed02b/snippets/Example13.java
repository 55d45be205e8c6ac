// From docs/how-to/http-and-rpc.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.http.PeerHttpClient;
import dev.starling.http.PeerHttpRequest;
import dev.starling.http.PeerHttpResponse;
import dev.starling.http.PeerHttpServer;
import dev.starling.peer.Peer;
import dev.starling.sim.SimulatedWorld;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example13 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        try (SimulatedWorld world = SimulatedWorld.seeded(2)) {
            Peer server = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
            Peer client = world.peer(options -> {});
            Set<dev.starling.encoding.PeerId> friends = Set.of(client.peerId());
            PeerHttpServer.start(server, friends::contains)
                    .route("/hello", exchange -> exchange.respond(200, "Hello, " + exchange.caller()))
                    .protocol("/echo/1", "/echo", exchange -> exchange.body().transferTo(exchange.respondStreaming(200, -1)));

            PeerHttpClient http = PeerHttpClient.on(client);
            var address = server.addresses().getFirst();
            try (PeerHttpResponse response = http.send(PeerHttpRequest.to("multiaddr:" + address + "/http-path/hello"))) {
                assertThat(response.text()).isEqualTo("Hello, " + client.peerId());
            }

            String echoPath = http.protocols(address).get("/echo/1"); // From /.well-known/libp2p/protocols.
            PeerHttpRequest upload = PeerHttpRequest.to(server.peerId(), echoPath)
                    .method("POST")
                    .body(-1, out -> out.write("of unknown length".getBytes(UTF_8)))
                    .timeout(Duration.ofSeconds(10));
            try (PeerHttpResponse response = http.send(upload)) {
                assertThat(response.body()).hasContent("of unknown length");
            }
        }
    }
}
