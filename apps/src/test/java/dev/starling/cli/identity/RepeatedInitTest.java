package dev.starling.cli.identity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.address.SeedAddressConverter;
import dev.starling.cli.profile.SharedKey;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.internal.host.Addresses;
import dev.starling.internal.host.bootstrap.ServiceDirectory;
import dev.starling.node.profile.TomlFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.SplittableRandom;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Repeating {@code init} loses no working setting. Nothing listens on the ports of these seeds. */
@NullMarked
@Timeout(60)
class RepeatedInitTest {
    private static final String KNOWN = """
            bootstrap = ["127.0.0.1:1", "127.0.0.1:2"]
            relay-url = "ws://127.0.0.1:5000/v1"
            turn = "ann:secret@127.0.0.1:3478"
            private = true
            """;

    private final Path home;
    private final Path config;

    RepeatedInitTest(@TempDir Path home) throws IOException {
        this.home = home;
        config = Files.writeString(home.resolve("config.toml"), KNOWN);
    }

    private Cli.Result run(String... arguments) {
        return new Cli().variable("STARLING_HOME", home.toString()).call(arguments);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "it has no POSIX permissions")
    void a_known_seed_that_is_down_keeps_its_settings_and_its_password_becomes_private() throws IOException {
        Cli.Result result = run("init", "/ip4/127.0.0.1/tcp/1", "--json", "--timeout", "100ms");
        assertThat(result.exitCode()).isZero();
        assertThat(result.out()).contains("\"verified\":false");
        assertThat(config).hasContent(KNOWN);
        assertThat(Files.getPosixFilePermissions(config)).isEqualTo(PosixFilePermissions.fromString("rw-------"));
    }

    @Test
    void the_working_settings_survive_two_mistyped_seeds() {
        assertThat(run("init", "127.0.0.1:3", "--timeout", "100ms").err()).contains("config.toml.1.bak");
        run("init", "127.0.0.1:4", "--timeout", "100ms");
        assertThat(home.resolve("config.toml.1.bak")).hasContent(KNOWN);
    }

    @Test
    void a_turn_user_stays_if_its_seed_reports_none_but_does_not_move_to_another_seed() {
        SeedSettings settings = new SeedSettings(TomlFile.read(config));
        settings.useServices(Multiaddr.parse("/ip4/127.0.0.1/tcp/1"), ServiceDirectory.ASSUMED);
        assertThat(settings.hasPassword()).isTrue();
        settings.useServices(Multiaddr.parse("/ip4/127.0.0.2/tcp/1"), ServiceDirectory.ASSUMED);
        assertThat(settings.hasPassword()).isFalse();
    }

    @Test
    void removing_a_contact_also_withdraws_its_peer_id_from_the_allow_lists() throws IOException {
        String id = "12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA";
        run("init");
        run("contacts", "add", "ann", id);
        assertThat(run("expose", "22", "--name", "ssh", "--allow", id, "--save").exitCode())
                .isZero();
        Files.writeString(
                home.resolve("config.toml"),
                "\n[expose.web]\ntarget = \"80\"\nallow = \"" + id + "\"\n",
                StandardOpenOption.APPEND);
        assertThat(run("contacts", "remove", "ann").exitCode()).isZero();
        assertThat(home.resolve("config.toml")).content().doesNotContain(id);
    }

    @Test
    void a_lost_key_is_refused_until_the_user_asks_for_a_new_identity() throws IOException {
        run("init");
        Files.delete(home.resolve("identity.key"));
        for (String command : List.of("init", "id", "host")) {
            assertThat(run(command).err()).as(command).contains("is lost", "starling init --new-identity");
        }
        assertThat(home.resolve("identity.key")).doesNotExist();
        assertThat(run("init", "--new-identity").out()).contains("created the identity");
        assertThat(run("init", "--new-identity").exitCode()).isEqualTo(1);
    }

    @ParameterizedTest
    @CsvSource({"contacts.toml", "up.applied", "bootstrap.d/peers", "running.d/identity.lock"})
    void the_content_of_a_released_profile_shows_that_its_key_is_lost(String file) throws IOException {
        Files.createDirectories(home.resolve(file).resolve("..").normalize());
        Files.createFile(home.resolve(file));
        for (String command : List.of("init", "id")) {
            assertThat(run(command).err()).as(command).contains("is lost", "starling init --new-identity");
        }
        assertThat(run("init", "--new-identity").out()).contains("created the identity");
    }

    @Test
    void a_contact_that_is_added_before_init_does_not_suggest_a_lost_key() {
        assertThat(run(
                                "contacts",
                                "add",
                                "ann",
                                Identity.generate(new SplittableRandom(1))
                                        .peerId()
                                        .toString())
                        .exitCode())
                .isZero();
        assertThat(run("init").out()).contains("created the identity");
    }

    @Test
    void an_empty_key_is_replaced_but_a_damaged_one_is_not() throws IOException {
        Path key = Files.createFile(home.resolve("identity.key"));
        assertThat(run("init").out()).contains("created the identity");
        Files.writeString(key, "damaged");
        assertThat(run("init").exitCode()).isEqualTo(1);
        assertThat(key).hasContent("damaged");
    }

    @ParameterizedTest
    @CsvSource({
        "192.0.2.7, 192.0.2.7:9001",
        "seed.example, seed.example:9001",
        "2001:db8::7, [2001:db8::7]:9001",
        "[::1], [::1]:9001",
        "::1, [::1]:9001",
        "192.0.2.7:443, 192.0.2.7:443"
    })
    void the_port_of_a_seed_is_9001_by_default(String given, String meant) {
        assertThat(new SeedAddressConverter().convert(given)).isEqualTo(Addresses.parseLibp2p(meant));
    }

    @Test
    void servers_at_other_hosts_stay_and_only_a_replaced_value_needs_a_backup() throws IOException {
        Files.writeString(config, """
                bootstrap = ["[::1]:1"]
                relay-url = "wss://mail.example/v1"
                ice = ["stun:[::1]:3478", "turn:ann:secret@turn.example:3478"]
                turn = "ann:secret@turn.example:3478"
                """);
        SeedSettings earlier = new SeedSettings(TomlFile.read(config));
        SeedSettings settings = new SeedSettings(TomlFile.read(config));
        Multiaddr seed = Multiaddr.parse("/ip6/::1/tcp/1");
        assertThat(settings.useServices(seed, new ServiceDirectory(4000, 4001, 3478, "u", "p")))
                .containsExactly(SharedKey.RELAY_URL, SharedKey.TURN);
        assertThat(settings.includes(earlier)).isTrue();

        settings.useServices(seed, new ServiceDirectory(4000, 4001, 5000, "u", "p"));
        assertThat(settings.values(SharedKey.ICE))
                .containsExactly("stun:[::1]:5000", "turn:[::1]:5000", "turn:ann:secret@turn.example:3478");
        assertThat(settings.includes(earlier)).isFalse();
    }
}
