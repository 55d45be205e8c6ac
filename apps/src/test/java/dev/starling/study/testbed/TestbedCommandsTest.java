package dev.starling.study.testbed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Cli.Running;
import dev.starling.cli.group.GroupOfProcessesTest;
import java.io.InputStream;
import java.io.PipedInputStream;
import java.io.PipedOutputStream;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code starling testbed} and {@code simulate}, in both worlds and with commands typed. */
@Timeout(60)
class TestbedCommandsTest {
    private static final String TYPED = """
            help
            ping
            ping 0 2
            ping 0 99
            ping 0
            ping x y
            publish good \u001b[2Jday
            add
            kill 1
            kill 1
            kill
            kill -1
            kill 0
            kill 2
            kill 77
            status
            ping
            publish
            what\u202eever
            quit
            """;

    @ParameterizedTest
    @ValueSource(strings = {"--seed=1", "--simulated"})
    @Tag("system")
    void commands_are_obeyed_or_explained(String world) {
        Result result = new Cli().reads(TYPED).call("testbed", "--peers", "3", "--port", "0", world);
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.err())
                .contains(
                        "kill N",
                        "there is no peer 99",
                        "\"ping 0\" needs",
                        "\"ping x y\" needs",
                        "there is no peer 1;",
                        "there is no peer 77;")
                .contains(
                        "\"kill\" needs",
                        "\"kill -1\" needs",
                        "two peers must remain",
                        "there is no command \"what\\u202eever\"")
                .doesNotContain("internal error");
        assertThat(result.out())
                .contains("0 -> 2: ", "received by 2 of 2", "added peer 3", "killed peer 1", "killed peer 0");
        assertThat(result.out()).contains("received by 1 of 1");
        GroupOfProcessesTest.harmless(result);
    }

    @ParameterizedTest
    @ValueSource(strings = {"--seed=1", "--simulated"})
    void json_has_an_object_a_line_and_nothing_else(String world) {
        Result result = new Cli()
                .reads("ping 0 1\npublish\nnonsense\nstatus\nhelp\nquit\n")
                .call("testbed", "--peers", "3", "--json", "--no-page", world);
        assertThat(result.exitCode()).as(result.err()).isZero();
        assertThat(result.lines()).hasSize(6).allMatch(line -> line.startsWith("{\"event\":\"") && line.endsWith("}"));
        assertThat(result.err()).contains("there is no command \"nonsense\"");
    }

    @ParameterizedTest
    @ValueSource(strings = {"--seed=1", "--simulated"})
    @Tag("system")
    void the_end_of_stdin_leaves_it_up_until_ctrl_c(String world) throws Exception {
        Running running = new Cli().reads("ping 0 1\n").start("testbed", "--peers", "2", "--no-page", world);
        running.until("0 -> 1: ");
        running.until("no more commands are read; press Ctrl-C to stop");
        Result result = running.stop();
        assertThat(result.exitCode()).isEqualTo(130);
        assertThat(result.err()).doesNotContain("internal error");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("system")
    void spans_that_reach_no_collector_are_reported_once_however_the_run_ends(boolean byCtrlC) throws Exception {
        // A socket that is bound but does not listen refuses connections, and keeps other programs off its port.
        try (Socket collector = new Socket()) {
            collector.bind(new InetSocketAddress("127.0.0.1", 0));
            String url = "http://127.0.0.1:" + collector.getLocalPort();
            Running running = new Cli()
                    .reads(byCtrlC ? "" : "quit\n")
                    .start("testbed", "--peers", "2", "--no-page", "--simulated", "--zipkin", url);
            if (byCtrlC) {
                running.until("Ctrl-C stops");
            }
            Result result = byCtrlC ? running.stop() : running.end();
            assertThat(result.exitCode()).isEqualTo(byCtrlC ? 130 : 1);
            assertThat(result.err().contains("sending the remaining spans")).isEqualTo(byCtrlC);
            assertThat(result.err()).containsOnlyOnce("spans were lost");
        }
    }

    @Test
    @Tag("system")
    void ctrl_c_ends_it_while_stdin_waits() throws Exception {
        try (PipedOutputStream keyboard = new PipedOutputStream();
                PipedInputStream stdin = new PipedInputStream(keyboard)) {
            Running running = new Cli().reads(stdin).start("testbed", "--peers", "2", "--simulated");
            running.until("running; type help");
            keyboard.write("add\n".getBytes(StandardCharsets.UTF_8));
            keyboard.flush();
            running.until("added peer 2");
            assertThat(running.stop().exitCode()).isEqualTo(130);
        }
    }

    @Test
    @Tag("system")
    void a_command_that_waits_for_paused_time_does_not_lock_the_terminal() throws Exception {
        Running running = new Cli()
                .reads("pause\npublish 1 late\nresume\n")
                .start("testbed", "--peers", "3", "--simulated", "--no-page");

        running.until("this command ends after resume or step");
        running.until("virtual time is running");

        assertThat(running.stop().exitCode()).isEqualTo(130);
    }

    @Test
    @Tag("system")
    void ctrl_c_summarizes_the_rounds_so_far() throws Exception {
        Running running = new Cli()
                .start(
                        "testbed",
                        "--overlay",
                        "gossip",
                        "--peers",
                        "3",
                        "--simulated",
                        "--rounds",
                        "1000000",
                        "--json");
        running.until("\"round\":2,");

        assertThat(running.stop().lines().getLast()).contains("\"event\":\"summary\"");
    }

    @Test
    @Tag("system")
    void a_run_on_real_sockets_releases_its_ports() {
        Result result = new Cli().call("testbed", "--peers", "2", "--transport", "tcp", "--once");

        assertThat(Pattern.compile("127\\.0\\.0\\.1(?::|/tcp/)(\\d+)")
                        .matcher(result.out())
                        .results())
                .isNotEmpty()
                .allSatisfy(address -> assertThatThrownBy(
                                () -> new Socket("127.0.0.1", Integer.parseInt(address.group(1))).close())
                        .isInstanceOf(ConnectException.class));
    }

    @Test
    @Tag("system")
    void the_page_is_served_and_its_address_printed() throws Exception {
        Running running = new Cli().reads("").start("testbed", "--peers", "2", "--simulated", "--port", "0", "--json");
        String out = running.until("\"event\":\"page\"");
        String url = out.lines()
                .filter(line -> line.contains("\"event\":\"page\""))
                .findFirst()
                .orElseThrow()
                .replaceFirst(".*\"url\":\"", "")
                .replaceFirst("\".*", "");
        assertThat(url).matches("http://localhost:[0-9]+/#token=[A-Za-z0-9_-]{43}");
        try (InputStream page = URI.create(url).toURL().openStream()) {
            assertThat(new String(page.readAllBytes(), StandardCharsets.UTF_8)).contains("Starling");
        }
        assertThat(running.stop().exitCode()).isEqualTo(130);
    }

    @Test
    @Tag("system")
    void a_chosen_port_that_is_taken_is_explained_and_fails_the_command() throws Exception {
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
            Result result = new Cli()
                    .reads("ping 0 1\nquit\n")
                    .call("testbed", "--peers", "2", "--simulated", "--port", Integer.toString(taken.getLocalPort()));
            assertThat(result.exitCode()).isOne();
            assertThat(result.err())
                    .contains("port " + taken.getLocalPort() + " is taken by another program", "--port 0");
            assertThat(result.out()).isEmpty();
        }
    }

    @Test
    void a_port_that_is_none_is_refused() {
        Result result = Cli.run("testbed", "--peers", "2", "--simulated", "--port", "70000");
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("--port", "\"70000\" is not a port from 0 to 65535");
    }

    @Test
    @Tag("large")
    void the_same_seed_simulates_the_same() {
        String[] line = {
            "simulate", "srp", "--peers", "8", "--seed", "7", "--messages", "2", "--duration", "5s", "--json"
        };
        Result once = Cli.run(line);
        assertThat(once.exitCode()).as(once.err()).isZero();
        assertThat(once.err()).isEmpty();
        List<String> lines = once.lines();
        assertThat(lines).hasSize(2).allMatch(text -> text.startsWith("{\"event\":\"") && text.endsWith("}"));
        assertThat(withoutCpu(Cli.run(line).out())).isEqualTo(withoutCpu(once.out()));
        assertThat(new Cli().closed().call(line)).isEqualTo(new Result(0, "", ""));
    }

    private static String withoutCpu(String lines) {
        return lines.replaceAll("\"cpuSeconds\":[^}]*", "");
    }
}
