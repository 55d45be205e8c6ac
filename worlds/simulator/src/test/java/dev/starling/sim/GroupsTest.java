package dev.starling.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.PeerOptions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Who is in which group, and what reaches whom: a group is its name and its secret (docs/protocol/srp.md §12). */
class GroupsTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final String SECRET = "one secret for all";

    private final SimulatedWorld world = SimulatedWorld.seeded(11);
    private final List<Peer> seeds = new ArrayList<>();

    @BeforeEach
    void openSeeds() {
        seeds.add(world.peer(options -> options.srpBootstrapNode(true).listen("0.0.0.0:9001")));
        seeds.add(world.peer(options -> options.srpBootstrapNode(true).listen("0.0.0.0:9002")));
    }

    @AfterEach
    void close() {
        world.close();
    }

    private void known(PeerOptions options) {
        seeds.forEach(seed -> options.bootstrap(seed.srpEndpoint().toString()));
    }

    private static List<String> heard(PeerGroup cluster) {
        List<String> texts = new ArrayList<>();
        cluster.subscribe(message -> texts.add(message.text()));
        return texts;
    }

    /** Whether a group knows exactly these members within a time. */
    private boolean knows(PeerGroup group, Duration within, Peer... members) {
        List<Bytes> wanted = Stream.of(members).map(Peer::srpId).sorted().toList();
        for (Duration at = Duration.ZERO; at.compareTo(within) < 0; at = at.plusSeconds(1)) {
            if (group.peers().equals(wanted)) {
                return true;
            }
            world.run(Duration.ofSeconds(1));
        }
        return false;
    }

    @Test
    void two_names_with_one_secret_are_two_groups_of_one_peer() {
        Peer peer = world.peer(this::known);
        PeerGroup kitchen = peer.joinGroup("kitchen", SECRET);
        PeerGroup garage = peer.joinGroup("garage", SECRET);
        assertThat(kitchen).isNotSameAs(garage).isSameAs(peer.joinGroup("kitchen", SECRET));
        Peer cook = world.peer(this::known);
        List<String> inKitchen = heard(cook.joinGroup("kitchen", SECRET));
        List<String> inGarage = heard(cook.joinGroup("garage", SECRET));
        world.run(Duration.ofSeconds(10));
        kitchen.publish("soup");
        garage.publish("tyres");
        world.run(Duration.ofSeconds(20));
        assertThat(inKitchen).containsExactly("soup");
        assertThat(inGarage).containsExactly("tyres");
        garage.leave();
        kitchen.publish("salad");
        cook.joinGroup("kitchen", SECRET).publish("bread");
        List<String> own = heard(kitchen);
        world.run(Duration.ofSeconds(20));
        assertThat(inKitchen).containsExactly("soup", "salad");
        assertThat(own).contains("bread");
    }

    @Test
    void what_is_said_in_one_group_stays_there_though_another_has_the_same_secret() {
        Peer cook = world.peer(this::known);
        Peer mechanic = world.peer(this::known);
        PeerGroup kitchen = cook.joinGroup("kitchen", SECRET);
        PeerGroup garage = mechanic.joinGroup("garage", SECRET);
        List<String> inGarage = heard(garage);
        garage.onUnicast(message -> inGarage.add("directly: " + message.text()));
        garage.onQuery(question -> {
            inGarage.add("asked: " + question.json().text());
            return Optional.empty();
        });
        world.run(Duration.ofSeconds(40));
        assertThat(kitchen.peers()).isEmpty();
        assertThat(garage.peers()).isEmpty();
        kitchen.publish("dinner is ready");
        kitchen.sendUnicast(
                mechanic.srpId(), "message", "for you alone".getBytes(java.nio.charset.StandardCharsets.UTF_8));
        kitchen.query("{\"hungry\":true}", answer -> {});
        world.run(MINUTE);
        assertThat(inGarage).isEmpty();
        // Joined later, the cached message comes after all, and to the right name.
        List<String> late = heard(mechanic.joinGroup("kitchen", SECRET));
        world.run(Duration.ofSeconds(20));
        assertThat(late).containsExactly("dinner is ready");
        assertThat(inGarage).isEmpty();
        assertThat(kitchen.peers()).containsExactly(mechanic.srpId());
    }

    @Test
    void a_peer_that_has_left_is_no_member_any_more() {
        Peer one = world.peer(this::known);
        Peer two = world.peer(this::known);
        PeerGroup group = one.joinGroup("g", "secret");
        two.joinGroup("g", "secret");
        two.joinGroup("another", "secret");
        assertThat(knows(group, MINUTE, two)).isTrue();
        two.joinGroup("g", "secret").leave();
        assertThat(knows(group, Duration.ofSeconds(20))).isTrue();
        world.run(Duration.ofMinutes(5));
        assertThat(group.peers()).isEmpty();
        two.joinGroup("g", "secret");
        assertThat(knows(group, Duration.ofSeconds(20), two)).isTrue();
    }

    /** Members of many groups at once are members of each, whatever the order in which they came. */
    @Test
    void members_of_many_groups_are_known_in_each() {
        Peer one = world.peer(this::known);
        Peer two = world.peer(this::known);
        List<PeerGroup> groups = new ArrayList<>();
        for (int i = 0; i < 20; i++) {
            groups.add(one.joinGroup("group " + i, "secret"));
            two.joinGroup("group " + (19 - i), "secret");
        }
        world.run(Duration.ofSeconds(40));
        assertThat(groups).allMatch(group -> group.peers().equals(List.of(two.srpId())));
    }

    @ParameterizedTest
    @ValueSource(ints = {53, 80, 123, 443, 500})
    void a_peer_on_a_port_below_1024_takes_part(int port) {
        Peer low = world.nextNat(NatKind.OPEN).peer(options -> known(options.listen("0.0.0.0:" + port)));
        Peer other = world.nextNat(NatKind.PRC).peer(this::known);
        List<String> texts = heard(low.joinGroup("g", "secret"));
        PeerGroup group = other.joinGroup("g", "secret");
        assertThat(low.natDetection().await(Duration.ofSeconds(10))).isPresent();
        world.run(Duration.ofSeconds(10));
        group.publish("hello");
        assertThat(world.runUntil(() -> texts.contains("hello"), MINUTE)).isTrue();
        assertThat(low.srpEndpoint().port()).isEqualTo(port);
    }

    /** Two members without a common seed, and sixty peers of another application between them. */
    @Test
    @Tag("slow")
    void members_of_a_small_group_find_each_other_in_a_large_network() {
        for (int i = 2; i < 8; i++) {
            int port = 9001 + i;
            seeds.add(world.peer(options -> options.srpBootstrapNode(true).listen("0.0.0.0:" + port)));
        }
        for (int i = 0; i < 60; i++) {
            between(i % 8, (i + 1 + i % 7) % 8).joinGroup("big", "secret");
            world.run(Duration.ofMillis(100));
        }
        world.run(Duration.ofSeconds(30));
        Peer one = between(0, 1);
        Peer two = between(6, 7);
        PeerGroup small = one.joinGroup("small", "secret");
        two.joinGroup("small", "secret");
        assertThat(knows(small, MINUTE, two)).isTrue();
    }

    private Peer between(int seed, int another) {
        return world.peer(
                options -> options.bootstrap(seeds.get(seed).srpEndpoint().toString())
                        .bootstrap(seeds.get(another).srpEndpoint().toString()));
    }
}
