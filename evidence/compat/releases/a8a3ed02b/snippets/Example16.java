// Compiled only, from docs/how-to/inspector.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.inspector.Inspector;
import dev.starling.net.RealWorld;
import dev.starling.peer.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example16 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        try (World world = RealWorld.open(); Inspector inspector = Inspector.of(world)) {
            inspector.add("server", world.peer(options -> options.listen("/ip4/127.0.0.1/tcp/4001")));
            System.out.println(inspector.serve());
            world.awaitClose();
        }
    }
}
