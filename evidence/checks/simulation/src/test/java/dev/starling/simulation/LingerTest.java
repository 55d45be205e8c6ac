package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;
import static org.assertj.core.api.Assertions.assertThatNoException;

import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.internal.simulator.MemoryStore;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.Publication;
import dev.starling.peer.PublishOptions;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testing.accounts.EndsBusy;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** A close delivers the data that no other peer holds, or logs it. */
@Tag("large")
class LingerTest {
    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Seed seed = Seed.start(world);
    private final List<String> losses = new ArrayList<>();

    @AfterEach
    void close() {
        Baseline.close(world);
    }

    private Peer peer(NatKind nat) {
        return world.nextNat(nat)
                .peer(options -> options.bootstrap(seed.address()).protocol(SharedData.logLosses(losses::add)));
    }

    private Predicate<String> reader(SharedData data) {
        Predicate<String> has = data.read(peer(NatKind.PRC));
        world.sleep(ofSeconds(15));
        return has;
    }

    private Duration timeOf(Runnable action) {
        Duration began = world.elapsed();
        action.run();
        return world.elapsed().minus(began);
    }

    @ParameterizedTest
    @EnumSource
    void a_peer_that_writes_and_closes_at_once_delivers_from_behind_any_nat(SharedData data) {
        Predicate<String> has = reader(data);
        for (NatKind nat : List.of(NatKind.OPEN, NatKind.PRC, NatKind.SYM, NatKind.PRC_SYM)) {
            try (Peer writer = peer(nat)) {
                data.write(writer, "from " + nat + ".");
            }
            world.sleep(ofSeconds(5));
            assertThat(losses).as("%s", nat).isEmpty();
            assertThat(has).accepts("from " + nat + ".");
        }
    }

