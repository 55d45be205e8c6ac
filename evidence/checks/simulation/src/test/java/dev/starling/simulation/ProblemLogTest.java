package dev.starling.simulation;

import static java.time.Duration.ofHours;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowableOfType;

import dev.starling.documents.Documents;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.spi.LogRedirection;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.topics.Gossip;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A lasting problem has one warning with its cause, and one line when it ends. */
@Tag("large")
class ProblemLogTest {
    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Seed seed = Seed.start(world);
    private final List<String> lines = new ArrayList<>();

    @AfterEach
    void close() {
        Baseline.close(world);
    }

    private Peer observed(Consumer<PeerOptions> options) {
        return world.nextNat(NatKind.PRC).peer(options.andThen(logTo(lines)));
    }

    private static Consumer<PeerOptions> logTo(List<String> lines) {
        return options -> options.protocol(new LogRedirection((level, line) -> lines.add(level + " " + line)));
    }

    private Peer member() {
        return world.peer(options -> options.bootstrap(seed.address()));
    }

    private static void joinAll(Peer peer) {
        peer.joinGroup("birds", "nest");
        Gossip.on(peer).topic("news");
        Documents.on(peer).open("notes", "secret");
    }

    /** Requires that the new lines are exactly those that match the patterns, in any order. */
    private void assertLogged(String... patterns) {
        assertThat(lines).hasSize(patterns.length);
        for (String pattern : patterns) {
            assertThat(lines).anyMatch(line -> line.matches(pattern), pattern);
        }
        lines.clear();
    }

    @Test
    void a_healthy_peer_logs_nothing_also_through_a_short_outage_and_when_it_closes() {
        Peer peer = observed(options -> options.bootstrap(seed.address()));
        joinAll(peer);
        joinAll(member());
        world.sleep(ofMinutes(5));
        world.host(seed.peer()).disconnect(ofSeconds(2));
        world.sleep(ofMinutes(5));
        peer.close();
        world.sleep(ofMinutes(5));
        assertLogged();
    }

    @Test
    void a_seed_that_goes_down_and_its_reservation_are_each_logged_once_and_again_when_they_return() {
        assertThat(observed(options -> options.bootstrap(seed.address())).awaitReachable(ofSeconds(10)))
                .isTrue();
        var crashed = world.crash(seed.peer());
        world.sleep(ofHours(1));
        assertLogged(
                "WARNING no bootstrap peer is connected \\(.+\\): check that one is running.*",
                "WARNING the reservation at the relay \\S+ was lost \\(.+\\); no other reservation is held.*");
        world.restart(crashed);
        world.sleep(ofMinutes(10));
        assertLogged(
                "INFO the bootstrap peer \\S+ is reachable again", "INFO the relay \\S+ has granted a reservation");
    }

    @Test
    void one_unreachable_seed_of_two_is_named() {
        observed(options -> options.bootstrap(seed.address()).bootstrap("/ip4/203.0.113.9/tcp/4001"));
        world.sleep(ofHours(1));
        assertLogged("WARNING the bootstrap peer /ip4/203.0.113.9/tcp/4001 is not connected \\(.+");
    }

    @Test
    void a_seed_whose_name_does_not_resolve_is_logged_with_that_cause() {
        observed(options -> options.bootstrap("/dns4/seed.example.org/tcp/4001"));
        world.sleep(ofHours(1));
        assertLogged("WARNING no bootstrap peer is connected \\(.*seed.example.org.*DNS settings.*");
    }

    @Test
    void a_group_a_topic_and_a_document_are_logged_while_they_have_no_peers() {
        joinAll(observed(options -> options.bootstrap(seed.address())));
        for (int round = 0; round < 2; round++) {
            world.sleep(ofMinutes(20));
            assertLogged(
                    "WARNING the group \\w{8} has no peers, because no other member was found.*",
                    "WARNING the topic \"news\" has no peers, because no other member was found.*",
                    "WARNING the document \"notes\" has no peers, because no other member was found.*");
            Peer member = member();
            joinAll(member);
            world.sleep(ofMinutes(5));
            assertLogged(
                    "INFO the group \\w{8} has peers now",
                    "INFO the topic \"news\" has peers now", "INFO the document \"notes\" has peers now");
            member.close();
        }
    }

