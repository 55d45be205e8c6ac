// From docs/how-to/use-the-library.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.sim.SimulatedWorld;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example23 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        try (SimulatedWorld world = SimulatedWorld.seeded(7)) {
            Peer server = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001").listen("/ip4/0.0.0.0/tcp/4002/ws"));
            server.handle("/shout/1.0.0", stream -> {
                for (byte[] part = stream.read(); part.length > 0; part = stream.read()) {
                    stream.write(new String(part, UTF_8).toUpperCase(Locale.ROOT).getBytes(UTF_8));
                }
            });

            Peer client = world.peer(options -> options.security(List.of("noise", "tls")));
            Connection connection = client.connect(server.addresses(), Duration.ofSeconds(10));
            assertThat(connection.remote()).isEqualTo(server.peerId());
            try (Stream stream = connection.open("/shout/1.0.0")) {
                stream.timeout(Duration.ofSeconds(5));
                stream.write("hello flock".getBytes(UTF_8)); // Blocks while the server does not read.
                stream.closeWrite(); // The server sees the end of the data and can still respond.
                assertThat(stream.readAll(1024)).asString().isEqualTo("HELLO FLOCK");
            }
            assertThat(connection.ping(Duration.ofSeconds(5))).isPositive();
        }
    }
}
