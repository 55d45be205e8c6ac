package dev.starling.internal.srp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.srp.body.PingBuilder;
import dev.starling.internal.srp.group.GroupId;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.peers.PeerTable;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** An indexed peer is there for a whole network; what it cannot keep, it hands on (docs/protocol/srp.md §7). */
class SeedsTest {
    private static final long SECOND = 1000 * Lan.MS;

    /** As many known peers as said, 64 times that for an indexed peer. */
    private static SrpConfig small(int peers) {
        return small(peers, 1);
    }

    /** @param slower by so many times it sends less, and has less room for what waits */
    private static SrpConfig small(int peers, int slower) {
        SrpConfig.Limits normal = SrpConfig.DEFAULT.limits();
        return SrpConfig.DEFAULT.limits(normal.peers(peers)
                .sendQueue(normal.sendQueue() / slower)
                .sendPerSecond(normal.sendPerSecond() / slower));
    }

    private static Set<Bytes> linked(Lan.Node node) {
        Set<Bytes> ids = new LinkedHashSet<>();
        node.machine.links().forEach(link -> ids.add(link.peerId()));
        return ids;
    }

    @Test
    void a_seed_keeps_more_than_the_256_peers_of_an_ordinary_one() {
        Lan lan = new Lan(1);
        Lan.Node seed = lan.seedNode();
        List<Attacker> peers = new ArrayList<>();
        for (int i = 0; i < 1000; i++) {
            peers.add(new Attacker(lan, seed, Endpoint.parse("20." + i / 250 + "." + i % 250 + ".1:9000")));
        }
        peers.forEach(Attacker::answering);
        for (Attacker peer : peers) {
            peer.send(Attacker.ping(
                    peer.id, body -> body.natType(31).isConnection(true).pingId("0123456789ab")));
            lan.run(Lan.MS);
        }
        lan.run(60 * SECOND);
        assertThat(seed.machine.links()).hasSize(1000);
        assertThat(seed.machine.linkCount()).isEqualTo(1000);
    }

    @Test
    void a_full_seed_takes_a_newcomer_and_introduces_the_longest_known_to_others() {
        Lan lan = new Lan(2);
        Lan.Node seed = lan.seedNode(small(1));
        List<Puppet> puppets = Puppet.around(lan, seed, 1, 64);
        assertThat(linked(seed)).hasSize(64);
        Puppet newcomer = new Puppet(lan, 100).meet(seed);
        lan.run(SECOND);
        Puppet oldest = puppets.getFirst();
        assertThat(linked(seed)).hasSize(64).contains(newcomer.id).doesNotContain(oldest.id);
        assertThat(oldest.got(SrpType.INTRO)).hasSize(SrpConfig.DEFAULT.relay().introsPerJoin());
        assertThat(seed.all(SrpEvent.Disconnected.class))
                .extracting(SrpEvent.Disconnected::peerId)
                .containsExactly(oldest.id);
        // It still counts the seed as connected, and is taken in again with its next sign of life.
        oldest.say(
                seed,
                oldest.control(
                        SrpType.PING, new PingBuilder(oldest.id).natType(31).build()));
        lan.run(SECOND);
        assertThat(linked(seed)).hasSize(64).contains(oldest.id);
    }

    @Test
    void an_ordinary_peer_without_room_keeps_those_it_has_and_introduces_the_newcomer_to_them() {
        Lan lan = Lan.of(3, 1, small(12));
        lan.run(15 * SECOND);
        Lan.Node node = lan.nodes.get(2);
        int before = linked(node).size();
        List<Puppet> puppets = Puppet.around(lan, node, 1, 12 - before);
        Attacker newcomer = new Attacker(lan, node, "20.1.1.1:9000");
        newcomer.answering();
        node.sent.clear();
        newcomer.send(Attacker.ping(
                newcomer.id, body -> body.natType(31).isConnection(true).pingId("0123456789ab")));
        lan.run(SECOND);
        assertThat(linked(node))
                .hasSize(12)
                .containsAll(puppets.stream().map(p -> p.id).toList());
        assertThat(Puppet.sent(node, SrpType.INTRO))
                .extracting(Puppet.Sent::to)
                .contains(newcomer.endpoint)
                .hasSize(2 * SrpConfig.DEFAULT.relay().introsPerJoin());
    }

