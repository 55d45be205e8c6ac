package dev.starling.internal.libp2p.kad;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.KadConfig;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.libp2p.KadPeer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Whom a member keeps in mind. */
final class RoutingTableTest {
    private static final List<Multiaddr> ADDRESS = List.of(Multiaddr.parse("/ip4/198.51.100.7/tcp/4001"));
    private static final KadKey SELF = KadKey.of(Town.id(-1).bytes());

    private final RoutingTable table = new RoutingTable(SELF, KadConfig.DEFAULT, ip -> true);

    private static KadPeer peer(int number) {
        return new KadPeer(Town.id(number), ADDRESS);
    }

    private static Optional<IpAddress> from(int network) {
        return Optional.of(IpAddress.ofIpv4(0x0b000001 + (network << 8)));
    }

    /** Peers of the farthest bucket: half of all. */
    private static List<KadPeer> far(int count) {
        return IntStream.iterate(0, i -> i + 1)
                .mapToObj(RoutingTableTest::peer)
                .filter(peer -> KadKey.ofPeer(peer).commonBits(SELF) == 0)
                .limit(count)
                .toList();
    }

    @Test
    void a_full_bucket_keeps_those_who_answer() {
        List<KadPeer> far = far(25);
        for (int i = 0; i < far.size(); i++) {
            table.onSeen(far.get(i), from(i), i);
        }
        assertThat(table.size()).isEqualTo(20);
        assertThat(table.closest(SELF, 100)).containsExactlyInAnyOrderElementsOf(far.subList(0, 20));
    }

    @Test
    void whoever_fails_makes_room_for_the_latest_who_waits() {
        List<KadPeer> far = far(25);
        for (int i = 0; i < far.size(); i++) {
            table.onSeen(far.get(i), from(i), i);
        }
        table.onFailure(far.get(3));
        assertThat(table.size()).isEqualTo(20);
        assertThat(table.closest(SELF, 100)).doesNotContain(far.get(3)).contains(far.get(24));
    }

    @Test
    void where_nobody_waits_a_silent_peer_stays_for_a_while_but_others_are_not_told_of_it() {
        List<KadPeer> far = far(3);
        far.forEach(peer -> table.onSeen(peer, from(far.indexOf(peer)), 0));
        table.onFailure(far.get(0));
        assertThat(table.size()).isEqualTo(3);
        assertThat(table.closest(SELF, 100)).hasSize(2).doesNotContain(far.get(0));
        table.onSeen(far.get(0), from(0), 1);
        assertThat(table.closest(SELF, 100)).hasSize(3);
        far.forEach(table::onFailure);
        // It may be us whom nobody answers.
        assertThat(table.closest(SELF, 100)).hasSize(3);
        far.forEach(table::onFailure);
        far.forEach(table::onFailure);
        assertThat(table.size()).isZero();
    }

    @Test
    void five_hundred_peers_of_one_network_get_two_places_in_a_bucket_and_ten_in_all() {
        IntStream.range(0, 500).forEach(i -> table.onSeen(peer(i), from(7), i));
        assertThat(table.size()).isLessThanOrEqualTo(10);
        assertThat(table.closest(SELF, 100).stream()
                        .filter(peer -> KadKey.ofPeer(peer).commonBits(SELF) == 0))
                .hasSize(2);
        // Places that are given up are free again.
        List<KadPeer> first = table.closest(SELF, 100);
        first.forEach(table::remove);
        IntStream.range(500, 1000).forEach(i -> table.onSeen(peer(i), from(7), i));
        assertThat(table.size()).isGreaterThan(2);
    }

    @Test
    void tells_of_the_closest_that_it_knows() {
        IntStream.range(0, 3000).forEach(i -> table.onSeen(peer(i), from(i), i));
        List<KadPeer> known = table.peers();
        for (int i = 5000; i < 5050; i++) {
            KadKey target = KadKey.ofPeer(peer(i));
            assertThat(table.closest(target, 20))
                    .isEqualTo(known.stream()
                            .sorted(Comparator.comparing(KadKey::ofPeer, target::compareDistance))
                            .limit(20)
                            .toList());
        }
    }

    @Test
    void knows_no_self() {
        assertThat(table.onSeen(new KadPeer(Town.id(-1), ADDRESS), from(1), 0)).isFalse();
        assertThat(table.size()).isZero();
    }

    @Test
    void a_search_for_oneself_covers_the_buckets_beyond_the_farthest_that_it_has_found() {
        IntStream.range(0, 3000).forEach(i -> table.onSeen(peer(i), from(i), i));
        List<KadPeer> nearest = table.closest(SELF, 20);
        table.onSelfLookup(nearest, 50);
        int whole = SELF.commonBits(KadKey.ofPeer(nearest.getLast()));
        assertThat(table.takeStaleBuckets(10, 60))
                .isEqualTo(IntStream.rangeClosed(0, whole).boxed().toList());
        // Fewer than are wanted may be all that have answered.
        table.onSelfLookup(nearest.subList(0, 5), 100);
        assertThat(table.takeStaleBuckets(80, 120)).hasSizeGreaterThan(whole + 1);
    }
}
