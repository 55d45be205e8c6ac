// From docs/tutorials/two-peers.md
import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.encoding.Multiaddr;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.Locale;

public class TwoPeers {
    public static void main(String[] arguments) {
        try (World world = RealWorld.open()) {
            Peer server = world.peer(options -> options.listen("/ip4/127.0.0.1/tcp/0"));
            server.handle("/shout/1.0.0", stream -> {
                String request = new String(stream.readAll(1024), UTF_8);
                stream.write(request.toUpperCase(Locale.ROOT).getBytes(UTF_8));
            });
            Multiaddr address = server.addresses().getFirst();

            Peer client = world.peer(options -> {});
            try (Stream stream = client.open(address, "/shout/1.0.0")) {
                stream.timeout(Duration.ofSeconds(5));
                stream.write("hello".getBytes(UTF_8));
                stream.closeWrite();
                System.out.println(new String(stream.readAll(1024), UTF_8));
            }
        }
    }
}
