import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.net.RealWorld;
import dev.starling.net.StateFolder;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;

/** Writes a document into a state folder, or prints it: {@code StoredDocument snapshot|updates|print FOLDER}. */
public final class StoredDocument {
    private StoredDocument() {}

    public static void main(String[] arguments) {
        try (StateFolder folder = StateFolder.open(Path.of(arguments[1]));
                World world = RealWorld.open()) {
            Peer peer = world.peer(folder.identity(), options -> options.srp(false).store(folder.store()));
            try (OpenDocument plan = Documents.on(peer).open("plan", "secret")) {
                switch (arguments[0]) {
                    // Closing a document stores it as one snapshot.
                    case "snapshot" -> {
                        plan.edit(document -> document.text("text").insert(0, "Bread and stale cake"));
                        plan.messageLog("orders").add(Map.of("text", "two loaves"));
                        store(plan);
                    }
                    // A crash leaves the later edits in the log of updates.
                    case "updates" -> {
                        plan.edit(document -> document.text("text").delete(10, 6));
                        plan.messageLog("orders").add(Map.of("text", "make that three"));
                        store(plan);
                        Runtime.getRuntime().halt(0);
                    }
                    case "print" -> {
                        String text = plan.withLock(document -> document.text("text").toString());
                        System.out.println(text);
                        plan.messageLog("orders").readNew().forEach(entry -> System.out.println(entry.fields().get("text")));
                    }
                    default -> throw new IllegalArgumentException("unknown action: " + arguments[0]);
                }
            }
        }
    }

    private static void store(OpenDocument document) {
        if (!document.awaitStored(Duration.ofSeconds(60))) {
            throw new IllegalStateException("the document was not stored");
        }
    }
}
