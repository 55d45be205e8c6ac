package dev.starling.cli.tunnel;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.cli.Cli;
import dev.starling.cli.Json;
import dev.starling.cli.ShortTempDirFactory;
import dev.starling.cli.frame.StopSignal;
import dev.starling.net.tunnel.Tunnels;
import dev.starling.testing.Eventually;
import java.io.IOException;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.SocketException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two contacts and one seed on loopback. The profiles' paths are too long for a Unix socket, and the target echoes. */
@NullMarked
class UpCommandTest {
    private final Path folder;
    private final ServerSocket target = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final String port = String.valueOf(target.getLocalPort());
    private final Deque<Cli.Running> running = new ArrayDeque<>();

    UpCommandTest(@TempDir(factory = ShortTempDirFactory.class) Path temporary) throws IOException {
        folder = OS.WINDOWS.isCurrentOs() ? temporary : temporary.resolve("long".repeat(30));
    }

    @BeforeEach
    void introduceTwoMachines() {
        Thread.startVirtualThread(this::echo);
        String seed = start("seed", "\"listening\"", "seed", "--listen", "127.0.0.1:0", "--relay", "--json")
                .firstLine();
        String address = String.valueOf(((List<?>) Json.object(seed).getOrDefault("relay", List.of())).getFirst());
        List.of("desktop", "laptop").forEach(user -> as(user).call("init", address));
        as("desktop")
                .call(
                        "contacts",
                        "add",
                        "laptop",
                        field(as("laptop").call("id", "--json").out(), "ticket"));
        as("laptop")
                .call(
                        "contacts",
                        "add",
                        "desktop",
                        field(as("desktop").call("id", "--json").out(), "ticket"));
    }

    @AfterEach
    void stop() throws InterruptedException, IOException {
        while (!running.isEmpty()) {
            running.pop().stop();
        }
        target.close();
    }

    private void echo() {
        try {
            while (true) {
                Socket socket = target.accept();
                Thread.startVirtualThread(() -> {
                    try (socket) {
                        socket.getInputStream().transferTo(socket.getOutputStream());
                    } catch (IOException reset) {
                        // The client's side of the test sees this.
                    }
                });
            }
        } catch (IOException closed) {
            // The test has ended.
        }
    }

    private Cli as(String user) {
        return new Cli().variable("STARLING_HOME", folder.resolve(user).toString());
    }

    private Cli.Running start(String user, String until, String... arguments) {
        running.push(as(user).start(arguments));
        running.getFirst().until(until);
        return running.getFirst();
    }

    private Cli.Running up(String user) {
        return start(user, "\"reached\"", "up", "--json");
    }

    private Cli.Running expose(String until) {
        return start("desktop", until, "expose", port, "--name", "echo", "--allow", "laptop", "--json");
    }

    private void end(Cli.Running command) throws InterruptedException {
        running.remove(command);
        command.stop();
    }

    private static String field(String line, String name) {
        return String.valueOf(Json.object(line).getOrDefault(name, ""));
    }

    private void append(String user, String text) throws IOException {
        Files.writeString(folder.resolve(user).resolve("config.toml"), text, UTF_8, StandardOpenOption.APPEND);
    }

    private void declare(String name) throws IOException {
        append("desktop", "[expose." + name + "]\ntarget = " + port + "\nallow = [\"laptop\"]\n");
    }

    private Cli.Result forward(String name, String input) {
        return as("laptop").reads(input).call("forward", "desktop", name, "--stdio");
    }

