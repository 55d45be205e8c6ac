package dev.starling.sim;

import static java.time.Duration.ofDays;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.internal.groups.GroupStore;
import dev.starling.internal.simulator.MemoryStore;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.PeerStore;
import dev.starling.peer.Pending;
import dev.starling.peer.Publication;
import dev.starling.peer.PublishOptions;
import dev.starling.peer.Subscription;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A group delivers each accepted message once, whatever the pace of its members and the state of their clocks. */
class GroupLossTest {
    private static final Duration MOMENT = ofSeconds(10);
    private static final GroupKeys KEYS = GroupKeys.derive("club", "secret");
    private static final GroupKeys NEXT = GroupKeys.derive("club", "next");

    private final SimulatedWorld world = SimulatedWorld.seeded(1).strict();
    private final MemoryStore seedsDisk = new MemoryStore();
    private final Peer seed = world.peer(
            options -> options.srpBootstrapNode(true).listen("0.0.0.0:9000").store(seedsDisk));
    private final String address = seed.srpEndpoint().toString();
    private final List<String> read = new ArrayList<>();

    @AfterEach
    void close() {
        world.close();
    }

    private Peer peer(Consumer<PeerOptions> more) {
        return world.peer(more.andThen(options -> options.bootstrap(address)));
    }

    private Peer peer() {
        return peer(options -> {});
    }

    private Peer peerWithStore() {
        MemoryStore disk = new MemoryStore();
        return peer(options -> options.store(disk));
    }

    private void readAll(Peer peer) {
        peer.joinGroup(KEYS).subscribe(message -> read.add(message.text()));
    }

    /** Publishes like a program that pauses after {@code BUSY}. */
    private Publication publishWithRetries(PeerGroup group, byte[] message) {
        while (true) {
            try {
                return group.publish(message);
            } catch (PeerException busy) {
                assertThat(busy.code()).isEqualTo(PeerException.Code.BUSY);
                world.run(ofMillis(10));
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"group", "order", "peer"})
    void a_subscriber_that_is_an_hour_late_gets_what_its_peer_holds(String kind) {
        PeerGroup shop = peer().joinGroup(KEYS);
        Peer office = peer();
        PeerGroup orders = office.joinGroup(KEYS);
        shop.publish("tea");
        shop.publish("milk");
        world.run(ofMinutes(60));
        switch (kind) {
            case "group" -> orders.subscribe(message -> read.add(message.text()));
            case "order" -> orders.subscribeInOrder(MOMENT, message -> read.add(message.text()));
            default -> office.onGroupMessage(message -> read.add(message.text()));
        }
        world.run(MOMENT);
        readAll(office);
        world.run(MOMENT);
        assertThat(read).containsExactlyInAnyOrder("tea", "milk");
    }

    @Tag("large")
    @ParameterizedTest
    @CsvSource({"12000, 100", "20, 1000000"})
    void a_burst_is_refused_or_reaches_even_a_slow_subscriber(int count, int size) {
        PeerGroup shop = peer().joinGroup(KEYS);
        Subscription orders = peer().joinGroup(KEYS).subscribe(message -> {
            world.sleep(ofMillis(20));
            read.add("");
        });
        world.run(MOMENT);
        List<Publication> accepted = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            accepted.add(publishWithRetries(shop, new byte[size]));
        }
        world.run(ofMinutes(5));
        assertThat(read.size()).isEqualTo(count);
        assertThat(orders.dropped()).isZero();
        assertThat(accepted).allMatch(one -> one.stored().await(Duration.ZERO).isPresent());
        assertThat(accepted.get(size == 100 ? 0 : count - 1).awaitHolders(1, MOMENT))
                .isTrue();
    }

    @Test
    @Tag("slow")
    void a_newcomer_gets_a_cache_that_is_nearly_full_of_one_authors_short_messages() {
        PeerGroup shop = peer().joinGroup(KEYS);
        world.run(MOMENT);
        for (int i = 0; i < 20_000; i++) {
            publishWithRetries(shop, new byte[1]);
            world.run(ofMillis(1));
        }
        world.run(MOMENT);
        readAll(peer());
        world.run(ofMinutes(5));
        assertThat(read.size()).isEqualTo(20_000);
    }

