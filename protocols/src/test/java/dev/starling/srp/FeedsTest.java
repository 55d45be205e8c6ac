package dev.starling.srp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.srp.sketch.Note;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Among Starling peers each chooses three who pass packets on to it (§9). */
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
        return lan.nodes.stream()
                .filter(node -> Puppet.sent(node, SrpType.PUBLISH).stream()
                        .anyMatch(sent -> sent.to().equals(to.main)))
                .toList();
    }

    @Test
    void forwarding_alone_reaches_everybody_from_the_oldest_peer_and_the_newest_for_three_datagrams_each() {
        for (Lan.Node by : List.of(peers().getFirst(), peers().getLast())) {
            String text = publish(by);
            assertThat(peers()).allMatch(node -> node == by || node.delivered().contains(text));
            assertThat(lan.nodes.stream()
                            .mapToInt(node -> Puppet.sent(node, SrpType.PUBLISH).size())
                            .sum())
                    .isLessThanOrEqualTo(3 * lan.nodes.size() + 8);
        }
    }

    @Test
    void seeds_feed_nobody_who_has_others() {
        publish(peers().getFirst());
        assertThat(Stream.of(lan.nodes.get(0), lan.nodes.get(1))
                        .flatMap(seed -> Puppet.sent(seed, SrpType.PUBLISH).stream())
                        .map(Puppet.Sent::to))
                .isSubsetOf(lan.nodes.get(0).main, lan.nodes.get(1).main);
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
                .usr3(Note.MARK)
                .message(new Note.Feed(false).encode(1))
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
}
