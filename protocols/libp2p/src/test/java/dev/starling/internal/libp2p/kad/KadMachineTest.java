package dev.starling.internal.libp2p.kad;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.KadConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multihash;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.libp2p.kad.value.IpnsName;
import dev.starling.internal.libp2p.kad.value.IpnsRecord;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members of a small network, who look for peers, content and values. */
final class KadMachineTest {
    private static final int PEERS = 120;
    private static final long HOUR = 3600;
    private static final Bytes CONTENT = content("something");

    /** Days pass in these tests: members look after themselves less often. */
    private static final KadConfig CALM =
            KadConfig.DEFAULT.intervalsNs(16 * HOUR * 1_000_000_000L, 22 * HOUR * 1_000_000_000L);

    private final Town town = new Town(5, CALM).settle(PEERS);

    private static Bytes content(String what) {
        return Multihash.sha2_256(Bytes.wrap(Hashes.sha256(what.getBytes(java.nio.charset.StandardCharsets.UTF_8))))
                .bytes();
    }

    private List<KadPeer> closest(Bytes key) {
        return town.all().stream()
                .filter(one -> !one.dead)
                .map(one -> one.peer)
                .sorted(Comparator.comparing(KadKey::ofPeer, KadKey.of(key)::compareDistance))
                .limit(20)
                .toList();
    }

    @Test
    void newcomers_find_their_place_and_everybody_finds_them() {
        town.run(60);
        for (int i = 0; i < PEERS; i += 7) {
            Town.Citizen one = town.citizen(i);
            assertThat(one.machine.members()).isGreaterThan(30);
            KadPeer wanted = town.citizen(PEERS - 1 - i).peer;
            one.wants(new KadWish.FindPeer(wanted.id()));
            assertThat(one.after(5))
                    .isInstanceOfSatisfying(
                            DhtEvent.Done.class,
                            done -> assertThat(done.peers().getFirst().addresses())
                                    .isEqualTo(wanted.addresses()));
        }
    }

    @Test
    @Tag("large")
    void a_peer_that_is_not_there_is_not_found() {
        town.run(60);
        Town.Citizen one = town.citizen(3);
        one.wants(new KadWish.FindPeer(Town.id(99_999)));
        assertThat(one.after(10))
                .isInstanceOfSatisfying(
                        DhtEvent.Failed.class,
                        failed -> assertThat(failed.reason()).isEqualTo(DhtEvent.Reason.NOT_FOUND));
    }

    @Test
    void whoever_knows_nobody_says_so() {
        Town.Citizen alone = new Town(1, KadConfig.DEFAULT).settle(1).citizen(0);
        alone.wants(new KadWish.Get(Bytes.utf8("/free/x"), 5));
        assertThat(alone.news)
                .singleElement()
                .isInstanceOfSatisfying(
                        DhtEvent.Failed.class,
                        failed -> assertThat(failed.reason()).isEqualTo(DhtEvent.Reason.NO_PEERS));
        assertThat(alone.machine.deadlineNs()).isEqualTo(Env.NEVER);
    }

    @Test
    @Tag("large")
    void who_has_some_content_is_known_to_the_closest_and_found_by_all() {
        town.run(60);
        Town.Citizen provider = town.citizen(1);
        provider.wants(new KadWish.Provide(CONTENT));
        DhtEvent done = provider.after(5);
        List<KadPeer> closest = closest(CONTENT);
        assertThat(done)
                .isInstanceOfSatisfying(
                        DhtEvent.Done.class,
                        kept -> assertThat(kept.peers())
                                .hasSizeGreaterThanOrEqualTo(19)
                                .allMatch(peer -> closest.contains(peer) || peer.equals(closest.getLast())));
        Town.Citizen other = town.citizen(77);
        other.wants(new KadWish.FindProviders(CONTENT, 1));
        assertThat(other.after(5)).isInstanceOf(DhtEvent.Done.class);
        assertThat(other.news)
                .filteredOn(news -> news instanceof DhtEvent.Provider)
                .containsExactly(new DhtEvent.Provider(provider.peer));
    }

    @Test
    @Tag("large")
    void providers_stay_known_while_those_who_knew_of_them_go() {
        town.run(60);
        Town.Citizen provider = town.citizen(1);
        provider.wants(new KadWish.Provide(CONTENT));
        town.run(10);
        for (KadPeer holder : closest(CONTENT)) {
            town.all().stream()
                    .filter(one -> one.peer.equals(holder) && one != provider)
                    .forEach(one -> one.dead = true);
        }
        town.run(23 * HOUR);
        Town.Citizen other = town.all().stream()
                .filter(one -> !one.dead && one != provider)
                .findFirst()
                .orElseThrow();
        other.wants(new KadWish.FindProviders(CONTENT, 1));
        assertThat(other.after(60)).isInstanceOf(DhtEvent.Done.class);
    }