    @Test
    void a_full_seed_lets_a_network_with_more_than_its_share_make_room() {
        Lan lan = new Lan(4);
        Lan.Node seed = lan.seedNode(small(1));
        List<Puppet> puppets = Puppet.around(lan, seed, 1, 32);
        for (int i = 0; i < 60; i++) {
            new Attacker(lan, seed, Endpoint.parse("7.7.7." + (1 + i) + ":4000")).prove();
        }
        assertThat(linked(seed))
                .hasSize(64)
                .containsAll(puppets.stream().map(p -> p.id).toList());
        List<Puppet> more = Puppet.around(lan, seed, 100, 10);
        assertThat(linked(seed))
                .hasSize(64)
                .containsAll(puppets.stream().map(p -> p.id).toList())
                .containsAll(more.stream().map(p -> p.id).toList());
    }

    @Test
    void a_peer_that_comes_back_under_another_name_takes_the_place_of_the_one_before() {
        PeerTable table = new PeerTable(10);
        Endpoint at = Endpoint.parse("20.1.1.1:9000");
        KnownPeer before = Objects.requireNonNull(table.add(Attacker.name("before"), at));
        table.state(before, KnownPeer.State.DIRECT);
        KnownPeer after = Objects.requireNonNull(table.add(Attacker.name("after"), at));
        assertThat(table.at(at)).isSameAs(before);
        table.state(after, KnownPeer.State.DIRECT);
        assertThat(table.at(at)).isSameAs(after);
        table.remove(before);
        assertThat(table.at(at)).isSameAs(after);
        assertThat(table.connected()).isEqualTo(1);
    }

    /** Whatever comes and goes, the counts are those of the peers that are there. */
    @Test
    void counts_and_members_follow_the_peers() {
        PeerTable table = new PeerTable(50);
        SplittableRandom random = new SplittableRandom(7);
        GroupId group = JoinedGroups.idOf(Lan.KEYS);
        for (int i = 0; i < 5000; i++) {
            Endpoint at = Endpoint.parse("20.1." + random.nextInt(4) + "." + random.nextInt(20) + ":9000");
            KnownPeer peer = table.add(Attacker.name("peer " + random.nextInt(60)), at);
            if (peer == null) {
                continue;
            }
            switch (random.nextInt(6)) {
                case 0 -> table.remove(peer);
                case 1 -> table.indexed(peer, random.nextBoolean());
                case 2 -> table.seenIn(peer, group, i);
                case 3 -> table.removeFromGroup(peer, group);
                case 4 -> table.move(peer, at, SrpMachine.MAIN);
                default -> table.state(peer, KnownPeer.State.values()[random.nextInt(3)]);
            }
            assertThat(table.connected()).isEqualTo(table.count(KnownPeer::connected));
            assertThat(table.neighbours()).isEqualTo(table.count(each -> each.direct() && !each.indexed));
            assertThat(table.countIn(group)).isEqualTo(table.count(each -> each.isIn(group)));
            assertThat(table.inNetworkOf(at.ip()))
                    .isEqualTo(table.count(each -> each.direct()
                            && each.endpoint.ip().prefix().equals(at.ip().prefix())));
            List<KnownPeer> drawn = table.draw(3, random, each -> !each.indexed);
            assertThat(drawn).doesNotHaveDuplicates().hasSize(Math.min(3, table.neighbours()));
        }
    }

    /** For these seeds 13 newcomers a second are what 1,700 are for usual ones. */
    @Test
    @Tag("slow")
    void seeds_to_which_a_crowd_comes_make_fewer_introductions_and_leave_nobody_out() {
        Lan lan = new Lan(5);
        List<Lan.Node> seeds = List.of(lan.seedNode(small(1, 128)), lan.seedNode(small(1, 128)));
        SrpState kept = new SrpState(List.of(), List.of(Puppet.opaque("kept")), 0);
        seeds.forEach(seed -> seed.command(new SrpCommand.Restore(kept)));
        for (int i = 0; i < 130; i++) {
            Lan.Node newcomer = lan.join(SrpConfig.DEFAULT);
            lan.at(
                    lan.nowNs() + SECOND,
                    () -> assertThat(newcomer.machine.cachePackets()).isEqualTo(1));
            lan.run(SECOND / 13);
        }
        lan.run(5 * SECOND);
        assertThat(seeds).allMatch(seed -> seed.count("rejected.rate") > 0 && seed.count("rejected.queue-full") == 0);
        assertThat(lan.nodes).allMatch(node -> node.machine.links().stream().anyMatch(link -> !link.indexed()));
    }
}
