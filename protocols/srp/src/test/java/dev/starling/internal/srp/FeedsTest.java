package dev.starling.internal.srp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.srp.sketch.SyncNote;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Among Starling peers each chooses three who pass packets on to it (§9). */
@Tag("large")
class FeedsTest {
    private static final long SECOND = 1000 * Lan.MS;

    private final Lan lan = Lan.of(1, 0, SrpConfig.DEFAULT);
    private int published;

    @BeforeEach
    void comeOneAfterAnother() {
        for (int i = 0; i < 30; i++) {
            lan.join(SrpConfig.DEFAULT);
            lan.run(SECOND);
        }
        lan.run(10 * SECOND);
    }

    private List<Lan.Node> peers() {
        return lan.nodes.stream().skip(2).filter(node -> !node.dead).toList();
    }

    /** Returns before anybody has compared caches. */
    private String publish(Lan.Node by) {
        lan.nodes.forEach(node -> node.sent.clear());
        String text = "message " + published++;
        by.command(new SrpCommand.Publish(1, Lan.KEYS, null, Bytes.utf8(text), null, 0, false));
        lan.run(300 * Lan.MS);
        return text;
    }

    private List<Lan.Node> sendersTo(Lan.Node to) {
        return peers().stream()
                .filter(node -> Puppet.sent(node, SrpType.PUBLISH).stream()
                        .anyMatch(sent -> sent.to().equals(to.main)))
                .toList();
    }

    @Test
    void feeders_alone_reach_everybody_from_the_oldest_peer_and_the_newest_for_three_datagrams_each() {
        lan.nodes.get(0).dead = true;
        lan.nodes.get(1).dead = true;
        for (Lan.Node by : List.of(peers().getFirst(), peers().getLast())) {
            String text = publish(by);
            assertThat(peers()).allMatch(node -> node == by || node.delivered().contains(text));
            assertThat(peers().stream()
                            .mapToInt(node -> Puppet.sent(node, SrpType.PUBLISH).size())
                            .sum())
                    .isLessThanOrEqualTo(3 * lan.nodes.size() + 8);
        }
    }

    @Test
    void feeders_that_die_are_replaced_long_before_heartbeats_would_tell() {
        Lan.Node by = peers().getFirst();
        publish(by);
        Lan.Node reader = peers().stream()
                .filter(node -> sendersTo(node).size() == 3 && !sendersTo(node).contains(by))
                .findFirst()
                .orElseThrow();
        sendersTo(reader).stream().limit(2).forEach(node -> node.dead = true);
        lan.run(2 * SECOND);
        publish(by);
        assertThat(sendersTo(reader)).hasSize(1);
        lan.run(4 * SECOND);
        publish(by);
        assertThat(sendersTo(reader)).hasSizeGreaterThanOrEqualTo(2);
    }

    @Test
    void a_forged_note_ends_no_feed() {
        Lan.Node by = peers().getFirst();
        byte[] forged = SrpCodec.encode(SrpPacket.of(SrpType.SYNC)
                .usr3(SyncNote.MARK)
                .message(new SyncNote.FeedRequest(false).encode(1))
                .build());
        for (Lan.Node node : lan.nodes) {
            for (Endpoint source :
                    node.machine.links().stream().map(SrpMachine.Link::endpoint).toList()) {
                lan.arrive(source, node.main, forged);
            }
        }
        String text = publish(by);
        assertThat(peers()).allMatch(node -> node == by || node.delivered().contains(text));
        assertThat(by.count("rejected.unsolicited")).isGreaterThanOrEqualTo(by.machine.linkCount());
    }

    @Test
    void a_packet_leaves_before_it_is_opened() {
        Lan.Node node = peers().getLast();
        Puppet reference = new Puppet(lan, 1);
        reference.starling = false;
        reference.meet(node);
        node.sent.clear();
        lan.arrive(reference.at, node.main, SrpCodec.encode(Puppet.publish("soon", SrpPacket.UNSET)));
        assertThat(node.machine.cachePackets()).isEqualTo(1);
        assertThat(node.delivered()).isEmpty();
        node.command(new SrpCommand.Stop());
        assertThat(node.delivered()).containsExactly("soon");
    }

