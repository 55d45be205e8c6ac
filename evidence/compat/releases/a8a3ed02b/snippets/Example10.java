// From docs/how-to/documents.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.documents.Documents;
import dev.starling.documents.History;
import dev.starling.documents.OpenDocument;
import dev.starling.peer.Peer;
import dev.starling.sim.SimulatedWorld;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example10 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        try (SimulatedWorld world = SimulatedWorld.seeded(3)) {
            Peer first = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
            History orders = Documents.on(first).open("shop", "secret").messageLog("orders");
            orders.add(Map.of("text", "two loaves"));
            orders.add(Map.of("text", "make that three"));

            Peer late = world.peer(options -> options.bootstrap(first.addresses().getFirst().toString()));
            OpenDocument shop = Documents.on(late).open("shop", "secret");
            shop.awaitSynced(Duration.ofSeconds(10));
            assertThat(shop.messageLog("orders").readNew())
                    .extracting(entry -> entry.fields().get("text"))
                    .containsExactly("two loaves", "make that three");
        }
    }
}
