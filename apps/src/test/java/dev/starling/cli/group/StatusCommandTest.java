package dev.starling.cli.group;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Cli.Running;
import dev.starling.cli.Json;
import dev.starling.cli.frame.ExitCode;
import dev.starling.internal.store.disk.HomeFolder;
import dev.starling.testing.Eventually;
import java.io.IOException;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.ServerSocketChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** {@code starling status} and a host that runs beside it. */
@Timeout(60)
class StatusCommandTest {
    @TempDir
    private Path folder;

    private Cli cli() {
        return new Cli().variable("XDG_RUNTIME_DIR", folder.toString());
    }

    @Test
    void a_running_host_tells_where_it_is_reached_and_with_whom_it_is_connected() throws Exception {
        Running host = cli().start("host", "--json");
        Map<String, Object> listening = Json.object(host.firstLine());
        Map<String, Object> status = Json.object(cli().call("status", "--json").out());
        assertThat(status)
                .containsEntry("event", "status")
                .containsEntry("command", "host")
                .containsEntry("peerId", listening.get("peerId"))
                .containsEntry("addrs", listening.get("addrs"))
                .containsEntry("reached", "locally")
                .containsEntry("connections", List.of());
        Result text = cli().call("status");
        assertThat(text.exitCode()).isZero();
        assertThat(text.out()).contains("host " + listening.get("peerId"), "by this machine only");
        host.stop();
        Result after = cli().call("status");
        assertThat(after.exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(after.err()).contains("no host or seed of yours runs");
    }

    @Test
    @Tag("system")
    void what_a_killed_process_left_is_taken_away() throws Exception {
        Path left = Files.createDirectories(folder.resolve("starling/run")).resolve("99999.control");
        ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(left))
                .close();
        assertThat(left).exists();
        assertThat(cli().call("status").exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(left).doesNotExist();
    }

    @Test
    void a_link_to_a_socket_that_only_its_process_can_see_is_kept() throws Exception {
        Path link = Files.createDirectories(folder.resolve("starling/run")).resolve("99999.link");
        Files.writeString(link, folder.resolve("container/run/99999.control") + "\n");
        assertThat(cli().call("status").err()).contains("no host or seed of yours runs");
        assertThat(link).exists();
    }

    @Test
    @Tag("system")
    void a_link_to_the_socket_of_a_killed_process_is_deleted() throws Exception {
        Path socket = folder.resolve("99999.control");
        ServerSocketChannel.open(StandardProtocolFamily.UNIX)
                .bind(UnixDomainSocketAddress.of(socket))
                .close();
        Path link = Files.createDirectories(folder.resolve("starling/run")).resolve("99999.link");
        Files.writeString(link, socket + "\n");
        assertThat(cli().call("status").exitCode()).isEqualTo(ExitCode.FAILED);
        assertThat(link).doesNotExist();
    }

    @Test
    @Tag("system")
    void a_seed_without_a_home_folder_is_found_by_its_state_folder() throws Exception {
        String state = folder.resolve("seed").toString();
        Running seed = new Cli().start("seed", "--listen", "127.0.0.1:0", "--state", state, "--json");
        Map<String, Object> listening = Json.object(seed.firstLine());
        assertThat(Json.object(cli().call("status", "--state", state, "--json").out()))
                .containsEntry("command", "seed")
                .containsEntry("peerId", listening.get("libp2pPeerId"))
                .containsEntry("libp2pPeerId", listening.get("libp2pPeerId"));
        seed.stop();
        assertThat(cli().call("status", "--state", state).exitCode()).isEqualTo(ExitCode.FAILED);
    }

    @Test
    @Tag("system")
    void a_process_that_hangs_is_reported_and_keeps_its_socket() throws Exception {
        Path socket = Files.createDirectories(folder.resolve("starling/run")).resolve("99999.control");
        try (ServerSocketChannel hanging = ServerSocketChannel.open(StandardProtocolFamily.UNIX)) {
            hanging.bind(UnixDomainSocketAddress.of(socket), 1);
            // The later calls find the backlog full.
            for (int i = 0; i < 4; i++) {
                Result status = cli().call("status", "--timeout", "100ms");
                assertThat(status.exitCode()).isEqualTo(ExitCode.FAILED);
                assertThat(status.err()).contains("process 99999 does not answer");
            }
            assertThat(socket).exists();
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "it has no POSIX permissions")
    void an_unreadable_runtime_folder_is_reported_once() throws Exception {
        Path run = Files.createDirectories(HomeFolder.runtime(Map.of("HOME", folder.toString()))
                .orElseThrow()
                .resolve("run"));
        Files.setPosixFilePermissions(run, Set.of());
        assumeFalse(Files.isReadable(run), "root can read every folder");

        Result status = new Cli().variable("HOME", folder.toString()).call("status");

        assertThat(status.err()).containsOnlyOnce("no permission to read");
    }

    private Cli inProfile(String name) {
        return new Cli()
                .variables(Map.of(
                        "XDG_RUNTIME_DIR",
                        folder.toString(),
                        "STARLING_HOME",
                        folder.resolve(name).toString()));
    }

    /** Creates an identity without the configuration, which would name the public network. */
    private void createProfile(String name) throws IOException {
        assertThat(inProfile(name).call("init").exitCode()).isZero();
        Files.delete(folder.resolve(name).resolve("config.toml"));
    }

    private List<Path> sockets() throws IOException {
        try (Stream<Path> all = Files.find(folder, 4, (_, attributes) -> attributes.isOther())) {
            return all.toList();
        }
    }

    @Test
    @Tag("system")
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "it has no POSIX permissions")
    void a_host_with_a_state_folder_has_one_private_socket_and_is_found_without_that_folder() throws Exception {
        Running host = cli().start("host", "--state", folder.resolve("state").toString(), "--json");
        Object id = Json.object(host.firstLine()).get("peerId");

        assertThat(sockets()).singleElement().satisfies(socket -> {
            assertThat(socket).startsWith(folder.resolve("state"));
            assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(socket)))
                    .isEqualTo("rw-------");
        });
        assertThat(Json.object(cli().call("status", "--json").out())).containsEntry("peerId", id);
        host.stop();
        assertThat(sockets()).isEmpty();
        assertThat(folder.resolve("starling/run")).isEmptyDirectory();
    }

    @Test
    @Tag("system")
    void another_profile_sees_a_host_through_its_only_socket_but_not_its_tunnels() throws Exception {
        createProfile("ann");
        Running expose = inProfile("ann").start("expose", "7", "--name", "echo", "--public", "--json");
        expose.firstLine();

        assertThat(sockets())
                .singleElement()
                .satisfies(socket -> assertThat(socket).startsWith(folder.resolve("ann")));
        assertThat(inProfile("ann").call("status", "--json").lines())
                .map(line -> Json.object(line).get("event"))
                .containsExactly("status", "tunnel");
        assertThat(inProfile("ben").call("status", "--json").lines())
                .map(line -> Json.object(line).get("event"))
                .containsExactly("status");
        expose.stop();
    }

    @Test
    @Tag("system")
    void up_moves_its_socket_to_the_runtime_folder_and_says_why_if_that_of_the_profile_is_unusable() throws Exception {
        createProfile("ann");
        Running up = inProfile("ann").start("up", "--listen", "/ip4/127.0.0.1/tcp/0", "--json");
        up.firstLine();
        Path running = folder.resolve("ann/running.d");
        Eventually.passes(() -> {
            // The process restores the folder, possibly between these two steps.
            Files.move(running, Files.createTempDirectory(folder, "moved").resolve("running.d"));
            Files.createFile(running);
        });

        Eventually.passes(
                () -> assertThat(inProfile("ann").call("status").out()).contains("cannot use this one"));
        up.stop();
    }
}
