package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.CircuitLimit;
import dev.starling.config.RelayLimits;
import dev.starling.core.Bytes;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.Multihash;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.libp2p.KadPeer;
import dev.starling.reach.RelayService;
import dev.starling.sim.NatKind;
import java.time.Duration;
import java.util.function.Function;
import java.util.function.Supplier;

/** A lease outlasts the failure of any step of its renewal. The faults begin when the lease has been granted. */
final class RenewalStepsTest {
    private static final Duration LEASE = ofMinutes(1);
    private static final Multihash CONTENT = Multihash.sha2_256(Bytes.utf8("0123456789abcdef0123456789abcdef"));

    /** Runs a renewal with faults, and then waits until the first lease has expired. */
    private static void renew(Simulation simulation) {
        simulation.world().run(ofSeconds(10));
        simulation.runWithFaults(ofSeconds(45));
        simulation.world().run(LEASE.multipliedBy(2));
    }

    @EveryStep
    void a_relay_reservation_is_renewed(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        RelayLimits limits = RelayLimits.DEFAULT
                .reservationSeconds(LEASE.toSeconds())
                .reservations(1)
                .reservationsPerIp(1)
                .circuits(1)
                .circuitsPerPeer(1)
                .circuit(CircuitLimit.NONE);
        Node relay = scenario.node(
                "relay", node -> scenario.openAlone(node, options -> options.protocol(new RelayService(limits))));
        Node home = simulation.node(
                "home",
                NatKind.SYM,
                node -> scenario.openAlone(
                        node,
                        options -> options.bootstrap(scenario.address(relay).toString())));
        Node caller = scenario.node("caller", scenario::openAlone);
        renew(simulation);
        caller.peer()
                .orElseThrow()
                .connect(
                        Multiaddr.parse(scenario.address(relay) + "/p2p-circuit/p2p/" + home.peerId()),
                        Scenario.TIMEOUT)
                .ping(Scenario.TIMEOUT);
        Baseline.check(simulation);
    }

    @EveryStep
    void a_provider_record_is_renewed(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Supplier<DhtOptions> options =
                () -> DhtOptions.forProtocolPrefix("/test").config(DhtSimulationTest.withLifetime(LEASE, 1));
        Node server = scenario.node(
                "server", node -> Dht.on(scenario.openAlone(node), options.get().mode(DhtOptions.Mode.SERVER)));
        Function<Node, Dht> client = node -> Dht.on(
                scenario.openAlone(
                        node, peer -> peer.bootstrap(scenario.address(server).toString())),
                options.get().mode(DhtOptions.Mode.CLIENT));
        Node provider = scenario.node(
                "provider", node -> client.apply(node).startProviding(CONTENT).await(Scenario.TIMEOUT));
        renew(simulation);
        scenario.node(
                "reader",
                node -> scenario.complete(
                        "find",
                        () -> assertThat(client.apply(node)
                                        .findProviders(CONTENT)
                                        .await(Scenario.TIMEOUT))
                                .extracting(KadPeer::id)
                                .containsExactly(provider.peerId())));
        simulation.world().run(ofSeconds(5));
        assertThat(scenario.completed()).isNotEmpty();
        Baseline.check(simulation);
    }
}