    @Test
    @Tag("slow")
    void what_is_no_longer_provided_is_forgotten_after_two_days() {
        town.run(60);
        Town.Citizen provider = town.citizen(1);
        provider.wants(new KadWish.Provide(CONTENT));
        town.run(10);
        provider.give(new KadInput.Withdraw(new KadWish.Provide(CONTENT)));
        town.run(49 * HOUR);
        Town.Citizen other = town.citizen(77);
        other.wants(new KadWish.FindProviders(CONTENT, 1));
        assertThat(other.after(60)).isInstanceOf(DhtEvent.Failed.class);
    }

    @Test
    @Tag("large")
    void the_better_value_wins_and_those_who_had_the_other_get_it() {
        town.run(60);
        Bytes key = Bytes.utf8("/free/x");
        town.citizen(1).wants(new KadWish.Put(key, Bytes.utf8("a")));
        town.run(5);
        // One who has not heard of it has a better one: it reaches only some.
        List<KadPeer> closest = closest(key);
        Town.Citizen one = town.all().stream()
                .filter(citizen -> citizen.peer.equals(closest.get(2)))
                .findFirst()
                .orElseThrow();
        one.give(new KadInput.Asked(
                999_999,
                town.citizen(9).peer.id(),
                Optional.empty(),
                KadMessage.put(key, Bytes.utf8("b")),
                Optional.empty()));
        Town.Citizen reader = town.citizen(50);
        reader.wants(new KadWish.Get(key, 20));
        town.run(10);
        assertThat(reader.news).contains(new DhtEvent.Value(Bytes.utf8("b")));
        Town.Citizen next = town.citizen(60);
        next.wants(new KadWish.Get(key, 5));
        town.run(10);
        assertThat(next.news)
                .filteredOn(news -> news instanceof DhtEvent.Value)
                .containsExactly(new DhtEvent.Value(Bytes.utf8("b")));
    }

    @Test
    @Tag("large")
    void what_may_not_stand_under_a_key_is_neither_put_nor_kept() {
        town.run(60);
        Town.Citizen one = town.citizen(1);
        one.wants(new KadWish.Put(Bytes.utf8("/nobody/x"), Bytes.utf8("a")));
        assertThat(one.news).singleElement().isInstanceOfSatisfying(DhtEvent.Failed.class, failed -> {
            assertThat(failed.reason()).isEqualTo(DhtEvent.Reason.INVALID);
            assertThat(failed.text()).contains("/nobody/");
        });
        Town.Citizen other = town.citizen(2);
        other.give(new KadInput.Asked(
                999_999,
                one.peer.id(),
                Optional.empty(),
                KadMessage.put(Bytes.utf8("/free/x"), Bytes.utf8("bad")),
                Optional.empty()));
        assertThat(other.counts).contains("kad-refused-invalid-value");
    }

    @Test
    @Tag("large")
    void a_name_stands_for_what_its_key_has_signed_last() {
        town.run(60);
        Identity site = Identity.generate(new SplittableRandom(3));
        Bytes key = IpnsName.key(site.peerId());
        for (int i = 1; i <= 2; i++) {
            Instant until = Instant.ofEpochMilli(town.citizen(0).epochMs()).plusSeconds(HOUR);
            IpnsRecord record = new IpnsRecord("/ipfs/version-" + i, i, until, 0);
            town.citizen(i).wants(new KadWish.Put(key, record.seal(site)));
            town.run(5);
        }
        Town.Citizen reader = town.citizen(70);
        reader.wants(new KadWish.Get(key, 5));
        town.run(5);
        Bytes value = reader.news.stream()
                .flatMap(news -> news instanceof DhtEvent.Value(Bytes found) ? java.util.stream.Stream.of(found) : null)
                .reduce((first, second) -> second)
                .orElseThrow();
        assertThat(IpnsRecord.open(site.peerId(), value).value()).isEqualTo("/ipfs/version-2");
        town.run(2 * HOUR);
        reader.wants(new KadWish.Get(key, 5));
        assertThat(reader.after(10)).isInstanceOf(DhtEvent.Failed.class);
    }

    @Test
    @Tag("large")
    void half_of_the_network_dies_and_the_other_half_finds_each_other() {
        town.run(60);
        for (int i = 0; i < PEERS; i += 2) {
            town.citizen(i).dead = true;
        }
        int found = 0;
        for (int i = 1; i < PEERS; i += 6) {
            town.citizen(i)
                    .wants(new KadWish.FindPeer(town.citizen(PEERS - i).peer.id()));
            found += town.citizen(i).after(30) instanceof DhtEvent.Done ? 1 : 0;
        }
        assertThat(found).isEqualTo(PEERS / 6);
    }

    @Test
    @Tag("large")
    void a_wish_that_is_given_up_asks_nobody_more() {
        town.run(60);
        Town.Citizen one = town.citizen(1);
        long quest = one.wants(new KadWish.FindPeer(Town.id(99_999)));
        one.give(new KadInput.GiveUp(quest));
        int asked = one.asked.size();
        town.run(5);
        assertThat(one.asked).hasSize(asked);
        assertThat(one.news).noneMatch(news -> news instanceof DhtEvent.Done || news instanceof DhtEvent.Failed);
    }

