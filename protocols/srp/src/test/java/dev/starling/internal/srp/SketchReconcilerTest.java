package dev.starling.internal.srp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.srp.sketch.SyncNote;
import dev.starling.internal.srp.summary.CacheSummary;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Starling peers compare caches by sketches (§18). */
class SketchReconcilerTest {
    private static final long SECOND = 1000 * Lan.MS;

    private final Lan lan = new Lan(1);

    private static void hold(Lan.Node node, String name, int count) {
        List<SrpPacket> packets =
                IntStream.range(0, count).mapToObj(i -> Puppet.opaque(name + i)).toList();
        node.command(new SrpCommand.Restore(new SrpState(List.of(), packets, 0)));
    }

    private void meet(int common, int onlyOne, int onlyOther) {
        Lan.Node one = lan.seedNode();
        Lan.Node other = lan.seedNode();
        hold(one, "common", common);
        hold(other, "common", common);
        hold(one, "one", onlyOne);
        hold(other, "other", onlyOther);
        one.command(new SrpCommand.AddBootstrap(other.main));
    }

    private Stream<SrpPacket> sent(SrpType type) {
        return lan.nodes.stream()
                .flatMap(node -> Puppet.sent(node, type).stream())
                .map(Puppet.Sent::packet);
    }

    @Test
    void equal_caches_cost_one_small_datagram_and_no_answer() {
        meet(500, 0, 0);
        lan.run(60 * SECOND);
        assertThat(sent(SrpType.SYNC).map(packet -> SyncNote.decode(packet.message())))
                .hasAtLeastOneElementOfType(SyncNote.Probe.class)
                .doesNotHaveAnyElementsOfTypes(SyncNote.Symbols.class, SyncNote.Want.class);
        assertThat(sent(SrpType.SYNC)).allMatch(packet -> packet.message().length() <= 40);
    }

    @Test
    void a_thousand_differences_among_six_thousand_are_settled_within_a_second_and_each_packet_is_sent_once() {
        meet(5500, 500, 500);
        lan.run(SECOND);
        assertThat(lan.nodes).allMatch(node -> node.machine.cachePackets() == 6500);
        assertThat(sent(SrpType.PUBLISH)).hasSize(1000);
    }

    @Test
    void symbols_that_are_lost_are_asked_for_again() {
        meet(1000, 200, 200);
        int[] seen = new int[1];
        Puppet.lose(
                lan,
                sent -> sent.packet().type() == SrpType.SYNC
                        && SyncNote.decode(sent.packet().message()) instanceof SyncNote.Symbols some
                        && some.from() == 0
                        && seen[0]++ < 2);
        lan.run(2 * SECOND);
        assertThat(seen[0]).isGreaterThan(2);
        assertThat(lan.nodes).allMatch(node -> node.machine.cachePackets() == 1400);
    }

    @Test
    void a_packet_that_is_lost_while_it_is_handed_over_comes_within_seconds() {
        meet(0, 0, 100);
        int[] seen = new int[1];
        Puppet.lose(lan, sent -> sent.packet().type() == SrpType.PUBLISH && ++seen[0] == 50);
        lan.run(5 * SECOND);
        assertThat(seen[0]).isEqualTo(101);
        assertThat(lan.nodes).allMatch(node -> node.machine.cachePackets() == 100);
    }

    @Test
    @Tag("large")
    void caches_with_nothing_in_common_become_equal_by_summaries() {
        meet(0, 6000, 6000);
        lan.run(60 * SECOND);
        assertThat(lan.nodes).allMatch(node -> node.machine.cachePackets() == 12_000);
    }

    @Test
    void a_difference_that_stays_is_looked_at_ever_more_rarely() {
        SrpConfig small = SrpConfig.DEFAULT.limits(SrpConfig.DEFAULT.limits().cacheBytes(200 * 512));
        Lan.Node one = lan.seedNode(small);
        Lan.Node other = lan.seedNode();
        hold(other, "other", 1000);
        one.command(new SrpCommand.AddBootstrap(other.main));
        lan.run(1200 * SECOND);
        lan.nodes.forEach(node -> node.sent.clear());
        lan.run(600 * SECOND);
        assertThat(sent(SrpType.SYNC).filter(packet -> SyncNote.decode(packet.message()) instanceof SyncNote.Probe))
                .hasSizeBetween(1, 10);
    }

