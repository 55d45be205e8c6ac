package dev.starling.cli.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.Cli;
import dev.starling.cli.Cli.Result;
import dev.starling.cli.Cli.Running;
import dev.starling.cli.Json;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Two who know nothing but a seed: {@code seed --relay}, {@code host --bootstrap} and {@code ping ID --bootstrap}. */
@Timeout(60)
@Tag("system")
class MeetingByIdTest {
    private static Running seed;
    private static Running host;
    private static String relay;
    private static String peerId;

    @BeforeAll
    static void a_host_is_reached_by_way_of_a_seed_that_relays() throws Exception {
        seed = new Cli()
                .start("seed", "--ephemeral", "--listen", "127.0.0.1:0", "--relay", "--relay-rate", "8MiB", "--json");
        Map<String, Object> seeded = Json.object(seed.firstLine());
        relay = (String) ((List<?>) seeded.get("relay")).getFirst();
        assertThat(relay).matches("/ip4/127\\.0\\.0\\.1/tcp/[0-9]+/p2p/.*");
        host = new Cli().start("host", "--bootstrap", relay, "--echo", "--json");
        peerId = (String) Json.object(host.firstLine()).get("peerId");
        host.until("p2p-circuit");
    }

    @AfterAll
    static void both_end_by_ctrl_c() throws Exception {
        Result hosted = host.stop();
        assertThat(hosted.exitCode()).as(hosted.err()).isEqualTo(130);
        Result seeded = seed.stop();
        assertThat(seeded.exitCode()).as(seeded.err()).isEqualTo(130);
    }

    @Test
    void a_seed_relays_over_quic_unless_that_is_turned_off() throws Exception {
        List<?> addresses = (List<?>) Json.object(seed.firstLine()).get("relay");
        String quic = (String) addresses.getLast();
        assertThat(quic).contains("/quic-v1/");
        Result result = Cli.run("ping", peerId, "--bootstrap", quic, "-n", "1");
        assertThat(result.exitCode()).as(result.err()).isZero();

        Running other = new Cli()
                .start("seed", "--ephemeral", "--listen", "127.0.0.1:0", "--relay", "--relay-quic", "off", "--json");
        assertThat(other.firstLine()).contains("/tcp/").doesNotContain("quic");
        other.stop();
    }

    @Test
    void a_peer_id_is_enough_to_ping_and_the_way_is_told() {
        Result result = Cli.run("ping", peerId, "--bootstrap", relay, "-n", "2", "--interval", "10ms", "--json");
        assertThat(result.exitCode()).as(result.err()).isZero();
        Map<String, Object> summary = Json.object(result.lines().getLast());
        assertThat(summary)
                .containsEntry("peerId", peerId)
                .containsEntry("received", 2L)
                .containsEntry("path", "relayed")
                .containsEntry("method", "relayed")
                .containsEntry("directMs", null);
        assertThat((double) summary.get("relayedMs")).isPositive();
    }

    @Test
    void it_is_enough_for_streams_and_identify_too() {
        assertThat(new Cli()
                        .reads("hello")
                        .call("call", "/p2p/" + peerId, "/echo/1.0.0", "--bootstrap", relay)
                        .out())
                .isEqualTo("hello");
        assertThat(Cli.run("identify", peerId, "--bootstrap", relay, "--json").out())
                .contains(peerId);
    }

    @Test
    void whoever_gives_an_id_alone_is_told_what_is_missing() {
        Result result = Cli.run("ping", peerId);
        assertThat(result.exitCode()).isEqualTo(2);
        assertThat(result.err()).contains("--bootstrap");
        assertThat(Cli.run("ping", "12D3KooWnonsense").err())
                .contains("neither an address nor a peer id", "it has 16 characters instead of 52");
    }

    @Test
    void an_id_that_nobody_knows_fails_within_moments_and_says_so() {
        Result result = Cli.run(
                "ping",
                "12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq",
                "--bootstrap",
                relay,
                "--json",
                "--timeout",
                "4s");
        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("no-reservation");
    }
}
