package dev.starling.cli.identity;

import static java.nio.charset.StandardCharsets.UTF_16;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Json;
import dev.starling.encoding.Multiaddr;
import dev.starling.reach.Ticket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** {@code init}, {@code config}, {@code id} and {@code contacts}, none of which needs a network here. */
@NullMarked
class ProfileCommandsTest {
    private static final String ANN = "12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq";

    private final Path home;
    private final Map<String, String> environment = new HashMap<>();

    ProfileCommandsTest(@TempDir Path home) {
        this.home = home;
        environment.put("STARLING_HOME", home.toString());
    }

    private Cli.Result run(String... arguments) {
        return new Cli().variables(environment).call(arguments);
    }

    private void configure(String text) throws IOException {
        Files.writeString(home.resolve("config.toml"), text);
    }

    private Ticket ticket(String... more) {
        String[] arguments = new String[more.length + 2];
        arguments[0] = "id";
        arguments[1] = "--json";
        System.arraycopy(more, 0, arguments, 2, more.length);
        Map<String, Object> line = Json.object(run(arguments).out());
        assertThat(line).containsOnlyKeys("event", "peerId", "ticket").containsEntry("event", "id");
        return Ticket.parse(String.valueOf(line.get("ticket")));
    }

    @Test
    void init_says_what_the_public_network_learns_and_keeps_identity_and_settings_when_it_runs_again()
            throws IOException {
        assertThat(run("id").err()).contains("create one with 'starling init'");
        assertThat(run("init").err()).contains("public IPFS network", "your IP addresses", "2 minutes and 128 KiB");
        Ticket first = ticket();
        assertThat(first.bootstrap()).containsExactly(Multiaddr.parse("/dnsaddr/bootstrap.libp2p.io"));

        String own = "bootstrap = [\"192.0.2.7:9001\"] # mine\n\n[chat]\nname = \"ann\"\n";
        configure(own);
        assertThat(run("init").out()).contains("kept the identity " + first.peerId());
        assertThat(home.resolve("config.toml")).hasContent(own);
    }

