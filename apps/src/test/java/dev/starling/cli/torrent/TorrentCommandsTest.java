package dev.starling.cli.torrent;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Cli.Running;
import dev.starling.cli.Json;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.SplittableRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** {@code starling torrent create}, {@code seed} and {@code get} over loopback sockets. */
@Timeout(60)
final class TorrentCommandsTest {
    @Test
    void a_created_torrent_is_downloaded_from_its_seeder(@TempDir Path folder) throws Exception {
        byte[] content = new byte[100_000];
        new SplittableRandom(1).nextBytes(content);
        String original = Files.write(folder.resolve("original.bin"), content).toString();
        String torrent = folder.resolve("original.torrent").toString();
        Path copy = folder.resolve("copy.bin");

        Result created = Cli.run("torrent", "create", original, "--output", torrent);
        assertThat(created.exitCode()).as(created.err()).isZero();

        Running seeder = new Cli().start(onLoopback("torrent", "seed", torrent, "--files", original));
        String address = "127.0.0.1:" + Json.object(seeder.firstLine()).get("port");
        Result downloaded =
                Cli.run(onLoopback("torrent", "get", torrent, "--peer", address, "--output", copy.toString()));

        assertThat(seeder.stop().exitCode()).isEqualTo(130);
        assertThat(downloaded.exitCode()).as(downloaded.err()).isZero();
        assertThat(Json.object(downloaded.lines().getLast())).containsEntry("event", "received");
        assertThat(copy).hasBinaryContent(content);
    }

    /** Without {@code --no-dht} the commands would contact public bootstrap nodes. */
    private static String[] onLoopback(String... arguments) {
        return Stream.concat(
                        Stream.of(arguments), Stream.of("--host", "127.0.0.1", "--port", "0", "--no-dht", "--json"))
                .toArray(String[]::new);
    }
}
