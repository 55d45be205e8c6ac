// Compiled only, from docs/how-to/torrents.md
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.net.RealWorld;
import dev.starling.net.torrent.TorrentDownload;
import dev.starling.peer.World;
import java.nio.file.Path;
import java.time.Duration;
import java.util.*;
import java.util.concurrent.CopyOnWriteArrayList;

public class Example22 {
    public static void main(String[] arguments) throws Exception {
        Path path = Path.of(arguments[0]);
        try (World world = RealWorld.open();
                TorrentDownload download = TorrentDownload.start(world, "magnet:?xt=urn:btih:…", Path.of("downloads"))) {
            Path saved = download.await(progress -> System.out.println(progress)); // 42 % of 1.24 GiB, 7 peers
        }
    }
}