    @Test
    void a_steady_publisher_is_never_refused_although_its_neighbours_evict_its_messages_at_once() {
        Peer smallSeed = world.peer(options -> options.srpBootstrapNode(true)
                .listen("0.0.0.0:9000")
                .srp(srp -> srp.limits(srp.limits().cacheBytes(10_000))));
        PeerGroup shop = world.peer(
                        options -> options.bootstrap(smallSeed.srpEndpoint().toString())
                                .srp(srp -> srp.limits(srp.limits().cacheBytes(200_000))))
                .joinGroup(KEYS);
        world.run(MOMENT);
        for (int i = 0; i < 200; i++) {
            assertThat(shop.publish(new byte[3000]).stored().await(MOMENT)).isPresent();
            world.run(ofMillis(20));
        }
        world.run(Duration.ofHours(12));
    }

    @Test
    void a_publisher_without_a_neighbour_is_refused_before_its_cache_evicts_an_accepted_message() {
        StoppedPeer stopped = world.leave(seed);
        PeerGroup shop = peer(options ->
                        options.srp(srp -> srp.limits(srp.limits().cacheBytes(50_000))))
                .joinGroup(KEYS);
        List<Publication> accepted = new ArrayList<>();
        assertThatThrownBy(() -> {
                    while (accepted.size() < 100) {
                        accepted.add(shop.publish(new byte[800]));
                        world.run(ofMillis(10));
                    }
                })
                .isInstanceOfSatisfying(
                        PeerException.class, busy -> assertThat(busy.code()).isEqualTo(PeerException.Code.BUSY));
        world.restart(stopped);
        readAll(peer());
        world.run(ofMinutes(2));
        assertThat(read).hasSameSizeAs(accepted).isNotEmpty();
    }

    @Test
    @Tag("large")
    void a_subscription_that_falls_behind_the_cache_fails_after_the_last_message_before_the_gap() {
        PeerGroup shop = peer().joinGroup(KEYS);
        Pending<Boolean> resumed = world.pending();
        Subscription orders = peer(options ->
                        options.srp(srp -> srp.limits(srp.limits().cacheBytes(2_000_000))))
                .joinGroup(KEYS)
                .subscribe(message -> {
                    resumed.await(ofDays(1));
                    read.add("");
                });
        List<PeerException> failures = new ArrayList<>();
        orders.onFailure(failures::add);
        for (int i = 0; i < 22; i++) {
            assertThat(shop.publish(new byte[1_000_000]).awaitHolders(1, MOMENT))
                    .isTrue();
            world.run(MOMENT);
        }
        assertThat(failures).isEmpty();
        resumed.complete(true);
        world.run(MOMENT);
        assertThat(failures).hasSize(1);
        assertThat(read.size() + orders.dropped()).isEqualTo(22);
        assertThat(read).hasSize(19);
    }

    @Test
    void a_late_subscriber_is_told_how_many_messages_its_cache_has_evicted_unread() {
        PeerGroup shop = peer().joinGroup(KEYS);
        PeerGroup office = peer(options ->
                        options.srp(srp -> srp.limits(srp.limits().cacheBytes(20_000))))
                .joinGroup(KEYS);
        world.run(MOMENT);
        for (int i = 0; i < 40; i++) {
            shop.publish(new byte[800]);
            world.run(ofMillis(200));
        }
        List<PeerException> failures = new ArrayList<>();
        Subscription other = office.subscribe("another event", message -> {});
        Subscription orders = office.subscribe(message -> read.add(""));
        orders.onFailure(failures::add);
        world.run(MOMENT);
        assertThat(failures).extracting(PeerException::code).containsExactly(PeerException.Code.LIMITED);
        assertThat(read.size() + orders.dropped()).isEqualTo(40);
        assertThat(other.dropped()).isZero();
    }