    @ParameterizedTest
    @EnumSource(names = {"GROUP", "TOPIC", "DOCUMENT"})
    void closing_only_the_handle_delivers(SharedData data) {
        Predicate<String> has = reader(data);
        Peer writer = peer(NatKind.PRC);
        data.write(writer, "hello").run();
        world.crash(writer);
        world.sleep(ofSeconds(5));
        assertThat(has).accepts("hello");
        assertThat(losses).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"GROUP", "TOPIC", "DOCUMENT"})
    void a_burst_is_delivered_completely(SharedData data) {
        Predicate<String> has = reader(data);
        List<String> texts =
                IntStream.range(0, 300).mapToObj(i -> "<" + i + ">").toList();
        try (Peer writer = peer(NatKind.PRC)) {
            texts.forEach(text -> data.write(writer, text));
        }
        world.sleep(ofSeconds(30));
        assertThat(losses).isEmpty();
        assertThat(has).acceptsAll(texts);
    }

    @ParameterizedTest
    @EnumSource(names = {"GROUP", "TOPIC", "DOCUMENT"})
    void a_close_long_after_the_delivery_takes_no_time(SharedData data) {
        reader(data);
        Runnable close = data.write(peer(NatKind.PRC), "hello");
        world.sleep(ofMinutes(1));
        assertThat(timeOf(close)).isZero();
        assertThat(losses).isEmpty();
    }

    @ParameterizedTest
    @EnumSource
    void data_that_is_written_to_a_dead_path_is_logged(SharedData data) {
        reader(data);
        Peer writer = peer(NatKind.PRC);
        data.write(writer, "first");
        world.sleep(ofMinutes(1));
        world.host(writer).disconnect(ofMinutes(5));
        data.write(writer, "second");
        world.leave(writer);
        assertThat(losses).singleElement().asString().startsWith("closed with 1 " + data.item);
    }

    @Test
    void a_close_that_loses_a_group_message_fails_and_still_closes() {
        Peer writer = peer(NatKind.PRC);
        world.crash(seed.peer());
        PeerGroup group = writer.joinGroup("birds", "nest");
        assertThat(group.publish("awaited").awaitHolders(1, ofSeconds(1))).isFalse();
        group.publish("forgotten");
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(writer::close)
                .returns(PeerException.Code.UNREACHABLE, PeerException::code)
                .withMessageContaining("1 group message");
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(() -> group.publish("late"))
                .returns(PeerException.Code.CLOSED, PeerException::code);
        writer.close();
    }

    @Test
    void a_close_fails_for_a_group_message_that_has_expired_unsent_unless_it_was_meant_to_or_is_sent_again() {
        Peer writer = world.peer(options -> options.store(new MemoryStore()));
        PeerGroup group = writer.joinGroup("birds", "nest");
        group.publish("forgotten");
        Publication checkedLater = group.publish("checked later");
        group.publish(PublishOptions.DEFAULT.ttl(ofMinutes(1)), new byte[1]);
        OpenDocument notes = Documents.on(writer).open("notes", "secret").replicateThrough(group);
        for (int i = 0; i < 3; i++) {
            notes.edit(open -> open.text("text").insert(0, "hello"));
            world.sleep(ofSeconds(2));
        }
        world.sleep(Duration.ofHours(14));
        assertThat(checkedLater.holders()).isZero();

        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(writer::close)
                .withMessageContaining("closed with 1 group message");
    }

    @Test
    void a_close_succeeds_if_the_receivers_of_a_group_message_have_left_before_confirming_it() {
        Peer writer = peer(NatKind.PRC);
        world.sleep(ofSeconds(15));
        writer.joinGroup("birds", "nest").publish("hello");
        world.sleep(ofSeconds(1));
        world.crash(seed.peer());
        assertThatNoException().isThrownBy(writer::close);
    }

    @Test
    void a_close_succeeds_if_a_store_holds_the_group_message_or_the_application_knows_its_fate() {
        Peer informed = peer(NatKind.PRC);
        Peer storing = world.peer(options -> options.bootstrap(seed.address()).store(new MemoryStore()));
        world.crash(seed.peer());
        assertThat(informed.joinGroup("birds", "nest").publish("hello").awaitHolders(1, ofSeconds(1)))
                .isFalse();
        storing.joinGroup("birds", "nest").publish("hello");
        assertThatNoException().isThrownBy(informed::close);
        assertThatNoException().isThrownBy(storing::close);
    }

    @Test
    void a_close_waits_while_a_slow_link_delivers_topic_messages() {
        world.bandwidth(1_000_000, 64_000);
        Predicate<String> has = SharedData.TOPIC.read(peer(NatKind.OPEN));
        Peer writer = peer(NatKind.OPEN);
        Runnable close = SharedData.TOPIC.write(writer, "first");
        world.sleep(ofMinutes(1));
        List<String> texts =
                IntStream.range(0, 150).mapToObj(i -> i + "x".repeat(20_000)).toList();
        texts.forEach(text -> SharedData.TOPIC.write(writer, text));
        Duration waited = timeOf(close);
        world.crash(writer);
        world.sleep(ofSeconds(5));
        assertThat(losses).isEmpty();
        assertThat(texts.stream().filter(has).count()).isEqualTo(texts.size());
        assertThat(waited).isGreaterThan(ofSeconds(10));
    }

    @Test
    @EndsBusy("it measures the wait of a close with undelivered data")
    void all_peers_of_a_world_share_one_wait() {
        List<Peer> writers = List.of(peer(NatKind.PRC), peer(NatKind.PRC), peer(NatKind.PRC));
        world.crash(seed.peer());
        writers.forEach(LingerTest::writeAll);
        assertThat(timeOf(world::close)).isEqualTo(ofSeconds(5));
        assertThat(losses).hasSize(writers.size() * SharedData.values().length);
    }

    private static void writeAll(Peer writer) {
        for (SharedData data : SharedData.values()) {
            data.write(writer, "hello");
        }
    }

    @Test
    void a_drain_uses_its_own_timeout_and_reports_the_data() {
        Peer writer = peer(NatKind.PRC);
        world.crash(seed.peer());
        writeAll(writer);
        assertThat(timeOf(() -> assertThat(writer.drain(ofSeconds(2)).toString())
                        .endsWith("DHT record (1), document edit (1), group message (1), topic message (1)")))
                .isEqualTo(ofSeconds(2));
    }

    @Test
    void a_peer_that_cannot_find_others_logs_without_waiting() {
        Peer writer = world.peer(options -> options.protocol(SharedData.logLosses(losses::add)));
        writeAll(writer);
        world.sleep(ofSeconds(1));
        assertThat(timeOf(() -> world.leave(writer))).isZero();
        assertThat(losses).hasSize(SharedData.values().length);
    }

    @Test
    void a_crash_neither_waits_nor_logs() {
        Peer writer = peer(NatKind.PRC);
        Runnable close = SharedData.TOPIC.write(writer, "hello");
        assertThat(timeOf(() -> world.crash(writer)).plus(timeOf(close))).isZero();
        assertThat(losses).isEmpty();
    }

    @Test
    void a_close_on_an_event_loop_logs_without_blocking() {
        world.at(world.elapsed().plusMillis(1), SharedData.TOPIC.write(peer(NatKind.PRC), "hello"));
        world.sleep(Duration.ofMillis(2));
        assertThat(losses).hasSize(1);
    }

    @Test
    void an_interrupt_ends_the_wait() {
        Runnable close = SharedData.TOPIC.write(peer(NatKind.PRC), "hello");
        world.spawn("closing", () -> {
            Thread.currentThread().interrupt();
            close.run();
            assertThat(Thread.interrupted()).isTrue();
        });
        world.sleep(Duration.ofMillis(1));
        assertThat(losses).hasSize(1);
    }

    @Test
    void a_document_in_a_group_reaches_a_member_that_joins_later() {
        try (Peer writer = peer(NatKind.PRC);
                PeerGroup group = writer.joinGroup("birds", "nest")) {
            Documents.on(writer)
                    .open("notes", "secret")
                    .replicateThrough(group)
                    .edit(open -> open.text("text").insert(0, "hello"));
        }
        Peer reader = peer(NatKind.PRC);
        OpenDocument copy =
                Documents.on(reader).open("notes", "secret").replicateThrough(reader.joinGroup("birds", "nest"));
        world.sleep(ofSeconds(30));
        String text = copy.withLock(open -> open.text("text").toString());
        assertThat(text).isEqualTo("hello");
        assertThat(losses).isEmpty();
    }
}