    @Test
    void a_peer_that_is_back_at_its_address_before_anybody_has_missed_it_catches_up_and_is_fed() {
        Lan.Node before = peers().getLast();
        publish(peers().getFirst());
        List<SrpPacket> kept = before.all(SrpEvent.Stored.class).stream()
                .map(SrpEvent.Stored::packet)
                .toList();
        SrpState state = new SrpState(before.machine.state().peers(), kept, 0);
        before.dead = true;
        String missed = publish(peers().getFirst());
        lan.run(4 * SECOND);
        Lan.Node after = lan.restart(before);
        after.command(new SrpCommand.Restore(state));
        after.command(new SrpCommand.Join(Lan.KEYS));
        lan.run(3 * SECOND);
        assertThat(after.delivered()).containsExactly(missed);
        assertThat(after.count("rejected.unsolicited")).isZero();
        publish(peers().getFirst());
        assertThat(sendersTo(after)).hasSizeGreaterThanOrEqualTo(3);
    }

    @Test
    void two_sites_that_reach_only_the_seeds_and_themselves_hear_each_other_at_once() {
        Lan sites = Lan.of(2, 12, SrpConfig.DEFAULT);
        sites.weather = (from, to) -> {
            int one = from.ip().ipv4() & 0xff;
            int other = to.ip().ipv4() & 0xff;
            return one <= 2 || other <= 2 || one % 2 == other % 2 ? List.of(20 * Lan.MS) : List.of();
        };
        sites.run(60 * SECOND);
        sites.nodes.get(2).command(new SrpCommand.Publish(1, Lan.KEYS, null, Bytes.utf8("over"), null, 0, false));
        sites.run(200 * Lan.MS);
        assertThat(sites.nodes.stream().skip(3))
                .allMatch(node -> node.delivered().contains("over"));
    }

    @Test
    void once_a_feeder_has_vanished_the_others_are_missed_without_a_packet() {
        Lan.Node by = peers().getFirst();
        publish(by);
        Lan.Node reader = peers().stream()
                .filter(node -> sendersTo(node).size() == 3 && !sendersTo(node).contains(by))
                .findFirst()
                .orElseThrow();
        sendersTo(reader).getFirst().dead = true;
        lan.run(2 * SECOND);
        publish(by);
        lan.run(3 * SECOND);
        publish(by);
        List<Lan.Node> feeders = sendersTo(reader);
        lan.run(SECOND);
        feeders.forEach(node -> node.dead = node != by);
        lan.run(7 * SECOND);
        publish(by);
        assertThat(sendersTo(reader)).hasSizeGreaterThanOrEqualTo(2);
    }

    private static long idleDatagramsOfAMinute(Lan small) {
        small.run(180 * SECOND);
        small.nodes.getLast().sent.clear();
        small.run(60 * SECOND);
        return small.nodes.getLast().sent.size();
    }

    @Test
    void a_neighbour_that_never_agrees_does_not_keep_an_idle_peer_busy() {
        Lan small = Lan.of(1, 4, SrpConfig.DEFAULT);
        Lan.Node mute = small.nodes.get(2);
        small.filter = send -> mute.sent.isEmpty()
                || mute.sent.getLast() != send
                || !(SrpCodec.decode(send.data()) instanceof SrpCodec.Decoded.Ok ok
                        && ok.packet().type() == SrpType.SYNC);
        assertThat(idleDatagramsOfAMinute(small)).isLessThan(2 * 60);
    }

    @Test
    void feeders_far_away_have_time_to_agree() {
        Lan small = Lan.of(1, 4, SrpConfig.DEFAULT);
        small.latencyNs = 800 * Lan.MS;
        assertThat(idleDatagramsOfAMinute(small)).isLessThan(2 * 60);
    }
}
