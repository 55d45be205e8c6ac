// From docs/how-to/webrtc.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import dev.starling.webrtc.WebRtc;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example30 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        try (World world = RealWorld.open()) {
            Peer server = world.peer(options -> options
                    .protocol(WebRtc.transports(rtc -> {}))
                    .listen("/ip4/127.0.0.1/udp/0/webrtc-direct"));
            Peer client = world.peer(options -> options.protocol(WebRtc.transports(rtc -> {})));
            client.connect(server.addresses().getFirst()).ping(Duration.ofSeconds(10));
        }
    }
}
