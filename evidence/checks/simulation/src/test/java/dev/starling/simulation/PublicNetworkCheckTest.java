package dev.starling.simulation;

import static dev.starling.internal.host.netcheck.StepResult.Status.FAILED;
import static dev.starling.internal.host.netcheck.StepResult.Status.OK;
import static dev.starling.internal.host.netcheck.StepResult.Status.SKIPPED;
import static dev.starling.internal.host.netcheck.StepResult.Status.WARNING;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.dht.DhtOptions;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.link.WebQuestion;
import dev.starling.internal.host.netcheck.PublicNetworkCheck;
import dev.starling.internal.host.netcheck.StepResult;
import dev.starling.internal.host.netcheck.StepResult.Step;
import dev.starling.junit.PublicIpfsNetwork;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The steps are DNS, bootstrap, DHT, reachability, relay and router. */
@Tag("large")
class PublicNetworkCheckTest {
    private final SimulatedWorld world = SimulatedWorld.seeded(1).fixedHandshakeKeys();
    private final PublicIpfsNetwork.Options options =
            PublicIpfsNetwork.options().nodes(80);
    private final List<StepResult> results = new ArrayList<>();
    private List<URI> routers = List.of(URI.create("https://router.example/"));
    private Function<WebQuestion, byte[]> http = request -> {
        assertThat(request.address().toString()).startsWith("https://router.example/routing/v1/providers/bafy");
        return "{\"Providers\":[]}".getBytes(UTF_8);
    };

    @AfterEach
    void close() {
        Baseline.close(world);
    }

    private SimulatedHost machine(NatKind nat) {
        PublicIpfsNetwork.on(world, options);
        return world.nextNat(nat).newHost("machine");
    }

    private List<StepResult.Status> check(SimulatedHost machine) {
        PublicNetworkCheck.Target target = new PublicNetworkCheck.Target(
                List.of(Multiaddr.parse(PublicIpfsNetwork.BOOTSTRAP)),
                DhtOptions.publicIpfs(),
                routers,
                Duration.ofSeconds(40),
                peer -> {});
        Pending<List<StepResult>> all = world.pending();
        machine.spawn(
                "check",
                () -> all.complete(new PublicNetworkCheck(world, target, results::add, () -> {})
                        .run((request, timeout) -> http.apply(request))));
        assertThat(all.await(Duration.ofMinutes(5))).contains(results);
        assertThat(results).extracting(StepResult::step).containsExactly(Step.values());
        return results.stream().map(StepResult::status).toList();
    }

    private String report(Step step) {
        return results.get(step.ordinal()).summary()
                + results.get(step.ordinal()).details();
    }

    @Test
    void a_home_passes_every_step_and_is_reached_through_a_relay() {
        assertThat(check(machine(NatKind.PRC))).as("%s", results).containsOnly(OK);
        assertThat(report(Step.BOOTSTRAP)).contains("4 of 4 over QUIC, 4 of 4 over TCP");
        assertThat(report(Step.REACHABILITY)).contains("behind a NAT");
        assertThat(report(Step.RELAY)).contains("/p2p-circuit");
    }

    @Test
    void a_public_machine_needs_no_relay_and_no_router_is_asked_unless_one_is_given() {
        routers = List.of();
        assertThat(check(machine(NatKind.OPEN))).as("%s", results).containsExactly(OK, OK, OK, OK, SKIPPED, SKIPPED);
        assertThat(report(Step.REACHABILITY)).contains("directly", "reachable at /ip4/");
    }

    @Test
    void blocked_udp_is_a_warning_that_names_quic() {
        assertThat(check(machine(NatKind.BLOCKED)))
                .as("%s", results)
                .startsWith(OK, WARNING, OK)
                .doesNotContain(FAILED);
        assertThat(report(Step.BOOTSTRAP)).contains("0 of 4 over QUIC, 4 of 4 over TCP", "may block QUIC");
    }

    @Test
    void a_clock_outside_the_certificates_of_the_nodes_does_not_fail_the_bootstrap_step() {
        SimulatedHost machine = machine(NatKind.PRC);
        machine.shiftClock(Duration.between(world.clock().instant(), Instant.parse("4100-01-01T00:00:00Z")));
        assertThat(check(machine).get(Step.BOOTSTRAP.ordinal())).isEqualTo(WARNING);
        assertThat(results.get(Step.BOOTSTRAP.ordinal()).summary())
                .contains("4 of 4 over TCP", "0 of 4 over QUIC", "check this machine's clock");
    }

    @Test
    void a_router_may_stream_its_records() {
        http = request -> "{\"Schema\":\"peer\"}\n".getBytes(UTF_8);
        assertThat(check(machine(NatKind.OPEN))).endsWith(OK);
    }

    @Test
    void silent_dns_fails_the_first_step_and_skips_those_that_need_a_connection() {
        SimulatedHost machine = machine(NatKind.PRC);
        machine.silenceDns(Duration.ofHours(1));
        assertThat(check(machine)).containsExactly(FAILED, FAILED, SKIPPED, SKIPPED, SKIPPED, OK);
        assertThat(report(Step.DNS)).contains("_dnsaddr.bootstrap.libp2p.io: no answer in time");
        assertThat(report(Step.BOOTSTRAP)).contains("104.131.131.82");
    }

    @Test
    void one_silent_name_full_relays_and_a_captive_portal_are_each_reported_at_their_step() {
        options.fullRelays(1);
        SimulatedHost machine = machine(NatKind.PRC);
        world.dns().dropQueries("node2.bootstrap.libp2p.io");
        http = request -> "<html>Please sign in".getBytes(UTF_8);
        assertThat(check(machine)).as("%s", results).containsExactly(WARNING, OK, OK, OK, FAILED, FAILED);
        assertThat(report(Step.RELAY)).contains("reservation-refused");
        assertThat(report(Step.ROUTER)).contains("captive portal");
    }

    @Test
    void one_failing_router_of_two_is_a_warning() {
        routers = List.of(routers.getFirst(), URI.create("https://user:secret@down.example"));
        Function<WebQuestion, byte[]> working = http;
        http = request -> {
            if (request.address().getHost().equals("down.example")) {
                throw new PeerException(PeerException.Code.UNREACHABLE, "connection refused");
            }
            return working.apply(request);
        };
        assertThat(check(machine(NatKind.OPEN))).endsWith(WARNING);
        assertThat(report(Step.ROUTER))
                .contains("1 of 2", "down.example: connection refused")
                .doesNotContain("secret");
    }
}