    @Test
    void the_cause_names_what_the_configuration_lacks() {
        Peer plain = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
        Peer peer = observed(
                options -> options.bootstrap(plain.addresses().getFirst().toString()));
        peer.joinGroup("birds", "nest");
        Gossip.on(peer).topic("news");
        Gossip.on(peer).topic("quiet", options -> options.warnIfAlone(false));
        Gossip.on(peer).topic("left").close();
        world.sleep(ofMinutes(5));
        assertLogged(
                "WARNING the group .*, because this peer has no bootstrap peer for groups.*",
                "WARNING the topic \"news\" .*, because no connected peer has joined it or is a rendezvous point.*");
    }

    @Test
    void a_silent_seed_is_logged_for_groups_too() {
        observed(options -> options.bootstrap("/ip4/203.0.113.9/udp/9001")).joinGroup("birds", "nest");
        world.sleep(ofMinutes(20));
        assertLogged(
                "WARNING no bootstrap peer for groups responds at \\[203.0.113.9:9001].*",
                "WARNING the group .*, because no bootstrap peer responds");
    }

    @Test
    void a_member_that_keeps_coming_and_going_causes_only_a_few_lines() {
        Peer peer = observed(options -> options.bootstrap(seed.address()));
        Gossip.on(peer).topic("news");
        Gossip other = Gossip.on(member());
        for (int round = 0; round < 100; round++) {
            world.sleep(ofSeconds(40));
            var topic = other.topic("news");
            world.sleep(ofSeconds(50));
            topic.close();
        }
        assertThat(lines).hasSizeBetween(3, 9).last().asString().startsWith("WARNING");
    }

    @Test
    void short_failures_add_up_to_one_warning() {
        Peer peer = observed(options -> options.bootstrap(seed.address()));
        Gossip.on(peer).topic("news");
        Gossip other = Gossip.on(member());
        for (int round = 0; round < 20; round++) {
            var topic = other.topic("news");
            world.sleep(ofSeconds(5));
            topic.close();
            world.sleep(ofSeconds(20));
        }
        assertLogged("WARNING the topic \"news\" has no peers.*");
    }

    @Test
    void a_wrong_peer_id_has_a_subcode_and_is_the_cause_of_the_warning() {
        Multiaddr right = seed.peer().addresses().getFirst();
        Multiaddr wrong = right.withoutPeerId()
                .orElseThrow()
                .withPeerId(world.newIdentity().peerId());
        Peer caller = world.peer(options -> {});
        for (int attempt = 0; attempt < 2; attempt++) {
            PeerException failure =
                    catchThrowableOfType(PeerException.class, () -> caller.connect(wrong, ofSeconds(10)));
            assertThat(failure.code()).isEqualTo(PeerException.Code.UNREACHABLE);
            assertThat(failure.subcode()).contains(PeerException.WRONG_PEER);
        }
        Multiaddr silent = Multiaddr.parse("/ip4/203.0.113.9/tcp/4001");
        assertThat(catchThrowableOfType(PeerException.class, () -> caller.connect(silent, ofSeconds(10)))
                        .subcode())
                .contains("behind-nat");

        observed(options -> options.bootstrap(wrong.toString()));
        world.sleep(ofHours(1));
        assertLogged("WARNING no bootstrap peer is connected: the peer id in .* does not match.*");
    }

    @SimulationTest(
            seeds = 2,
            regressions = {
                "106517971,clock-skew:seed@0=-5000,clock-skew:ann@0=25300",
                "20270109008,address-change:bob@4719,packet-delay:bob@4719+8138=1400"
            })
    void every_warning_is_followed_by_one_recovery_after_the_faults(Simulation simulation) {
        List<List<String>> logs = new ArrayList<>();
        for (String name : List.of("ann", "bob")) {
            List<String> log = new ArrayList<>();
            logs.add(log);
            simulation.node(name, node -> {
                log.clear();
                joinAll(node.openPeer(logTo(log)));
            });
        }
        simulation.runWithFaults(ofMinutes(3));
        simulation.eventually("all problems have ended", ofMinutes(20), () -> {
            for (List<String> log : logs) {
                // A move to another connection is a single event, which has no recovery.
                log.removeIf(line -> line.startsWith("WARNING the streams with "));
                // So is the refusal of a surplus connection, when both sides redial on a slow path.
                log.removeIf(line -> line.contains("the limit is 8 connections with one peer"));
                assertThat(log.stream()
                                        .filter(line -> line.startsWith("WARNING"))
                                        .count()
                                * 2)
                        .as("twice the warnings in %s", log)
                        .isEqualTo(log.size());
            }
        });
        simulation.sometimes("a problem is logged", logs.stream().anyMatch(log -> !log.isEmpty()));
        Baseline.check(simulation);
    }
}
