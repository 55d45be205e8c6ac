package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.RendezvousLimits;
import dev.starling.core.Bytes;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtOptions;
import dev.starling.encoding.Multihash;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerOptions;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.sim.StoppedPeer;
import dev.starling.topics.Gossip;
import dev.starling.topics.RendezvousPoint;
import dev.starling.topics.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;

/** Overlays merge within two minutes after a partition, also if each part has more members than a mesh or a bucket holds. */
@Tag("large")
class OverlayMergeTest {
    private static final Duration MERGE = ofMinutes(2);
    private static final String TCP = "/ip4/0.0.0.0/tcp/4001";

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final List<Peer> members = new ArrayList<>();
    private final List<Topic> topics = new ArrayList<>();
    private final Map<String, Integer> receivers = new HashMap<>();

    @AfterEach
    void close(TestInfo test) {
        Baseline.closeBusyIfSlow(world, test);
    }

    private void join(int count, Supplier<Peer> open) {
        for (int i = 0; i < count; i++) {
            members.add(open.get());
            topics.add(Gossip.on(members.getLast()).topic("news"));
            topics.getLast().subscribe(message -> receivers.merge(message.text(), 1, Integer::sum));
            world.run(ofSeconds(1));
        }
    }

    private Peer open(NatKind nat, Consumer<PeerOptions> options) {
        return world.nextNat(nat).peer(options.andThen(all -> all.srp(false)));
    }

    /** Each member publishes, which also makes it notice the connections that a partition has cut. */
    private List<Integer> receiversOfEachMember() {
        List<String> texts = new ArrayList<>();
        for (Topic topic : topics) {
            texts.add(texts.size() + " at " + world.elapsed());
            topic.publish(texts.getLast());
        }
        world.run(ofSeconds(10));
        return texts.stream().map(text -> receivers.getOrDefault(text, 0)).toList();
    }

    private void assertConnected() {
        assertThat(receiversOfEachMember()).containsOnly(members.size() - 1);
    }

    private void split(List<List<Peer>> parts, Duration duration) {
        world.run(ofSeconds(30));
        assertConnected();
        world.partition(parts);
        assertThat(receiversOfEachMember()).doesNotContain(members.size() - 1);
        world.run(duration);
    }

    private void assertMerges() {
        world.heal();
        world.run(MERGE.minusSeconds(10));
        assertConnected();
    }

    @Test
    void halves_behind_nats_merge_when_one_of_them_reaches_the_seed_again() {
        Seed seed = Seed.start(world);
        join(16, () -> open(NatKind.PRC, options -> options.bootstrap(seed.address())));

        split(List.of(members.subList(0, 8)), ofMinutes(3));

        assertMerges();
    }

    @Test
    @Tag("slow")
    void three_parts_of_public_members_merge_after_the_seed_has_restarted_during_their_partition() {
        Seed seed = Seed.start(world);
        join(24, () -> open(NatKind.OPEN, options -> options.bootstrap(seed.address())));

        split(List.of(members.subList(0, 8), members.subList(8, 16), members.subList(16, 24)), ofMinutes(20));
        world.restart(world.crash(seed.peer()));

        assertMerges();
    }

    @Test
    void parts_merge_that_have_never_lost_their_rendezvous_point() {
        Peer point = open(NatKind.OPEN, options -> options.listen(TCP).protocol(new RendezvousPoint()));
        join(
                16,
                () -> open(
                        NatKind.OPEN,
                        options -> options.listen(TCP)
                                .bootstrap(point.addresses().getFirst().toString())));
        world.run(ofSeconds(30));
        Duration outage = ofMinutes(45);
        for (Peer one : members.subList(0, 8)) {
            for (Peer other : members.subList(8, 16)) {
                world.host(one).blockTo(world.host(other), outage);
                world.host(other).blockTo(world.host(one), outage);
            }
        }
        assertThat(receiversOfEachMember()).containsOnly(7);

        world.run(outage.minusSeconds(10));

        assertMerges();
    }

    @Test
    void members_of_one_lan_find_each_other_without_a_seed_and_again_after_an_outage() {
        Consumer<PeerOptions> local = options -> options.srp(false).listen(TCP).mdns(true);
        join(1, () -> open(NatKind.PRC, local));
        join(8, () -> world.nextInSameLan(members.getFirst()).peer(local));
        world.run(ofSeconds(10));
        assertConnected();

        world.host(members.getLast()).disconnect(ofMinutes(90));
        assertThat(receiversOfEachMember()).contains(0);
        world.run(ofMinutes(90).minusSeconds(10));

        assertMerges();
    }

    @Test
    void a_newcomer_finds_members_with_enough_connections_after_their_seed_was_down_for_a_long_time() {
        Seed seed = Seed.start(world);
        Supplier<Peer> member = () -> open(
                NatKind.OPEN,
                options -> options.bootstrap(seed.address()).protocol(new RendezvousPoint(RendezvousLimits.DEFAULT)));
        join(8, member);
        StoppedPeer absent = world.leave(seed.peer());
        world.run(ofMinutes(20));
        world.restart(absent);
        world.run(ofSeconds(45));

        join(1, member);

        assertThat(topics.getLast().awaitPeers(1, ofSeconds(10))).isTrue();
    }

    private List<Dht> openDht(int servers) {
        DhtOptions server = DhtOptions.publicIpfs().mode(DhtOptions.Mode.SERVER);
        Peer first = open(NatKind.OPEN, options -> options.listen(TCP));
        Dht.on(first, server);
        List<Dht> nodes = new ArrayList<>();
        join(servers, () -> {
            Peer peer = open(
                    NatKind.OPEN,
                    options -> options.listen(TCP)
                            .bootstrap(first.addresses().getFirst().toString()));
            nodes.add(Dht.on(peer, server));
            Gossip.on(peer).discovery(nodes.getLast().topicDiscovery());
            return peer;
        });
        return nodes;
    }

    private void assertDhtMerges(int servers) {
        List<Dht> nodes = openDht(servers);
        split(List.of(members.subList(0, servers / 2)), ofMinutes(40));
        Multihash content = Multihash.sha2_256(Bytes.utf8("0123456789abcdef0123456789abcdef"));
        nodes.getFirst().startProviding(content).await(ofMinutes(2));

        assertMerges();

        for (Dht node : nodes.subList(servers / 2, servers)) {
            assertThat(node.findProviders(content).await(ofSeconds(20))).hasSize(1);
        }
    }

    @Test
    @Tag("slow")
    void halves_merge_that_know_only_a_dht() {
        assertDhtMerges(16);
    }

    @Test
    @Tag("slow")
    void halves_of_a_dht_merge_that_have_more_nodes_than_a_bucket() {
        assertDhtMerges(50);
    }
}
