// From docs/how-to/use-the-library.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.resumable.ResumableStreams;
import dev.starling.sim.SimulatedWorld;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example24 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        try (SimulatedWorld world = SimulatedWorld.seeded(7)) {
            Peer server = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
            ResumableStreams.on(server).handle("/echo/1.0.0", Duration.ofHours(1), stream -> stream.input().transferTo(stream.output()));

            Peer client = world.peer(options -> {});
            ResumableStreams streams = ResumableStreams.on(client);
            Connection connection = client.connect(server.addresses(), Duration.ofSeconds(10));
            try (Stream stream = streams.open(connection, "/echo/1.0.0", Duration.ofHours(1))) {
                stream.write("before".getBytes(UTF_8));
                assertThat(stream.readExactly(6)).asString().isEqualTo("before");

                world.host(client).disconnect(Duration.ofMinutes(5));
                stream.write("during".getBytes(UTF_8));
                assertThat(stream.readExactly(6)).asString().isEqualTo("during"); // Blocks for five virtual minutes.
            }
        }
    }
}
