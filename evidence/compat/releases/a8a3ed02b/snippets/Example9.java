// From docs/how-to/documents.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.net.RealWorld;
import dev.starling.net.StateFolder;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example9 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        try (StateFolder folder = StateFolder.open(path);
                World world = RealWorld.open()) {
            Peer peer = world.peer(folder.identity(), options -> options.store(folder.store()));
            OpenDocument plan = Documents.on(peer).open("plan", "secret");
            plan.onChange(remote -> System.out.println(remote ? "remote edit" : "local edit"));
            plan.edit(document -> {
                document.text("notes").insert(0, "Bread");
                document.map("done").set("bread", true);
            });
            assertThat(plan.awaitStored(Duration.ofSeconds(30))).isTrue();

            String notes = plan.withLock(document -> document.text("notes").toString());
            assertThat(notes).startsWith("Bread");
        }
    }
}
