package dev.starling.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.PeerStatus;
import dev.starling.peer.Publication;
import dev.starling.peer.PublishOptions;
import dev.starling.peer.Subscription;
import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

@Tag("large")
class GroupSimulationTest {
    private static final GroupKeys KEYS = GroupKeys.reference("club", "secret");
    private static final List<GroupKeys> OTHER_KEYS = IntStream.range(0, 130)
            .mapToObj(i -> GroupKeys.reference("other " + i, "secret"))
            .toList();
    /** The default lifetime of a message, less the duration of a run. */
    private static final Duration LIFETIME = Duration.ofHours(12).minusMinutes(6);

    /** The messages that each member has received in any of its starts. */
    private final Map<String, Set<String>> received = new TreeMap<>();

    /** The idle groups of each member in its latest start. */
    private final Map<String, List<PeerGroup>> others = new TreeMap<>();

    private final Map<String, String> authors = new TreeMap<>();
    /** The time of each publication by its author's wall clock. */
    private final Map<String, Instant> times = new TreeMap<>();

    /** The correct time at the start of the run. */
    private Instant epoch = Instant.EPOCH;

    private int published;
    private boolean stopped;

    @SimulationTest(
            seeds = 2,
            regressions = {
                "320,outage:ben@1+520,packet-delay:ben@2059+255=1300,slow-dns:cat@22569+21645=9000,"
                        + "packet-delay:cat@42567+6774=100",
                "227639638,crash:cat@46911+800:ann:disk:4,crash:ann@48492+1600:ann:task:1,disk-error:cat@54329+100=1:cat:receive:1,"
                        + "crash:cat@56435+100:ben:task:4,disk-error:cat@57243+100=21"
            })
    void every_stored_message_reaches_every_member_within_five_minutes_after_the_faults(Simulation simulation) {
        GroupKeys keys = simulation.seed() % 2 == 0 ? KEYS : KEYS.strict();
        epoch = simulation.world().clock().instant().minus(simulation.now());
        for (String name : List.of("ann", "ben", "cat")) {
            received.put(name, new TreeSet<>());
            simulation.node(
                    name,
                    node -> run(simulation, node, Operations.openWithState(node).joinGroup(keys)));
        }
        simulation.runWithFaults(ofMinutes(1));
        simulation.eventually(
                "all messages have arrived",
                ofMinutes(5),
                () -> received.forEach((member, texts) -> assertThat(authors.keySet().stream()
                                .filter(text -> !texts.contains(text)
                                        && !authors.get(text).equals(member)))
                        .as("missing at %s", member)
                        .isEmpty()));
        Baseline.checkGroups(simulation);
    }

    /** Messages expire during both periods. The longer one also outlasts many renewals of each membership. */
    @SimulationTest(
            seeds = 2,
            regressions = {
                "20270108089,slow-tasks:member1@5109+8224=681,partition:member2+seed/member1@31239+8000",
                "20270109043,crash:member3@9739+100,clock-jump:member1@31613+100=483000",
                "20270109087,crash:member3@29979+100,clock-jump:seed+member3@31906+6000=-645000"
            })
    void members_that_come_and_go_hear_each_other_again_and_all_caches_expire(Simulation simulation) {
        Variety variety = new Variety(simulation);
        GroupKeys keys = variety.chooses("strict") ? KEYS.strict() : KEYS;
        Duration ttl = variety.oneOf("lifetime", List.of(ofSeconds(10), ofSeconds(25)));
        int fanout = variety.between("fanout", 1, 3);
        // The larger sizes exceed the members that a group seeks, the degree of a peer, a round of JOINs and a Bloom
        // filter.
        int membersMax = variety.oneOf("most members", List.of(4, 4, 4, 7, 19));
        int otherGroups = variety.oneOf("other groups", List.of(0, 4, OTHER_KEYS.size()));
        List<Node> members = variety.nodes("member", membersMax - 2, membersMax, node -> {
            Peer peer = node.openPeer(
                    options -> options.srp(srp -> srp.relay(srp.relay().fanout(fanout))));
            others.put(
                    node.name(),
                    OTHER_KEYS.stream().limit(otherGroups).map(peer::joinGroup).toList());
            while (!stopped) {
                visit(simulation, node, peer.joinGroup(keys), ttl);
            }
        });
        members.forEach(member -> received.put(member.name(), new TreeSet<>()));
        simulation.runWithFaults(ofSeconds(40), ofMinutes(membersMax > 4 ? 2 : 15));
        simulation.eventually(
                "each member hears the others",
                ofMinutes(5),
                () -> received.forEach((member, texts) ->
                        assertThat(texts).as("the new messages at %s", member).hasSize(members.size() - 1)));
        simulation.eventually("each of the other groups has a member", ofMinutes(2), () -> {
            simulation.world().run(ofSeconds(2));
            others.forEach((member, groups) -> assertThat(groups)
                    .as("the other groups of %s", member)
                    .allMatch(group -> !group.peers().isEmpty()));
        });
        stopped = true;
        // The nodes are still connected, so they could keep a message alive by passing it back and forth.
        simulation.eventually("all messages have expired", ttl.plusMinutes(2), () -> {
            simulation.world().run(ofSeconds(5));
            for (Node node : simulation.nodes()) {
                PeerStatus status = node.peer().orElseThrow().status();
                assertThat(status.cachePackets())
                        .as("the cached packets of %s", node)
                        .isZero();
                assertThat(status.cacheBytes())
                        .as("the cached bytes of %s", node)
                        .isZero();
            }
        });
        Baseline.checkGroups(simulation);
    }

