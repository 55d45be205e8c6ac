package dev.starling.cli.identity;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The identities of {@code seed} and {@code compute} after {@code init}. */
@NullMarked
@Tag("system")
@Timeout(120)
class LastingIdentityTest {
    private final Path home;
    private final String profileId;

    LastingIdentityTest(@TempDir Path home) throws IOException {
        this.home = home;
        cli().call("init");
        Files.writeString(home.resolve("config.toml"), "# No bootstrap peers.\n");
        profileId = String.valueOf(Json.object(cli().call("id", "--json").out()).get("peerId"));
    }

    private Cli cli() {
        return new Cli().variable("STARLING_HOME", home.toString());
    }

    private Cli.Running seed() {
        return cli().start("seed", "--listen", "127.0.0.1:0", "--relay", "--json");
    }

    private static String idOf(Cli.Running seed) {
        return String.valueOf(Json.object(seed.firstLine()).get("peerId"));
    }

    @Test
    void a_seed_keeps_an_identity_of_its_own_across_restarts_and_a_second_seed_has_another()
            throws InterruptedException {
        Cli.Running first = seed();
        String lasting = idOf(first);
        Cli.Running second = seed();
        String temporary = idOf(second);
        second.stop();
        assertThat(first.stop().out()).contains("/p2p/12D3Koo").doesNotContain(profileId);
        assertThat(temporary).isNotEqualTo(lasting);

        Cli.Running restarted = seed();
        String again = idOf(restarted);
        restarted.stop();
        assertThat(again).isEqualTo(lasting);
    }

    @Test
    void a_job_has_the_identity_of_the_profile_and_does_not_copy_its_key_to_the_results()
            throws IOException, InterruptedException {
        Path inputs = Files.writeString(home.resolve("numbers.jsonl"), "10\n");
        Path results = home.resolve("results");
        String[] arguments = {
            "compute",
            "../examples/compute/primes.wasm",
            "--inputs",
            inputs.toString(),
            "--out",
            results.toString(),
            "--cores",
            "0"
        };
        for (int run = 0; run < 2; run++) {
            Cli.Running job = cli().start(arguments);
            job.until("volunteers can join with");
            assertThat(job.stop().err()).contains("/p2p/" + profileId);
            assertThat(results.resolve(".starling-compute-peer")).content().matches("[0-9]+\n");
        }
    }
}
