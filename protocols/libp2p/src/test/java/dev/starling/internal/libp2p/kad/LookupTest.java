package dev.starling.internal.libp2p.kad;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.libp2p.KadPeer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Lookups among peers that are numbers, each of which knows 20 others of every distance. */
final class LookupTest {
    private static final int PEERS = 2000;
    private static final int K = 20;

    private final SplittableRandom random = new SplittableRandom(7);
    private final List<KadKey> keys =
            IntStream.range(0, PEERS).mapToObj(i -> key()).toList();
    private final KadKey target = key();

    private KadKey key() {
        return new KadKey(random.nextLong(), random.nextLong(), random.nextLong(), random.nextLong());
    }

    /** What a peer answers: the closest of those that it knows. */
    private List<Integer> answer(int peer) {
        SplittableRandom own = new SplittableRandom(peer);
        List<List<Integer>> buckets = new ArrayList<>();
        for (int i = 0; i < 64; i++) {
            buckets.add(new ArrayList<>());
        }
        int start = own.nextInt(PEERS);
        for (int i = 0; i < PEERS; i++) {
            int other = (start + i) % PEERS;
            List<Integer> bucket = buckets.get(Math.min(63, keys.get(peer).commonBits(keys.get(other))));
            if (other != peer && bucket.size() < K) {
                bucket.add(other);
            }
        }
        return buckets.stream()
                .flatMap(List::stream)
                .sorted(Comparator.comparing(keys::get, target::compareDistance))
                .limit(K)
                .toList();
    }

    private List<Integer> closest(Set<Integer> without) {
        return IntStream.range(0, PEERS)
                .boxed()
                .filter(peer -> !without.contains(peer))
                .sorted(Comparator.comparing(keys::get, target::compareDistance))
                .limit(K)
                .toList();
    }

    private Lookup<Integer> lookup(int paths) {
        Lookup<Integer> lookup = new Lookup<>(target, K, 10, paths, 256, keys::get);
        lookup.begin(answer(3));
        return lookup;
    }

    @Test
    void finds_the_closest_of_all_by_asking_few() {
        for (int paths : new int[] {1, 3, 5}) {
            Lookup<Integer> lookup = lookup(paths);
            for (List<Integer> asked = lookup.next(); !lookup.isFinished(); asked = lookup.next()) {
                asked.forEach(peer -> lookup.onResponse(peer, answer(peer)));
            }
            assertThat(lookup.closest()).isEqualTo(closest(Set.of()));
            assertThat(lookup.queried()).isBetween(K, 70);
        }
    }

    @Test
    void goes_round_the_dead_and_does_not_wait_for_the_slow() {
        Set<Integer> dead = new HashSet<>(closest(Set.of()).subList(0, 7));
        Lookup<Integer> lookup = lookup(3);
        int turns = 0;
        for (List<Integer> asked = lookup.next(); !lookup.isFinished(); asked = lookup.next()) {
            for (int peer : asked) {
                if (!dead.contains(peer)) {
                    lookup.onResponse(peer, answer(peer));
                } else if (turns++ % 2 == 0) {
                    lookup.onSlow(peer);
                } else {
                    lookup.onFailure(peer);
                }
            }
        }
        assertThat(lookup.closest()).doesNotContainAnyElementsOf(dead).hasSize(K);
        assertThat(lookup.closest().subList(0, 10)).isEqualTo(closest(dead).subList(0, 10));
    }

    @Test
    void an_answer_that_comes_late_still_counts() {
        Lookup<Integer> lookup = lookup(1);
        int first = lookup.next().getFirst();
        lookup.onSlow(first);
        lookup.onResponse(first, answer(first));
        assertThat(lookup.closest()).containsExactly(first);
    }

    @Test
    void somebody_who_tells_of_ever_closer_peers_ends_somewhere() {
        Lookup<Long> lookup = new Lookup<>(new KadKey(0, 0, 0, 0), K, 10, 3, 100, peer -> new KadKey(peer, 0, 0, 0));
        lookup.begin(List.of(Long.MAX_VALUE, Long.MAX_VALUE - 1, Long.MAX_VALUE - 2));
        for (List<Long> asked = lookup.next(); !lookup.isFinished(); asked = lookup.next()) {
            asked.forEach(peer -> lookup.onResponse(peer, List.of(peer - 1000, peer - 2000)));
        }
        assertThat(lookup.queried()).isEqualTo(100);
    }

    @Test
    void no_peer_is_asked_twice_whoever_tells_of_it() {
        Set<Integer> asked = new HashSet<>();
        Lookup<Integer> lookup = lookup(5);
        for (List<Integer> next = lookup.next(); !lookup.isFinished(); next = lookup.next()) {
            next.forEach(peer -> {
                assertThat(asked.add(peer)).isTrue();
                lookup.onResponse(peer, answer(peer));
            });
        }
    }

    @Test
    void distances_are_unsigned() {
        KadKey zero = new KadKey(0, 0, 0, 0);
        KadKey far = new KadKey(Long.MIN_VALUE, 0, 0, 0);
        KadKey near = new KadKey(1, 0, 0, 0);
        assertThat(zero.compareDistance(near, far)).isNegative();
        assertThat(zero.compareDistance(new KadKey(0, 0, 0, -1), new KadKey(0, 0, 0, 1)))
                .isPositive();
        assertThat(zero.commonBits(far)).isZero();
        assertThat(zero.commonBits(near)).isEqualTo(63);
        assertThat(zero.commonBits(new KadKey(0, 0, 0, 1))).isEqualTo(255);
        assertThat(zero.commonBits(zero)).isEqualTo(KadKey.BITS);
        assertThat(zero.distance(far)).isEqualTo(0.5);
    }

    @Test
    void who_is_not_at_the_first_address_is_asked_once_at_another() {
        KadPeer teller = new KadPeer(Identity.generate(random).peerId(), List.of());
        KadPeer wrong =
                new KadPeer(Identity.generate(random).peerId(), List.of(Multiaddr.parse("/ip4/192.0.2.1/tcp/1")));
        KadPeer right = new KadPeer(wrong.id(), List.of(Multiaddr.parse("/ip4/192.0.2.2/tcp/1")));
        Lookup<KadPeer> lookup = new Lookup<>(
                target,
                K,
                10,
                3,
                256,
                KadKey::ofPeer,
                (one, other) -> !one.addresses().equals(other.addresses()));
        lookup.begin(List.of(wrong, teller));
        assertThat(lookup.next()).hasSize(2);
        lookup.onFailure(wrong);
        lookup.onResponse(teller, List.of(right));
        assertThat(lookup.next()).singleElement().isSameAs(right);
        lookup.onFailure(right);
        assertThat(lookup.isFinished()).isTrue();
    }
}
