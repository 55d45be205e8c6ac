// Compiled only, from docs/how-to/shutdown-and-cancellation.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.net.RealWorld;
import dev.starling.peer.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example20 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        World world = RealWorld.open();
        Runtime.getRuntime().addShutdownHook(new Thread(() -> System.err.println(world.drain(Duration.ofSeconds(20)))));
    }
}
