package dev.starling.cli.seed;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.cli.Cli;
import dev.starling.cli.frame.CommandEnvironment;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.operations.LogFormat;
import dev.starling.cli.operations.LogLevel;
import dev.starling.cli.profile.Configuration;
import dev.starling.config.AllowList;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.node.profile.TomlFile;
import dev.starling.reach.Ticket;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

@NullMarked
@Timeout(60)
class SeedAllowListTest {
    private static final String ANN = "12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq";

    private final Path home;
    private final Map<String, String> environment;

    SeedAllowListTest(@TempDir Path home) {
        this.home = home;
        environment = Map.of("STARLING_HOME", home.toString());
    }

    private SeedCommand command() {
        OutputStream none = OutputStream.nullOutputStream();
        return new SeedCommand(new Shell(
                InputStream.nullInputStream(), none, none, environment, false, false, new CommandEnvironment()));
    }

    @Test
    void an_empty_list_is_an_error_instead_of_allowing_every_client() throws IOException {
        Files.writeString(home.resolve("config.toml"), "[seed]\nrelay-allow = []\n");
        Cli.Result result = new Cli().variables(environment).call("seed", "--listen", "127.0.0.1:0", "--relay");
        assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(result.err()).contains("--relay-allow has no entries", "config.toml, line 2");
    }

    @Test
    void a_reload_fails_if_the_file_with_the_lists_has_disappeared() {
        SeedCommand running = command();
        running.configured(
                new Configuration(Optional.of(home.resolve("config.toml")), List.of(), Map.of()), this::command);
        assertThatThrownBy(() -> running.reload(Map.of()))
                .isInstanceOf(CommandFailed.class)
                .hasMessage("the file no longer exists");
    }

    @Test
    void a_reload_cannot_raise_the_reservations_above_the_connection_limits() {
        Configuration file = new Configuration(Optional.of(home.resolve("config.toml")), List.of(), Map.of());
        SeedCommand next = CommandLine.populateCommand(command(), "--relay", "--relay-max-reservations", "10000");
        next.configured(file, this::command);
        SeedCommand running = command();
        running.configured(file, () -> next);
        assertThatThrownBy(() -> running.reload(Map.of()))
                .isInstanceOf(CommandFailed.class)
                .hasMessageContaining("above 4096 only by a restart");
    }

    @Test
    void the_relay_allows_a_peer_by_contact_name_ticket_or_multiaddr() throws IOException {
        Files.writeString(home.resolve("contacts.toml"), "ann = \"" + ANN + "\"\n");
        Ticket ann = Ticket.parse(ANN);
        for (String entry : List.of("ann", ann.toString(), "/ip4/192.0.2.7/tcp/1/p2p/" + ANN)) {
            AdmissionOptions options = CommandLine.populateCommand(new AdmissionOptions(), "--relay-allow", entry);
            ServiceSettings.Relay relay = options.relay(command(), true, 0).orElseThrow();
            assertThat(relay.policy().allowed().peers()).as(entry).containsExactly(ann.peerId());
        }
    }

    @Test
    void a_reload_fails_if_the_file_has_lost_its_table() throws IOException {
        Path file = Files.writeString(home.resolve("config.toml"), "[seed]\nrelay-allow = [\"192.0.2.7\"]\n");
        SeedCommand next = command();
        next.configured(new Configuration(Optional.of(file), List.of(), Map.of()), this::command);
        SeedCommand running = command();
        running.configured(
                new Configuration(Optional.of(file), TomlFile.read(file).settings(), Map.of()), () -> next);
        assertThatThrownBy(() -> running.reload(Map.of())).hasMessageContaining("no longer has a [seed] table");
    }

    @ParameterizedTest
    @CsvSource({"'', has no settings", ";;, has no settings", "[seed];turn-user = [], has no entries"})
    void a_seed_does_not_start_open_with_a_file_that_has_lost_its_settings(String lines, String message)
            throws IOException {
        Path file = Files.writeString(home.resolve("seed.toml"), lines.replace(';', '\n'));
        Cli.Result result = new Cli()
                .variables(environment)
                .call("seed", "--listen", "127.0.0.1:0", "--all", "--config", file.toString());
        assertThat(result.exitCode()).isEqualTo(ExitCode.USAGE);
        assertThat(result.err()).contains(message);
    }

