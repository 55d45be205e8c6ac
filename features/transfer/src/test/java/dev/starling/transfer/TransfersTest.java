package dev.starling.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.MailboxLimits;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Files by a short code among whole peers, in virtual time. */
@Tag("large")
class TransfersTest {
    private static final URI SERVER = URI.create("ws://mailbox.example:4000/v1");

    private SimulatedWorld world = SimulatedWorld.seeded(5);

    @BeforeEach
    void serve() {
        world.latency(Duration.ofMillis(5), Duration.ofMillis(15)).bandwidth(200_000_000, 1 << 20);
        world.serve(SERVER, Mailboxes.on(open(), MailboxLimits.DEFAULT, ""));
    }

    @AfterEach
    void close() {
        world.close();
    }

    private Peer open() {
        return world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
    }

    private static void set(TransferOptions options) {
        options.server(SERVER).relay(Optional.empty());
    }

    private static void isThere(Film film, Disk disk) {
        assertThat(disk.finished).isTrue();
        assertThat(Hashes.sha256(disk.bytes)).isEqualTo(Hashes.sha256(film.bytes));
    }

    private static String take(Peer peer, Code code, Disk disk) {
        try (IncomingTransfer getting = Transfers.on(peer).receive(code, TransfersTest::set)) {
            assertThat(getting.awaitOffer())
                    .isInstanceOfSatisfying(
                            Offered.Files.class,
                            files -> assertThat(files.name()).isEqualTo("film.mkv"));
            return getting.accept(disk);
        }
    }

