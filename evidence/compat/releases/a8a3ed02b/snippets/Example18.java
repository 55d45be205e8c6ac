// Compiled only, from docs/how-to/send-files.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.net.RealWorld;
import dev.starling.net.files.FolderContents;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import dev.starling.transfer.OutgoingTransfer;
import dev.starling.transfer.Transfers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example18 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        try (World world = RealWorld.open()) {
            Peer peer = world.peer(options -> {});
            try (OutgoingTransfer transfer = Transfers.on(peer).sendFiles(FolderContents.of(Path.of("holiday")), options -> {})) {
                System.out.println(transfer.code());
                transfer.await();
            }
        }
    }
}