    private ServiceSettings relayWith(String... options) {
        return new ServiceSettings(
                LogLevel.INFO,
                LogFormat.TEXT,
                CommandLine.populateCommand(new AdmissionOptions(), options)
                        .relay(CommandLine.populateCommand(command()), true, 0),
                Optional.empty(),
                Optional.empty(),
                Optional.empty());
    }

    @Test
    void a_reload_warns_once_about_a_service_that_becomes_open() {
        List<String> warnings = new ArrayList<>();
        LiveSettings live = new LiveSettings(relayWith(), environment, warnings::add);
        live.reload(relayWith("--relay-allow", ANN), _ -> {});
        assertThat(live.isRelayOpen()).isFalse();
        live.reload(relayWith(), _ -> {});
        live.reload(relayWith(), _ -> {});
        assertThat(warnings).singleElement().asString().contains("relay service is now open");
    }

    @Test
    void removing_the_last_allowed_contact_closes_the_relay_without_a_reload() throws IOException {
        Path contacts = Files.writeString(home.resolve("contacts.toml"), "ann = \"" + ANN + "\"\n");
        LiveSettings live = new LiveSettings(relayWith("--relay-allow", "ann"), environment, _ -> {});
        List<ServiceSettings> applied = new ArrayList<>();
        live.followContacts(applied::add);
        Files.writeString(contacts, "");
        live.followContacts(applied::add);
        assertThat(applied)
                .map(settings -> settings.relay().orElseThrow().policy().allowed())
                .map(list -> list.allows(PeerId.parse(ANN), Optional.empty()))
                .containsExactly(true, false);
    }

    @Test
    void a_removed_contact_admits_no_peer_and_does_not_block_a_reload() throws IOException {
        Configuration file = new Configuration(Optional.of(home.resolve("config.toml")), List.of(), Map.of());
        for (String contacts : List.of("", "ann = 'damaged'", "not TOML")) {
            Files.writeString(home.resolve("contacts.toml"), contacts);
            SeedCommand next = CommandLine.populateCommand(command(), "--relay", "--relay-allow", "ann");
            next.configured(file, this::command);
            SeedCommand running = command();
            running.configured(file, () -> next);
            ServiceSettings settings = running.reload(Map.of()).settings();
            assertThat(settings.relay().orElseThrow().policy().allowed()).isSameAs(AllowList.CLOSED);
            List<String> warnings = new ArrayList<>();
            new LiveSettings(settings, environment, warnings::add).followContacts(_ -> {});
            assertThat(warnings.getLast()).contains("in relay-allow admits no peer");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {
                "relay-allow = [] | false",
                "relay-allow = ['192.0.2.7', '198.51.100.1', '!'] | true",
                "relay-allow = ['192.0.2.0/29' | true",
                "relay-alow = ['192.0.2.7'] | false",
                "//relay-allow = ['192.0.2.7'] | false"
            })
    void an_invalid_table_keeps_only_the_clients_that_it_still_names(String line, boolean kept) throws IOException {
        Path file = Files.writeString(home.resolve("config.toml"), "[seed]\nrelay = true\nrelay-rate = 1\n" + line);
        List<ServiceSettings> applied = new ArrayList<>();
        new LiveSettings(relayWith("--relay-allow", "192.0.2.0/24"), environment, _ -> {})
                .narrow(NamedClients.read(CommandLine.populateCommand(command()), file), applied::add);
        AllowList allowed = applied.getLast().relay().orElseThrow().policy().allowed();
        assertThat(List.of("192.0.2.7", "192.0.2.8", "198.51.100.1"))
                .map(ip -> allowed.allows(IpAddress.parse(ip)))
                .containsExactly(kept, false, false);
    }

    @Test
    void a_change_of_the_contacts_does_not_undo_what_an_invalid_file_has_withdrawn() throws IOException {
        Files.writeString(home.resolve("contacts.toml"), "ann = \"" + ANN + "\"\n");
        LiveSettings live = new LiveSettings(relayWith("--relay-allow", "ann"), environment, _ -> {});
        live.narrow(Map.of("relay-allow", AllowList.CLOSED), _ -> {});
        List<ServiceSettings> applied = new ArrayList<>();
        live.followContacts(applied::add);
        assertThat(applied.getLast()
                        .relay()
                        .orElseThrow()
                        .policy()
                        .allowed()
                        .allows(PeerId.parse(ANN), Optional.empty()))
                .isFalse();
    }
}