    @Test
    void a_file_arrives_whole_and_both_sides_know_it() {
        Film film = new Film();
        Disk disk = new Disk();
        try (OutgoingTransfer sending = Transfers.on(open()).sendFiles(film, TransfersTest::set)) {
            assertThat(sending.code().text()).matches("[0-9]{4}-[a-z]+-[a-z]+");
            assertThat(take(open(), sending.code(), disk)).isEqualTo("there");
            sending.await();
            assertThat(sending.progress().finished()).isEqualTo(1);
        }
        isThere(film, disk);
        assertThat(film.read).hasValue(film.bytes.length);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 5, 40, 300})
    void one_peer_gets_two_things_of_another_at_once_and_each_is_what_its_code_says(long apartMs) {
        Film first = new Film();
        Film second = new Film();
        second.bytes[0]++;
        Disk one = new Disk();
        Disk other = new Disk();
        Transfers sender = Transfers.on(open());
        Peer receiver = open();
        try (OutgoingTransfer early = sender.sendFiles(first, TransfersTest::set);
                OutgoingTransfer late = sender.sendFiles(second, TransfersTest::set)) {
            Code code = early.code();
            Code lateCode = late.code();
            world.spawn("the first", () -> take(receiver, code, one));
            world.run(Duration.ofMillis(apartMs));
            take(receiver, lateCode, other);
            world.run(Duration.ofSeconds(2));
            isThere(first, one);
            isThere(second, other);
        }
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 5, 40, 300})
    void one_peer_may_use_a_code_twice_at_once(long apartMs) {
        Film film = new Film();
        List<Disk> disks = List.of(new Disk(), new Disk());
        Peer receiver = open();
        try (OutgoingTransfer sending = Transfers.on(open()).sendFiles(film, options -> set(options.receivers(2)))) {
            Code code = sending.code();
            for (Disk disk : disks) {
                world.spawn("receiver", () -> take(receiver, code, disk));
                world.run(Duration.ofMillis(apartMs));
            }
            world.run(Duration.ofSeconds(15));
            disks.forEach(disk -> isThere(film, disk));
        }
    }

    /** The first is slow, and comes when the second has gone. */
    @ParameterizedTest
    @ValueSource(longs = {1, 5, 40, 300})
    void one_peer_may_take_a_thing_and_refuse_it_at_once(long apartMs) {
        Film film = new Film();
        Disk disk = new Disk();
        Peer receiver = open();
        try (OutgoingTransfer sending = Transfers.on(open()).sendFiles(film, options -> set(options.receivers(9)))) {
            Code code = sending.code();
            world.spawn("who takes", () -> {
                try (IncomingTransfer getting = Transfers.on(receiver).receive(code, TransfersTest::set)) {
                    getting.awaitOffer();
                    world.sleep(Duration.ofSeconds(6));
                    getting.accept(disk);
                }
            });
            world.run(Duration.ofMillis(100 + apartMs));
            try (IncomingTransfer getting = Transfers.on(receiver).receive(code, TransfersTest::set)) {
                getting.awaitOffer();
                getting.refuse("once will do");
            }
            world.run(Duration.ofSeconds(15));
            isThere(film, disk);
        }
    }

    @Test
    void a_text_is_there_at_once() {
        try (OutgoingTransfer sending = Transfers.on(open()).sendText("under the mat", TransfersTest::set);
                IncomingTransfer getting = Transfers.on(open()).receive(sending.code(), TransfersTest::set)) {
            assertThat(getting.awaitOffer()).isEqualTo(new Offered.Text("under the mat"));
            sending.await();
        }
    }

    @Test
    void the_sender_learns_that_it_is_not_wanted() {
        try (OutgoingTransfer sending = Transfers.on(open()).sendFiles(new Film(), TransfersTest::set);
                IncomingTransfer getting = Transfers.on(open()).receive(sending.code(), TransfersTest::set)) {
            getting.awaitOffer();
            getting.refuse("not now");
            assertThatThrownBy(sending::await).isInstanceOf(PeerException.class).hasMessageContaining("not now");
        }
    }

    @Test
    void a_wrong_code_is_told_on_both_sides() {
        try (OutgoingTransfer sending = Transfers.on(open()).sendFiles(new Film(), TransfersTest::set);
                IncomingTransfer getting = Transfers.on(open())
                        .receive(new Code(sending.code().nameplate() + "-adroitness-aardvark"), TransfersTest::set)) {
            assertThatThrownBy(getting::awaitOffer).hasMessageContaining("a different code");
            assertThatThrownBy(sending::await).hasMessageContaining("a different code");
        }
    }

    /** As {@code kill -9} and the same command again. */
    @ParameterizedTest
    @ValueSource(longs = {50, 120})
    void a_receiver_who_was_killed_gets_nothing_twice(long afterMs) {
        Film film = new Film();
        Disk disk = new Disk();
        try (OutgoingTransfer sending = Transfers.on(open()).sendFiles(film, TransfersTest::set)) {
            Code code = sending.code();
            Peer first = open();
            world.spawn("first attempt", () -> {
                try {
                    take(first, code, disk);
                } catch (PeerException killed) {
                    // That is what happens.
                }
            });
            world.runUntil(() -> disk.written > 0, Duration.ofSeconds(20));
            world.run(Duration.ofMillis(afterMs));
            assertThat(disk.finished).isFalse();
            world.crash(first);
            int before = disk.present().cardinality();
            long written = disk.written;
            assertThat(take(open(), code, disk)).isEqualTo("there");
            sending.await();
            assertThat(disk.written - written)
                    .as("after %s pieces", before)
                    .isEqualTo(film.bytes.length - ((long) before << 20));
        }
        isThere(film, disk);
    }

    @Test
    void a_receiver_whose_connection_has_ended_is_served_again_at_once() {
        world.bandwidth(20_000_000, 1 << 20);
        Film film = new Film();
        Disk disk = new Disk();
        try (OutgoingTransfer sending = Transfers.on(open()).sendFiles(film, TransfersTest::set)) {
            Code code = sending.code();
            Peer first = open();
            world.spawn("first attempt", () -> assertThatThrownBy(() -> take(first, code, disk)));
            world.runUntil(() -> disk.written > 0, Duration.ofSeconds(20));
            first.close();
            assertThat(disk.finished).isFalse();

            Duration began = world.elapsed();
            try (IncomingTransfer again = Transfers.on(open()).receive(code, TransfersTest::set)) {
                again.awaitOffer();
                assertThat(world.elapsed().minus(began)).isLessThan(Duration.ofSeconds(1));
                again.accept(disk);
            }
            sending.await();
        }
        isThere(film, disk);
    }

    @Test
    void what_is_wrong_on_the_disk_is_sent_again() {
        Film film = new Film();
        Disk disk = new Disk();
        disk.part(film.listing());
        film.read(0, disk.bytes, 0, 3 << 20);
        disk.pieces.set(0, 3);
        disk.bytes[1 << 20] ^= 1;
        try (OutgoingTransfer sending = Transfers.on(open()).sendFiles(film, TransfersTest::set)) {
            take(open(), sending.code(), disk);
            sending.await();
        }
        isThere(film, disk);
        assertThat(disk.written).isEqualTo(film.bytes.length - (2L << 20));
    }

    @Test
    void a_file_that_changes_meanwhile_is_not_taken_for_whole() {
        Film film = new Film();
        Disk disk = new Disk();
        try (OutgoingTransfer sending = Transfers.on(open()).sendFiles(film, TransfersTest::set)) {
            film.changed = Optional.of("film.mkv");
            assertThatThrownBy(() -> take(open(), sending.code(), disk)).hasMessageContaining("changed while");
            assertThat(disk.finished).isFalse();
            assertThatThrownBy(sending::await).hasMessageContaining("changed while");
        }
    }

    @Test
    void a_file_that_cannot_be_read_any_more_ends_both_sides() {
        Film film = new Film();
        try (OutgoingTransfer sending = Transfers.on(open()).sendFiles(film, TransfersTest::set)) {
            film.broken = true;
            Duration began = world.elapsed();
            assertThatThrownBy(() -> take(open(), sending.code(), new Disk())).hasMessageContaining("cannot be read");
            assertThatThrownBy(sending::await).hasMessageContaining("cannot be read");
            assertThat(world.elapsed().minus(began)).isLessThan(Duration.ofSeconds(5));
        }
    }

    @Test
    void a_receiver_is_told_that_the_sender_has_given_up() {
        world.bandwidth(5_000_000, 1 << 20);
        Disk disk = new Disk();
        OutgoingTransfer sending = Transfers.on(open()).sendFiles(new Film(), TransfersTest::set);
        Code code = sending.code();
        world.spawn("the sender's person", () -> {
            while (disk.present().isEmpty()) {
                world.sleep(Duration.ofMillis(10));
            }
            sending.close();
        });
        assertThatThrownBy(() -> take(open(), code, disk)).hasMessageContaining("the sender has given up");
        assertThat(disk.present().isEmpty()).isFalse();
    }

    /** So slow that a plain connection and one of libp2p are being made side by side. */
    @ParameterizedTest
    @ValueSource(longs = {60, 100, 150, 400, 1_200, 1_600})
    void it_arrives_whichever_way_is_there_first(long latencyMs) {
        world.latency(Duration.ofMillis(latencyMs), Duration.ofMillis(latencyMs + 50));
        Film film = new Film();
        Disk disk = new Disk();
        try (OutgoingTransfer sending = Transfers.on(open()).sendFiles(film, TransfersTest::set)) {
            take(open(), sending.code(), disk);
            sending.await();
        }
        isThere(film, disk);
        assertThat(disk.written).isEqualTo(film.bytes.length);
    }

    @Test
    void where_they_reach_each_other_no_connection_of_libp2p_is_made() {
        Film film = new Film();
        Disk disk = new Disk();
        Peer receiver = open();
        try (OutgoingTransfer sending = Transfers.on(open()).sendFiles(film, TransfersTest::set)) {
            take(receiver, sending.code(), disk);
            sending.await();
        }
        isThere(film, disk);
        assertThat(receiver.connections()).isEmpty();
    }

    @Test
    void without_a_plain_way_it_goes_by_a_stream() {
        Film film = new Film();
        Disk disk = new Disk();
        Peer receiver = open();
        try (OutgoingTransfer sending =
                        Transfers.on(open()).sendFiles(film, options -> set(options.acceptDirectConnections(false)));
                IncomingTransfer getting = Transfers.on(receiver)
                        .receive(sending.code(), options -> set(options.acceptDirectConnections(false)))) {
            getting.accept(disk);
            sending.await();
        }
        isThere(film, disk);
        assertThat(receiver.connections()).hasSize(1);
    }

    @Test
    void a_side_that_is_silent_for_minutes_is_not_taken_for_gone() {
        Film film = new Film();
        Disk disk = new Disk();
        disk.beforeFinish = () -> world.sleep(Duration.ofMinutes(3));
        try (OutgoingTransfer sending = Transfers.on(open()).sendFiles(film, TransfersTest::set)) {
            take(open(), sending.code(), disk);
            sending.await();
        }
        isThere(film, disk);
    }

    @Test
    void a_sender_who_has_vanished_is_given_up_within_two_minutes() {
        world.bandwidth(5_000_000, 1 << 20);
        Disk disk = new Disk();
        Peer sender = open();
        Code code =
                Transfers.on(sender).sendFiles(new Film(), TransfersTest::set).code();
        world.spawn("the power fails", () -> {
            while (disk.present().isEmpty()) {
                world.sleep(Duration.ofMillis(10));
            }
            world.crash(sender);
        });
        assertThatThrownBy(() -> take(open(), code, disk)).isInstanceOf(PeerException.class);
        assertThat(world.elapsed()).isLessThan(Duration.ofMinutes(2));
    }

    @Test
    void who_closes_what_he_is_getting_gets_no_more() {
        world.bandwidth(5_000_000, 1 << 20);
        Disk disk = new Disk();
        try (OutgoingTransfer sending = Transfers.on(open()).sendFiles(new Film(), TransfersTest::set)) {
            IncomingTransfer getting = Transfers.on(open()).receive(sending.code(), TransfersTest::set);
            world.spawn("the receiver's person", () -> {
                while (disk.present().isEmpty()) {
                    world.sleep(Duration.ofMillis(10));
                }
                getting.close();
            });
            assertThatThrownBy(() -> getting.accept(disk)).isInstanceOf(PeerException.class);
        }
        assertThat(disk.finished).isFalse();
    }

    /** Within the first piece, and behind it. */
    @ParameterizedTest
    @ValueSource(ints = {1, 1 << 20})
    void by_a_relay_that_is_restarted_it_goes_on_by_itself(int afterBytes) {
        Peer seed = open();
        Multiaddr at = Multiaddr.parse("/ip4/0.0.0.0/tcp/4002");
        TransitRelay relay = TransitRelay.on(seed, at, 1 << 20);
        TransitAddress place = new TransitAddress(
                relay.addresses().getFirst().endpoint().orElseThrow().ip().toString(), 4002);
        Consumer<TransferOptions> byRelay =
                options -> options.server(SERVER).acceptDirectConnections(false).relay(Optional.of(place));
        Film film = new Film();
        Disk disk = new Disk();
        world.spawn("the seed's person", () -> {
            while (disk.written < afterBytes) {
                world.sleep(Duration.ofMillis(10));
            }
            relay.close();
            TransitRelay.on(seed, at, 1 << 20);
        });
        List<String> notes = new ArrayList<>();
        try (OutgoingTransfer sending =
                        Transfers.on(world.peer(options -> options.srp(false))).sendFiles(film, byRelay);
                IncomingTransfer getting = Transfers.on(open())
                        .receive(sending.code(), byRelay.andThen(options -> options.onStatus(notes::add)))) {
            getting.accept(disk);
            sending.await();
        }
        isThere(film, disk);
        assertThat(notes).anyMatch(note -> note.contains("broke off"));
        assertThat(disk.written).isLessThan(film.bytes.length + (1L << 20));
    }

    @Test
    void the_receiver_sees_who_gives() {
        try (OutgoingTransfer sending = Transfers.on(open()).sendFiles(new Film(), options -> {
                    set(options);
                    options.senderName("laptop");
                });
                IncomingTransfer getting = Transfers.on(open()).receive(sending.code(), TransfersTest::set)) {
            assertThat(getting.awaitOffer())
                    .isInstanceOfSatisfying(
                            Offered.Files.class,
                            files -> assertThat(files.from()).isEqualTo("laptop"));
        }
    }

    /** On the fast line the first has everything before the last has come. */
    @ParameterizedTest
    @ValueSource(ints = {5_000_000, 1_000_000_000})
    void many_receivers_pass_pieces_on_to_each_other(int bandwidth) {
        Film film = new Film();
        int receivers = 4;
        world.bandwidth(bandwidth, 1 << 20);
        List<Disk> disks = new ArrayList<>();
        Peer sender = open();
        try (OutgoingTransfer sending = Transfers.on(sender).sendFiles(film, options -> {
            set(options);
            options.receivers(receivers);
        })) {
            Code code = sending.code();
            for (int i = 0; i < receivers; i++) {
                Disk disk = new Disk();
                disks.add(disk);
                Peer peer = open();
                world.spawn("receiver " + i, () -> take(peer, code, disk));
            }
            sending.await();
        }
        disks.forEach(disk -> isThere(film, disk));
        long sent = sender.status().counters().entrySet().stream()
                .filter(counter -> counter.getKey().endsWith("link-bytes-out"))
                .mapToLong(Map.Entry::getValue)
                .sum();
        assertThat(sent).isBetween((long) film.bytes.length, film.bytes.length * 3L / 2);
    }

    /** Behind routers they try in vain; without a port they do not even try. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("large")
    void receivers_who_cannot_reach_each_other_do_not_wait_for_each_piece(boolean listening) {
        world.latency(Duration.ofMillis(2), Duration.ofMillis(3)).bandwidth(60_000_000, 1 << 20);
        Film film = new Film(32 << 20);
        List<Disk> disks = List.of(new Disk(), new Disk());
        try (OutgoingTransfer sending = Transfers.on(open()).sendFiles(film, options -> set(options.receivers(2)))) {
            Code code = sending.code();
            for (Disk disk : disks) {
                world.nextNat(NatKind.SYM);
                Peer peer = listening ? open() : world.peer(options -> options.srp(false));
                world.spawn("receiver", () -> take(peer, code, disk));
            }
            sending.await();
        }
        disks.forEach(disk -> isThere(film, disk));
        assertThat(world.elapsed()).isLessThan(Duration.ofSeconds(15));
    }

    @Test
    void more_than_was_offered_is_not_taken() {
        Film film = new Film();
        Disk disk = new Disk();
        try (OutgoingTransfer sending = Transfers.on(open()).sendFiles(film, TransfersTest::set)) {
            film.listedBytes = 1024;
            try (IncomingTransfer getting = Transfers.on(open()).receive(sending.code(), TransfersTest::set)) {
                getting.awaitOffer();
                film.listedBytes = film.bytes.length;
                assertThatThrownBy(() -> getting.accept(disk)).hasMessageContaining("offered 1024");
            }
        }
        assertThat(disk.written).isZero();
    }

    @Test
    void a_sender_who_cannot_be_called_is_met_again_by_the_code() {
        world.bandwidth(20_000_000, 1 << 20).nextNat(NatKind.SYM);
        Peer sender = open();
        Peer receiver = open();
        Film film = new Film();
        Disk disk = new Disk();
        disk.beforeWrite = () -> {
            if (disk.pieces.cardinality() == 2) {
                disk.beforeWrite = () -> {};
                throw new PeerException(PeerException.Code.RESET, "as if the connection had broken");
            }
        };
        try (OutgoingTransfer sending = Transfers.on(sender).sendFiles(film, TransfersTest::set)) {
            take(receiver, sending.code(), disk);
        }
        isThere(film, disk);
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1", "0.0.0.0", "LocalHost"})
    void the_other_side_sends_nobody_to_his_own_machine(String host) {
        Peer receiver = open();
        try (OutgoingTransfer sending = Transfers.on(world.peer(options -> options.srp(false)))
                        .sendFiles(
                                new Film(),
                                options -> options.server(SERVER)
                                        .acceptDirectConnections(false)
                                        .relay(Optional.of(new TransitAddress(host, 4001))));
                IncomingTransfer getting = Transfers.on(receiver)
                        .receive(sending.code(), options -> set(options.acceptDirectConnections(false)))) {
            assertThatThrownBy(() -> getting.accept(new Disk())).hasMessageContaining("is this machine");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"127.0.0.1", "::1"})
    void a_dns_name_of_the_sender_does_not_lead_to_the_receivers_own_machine(String loopback) {
        world.dns().address("relay.example", IpAddress.parse(loopback));
        Peer receiver = open();
        // A sender names its bootstrap peers as relays.
        String relay = "/dns/relay.example/tcp/4001/p2p/" + world.newIdentity().peerId();
        world.nextNat(NatKind.SYM);
        Peer sender = world.peer(
                options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001").bootstrap(relay));
        try (OutgoingTransfer sending = Transfers.on(sender)
                        .sendFiles(new Film(), options -> set(options.acceptDirectConnections(false)));
                IncomingTransfer getting = Transfers.on(receiver)
                        .receive(sending.code(), options -> set(options.acceptDirectConnections(false)))) {
            assertThatThrownBy(() -> getting.accept(new Disk()))
                    .hasMessageContaining("cannot connect to the other side");
            assertThat(receiver.status().counters()).containsEntry("host.untrusted-address-rejected", 1L);
        }
    }

    @Test
    void a_sending_continues_after_its_waits_have_timed_out() {
        try (OutgoingTransfer sending = Transfers.on(open()).sendText("hello", TransfersTest::set)) {
            assertThat(sending.code(Duration.ofMillis(1))).isEmpty();
            Code code = sending.code(Duration.ofSeconds(10)).orElseThrow();
            assertThat(sending.await(Duration.ofSeconds(10))).isFalse();
            try (IncomingTransfer getting = Transfers.on(open()).receive(code, TransfersTest::set)) {
                assertThat(getting.awaitOffer(Duration.ofSeconds(10))).isEqualTo(new Offered.Text("hello"));
                assertThat(sending.await(Duration.ofSeconds(10))).isTrue();
            }
        }
    }

    @Test
    void waiting_for_an_absent_sender_ends_with_the_timeout() {
        try (IncomingTransfer getting = Transfers.on(open()).receive(new Code("7-absent-sender"), TransfersTest::set)) {
            assertThatThrownBy(() -> getting.awaitOffer(Duration.ofSeconds(5)))
                    .isInstanceOfSatisfying(
                            PeerException.class, e -> assertThat(e.code()).isEqualTo(PeerException.Code.TIMEOUT));
            assertThat(world.elapsed()).isBetween(Duration.ofSeconds(5), Duration.ofSeconds(6));
        }
    }

    @Test
    void a_slow_transfer_ends_with_the_timeout() {
        world.bandwidth(1_000_000, 1 << 20);
        Disk disk = new Disk();
        try (OutgoingTransfer sending = Transfers.on(open()).sendFiles(new Film(), TransfersTest::set);
                IncomingTransfer getting = Transfers.on(open()).receive(sending.code(), TransfersTest::set)) {
            getting.awaitOffer();
            Duration began = world.elapsed();
            assertThatThrownBy(() -> getting.accept(disk, Duration.ofSeconds(2)))
                    .hasMessage("the transfer has not finished within 2000 ms");
            assertThat(world.elapsed().minus(began)).isBetween(Duration.ofSeconds(2), Duration.ofSeconds(3));
            assertThat(disk.finished).isFalse();
        }
    }

    @Test
    void the_mailbox_server_is_dialed_again_until_the_connect_timeout() {
        URI late = URI.create("ws://late.example:4000/v1");
        Mailboxes server = Mailboxes.on(open(), MailboxLimits.DEFAULT, "");
        world.at(Duration.ofSeconds(40), () -> world.serve(late, server));

        try (OutgoingTransfer brief = Transfers.on(open())
                .sendFiles(new Film(), options -> options.server(late).connectTimeout(Duration.ofSeconds(15)))) {
            assertThatThrownBy(brief::code).hasMessageContaining("late.example");
            assertThat(world.elapsed()).isBetween(Duration.ofSeconds(15), Duration.ofSeconds(16));
        }
        try (OutgoingTransfer patient = Transfers.on(open())
                .sendFiles(new Film(), options -> options.server(late).connectTimeout(Duration.ofMinutes(1)))) {
            assertThat(patient.code().text()).isNotEmpty();
        }
    }
}