    @Test
    void a_flag_beats_the_environment_and_the_environment_beats_the_file() throws IOException {
        run("init");
        configure("bootstrap = [\"192.0.2.1:1\", \"192.0.2.1:2\"]\n");
        assertThat(ticket().bootstrap()).hasSize(2);
        assertThat(run("config").out()).contains("config.toml, line 1)").containsPattern("mdns +false +\\(default\\)");
        environment.put("STARLING_BOOTSTRAP", "192.0.2.2:1");
        assertThat(ticket().bootstrap()).containsExactly(Multiaddr.parse("/ip4/192.0.2.2/tcp/1"));
        environment.put("STARLING_ID_BOOTSTRAP", "192.0.2.4:1");
        assertThat(ticket().bootstrap()).containsExactly(Multiaddr.parse("/ip4/192.0.2.4/tcp/1"));
        assertThat(run("config").out())
                .contains("192.0.2.2:1  (the variable STARLING_BOOTSTRAP)")
                .containsPattern("id.bootstrap +192.0.2.4:1  \\(the variable STARLING_ID_BOOTSTRAP\\)");
        assertThat(ticket("--bootstrap", "192.0.2.3:1").bootstrap())
                .containsExactly(Multiaddr.parse("/ip4/192.0.2.3/tcp/1"));
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '\'', textBlock = """
            ';bootstap = []'                  | line 2: unknown key "bootstap"; did you mean bootstrap?
            '[ping];;cuont = 1'               | line 3: unknown key "cuont" in [ping]; did you mean count?
            '[pnig]'                          | line 1: unknown table [pnig]
            '[ping];relay-url = "ws://a/v1"'  | move it above the first table
            '[ping];count = "many"'           | line 2: --count must be a whole number
            '[ping];count = [1, 2]'           | line 2: count takes one value, not a list
            '[host];echo = "maybe"'           | line 2: echo must be true or false
            '[expose.ssh];taget = 22'         | line 2: unknown key "taget" in [expose.ssh]; did you mean target?
            '[expose.my.site];target = 80'    | [expose."my.site"]
            '[expose.a];target=1;allow="a, b"'| ["a", "b"]
            '[[expose]];name = "ssh"'         | with single brackets
            ';;key = “a”'                     | line 3: this is not valid TOML
            'key = "C:\\Users\\ann"'          | use single quotes
            'bootstrap = "nowhere"'           | line 1
            """)
    void a_mistake_anywhere_in_the_file_is_reported_with_its_line(String lines, String message) throws IOException {
        configure(lines.replace(';', '\n'));
        Cli.Result result = run("config");
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err() + result.out()).contains("config.toml", message);
    }

    @Test
    void a_file_with_a_byte_order_mark_or_other_line_ends_gives_the_same_result() throws IOException {
        run("init");
        String text = "# Grüße\nbootstrap = \"192.0.2.7:9001\"\n";
        for (byte[] saved : List.of(
                ("\ufeff" + text.replace("\n", "\r\n")).getBytes(UTF_8),
                text.replace('\n', '\r').getBytes(UTF_8))) {
            Files.write(home.resolve("config.toml"), saved);
            assertThat(ticket().bootstrap()).containsExactly(Multiaddr.parse("/ip4/192.0.2.7/tcp/9001"));
        }
    }

    @Test
    void a_file_in_utf_16_stops_a_command_that_would_use_its_settings() throws IOException {
        run("init");
        Files.writeString(home.resolve("config.toml"), "bootstrap = \"192.0.2.7:9001\"\n", UTF_16);
        Cli.Result result = run("id");
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("config.toml", "it is UTF-16 text; save it as UTF-8");
    }

    @Test
    void a_relative_path_in_the_file_refers_to_the_file_and_a_state_flag_hides_a_configured_key() throws IOException {
        run("key", "generate", "--out", home.resolve("work.key").toString());
        run("key", "generate", "--out", home.resolve("other.key").toString());
        configure("key = \"work.key\"\n");
        assertThat(ticket()).isEqualTo(ticket("--key", home.resolve("work.key").toString()));
        assertThat(ticket("--state", home.resolve("other.key").toString())).isNotEqualTo(ticket());
    }

    @Test
    void a_contact_can_be_the_configured_bootstrap_peer() throws IOException {
        run("init");
        run("contacts", "add", "nas", "/ip4/192.0.2.7/tcp/4001/p2p/" + ANN);
        configure("bootstrap = [\"nas\"]\n[ping]\nbootstrap = [\"nas\"]\n");
        assertThat(ticket().bootstrap()).containsExactly(Multiaddr.parse("/ip4/192.0.2.7/tcp/4001/p2p/" + ANN));
    }

    @Test
    void a_flag_hides_a_configured_option_that_contradicts_it() throws IOException {
        configure("[expose]\npublic = true\n");
        assertThat(run("expose", "22", "--name", "ssh", "--allow", "bob").err())
                .contains("no contact")
                .doesNotContain("combined");
    }

    @Test
    void removing_a_contact_that_the_configuration_names_is_pointed_out() throws IOException {
        run("contacts", "add", "ann", ANN);
        configure("[expose.ssh]\ntarget = 22\nallow = [\"Ann\"]\n");
        assertThat(run("contacts", "remove", "ann").err())
                .contains("config.toml, line 3 still names ann", "admits no peer")
                .doesNotContain("will not start");
    }

    @Test
    void config_hides_passwords() throws IOException {
        configure("ice = [\"stun:a:1\", \"turn:ann:s3@cret@a:1\"]\nturn = \"ann:s3cret@a:1\"\n"
                + "[seed]\nturn-user = [\"ann:s3cret\"]\n");
        assertThat(run("config").out() + run("config", "--json").out())
                .contains("stun:a:1", "turn:ann:***@a:1")
                .doesNotContain("s3", "cret");
        configure("turn = \"ann:\"s3cret@a:1\"\n");
        assertThat(run("config").err()).contains("line 1", "column 14").doesNotContain("cret", "'s");
    }

    @Test
    void a_name_moves_to_another_peer_only_with_force_and_the_users_comments_survive() throws IOException {
        run("init");
        Files.writeString(home.resolve("contacts.toml"), "# at work\nAnn = \"" + ANN + "\"\n");
        String own = ticket().toString();
        assertThat(run("contacts", "add", "ann", own).err()).contains("is another peer", "--force");
        assertThat(run("contacts", "add", "Büro.pc", own).exitCode()).isZero();
        assertThat(run("contacts", "list").lines()).containsExactly("ann      " + ANN, "büro.pc  " + ticket().peerId());
        assertThat(run("contacts", "add", "ANN", own, "--force").exitCode()).isZero();
        assertThat(run("contacts", "remove", "büro.pc").exitCode()).isZero();
        assertThat(run("contacts", "list").lines()).containsExactly("ann  " + ticket().peerId());
        assertThat(home.resolve("contacts.toml")).content(UTF_8).contains("# at work");
        assertThat(run("contacts", "remove", "bob").exitCode()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            expose 22 --name ssh                       | access is denied by default
            expose 22 --public                         | missing option --name
            expose 22 --name ssh --allow bob           | there is no contact "bob"
            expose --allow bob 22 --name ssh           | there is no contact "bob"
            expose 22 --name ssh --allow bob --public  | cannot be combined
            expose localhost --name ssh --public       | it has no port
            expose                                     | missing argument TARGET
            forward bob ssh --stdio                    | there is no contact "bob"
            forward 127.0.0.1:1 ssh                    | add --local HOST:PORT
            ping bob                                   | there is no contact "bob"
            pair 7-crossover-clockwork                 | put your name for the other machine first
            """)
    void a_wrong_command_line_is_explained(String line, String message) {
        Cli.Result result = run(line.split(" "));
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains(message);
    }

    @Test
    void a_tilde_in_a_variable_or_an_argument_means_the_home_folder() throws IOException {
        environment.putAll(
                Map.of("HOME", home.toString(), "STARLING_HOME", "~/profile", "STARLING_CONFIG", "~/own.toml"));
        run("init");
        assertThat(home.resolve("profile/identity.key")).exists();
        assertThat(home.resolve("own.toml")).exists();
        Files.writeString(home.resolve("notes"), "text");
        assertThat(run("testbed", "replay", "~/notes").err()).contains("not a recording");
    }

    @Test
    void config_marks_each_value_that_a_command_would_refuse_and_no_other() throws IOException {
        configure("""
                bootstrap = ["192.0.2.7:9001"]
                mdns = "yes"
                private = true
                relay-url = "ftp://a"
                transit-helper = "tcp:a:4001"
                ice = ["turn:ann:s3cret@"]
                turn = "ann:s3cret@"
                key = "missing.key"
                [ping]
                count = 0
                [seed]
                relay-allow = ["192.0.2.0/33"]
                mailbox-allow = ["192.0.2.0/24"]
                [expose.web]
                public = true
                target = "53/sctp"
                """);
        environment.put("STARLING_PERF_RUNS", "many");
        Cli.Result result = run("config", "--json");
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.out()).doesNotContain("s3cret");
        assertThat(result.lines())
                .map(Json::object)
                .filteredOn(line -> line.containsKey("problem"))
                .map(line -> String.valueOf(line.get("name")))
                .containsOnly(
                        "mdns",
                        "relay-url",
                        "ice",
                        "turn",
                        "key",
                        "ping.count",
                        "seed.relay-allow",
                        "expose.web.target",
                        "perf.runs");
    }

    @Test
    void config_marks_values_that_are_out_of_range() throws IOException {
        String refused = """
                testbed.peers = 1
                testbed.port = 70000
                testbed.rounds = 0
                testbed.topology = "knot"
                simulate.gossip.threads = 0
                simulate.flood.peers = 0
                simulate.hosts.peers = 0
                simulate.nat-mix.peers = 1
                lab.threads = 0
                ipfs.get.max-entries = 0
                ipfs.gateway.port = 70000
                compute.copies = 0
                find.count = 0
                publish.wait = 0
                subscribe.count = 0
                chat.name = ""
                napster.nick = ""
                seed.announce = "0.0.0.0"
                """;
        configure(refused + "simulate.rumor.peers = 50\nipfs.ls.max-entries = 5\n");
        Cli.Result result = run("config", "--json");
        assertThat(result.lines())
                .as(result.err())
                .map(Json::object)
                .filteredOn(line -> line.containsKey("problem"))
                .map(line -> String.valueOf(line.get("name")))
                .hasSameElementsAs(refused.lines()
                        .map(line -> line.substring(0, line.indexOf(' ')))
                        .toList());
    }
}