    private void assertEchoes(String name) {
        String text = "hello\n".repeat(50_000);
        Cli.Result result = forward(name, text);
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out().equals(text)).isTrue();
    }

    private Socket connect() throws IOException {
        String line = start("laptop", "\"forwarding\"", "forward", "desktop", "echo", "--local", "0", "--json")
                .firstLine();
        Socket socket = new Socket(
                InetAddress.getLoopbackAddress(),
                Integer.parseInt(field(line, "local").replaceFirst(".*:", "")));
        socket.setSoTimeout(20_000);
        assertWorks(socket);
        return socket;
    }

    private static void assertWorks(Socket socket) throws IOException {
        socket.getOutputStream().write(7);
        assertThat(socket.getInputStream().read()).isEqualTo(7);
    }

    @Test
    void commands_use_the_connection_of_up_and_status_shows_it() throws IOException {
        declare("echo");
        assertThat(up("desktop").firstLine()).contains("\"listening\"", "\"services\":[\"echo\"]");
        up("laptop");
        assertEchoes("echo");
        assertThat(as("laptop").call("ping", "desktop", "-n", "1").out())
                .contains("1 of 1", "connection of 'starling up', direct");
        assertThat(forward("missing", "").err()).contains("no service named missing");
        assertThat(as("laptop").call("up").err()).contains("already runs for this profile");

        assertThat(as("laptop").call("status").out())
                .startsWith("desktop  direct")
                .contains("sent 292.97 KiB");
        List<String> events =
                as("desktop").call("status", "--json").out().lines().toList();
        assertThat(events).map(line -> field(line, "event")).containsExactly("status", "contact", "tunnel");
        assertThat(events.get(1)).contains("\"name\":\"laptop\"", "\"path\":\"direct\"", "\"rttMs\"");
        try (DirectoryStream<Path> sockets = Files.newDirectoryStream(folder.resolve("laptop/running.d"), "*.sock")) {
            if (!OS.WINDOWS.isCurrentOs()) {
                assertThat(Files.getPosixFilePermissions(sockets.iterator().next()))
                        .isEqualTo(PosixFilePermissions.fromString("rw-------"));
            }
        }
    }

    @Test
    @Tag("system")
    void on_sigterm_open_connections_continue_until_they_end_or_a_second_signal_arrives()
            throws IOException, InterruptedException {
        List<String> users = List.of("desktop", "laptop");
        for (String user : users) {
            for (String command : List.of("up", "expose", "forward")) {
                append(user, "[" + command + "]\ndrain-timeout = \"1m\"\n");
            }
        }
        assertDrainsForwardAndExpose();
        Cli.Running desktop = up("desktop");
        up("laptop");
        assertDrainsForwardAndExpose();

        expose("\"listening\"");
        try (Socket socket = connect()) {
            terminate(desktop);
            assertWorks(socket);
        }
        assertThat(desktop.end().exitCode()).isEqualTo(143);
    }

    private void assertDrainsForwardAndExpose() throws IOException, InterruptedException {
        Cli.Running expose = expose("\"reached\"");
        Cli.Running forward;
        try (Socket socket = connect()) {
            forward = running.getFirst();
            terminate(forward);
            assertWorks(socket);
            try (Socket late = new Socket(socket.getInetAddress(), socket.getPort())) {
                assertThatThrownBy(late.getInputStream()::read).isInstanceOf(SocketException.class);
            }
        }
        assertThat(forward.end().exitCode()).isEqualTo(143);
        assertThat(forward.end().out()).doesNotContain("cut-off");

        try (Socket socket = connect()) {
            StopSignal signals = terminate(expose);
            assertWorks(socket);
            assertThat(signals.endWait()).isTrue();
            assertThatThrownBy(socket.getInputStream()::read).isInstanceOf(SocketException.class);
        }
        Cli.Result result = expose.end();
        assertThat(result.exitCode()).isEqualTo(143);
        assertThat(result.err()).contains("cut off 1 unfinished operation: " + Tunnels.protocol("echo"));
        assertThat(result.out()).contains("\"event\":\"cut-off\"", "\"outbound\":false");
        end(running.getFirst());
    }

    private StopSignal terminate(Cli.Running command) throws InterruptedException {
        running.remove(command);
        StopSignal signals = command.terminate();
        Eventually.holds(() -> command.notes().contains("waiting up to"));
        return signals;
    }

    @Test
    @Tag("system")
    void stopping_up_resets_an_unfinished_upload() throws IOException, InterruptedException {
        try (ServerSocket sink = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                PipedOutputStream stdin = new PipedOutputStream()) {
            append("desktop", "[expose.sink]\ntarget = " + sink.getLocalPort() + "\nallow = [\"laptop\"]\n");
            up("desktop");
            Cli.Running laptop = up("laptop");
            Cli.Running upload =
                    as("laptop").reads(new PipedInputStream(stdin)).start("forward", "desktop", "sink", "--stdio");
            stdin.write(7);
            stdin.flush();
            sink.setSoTimeout(20_000);
            try (Socket accepted = sink.accept()) {
                accepted.setSoTimeout(20_000);
                assertThat(accepted.getInputStream().read()).isEqualTo(7);
                end(laptop);
                assertThatThrownBy(accepted.getInputStream()::read).isInstanceOf(SocketException.class);
            }
            assertThat(upload.end().exitCode()).isEqualTo(1);
        }
    }

    @Test
    @Tag("system")
    void a_reload_keeps_connections_and_an_invalid_table_affects_no_other() throws IOException {
        declare("echo");
        Cli.Running desktop = up("desktop");
        up("laptop");
        try (Socket socket = connect()) {
            declare("more");
            desktop.until("\"reloaded\"");
            assertEchoes("more");
            append("desktop", "[expose.broken\n");
            desktop.until("the valid parts");
            assertWorks(socket);
            Files.writeString(folder.resolve("desktop/contacts.toml"), "# Nobody.\n");
            assertThatExceptionOfType(SocketException.class).isThrownBy(socket.getInputStream()::read);
        }
    }

    @Test
    @Tag("system")
    void a_reset_passes_through_the_control_socket_as_a_failure() throws IOException {
        declare("echo");
        up("desktop");
        up("laptop");
        target.close();
        assertThat(forward("echo", "").exitCode()).isEqualTo(1);
    }

    @Test
    @Tag("system")
    void up_takes_the_identity_from_expose_whose_connections_continue() throws IOException, InterruptedException {
        Cli.Running expose = expose("\"reached\"");
        try (Socket socket = connect()) {
            Cli.Running up = up("desktop");
            expose.until("has taken over this identity");
            assertEchoes("echo");
            up.until("\"state\":\"closed\"");
            assertWorks(socket);
            end(up);
            expose.until("now answers for this identity");
        }
    }

    @Test
    @Tag("system")
    void a_short_command_never_carries_a_lasting_service() throws IOException, InterruptedException {
        Cli.Running chat = start("desktop", "\"joined\"", "chat", "room", "--json");
        expose("\"reached\"");
        try (Socket socket = connect()) {
            end(chat);
            assertWorks(socket);
        }
    }

    @Test
    @Tag("system")
    void status_lists_a_forward_that_has_a_host_of_its_own() throws IOException {
        expose("\"reached\"");
        try (Socket _ = connect()) {
            assertThat(as("laptop").call("status").out()).contains("echo     at desktop", "1 connection");
            assertThat(as("desktop").call("status").out()).contains("laptop  direct", "1 connection from laptop");
        }
    }

    private void edit(String user, String before, String after) throws IOException {
        Path file = folder.resolve(user).resolve("config.toml");
        Files.writeString(file, Files.readString(file).replace(before, after));
    }

    @Test
    @Tag("system")
    void up_starts_the_valid_parts_and_retries_the_others() throws IOException, InterruptedException {
        end(up("desktop"));
        Path obstacle = Files.createFile(folder.resolve("desktop/disk"));
        edit("desktop", "bootstrap =", "bootstap =");
        declare("echo");
        declare("echo");
        append(
                "desktop",
                "[expose.web]\nalow = 1\n[up]\ninbox = 'disk/inbox'\nsecurity = 'none'\ntrust = 'absent'\nlisten = '127.0.0.1:"
                        + port + "'\n");
        append("laptop", "[forward.other\n");
        Cli.Running desktop = up("desktop");
        assertEchoes("echo");
        assertThat(as("desktop").call("status").out())
                .contains(
                        "bootstap",
                        "is repeated",
                        "alow",
                        "--security",
                        "--trust",
                        "the inbox is not running",
                        "the listener at");
        Files.delete(obstacle);
        target.close();
        desktop.until("files from your contacts are saved");
        as("laptop").reads("hello\n").call("chat", "--with", "desktop");
        Eventually.passes(() -> assertThat(as("desktop").call("status").out())
                .contains("GiB used", "messages with laptop: 1 unread")
                .doesNotContain("not running"));
    }

    @ParameterizedTest
    @CsvSource({"127.0.0.1:PORT", "192.0.2.1:4001"})
    @Tag("system")
    void an_unavailable_listen_address_opens_no_other_interface(String address) throws IOException {
        declare("echo");
        append("desktop", "[up]\nlisten = '" + address.replace("PORT", port) + "'\n");
        Object listening = Json.object(up("desktop").firstLine()).get("addrs");
        assertThat((List<?>) listening)
                .filteredOn(one -> !String.valueOf(one).contains("/p2p-circuit"))
                .singleElement()
                .asString()
                .startsWith("/ip4/127.0.0.1/tcp/");
        assertEchoes("echo");
    }

    @Test
    @Tag("system")
    void up_creates_no_new_identity_while_the_disk_of_its_state_folder_is_absent()
            throws IOException, InterruptedException {
        append("desktop", "[up]\nstate = 'disk/state'\n");
        end(up("desktop"));
        Path disk = folder.resolve("desktop/disk");
        Files.move(disk, folder.resolve("unplugged"));
        Cli.Result refused = as("desktop").call("up");
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.err()).contains(disk + " is missing; connect its disk");
        assertThat(disk).doesNotExist();
    }

    @ParameterizedTest
    @CsvSource({"up, config.toml", "up, contacts.toml", "expose, config.toml"})
    @Tag("system")
    void access_is_withdrawn_during_a_drain(String command, String name) throws IOException, InterruptedException {
        declare("echo");
        Cli.Running desktop = start("desktop", "\"reached\"", command, "--json", "--drain-timeout", "10m");
        try (Socket socket = connect()) {
            terminate(desktop);
            assertWorks(socket);
            Path file = folder.resolve("desktop").resolve(name);
            Files.writeString(file, Files.readString(file).replace("laptop", "other") + "[broken\n");
            assertThatThrownBy(socket.getInputStream()::read).isInstanceOf(SocketException.class);
        }
        assertThat(desktop.end().exitCode()).isEqualTo(143);
    }

    @ParameterizedTest
    @CsvSource({"up", "expose"})
    @Tag("system")
    void a_file_saved_as_utf_16_withdraws_access_and_locks_nobody_else_out(String command) throws IOException {
        declare("echo");
        declare("more");
        Cli.Running desktop = start("desktop", "\"reached\"", command, "--json");
        try (Socket socket = connect()) {
            Path file = folder.resolve("desktop/config.toml");
            Path saved = Files.writeString(
                    folder.resolve("saved"), Files.readString(file).replaceFirst("\\[\"laptop\"]", "[]"), UTF_16);
            Files.move(saved, file, StandardCopyOption.ATOMIC_MOVE);
            assertThatThrownBy(socket.getInputStream()::read).isInstanceOf(SocketException.class);
        }
        desktop.until(command.equals("up") ? "it is UTF-16 text" : "admits no peer");
        assertEchoes("more");
    }

    @Test
    @Tag("system")
    void ipfs_add_has_the_id_of_the_profile_and_serves_its_content_after_a_takeover() throws IOException {
        String file = Files.writeString(folder.resolve("note"), "hello").toString();
        String node = start(
                        "dht",
                        "\"listening\"",
                        "host",
                        "--listen",
                        "127.0.0.1:0",
                        "--dht",
                        "server",
                        "--private",
                        "--json")
                .firstLine();
        Object address = ((List<?>) Json.object(node).getOrDefault("addrs", List.of())).getFirst();
        for (String user : List.of("desktop", "laptop")) {
            edit(user, "bootstrap = [", "bootstrap = ['" + address + "', ");
        }
        Cli.Running add = start("desktop", "\"provided\"", "ipfs", "add", file, "--json");
        assertThat(add.until("\"listening\""))
                .contains(field(as("desktop").call("id", "--json").out(), "peerId"));
        takeOver(add);
        Cli.Result fetched = as("laptop").call("ipfs", "cat", field(add.firstLine(), "cid"));
        assertThat(fetched.out()).as(fetched.err()).isEqualTo("hello");
    }

    private void takeOver(Cli.Running command) {
        expose("\"reached\"");
        command.until("continues under the temporary id");
    }

    @ParameterizedTest
    @CsvSource({"chat", "topic"})
    @Tag("system")
    void a_newcomer_exchanges_lines_with_a_member_after_a_takeover(String command)
            throws IOException, InterruptedException {
        PipedOutputStream keyboard = new PipedOutputStream();
        Cli.Running member = member(command, keyboard, "20s");
        assertThat(as("laptop").reads("hello\n").call(inRoom(command)).exitCode())
                .isZero();
        member.until("hello");
        Cli.Running reader = start("laptop", "\"peers\":", inRoom(command, "--json"));
        keyboard.write("welcome\n".getBytes(UTF_8));
        keyboard.close();
        reader.until("welcome");
        Cli.Result result = member.end();
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.out()).containsOnlyOnce("hello").doesNotContain("welcome");
        assertEchoes("echo");
    }

    @ParameterizedTest
    @CsvSource({"chat", "topic"})
    @Tag("system")
    void a_line_that_only_the_successor_has_is_reported_as_lost(String command)
            throws IOException, InterruptedException {
        PipedOutputStream keyboard = new PipedOutputStream();
        Cli.Running member = member(command, keyboard, "1s");
        keyboard.write("hello\n".getBytes(UTF_8));
        keyboard.close();
        Cli.Result result = member.end();
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains(command.equals("chat") ? "nobody else came" : "messages are lost");
    }

    private static String[] inRoom(String command, String... options) {
        String line = command + (command.equals("chat") ? " room --open " : " room ") + String.join(" ", options);
        return line.strip().split(" ");
    }

    private Cli.Running member(String command, PipedOutputStream keyboard, String timeout) throws IOException {
        Cli.Running member = as("desktop")
                .reads(new PipedInputStream(keyboard))
                .start(inRoom(command, "--json", "--timeout", timeout));
        running.push(member);
        member.until("\"joined\"");
        takeOver(member);
        return member;
    }

    @Test
    @Tag("system")
    void status_does_not_count_stdio_traffic_for_a_forwarded_port() throws IOException {
        declare("echo");
        append("laptop", "[forward.echo]\npeer = 'desktop'\nlocal = 0\n");
        up("desktop");
        up("laptop");
        assertEchoes("echo");
        assertThat(as("laptop").call("status", "--json").lines().getLast()).contains("\"forward\"", "\"sentBytes\":0");
    }

    @Test
    @Tag("system")
    void a_command_that_goes_through_up_ignores_a_typo_in_the_network_settings() throws IOException {
        declare("echo");
        up("desktop");
        up("laptop");
        edit("laptop", "bootstrap =", "bootsrap =");
        assertEchoes("echo");
    }

    @Test
    @Tag("system")
    void a_restart_does_not_create_the_folders_of_an_absent_disk() throws IOException, InterruptedException {
        append("desktop", "[up]\ninbox = 'disk/inbox'\n");
        Cli.Running first = up("desktop");
        first.until("files from your contacts are saved");
        end(first);
        Path disk = folder.resolve("desktop/disk");
        Files.move(disk, folder.resolve("unplugged"));
        up("desktop").until("connect its disk");
        assertThat(disk).doesNotExist();
    }
}
