// From docs/how-to/documents.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.documents.BrowserRooms;
import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.net.RealWorld;
import dev.starling.net.web.RoomPage;
import dev.starling.net.web.RoomServer;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example11 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        try (World world = RealWorld.open()) {
            Peer peer = world.peer(options -> options.listen("/ip4/127.0.0.1/tcp/0"));
            BrowserRooms rooms = BrowserRooms.on(peer); // Its options control access and limits.
            RoomPage page = new RoomPage(() -> "", room -> ""); // An address and a QR code for invitations.
            try (RoomServer server = RoomServer.open(rooms, RoomServer.Settings.of("127.0.0.1", 0), page);
                    OpenDocument plan = Documents.on(peer).open("plan", "plan")) {
                plan.edit(document -> document.text("text").insert(0, "Bread and soup"));
                plan.presence().setLocalState(Map.of("user", Map.of("name", "the kitchen's computer")));
                System.out.println("http://127.0.0.1:" + server.port() + "/plan");
            }
        }
    }
}