    /** Publishes short-lived messages, and may leave the group during the faults. */
    private void visit(Simulation simulation, Node node, PeerGroup group, Duration ttl) {
        Subscription messages = group.subscribe(message -> {
            if (message.text().startsWith("healed")) {
                received.get(node.name())
                        .add(message.text().substring(0, message.text().indexOf(':')));
            }
        });
        // A strict group cannot tell a replay from a short-lived message that a clock jump makes seem expired.
        messages.onFailure(lost -> {
            if (lost.code() != PeerException.Code.TIMEOUT
                    || !group.keys().isStrict()
                    || !simulation.injectedFaults().contains(FaultKind.CLOCK_JUMP)) {
                throw lost;
            }
        });
        while (!stopped) {
            String text = (simulation.isHealed() ? "healed " : "") + node + ": " + published++
                    + " ".repeat(node.random().nextInt(4) == 0 ? 2_000 : 0);
            group.publish(PublishOptions.DEFAULT.ttl(ttl), text.getBytes(UTF_8));
            new Operations(simulation, node).pause(ofSeconds(10));
            if (!simulation.isHealed() && node.random().nextInt(4) == 0) {
                node.log("leaves the group");
                group.leave();
                new Operations(simulation, node).pause(ofSeconds(3));
                return;
            }
        }
    }

    private void run(Simulation simulation, Node node, PeerGroup group) {
        // A peer that restarts cannot tell a corrected clock from a long downtime, in which its stored messages expire.
        Instant expired = simulation.world().clock().instant().minus(LIFETIME);
        authors.entrySet()
                .removeIf(message -> message.getValue().equals(node.name())
                        && times.get(message.getKey()).isBefore(expired));
        Set<String> sinceStart = new HashSet<>();
        group.subscribe(message -> {
            String text = message.text().strip();
            assertThat(sinceStart.add(text))
                    .withFailMessage("%s got %s twice", node, text)
                    .isTrue();
            assertThat(message.verified()).isEqualTo(group.keys().isStrict());
            received.get(node.name()).add(text);
            simulation.sometimes("a message arrives after a restart", node.starts() > 1);
        });
        Operations operations = new Operations(simulation, node);
        while (!simulation.isHealed()) {
            String text = node + " " + published++;
            times.put(text, simulation.world().clock().instant());
            // Some messages need several packets.
            Publication publication =
                    group.publish(text + " ".repeat(node.random().nextInt(4) == 0 ? 2_000 : 0));
            if (operations
                    .attempt("publish", ofSeconds(10), publication.stored()::await)
                    .flatMap(id -> id)
                    .isPresent()) {
                node.log("published " + text);
                // A strict group cannot tell a message that had expired when it was written from a replay.
                boolean backdated = group.keys().isStrict() && times.get(text).isBefore(epoch.minus(LIFETIME));
                simulation.sometimes("a message has expired when it is written", backdated);
                if (!backdated) {
                    authors.put(text, node.name());
                }
            }
            operations.pause(ofSeconds(20));
        }
    }
}