    /** Publishes from a peer that is a day behind, and that has no bootstrap peer's time yet. */
    private void publishWithSlowClock() {
        StoppedPeer stopped = world.leave(seed);
        Peer writer = peer();
        world.host(writer).shiftClock(ofDays(-1));
        Publication late = writer.joinGroup(KEYS).publish("late");
        world.run(MOMENT);
        world.restart(stopped);
        world.run(ofMinutes(1));
        assertThat(late.awaitHolders(1, MOMENT)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_subscription_is_told_of_a_message_whose_author_is_a_day_behind_and_gets_later_ones(boolean early) {
        publishWithSlowClock();
        PeerGroup office = peer().joinGroup(KEYS);
        world.run(early ? Duration.ZERO : MOMENT);
        List<PeerException> failures = new ArrayList<>();
        Subscription orders = office.subscribe(message -> read.add(message.text()));
        orders.onFailure(failures::add);
        peer().joinGroup(KEYS).publish("on time");
        world.run(MOMENT);
        assertThat(failures).extracting(PeerException::code).containsExactly(PeerException.Code.TIMEOUT);
        assertThat(orders.dropped()).isOne();
        assertThat(read).containsExactly("on time");
    }

    @Test
    void without_a_listener_a_withheld_message_ends_in_an_exception_once_it_can_no_longer_be_delivered() {
        publishWithSlowClock();
        readAll(peer());
        world.run(ofMinutes(10));
        assertThatThrownBy(() -> world.run(Duration.ofHours(13))).hasStackTraceContaining("could be a replay");
    }

    @ParameterizedTest
    @CsvSource({"2, 0", "0, 2"})
    void a_seed_whose_clock_is_wrong_for_a_while_keeps_its_stored_messages(int daysBehind, int daysAhead) {
        var machine = world.host(seed);
        machine.shiftClock(ofDays(-daysBehind));
        Peer writer = peer();
        assertThat(writer.joinGroup(KEYS).publish("hello").awaitHolders(1, MOMENT))
                .isTrue();
        world.leave(writer);
        machine.shiftClock(ofDays(daysBehind));
        world.run(ofMinutes(1));
        StoppedPeer stopped = world.crash(seed);
        machine.shiftClock(ofDays(daysAhead));
        Peer restarted = world.restart(stopped);
        world.run(MOMENT);
        machine.shiftClock(ofDays(-daysAhead));
        readAll(peer());
        world.run(ofMinutes(2));
        assertThat(read).containsExactly("hello");
        world.restart(world.leave(restarted));
        readAll(peer());
        world.run(ofMinutes(2));
        assertThat(read).containsExactly("hello", "hello");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_seed_confirms_a_message_only_once_its_store_has_made_it_durable(boolean written) {
        List<Consumer<Boolean>> commits = new ArrayList<>();
        Publication order = publisherAtSeedWithSlowDisk(commits).publish("tea");
        assertThat(order.awaitHolders(1, MOMENT)).isFalse();
        List.copyOf(commits).forEach(commit -> commit.accept(written));
        assertThat(order.awaitHolders(1, MOMENT)).isEqualTo(written);
        commits.forEach(commit -> commit.accept(true));
        assertThat(order.awaitHolders(1, MOMENT)).isTrue();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_group_closes_at_once_only_if_the_seed_that_caches_its_messages_has_written_them(boolean written) {
        List<Consumer<Boolean>> commits = new ArrayList<>();
        PeerGroup shop = publisherAtSeedWithSlowDisk(commits);
        shop.publish("tea");
        shop.publish("milk");
        world.run(ofMinutes(2));
        List.copyOf(commits).forEach(commit -> commit.accept(written));
        world.run(ofSeconds(1));
        Duration before = world.elapsed();
        shop.close();
        assertThat(world.elapsed().equals(before)).isEqualTo(written);
        commits.forEach(commit -> commit.accept(true));
    }

    /** Joins the group through a seed whose store adds each request for a sync to the list. */
    private PeerGroup publisherAtSeedWithSlowDisk(List<Consumer<Boolean>> commits) {
        MemoryStore memory = new MemoryStore();
        PeerStore slowDisk = (PeerStore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {GroupStore.class}, (proxy, method, arguments) -> {
                    if (!method.getName().equals("whenDurable")) {
                        return method.invoke(memory, arguments);
                    }
                    @SuppressWarnings("unchecked")
                    Consumer<Boolean> callback = (Consumer<Boolean>) arguments[0];
                    commits.add(callback);
                    return null;
                });
        Peer holder = world.peer(
                options -> options.srpBootstrapNode(true).listen("0.0.0.0:9000").store(slowDisk));
        return world.peer(options -> options.bootstrap(holder.srpEndpoint().toString()))
                .joinGroup(KEYS);
    }

    @Test
    void a_message_that_was_read_or_written_is_not_delivered_after_its_local_copy_has_expired() {
        Peer reader = peerWithStore();
        Peer writer = peerWithStore();
        readAll(reader);
        for (int i = 0; i < 40; i++) {
            writer.joinGroup(KEYS).publish(PublishOptions.DEFAULT.ttl(ofMinutes(60)), new byte[1]);
        }
        world.run(ofMinutes(53));
        assertThat(read).hasSize(40);
        readAll(world.restart(world.leave(reader)));
        readAll(world.restart(world.leave(writer)));
        world.run(ofMinutes(10));
        assertThat(read).hasSize(40);
    }

    @Test
    void a_member_that_was_away_for_weeks_gets_the_next_keys_once_and_cannot_write_to_the_excluded() {
        Peer owner = peerWithStore();
        Peer traveller = peerWithStore();
        Bytes ownersKey = owner.identity().publicKey();
        List<Bytes> staying = List.of(traveller.identity().publicKey());
        StoppedPeer away = world.leave(traveller);
        PeerGroup old = owner.joinGroup(KEYS);
        assertThat(old.rotate(NEXT, staying).awaitHolders(1, MOMENT)).isTrue();
        assertThatThrownBy(() -> old.publish("leak")).hasMessageContaining("rotated");
        List<GroupKeys> told = new ArrayList<>();
        StoppedPeer ownerAway = world.leave(owner);
        Peer currentSeed = seed;
        for (int visit = 0; visit < 2; visit++) {
            StoppedPeer seedAway = world.leave(currentSeed);
            world.run(ofDays(20));
            currentSeed = world.restart(seedAway);
            Peer back = world.restart(away);
            PeerGroup club = back.joinGroup(KEYS);
            club.onRotation(ownersKey, told::add);
            Peer ownerBack = world.restart(ownerAway);
            ownerBack.joinGroup(NEXT);
            world.run(ofMinutes(2));
            assertThat(told).containsExactly(NEXT);
            assertThatThrownBy(() -> club.publish("leak")).hasMessageContaining("rotated");
            assertThatThrownBy(() -> club.query("{}", answer -> {})).hasMessageContaining("rotated");
            away = world.leave(back);
            ownerAway = world.leave(ownerBack);
        }
    }

    @ParameterizedTest
    @CsvSource({"start, true", "stored, true", "outage, true", "start, false", "stored, false", "outage, false"})
    void the_queued_message_of_a_returning_member_leaves_only_if_it_has_missed_no_rotation(
            String how, boolean rotated) {
        Peer owner = peer();
        Peer traveller = peerWithStore();
        Bytes ownersKey = owner.identity().publicKey();
        List<Bytes> staying = List.of(traveller.identity().publicKey());
        readAll(peer());
        traveller.joinGroup(KEYS).onRotation(ownersKey, next -> {});
        world.run(MOMENT);
        assertThat(traveller.joinGroup(KEYS).publish("hello").awaitHolders(1, ofSeconds(2)))
                .isTrue();
        world.run(MOMENT);
        var machine = world.host(traveller);
        Publication queued = null;
        if (!how.equals("start")) {
            machine.disconnect(ofSeconds(80));
            queued = traveller.joinGroup(KEYS).publish("the plan");
            world.run(MOMENT);
        }
        StoppedPeer away = how.equals("outage") ? null : world.crash(traveller);
        if (rotated) {
            assertThat(owner.joinGroup(KEYS).rotate(NEXT, staying).awaitHolders(1, MOMENT))
                    .isTrue();
        }
        world.run(ofSeconds(70));
        if (away != null) {
            Peer back = world.restart(away);
            world.run(how.equals("stored") ? MOMENT : Duration.ZERO);
            PeerGroup club = back.joinGroup(KEYS);
            club.onRotation(ownersKey, next -> {});
            queued = how.equals("start") ? club.publish("the plan") : null;
        }
        world.run(ofMinutes(3));

        assertThat(read).isEqualTo(rotated ? List.of("hello") : List.of("hello", "the plan"));
        Publication tracked = queued;
        if (rotated && tracked != null) {
            assertThatThrownBy(() -> tracked.awaitHolders(1, MOMENT)).hasMessageContaining("rotated");
        }
    }

    @Test
    void a_member_that_has_slept_through_a_rotation_does_not_write_to_the_excluded_one() {
        Peer owner = peer();
        Peer sleeper = peer();
        readAll(peer());
        PeerGroup club = sleeper.joinGroup(KEYS);
        club.onRotation(owner.identity().publicKey(), next -> {});
        world.run(MOMENT);
        assertThat(club.publish("hello").awaitHolders(1, MOMENT)).isTrue();

        // Only the wall clock shows this outage.
        world.host(sleeper).suspend(ofMinutes(2));
        world.run(MOMENT);
        owner.joinGroup(KEYS).rotate(NEXT, List.of(sleeper.identity().publicKey()));
        Publication queued = club.publish("the plan");
        world.run(ofMinutes(4));

        assertThat(read).containsExactly("hello");
        assertThatThrownBy(() -> queued.awaitHolders(1, MOMENT)).hasMessageContaining("rotated");
    }

    private static PeerGroup follow(Peer member, GroupKeys keys, Peer owner) {
        PeerGroup group = member.joinGroup(keys);
        group.onRotation(owner.identity().publicKey(), next -> {});
        return group;
    }

    private void rotate(Peer owner, Peer remaining) {
        Publication rotation =
                owner.joinGroup(KEYS).rotate(NEXT, List.of(remaining.identity().publicKey()));
        assertThat(rotation.awaitHolders(1, MOMENT)).isTrue();
    }

    @Test
    void a_short_outage_does_not_hide_a_rotation() {
        Peer owner = peer();
        Peer member = peer();
        readAll(peer());
        PeerGroup club = follow(member, KEYS, owner);
        world.run(MOMENT);
        assertThat(club.publish("hello").awaitHolders(1, MOMENT)).isTrue();

        world.host(member).disconnect(ofSeconds(25));
        rotate(owner, member);
        world.run(ofSeconds(5));
        club.publish("the plan");
        world.run(ofMinutes(3));

        assertThat(read).containsExactly("hello");
    }

    @Test
    void each_group_that_a_member_follows_waits_for_its_own_rotation() {
        Peer owner = peer();
        Peer member = peer();
        readAll(peer());
        world.run(MOMENT);
        rotate(owner, member);
        world.run(ofSeconds(30));

        PeerGroup other = follow(member, GroupKeys.derive("other", "secret"), owner);
        assertThat(other.publish("hello").awaitHolders(1, MOMENT)).isTrue();
        follow(member, KEYS, owner).publish("the plan");
        world.run(ofMinutes(2));

        assertThat(read).isEmpty();
    }

    @Test
    void a_stored_message_waits_however_late_the_restarted_member_joins_again() {
        Peer owner = peer();
        Peer member = peerWithStore();
        readAll(peer());
        PeerGroup club = follow(member, KEYS, owner);
        world.run(MOMENT);
        assertThat(club.publish("hello").awaitHolders(1, MOMENT)).isTrue();
        world.host(member).disconnect(ofSeconds(80));
        rotate(owner, member);
        club.publish("the plan");
        world.run(MOMENT);

        var away = world.crash(member);
        world.run(ofSeconds(80));
        Peer back = world.restart(away);
        world.run(ofMinutes(3));
        follow(back, KEYS, owner);
        world.run(ofMinutes(1));

        assertThat(read).containsExactly("hello");
    }

    @Test
    void a_member_that_knows_of_a_rotation_no_longer_responds_to_the_excluded_one() {
        Peer owner = peer();
        Peer member = peer();
        PeerGroup owned = owner.joinGroup(KEYS);
        PeerGroup club = member.joinGroup(KEYS);
        PeerGroup excluded = peer().joinGroup(KEYS);
        club.onRotation(owner.identity().publicKey(), next -> {});
        club.onQuery(question -> Optional.of(Bytes.utf8("the plan").toArray()));
        world.run(MOMENT);
        excluded.query("{}", answer -> read.add("before"));
        world.run(MOMENT);

        owned.rotate(NEXT, List.of(member.identity().publicKey()));
        world.run(MOMENT);
        excluded.query("{}", answer -> read.add("after"));
        world.run(MOMENT);
        assertThat(read).containsExactly("before");
    }

    @Test
    void a_withheld_message_that_arrives_after_a_clock_correction_no_longer_counts_as_dropped() {
        Peer reader = peer();
        world.run(MOMENT);
        world.host(reader).shiftClock(ofDays(1));
        Subscription orders = reader.joinGroup(KEYS).subscribe(message -> read.add(message.text()));
        peer().joinGroup(KEYS).publish("tea");
        world.run(MOMENT);
        assertThat(orders.dropped()).isOne();

        world.host(reader).shiftClock(ofDays(-1));
        world.run(MOMENT);
        assertThat(read).containsExactly("tea");
        assertThat(orders.dropped()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"0, 10, true", "2000, 10, true", "0, 600, true", "0, 10, false", "2000, 600, false"})
    void a_withheld_message_arrives_although_the_member_has_left_and_joined_again(
            int padding, int secondsAway, boolean correctedWhileAway) {
        Peer reader = peer();
        world.run(MOMENT);
        world.host(reader).shiftClock(ofDays(1));
        PeerGroup first = reader.joinGroup(KEYS);
        peer().joinGroup(KEYS).publish("tea" + " ".repeat(padding));
        world.run(MOMENT);
        first.leave();
        world.host(reader).shiftClock(ofDays(correctedWhileAway ? -1 : 0));
        world.run(ofSeconds(secondsAway));

        Subscription orders = reader.joinGroup(KEYS)
                .subscribe(message -> read.add(message.text().strip()));
        world.run(MOMENT);
        world.host(reader).shiftClock(ofDays(correctedWhileAway ? 0 : -1));
        world.run(MOMENT);
        assertThat(read).containsExactly("tea");
        assertThat(orders.dropped()).isZero();
    }

    @ParameterizedTest
    @CsvSource({"0, 1", "0, 60", "2000, 60"})
    void a_member_that_joins_again_gets_only_what_its_peer_has_cached_for_it_meanwhile(int padding, int minutesAway) {
        PeerGroup shop = peer().joinGroup(KEYS);
        Peer office = peer();
        readAll(office);
        office.joinGroup(KEYS).publish("own");
        shop.publish("tea" + " ".repeat(padding));
        world.run(MOMENT);
        office.joinGroup(KEYS).leave();
        int cached = office.status().cachePackets();
        shop.publish("milk" + " ".repeat(padding));
        world.run(ofMinutes(minutesAway));
        assertThat(office.status().cachePackets()).isGreaterThan(cached);

        readAll(office);
        world.run(ofMinutes(2));
        assertThat(read).map(String::strip).containsExactly("tea", "milk");
    }

    @Test
    @Tag("large")
    void a_listener_is_told_of_the_unicasts_that_overflow_their_queue() {
        Peer office = peer();
        Pending<Boolean> resumed = world.pending();
        Subscription calls = office.joinGroup(KEYS).onUnicast(message -> resumed.await(ofDays(1)));
        List<PeerException> failures = new ArrayList<>();
        calls.onFailure(failures::add);
        PeerGroup shop = peer().joinGroup(KEYS);
        world.run(MOMENT);
        for (int i = 0; i < 4200; i++) {
            shop.sendUnicast(office.srpId(), "call", new byte[1]);
            world.run(ofMillis(5));
        }
        resumed.complete(true);
        world.run(MOMENT);

        assertThat(calls.dropped()).isPositive();
        assertThat(failures).extracting(PeerException::code).containsExactly(PeerException.Code.BUSY);
    }
}
