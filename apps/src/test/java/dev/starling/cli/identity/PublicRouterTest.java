package dev.starling.cli.identity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The delegated router in a profile. Only profiles with a router on loopback are used for fetching. */
@NullMarked
class PublicRouterTest {
    private static final String SETTING = "delegated-router = [\"https://delegated-ipfs.dev\"]";
    private static final String CID = "bafkreifzjut3te2nhyekklss27nh3k72ysco7y32koao5eei66wof36n5e";
    private static final String NOBODY = "/ip4/127.0.0.1/tcp/1";

    private final Path home;
    private final Path config;

    PublicRouterTest(@TempDir Path home) {
        this.home = home;
        config = home.resolve("config.toml");
    }

    private Cli.Result run(String... arguments) {
        return new Cli().variable("STARLING_HOME", home.toString()).call(arguments);
    }

    @Test
    void a_new_profile_gets_the_router_and_is_told_who_sees_the_requests_and_how_to_decline() {
        assertThat(run("init").err()).contains("Its operator", "the CIDs that you fetch", "init --no-delegated-router");
        assertThat(config).content().contains(SETTING);
        assertThat(run("init", "--json").out()).contains("\"delegatedRouters\":[\"https://delegated-ipfs.dev\"]");
        assertThat(run("init", "--no-delegated-router").err()).contains("is no longer used");
        assertThat(config).content().contains("bootstrap.libp2p.io").doesNotContain("delegated");
    }

    @Test
    void an_existing_profile_without_the_router_is_not_changed() throws IOException {
        run("init", "--no-delegated-router");
        String before = Files.readString(config);
        assertThat(before).doesNotContain("delegated");
        assertThat(run("init").err()).doesNotContain("delegated-ipfs.dev");
        assertThat(config).content().isEqualTo(before);
    }

    @Test
    void a_move_to_a_seed_leaves_the_public_router() {
        run("init");
        run("init", NOBODY, "--timeout", "100ms");
        assertThat(config).content().doesNotContain("delegated");
    }

    @Test
    void the_configured_router_is_asked_unless_the_command_names_another_network() throws IOException {
        Files.writeString(config, "delegated-router = [\"http://127.0.0.1:1\"]\n");
        assertThat(run("ipfs", "ls", CID, "--timeout", "1s").err())
                .contains("did not arrive in time")
                .doesNotContain("no DHT or router", "--delegated-router");
        assertThat(run("ipfs", "ls", CID, "--no-dht").err()).contains("specify where to fetch from");
        assertThat(run("ipfs", "ls", CID, "--timeout", "300ms", "--private", "--bootstrap", NOBODY)
                        .err())
                .contains("try --delegated-router https://delegated-ipfs.dev");
    }
}