    @Test
    @Tag("slow")
    void what_was_left_with_a_member_is_there_in_its_next_life_for_as_long_as_it_would_have_been() {
        town.run(60);
        Town.Citizen provider = town.citizen(1);
        provider.wants(new KadWish.Provide(CONTENT));
        provider.after(5);
        Bytes key = Bytes.utf8("/free/x");
        provider.wants(new KadWish.Put(key, Bytes.utf8("a value")));
        provider.after(5);
        List<Left> left = town.all().stream()
                .flatMap(one -> one.left.stream())
                .collect(Collectors.toMap(one -> one.what().type(), one -> one, (one, other) -> one))
                .values()
                .stream()
                .toList();
        assertThat(left).hasSize(2);

        Town next = new Town(6, CALM).run(40 * HOUR).settle(1);
        Town.Citizen again = next.citizen(0);
        again.give(new KadInput.Kept(left));
        assertThat(again.machine.kept()).isEqualTo(2);
        again.wants(new KadWish.FindProviders(CONTENT, 1));
        assertThat(again.news).contains(new DhtEvent.Provider(new KadPeer(provider.peer.id(), List.of())));
        assertThat(((DhtEvent.Provider) again.news.getFirst()).peer().addresses())
                .as("they may have changed since")
                .isEmpty();
        again.wants(new KadWish.Get(key, 1));
        assertThat(again.news).contains(new DhtEvent.Value(Bytes.utf8("a value")));

        Town.Citizen late = new Town(6, CALM).run(49 * HOUR).settle(1).citizen(0);
        late.give(new KadInput.Kept(left));
        assertThat(late.machine.kept()).isZero();
    }

    @Test
    void what_is_said_again_and_again_is_written_down_once_an_hour() {
        Town two = new Town(7, CALM).settle(2).run(10);
        Town.Citizen keeper = two.citizen(0);
        KadInput.Asked says = new KadInput.Asked(
                0,
                two.citizen(1).peer.id(),
                Optional.empty(),
                KadMessage.provide(CONTENT, two.citizen(1).peer),
                Optional.empty());
        for (int i = 0; i < 100; i++) {
            keeper.give(says);
        }
        assertThat(keeper.left).hasSize(1);
        two.run(2 * HOUR);
        keeper.give(says);
        assertThat(keeper.left).hasSize(2);
    }

    @Test
    void whoever_was_cut_off_from_all_others_finds_them_again() {
        Town small = new Town(8, KadConfig.DEFAULT).settle(6).run(60);
        Town.Citizen one = small.citizen(0);
        assertThat(one.machine.members()).isEqualTo(5);
        small.all().subList(1, 6).forEach(other -> other.dead = true);
        for (int i = 0; i < 4; i++) {
            one.wants(new KadWish.Closest(CONTENT));
            one.after(10);
        }
        assertThat(one.machine.members()).isZero();
        small.all().subList(1, 6).forEach(other -> other.dead = false);
        small.run(90);
        assertThat(one.machine.members()).isEqualTo(5);
    }

    @Test
    @Tag("large")
    void joining_takes_as_many_questions_however_long_the_world_has_been_there() {
        assertThat(questions(new Town(9, KadConfig.DEFAULT).run(HOUR)))
                .isEqualTo(questions(new Town(9, KadConfig.DEFAULT)));
    }

    private static int questions(Town empty) {
        return empty.settle(60).run(60).all().stream()
                .mapToInt(one -> one.asked.size())
                .sum();
    }

    @Test
    @Tag("large")
    void a_part_of_the_table_with_few_peers_is_looked_into_by_the_key_of_one_of_them() {
        Town small = new Town(10, KadConfig.DEFAULT).settle(1);
        Town.Citizen one = small.citizen(0);
        SplittableRandom random = new SplittableRandom(10);
        List<KadPeer> others = new ArrayList<>();
        for (int i = 1; i <= 30; i++) {
            Bytes id = NetworkSizeEstimator.idNear(KadKey.ofPeer(one.peer), i <= 25 ? 10 : 9, random);
            others.add(small.settle(PeerId.of(id), IpAddress.ofIpv4(0x0c000001 + (i << 8))).peer);
        }
        one.give(new KadInput.Known(others));
        small.run(60);
        one.asked.clear();
        small.run(15 * 60);
        assertThat(one.asked)
                .extracting(KadMessage::key)
                .containsAnyElementsOf(others.subList(25, 30).stream()
                        .map(peer -> peer.id().bytes())
                        .toList());
    }

    @Test
    void an_estimate_of_the_network_that_it_has_outgrown_is_given_up() {
        NetworkSizeEstimator size = new NetworkSizeEstimator(20);
        size.addSample(KadKey.of(CONTENT), closest(CONTENT).subList(0, 10));
        size.discardOutdated(19);
        assertThat(size.estimate()).hasValue(10);
        size.discardOutdated(21);
        assertThat(size.estimate()).isEmpty();
    }
}
