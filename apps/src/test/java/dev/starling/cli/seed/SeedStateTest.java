package dev.starling.cli.seed;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Json;
import dev.starling.node.profile.UserFolders;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A seed without {@code --state} stores its state in the profile. */
@Tag("system")
class SeedStateTest {
    @TempDir
    private Path home;

    private Cli cli() {
        return new Cli().variable("STARLING_HOME", home.toString());
    }

    private Cli.Running seed(String address) {
        return cli().start("seed", "--listen", address, "--json");
    }

    private static String field(Cli.Running seed, String name) {
        return String.valueOf(Json.object(seed.firstLine()).get(name));
    }

    private String freeAddress() throws InterruptedException {
        Cli.Running seed = cli().start("seed", "--listen", "127.0.0.1:0", "--ephemeral", "--json");
        String port = field(seed, "port");
        seed.stop();
        assertThat(home.resolve("seeds.d")).doesNotExist();
        return "127.0.0.1:" + port;
    }

    @Test
    void a_restarted_seed_has_its_peer_id_and_the_message_that_it_has_confirmed() throws InterruptedException {
        String address = freeAddress();
        Cli.Running first = seed(address);
        String id = field(first, "peerId");
        Cli.Result published = cli().call("publish", "--cluster", "birds", "--bootstrap", address, "hello");
        first.stop();
        assertThat(published.exitCode()).as(published.err()).isZero();

        // An identity that the profile gets later does not replace the seed's.
        cli().call("init", address, "--timeout", "100ms");
        Cli.Running second = seed(address);
        String idAfterRestart = field(second, "peerId");
        Cli.Result read = cli().call(
                        "subscribe", "--cluster", "birds", "--bootstrap", address, "--count", "1", "--timeout", "20s");
        second.stop();
        assertThat(idAfterRestart).isEqualTo(id);
        assertThat(read.out()).contains("hello");
    }

    @Test
    void a_second_seed_on_the_same_port_is_told_how_to_get_a_folder_of_its_own() throws InterruptedException {
        String address = freeAddress();
        Cli.Running first = seed(address);
        first.firstLine();
        Cli.Result second = cli().call("seed", "--listen", address);
        first.stop();
        assertThat(second.exitCode()).isOne();
        assertThat(second.err()).contains("is in use", "--state DIR");
    }

    @Test
    void the_bootstrap_flag_of_a_group_replaces_the_configured_seed() {
        cli().call("init", "127.0.0.1:1", "--timeout", "100ms");
        Cli.Result result = cli().call("subscribe", "--group", "a", "--bootstrap", "127.0.0.1:2", "--timeout", "100ms");
        assertThat(result.err()).contains("127.0.0.1:2: no answer").doesNotContain("127.0.0.1:1");
    }

    @Test
    void seeds_on_free_ports_have_a_folder_each() throws InterruptedException {
        Cli.Running first = seed("127.0.0.1:0");
        String id = field(first, "peerId");
        Cli.Running second = seed("127.0.0.1:0");
        String other = field(second, "peerId");
        second.stop();
        first.stop();
        assertThat(other).isNotEqualTo(id);
        assertThat(home.resolve("seeds.d/any-1")).isDirectory();
    }

    @Test
    void a_seed_that_has_nowhere_to_store_its_state_does_not_start() {
        Cli.Result result = Cli.run("seed", "--listen", "127.0.0.1:0");
        assertThat(result.exitCode()).isOne();
        assertThat(result.err()).contains("--state DIR", "--ephemeral");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_seed_whose_key_is_elsewhere_does_not_start_under_another_peer_id(boolean hadKeyOption) throws Exception {
        String address = freeAddress();
        cli().call("init", address, "--timeout", "100ms");
        Path profileKey = new UserFolders(home, home).identityFile();
        Cli.Running first = hadKeyOption
                ? cli().start("seed", "--listen", address, "--json", "--key", profileKey.toString())
                : seed(address);
        String id = field(first, "peerId");
        first.stop();
        if (!hadKeyOption) {
            Files.delete(profileKey);
            cli().call("init", address, "--new-identity", "--timeout", "100ms");
        }

        Path record = home.resolve("seeds.d/" + address.substring(address.indexOf(':') + 1) + "/external-peer-id");
        Cli.Result refused = seed(address).end();
        assertThat(refused.exitCode()).isOne();
        assertThat(refused.err()).contains(Files.readString(record).strip(), "--key", "external-peer-id");

        Files.delete(record);
        Cli.Running renewed = seed(address);
        assertThat(field(renewed, "peerId")).isNotEqualTo(id);
        renewed.stop();
    }
}
