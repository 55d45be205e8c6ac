package dev.starling.internal.libp2p.kad;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.KadConfig;
import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.identity.Identity;
import dev.starling.internal.libp2p.kad.value.IpnsName;
import dev.starling.internal.libp2p.kad.value.IpnsRecord;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import java.time.Instant;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Members on slow lines, who move, refuse, or are cut off at the wrong moment. */
final class RoughNetworkTest {
    private static final long HOUR = 3600;
    private static final Bytes KEY = Bytes.utf8("/free/x");

    private final Town town = new Town(1, KadConfig.DEFAULT).settle(2).run(10);
    private final Town.Citizen one = town.citizen(0);
    private final Town.Citizen other = town.citizen(1);

    private static List<KadPeer> done(Town.Citizen who, KadWish wish) {
        who.wants(wish);
        DhtEvent last = who.after(30);
        assertThat(last).isInstanceOf(DhtEvent.Done.class);
        return ((DhtEvent.Done) last).peers();
    }

    @Test
    @Tag("large")
    void on_a_line_where_every_answer_takes_four_seconds_the_closest_are_found() {
        Town large = new Town(2, KadConfig.DEFAULT).settle(60).run(60);
        List<KadPeer> closest = done(large.citizen(0), new KadWish.Closest(KEY));
        large.wayNs = 2000 * Town.MS;
        assertThat(done(large.citizen(0), new KadWish.Closest(KEY))).containsAll(closest.subList(0, 10));
        town.wayNs = large.wayNs;
        assertThat(done(one, new KadWish.Closest(KEY))).containsExactly(other.peer);
    }

    @Test
    @Tag("large")
    void a_member_that_comes_back_at_another_address_is_found_there() {
        Town large = new Town(2, KadConfig.DEFAULT).settle(80).run(60);
        large.citizen(0).dead = true;
        Town.Citizen moved = large.settle(large.citizen(0).peer.id(), IpAddress.ofIpv4(0x0c000001));
        moved.give(new KadInput.Known(List.of(large.citizen(1).peer)));
        large.run(10);
        for (int i = 2; i < 80; i += 5) {
            assertThat(done(large.citizen(i), new KadWish.FindPeer(moved.peer.id()))
                            .getFirst()
                            .addresses())
                    .containsAll(moved.peer.addresses());
        }
    }

    @Test
    void a_wrong_address_from_others_costs_nobody_the_place_in_the_table() {
        for (int i = 0; i < 3; i++) {
            one.give(new KadInput.Known(List.of(new KadPeer(other.peer.id(), one.peer.addresses()))));
        }
        town.run(6);
        assertThat(one.machine.known()).containsExactly(other.peer);
    }

    @Test
    void an_older_value_displaces_neither_the_better_one_nor_who_refuses_it() {
        done(other, new KadWish.Put(KEY, Bytes.utf8("b")));
        for (int i = 0; i < 3; i++) {
            one.wants(new KadWish.Put(KEY, Bytes.utf8("a")));
        }
        town.run(1);
        assertThat(one.machine.known()).containsExactly(other.peer);
        one.wants(new KadWish.Get(KEY, 1));
        assertThat(one.news).contains(new DhtEvent.Value(Bytes.utf8("b")));
    }

    @Test
    void whoever_starts_before_the_network_is_up_asks_those_it_knew_again() {
        Town.Citizen early = town.settle(Town.id(9), IpAddress.ofIpv4(0x0c000001));
        one.dead = true;
        early.give(new KadInput.Known(List.of(one.peer)));
        town.run(20);
        one.dead = false;
        town.run(60);
        assertThat(early.machine.members()).isEqualTo(2);
    }

    @Test
    void what_could_not_be_left_anew_is_tried_again_soon() {
        done(one, new KadWish.Provide(KEY));
        town.run(21 * HOUR);
        other.dead = true;
        town.run(2 * HOUR);
        other.dead = false;
        town.run(HOUR);
        assertThat(other.left).hasSize(2);
        assertThat(one.counts).contains("kad-not-republished");
    }

    @Test
    void a_provider_has_addresses_until_it_says_so_anew() {
        done(one, new KadWish.Provide(KEY));
        town.run(21 * HOUR);
        assertThat(done(other, new KadWish.FindProviders(KEY, 1)).getFirst().addresses())
                .isEqualTo(one.peer.addresses());
    }

    @Test
    void who_has_withdrawn_names_itself_no_longer() {
        done(one, new KadWish.Provide(KEY));
        one.give(new KadInput.Withdraw(new KadWish.Provide(KEY)));
        assertThat(one.machine.kept()).isZero();
    }

    @Test
    void a_key_that_nobody_would_take_is_refused_at_once() {
        one.wants(new KadWish.Provide(Bytes.wrap(new byte[81])));
        assertThat(one.news)
                .containsExactly(new DhtEvent.Failed(
                        DhtEvent.Reason.INVALID, "the key must have 1 to 80 bytes, not 81; use a hash of it"));
    }

    @Test
    void a_record_that_has_run_out_keeps_no_other_away() {
        Identity site = Identity.generate(new SplittableRandom(3));
        Bytes key = IpnsName.key(site.peerId());
        Instant now = Instant.ofEpochMilli(one.epochMs());
        done(one, new KadWish.Put(key, new IpnsRecord("/a", 9, now.plusSeconds(10), 0).seal(site)));
        assertThat(done(one, new KadWish.Put(key, new IpnsRecord("/b", 0, now.plusSeconds(HOUR), 0).seal(site))))
                .containsExactly(other.peer);
    }
}