    @Test
    void what_a_small_bucket_of_the_reference_lacks_is_found_without_asking() {
        List<Bytes> ids = Stream.of("a", "b", "c")
                .map(name -> Puppet.opaque(name).packetId())
                .sorted()
                .toList();
        Bytes outer = Bytes.wrap(
                Hashes.sha1(Bytes.utf8(ids.get(0).hex() + ids.get(2).hex()).backingArray()));
        assertThat(CacheSummary.missingFrom(ids, outer)).containsExactly(ids.get(1));
        assertThat(CacheSummary.missingFrom(ids.subList(0, 2), outer)).isNull();
    }

    private Lan.Node newcomerToNeighboursWith(Lan network, int packets) {
        network.nodes.forEach(node -> hold(node, "old", packets));
        network.run(20 * SECOND);
        return network.join(SrpConfig.DEFAULT);
    }

    @Test
    void a_newcomer_gets_what_it_lacks_from_one_neighbour_not_from_each() {
        Lan network = Lan.of(1, 12, SrpConfig.DEFAULT);
        Lan.Node newcomer = newcomerToNeighboursWith(network, 2000);
        network.run(5 * SECOND);
        assertThat(newcomer.machine.cachePackets()).isEqualTo(2000);
        assertThat(newcomer.count("in.publish")).isLessThan(2100);
    }

    @Test
    void what_is_lost_on_the_way_from_the_source_comes_from_a_second_one_at_once() {
        Lan network = Lan.of(1, 0, SrpConfig.DEFAULT);
        Lan.Node newcomer = newcomerToNeighboursWith(network, 100);
        int[] seen = new int[1];
        Puppet.lose(network, sent -> sent.packet().type() == SrpType.PUBLISH && seen[0]++ == 50);
        network.run(SECOND);
        assertThat(newcomer.machine.cachePackets()).isEqualTo(100);
    }

    @Test
    void a_source_that_hands_over_nothing_costs_a_newcomer_seconds() {
        Lan network = Lan.of(1, 12, SrpConfig.DEFAULT);
        Lan.Node newcomer = newcomerToNeighboursWith(network, 200);
        List<Lan.Node> seeds = List.copyOf(network.nodes.subList(0, 2));
        network.filter = send ->
                !SrpCodec.isMessage(send.data()) || seeds.stream().noneMatch(seed -> seed.sent.getLast() == send);
        network.run(4 * SECOND);
        assertThat(seeds).anyMatch(seed -> seed.count("out.publish") > 0);
        assertThat(newcomer.machine.cachePackets()).isEqualTo(200);
    }

    @Test
    void a_full_cache_is_not_sent_again_and_again_what_it_has_evicted_but_gets_what_is_new() {
        Lan.Node full =
                lan.seedNode(SrpConfig.DEFAULT.limits(SrpConfig.DEFAULT.limits().cacheBytes(200 * 512)));
        Lan.Node other = lan.seedNode();
        hold(other, "old", 2000);
        full.command(new SrpCommand.AddBootstrap(other.main));
        lan.run(1200 * SECOND);
        assertThat(full.count("in.publish")).isBetween(2000L, 2300L);
        hold(other, "new", 100);
        lan.run(600 * SECOND);
        assertThat(full.all(SrpEvent.Stored.class)).hasSize(2100);
    }

    @Test
    void a_full_cache_that_has_little_in_common_catches_up_although_its_symbols_never_come_whole() {
        Lan.Node full =
                lan.seedNode(SrpConfig.DEFAULT.limits(SrpConfig.DEFAULT.limits().cacheBytes(7000 * 512)));
        Lan.Node other = lan.seedNode();
        hold(full, "one", 7000);
        hold(other, "other", 7000);
        new Puppet(lan, 1).say(full, Puppet.opaque("one too many"));
        Puppet.lose(
                lan,
                sent -> sent.packet().type() == SrpType.SYNC
                        && SyncNote.decode(sent.packet().message()) instanceof SyncNote.Symbols some
                        && some.from() == SyncNote.SYMBOLS_MAX);
        full.command(new SrpCommand.AddBootstrap(other.main));
        assertThat(lan.runUntil(() -> other.machine.cachePackets() > 7500, 20 * SECOND))
                .isTrue();
    }
}
