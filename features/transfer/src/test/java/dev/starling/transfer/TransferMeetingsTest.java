package dev.starling.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.MailboxLimits;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.sim.SimulatedWorld;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What happens at a code while people hesitate, mistype or leave. */
class TransferMeetingsTest {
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

    private OutgoingTransfer send() {
        return Transfers.on(open()).sendFiles(new Film(), TransferMeetingsTest::set);
    }

    private IncomingTransfer get(Code code) {
        return Transfers.on(open()).receive(code, TransferMeetingsTest::set);
    }

    @Test
    void an_option_is_checked_when_it_is_set() {
        assertThatThrownBy(() -> new TransferOptions().codeWords(17)).hasMessageContaining("1 to 16 words, not 17");
        assertThatThrownBy(() -> new TransferOptions().receivers(0)).hasMessageContaining("at least one receiver");
    }

    @Test
    void strangers_are_not_given_the_number_while_the_receiver_hesitates() {
        try (OutgoingTransfer sending = send();
                IncomingTransfer getting = get(sending.code())) {
            getting.awaitOffer();
            Transfers stranger = Transfers.on(open());
            for (int i = 0; i < 9; i++) {
                assertThat(stranger.sendText("hello", TransferMeetingsTest::set)
                                .code()
                                .nameplate())
                        .hasSize(1)
                        .isNotEqualTo(sending.code().nameplate());
            }
        }
    }

    @Test
    void a_wrong_guess_does_not_end_it_for_who_is_being_asked() {
        try (OutgoingTransfer sending = send();
                IncomingTransfer getting = get(sending.code())) {
            getting.awaitOffer();
            world.run(Duration.ofSeconds(7));
            try (IncomingTransfer guesser = get(new Code(sending.code().nameplate() + "-a-b"))) {
                assertThatThrownBy(guesser::awaitOffer).hasMessageContaining("a different code");
            }
            world.run(Duration.ofSeconds(7));
            assertThat(getting.accept(new Disk())).isEqualTo("there");
            sending.await();
        }
    }

    @Test
    void who_has_hesitated_learns_at_once_that_the_sender_has_left() {
        OutgoingTransfer sending = send();
        try (IncomingTransfer getting = get(sending.code())) {
            getting.awaitOffer();
            sending.close();
            world.run(Duration.ofSeconds(1));
            assertThatThrownBy(() -> getting.accept(new Disk())).hasMessage("the sender has given up");
            assertThat(world.elapsed()).isLessThan(Duration.ofSeconds(3));
        }
    }

    @Test
    @Tag("large")
    void who_was_overtaken_is_told_so() {
        try (OutgoingTransfer sending = send();
                IncomingTransfer slow = get(sending.code())) {
            slow.awaitOffer();
            get(sending.code()).accept(new Disk());
            sending.await();
            world.run(Duration.ofSeconds(1));
            assertThatThrownBy(() -> slow.accept(new Disk())).hasMessageContaining("another receiver has already used");
        }
    }

    @Test
    void two_senders_do_not_take_each_other_for_receivers() {
        try (OutgoingTransfer one = Transfers.on(open()).sendText("one", TransferMeetingsTest::set);
                OutgoingTransfer other =
                        Transfers.on(open()).sendText("other", options -> set(options.code(one.code())))) {
            assertThatThrownBy(one::await).hasMessageContaining("is also sending");
            assertThatThrownBy(other::await).hasMessageContaining("is also sending");
        }
    }

    @Test
    @Tag("large")
    void two_who_are_early_are_told_so_once_and_both_get_it() {
        Code code = new Code("7000-a-b");
        List<String> notes = new ArrayList<>();
        List<Disk> disks = List.of(new Disk(), new Disk());
        for (Disk disk : disks) {
            IncomingTransfer getting = Transfers.on(open()).receive(code, options -> set(options.onStatus(notes::add)));
            world.spawn("receiver", () -> getting.accept(disk));
        }
        world.run(Duration.ofMinutes(2));
        assertThat(notes).hasSizeBetween(1, 2);
        try (OutgoingTransfer sending = Transfers.on(open())
                .sendFiles(new Film(), options -> set(options.code(code).receivers(2)))) {
            sending.await();
        }
        assertThat(disks).allMatch(disk -> disk.finished);
    }

    @Test
    void the_sender_learns_of_the_end_though_the_connection_broke_before_the_last_word() {
        Peer receiver = open();
        Disk disk = new Disk();
        disk.beforeFinish = () -> {
            receiver.connections().forEach(Connection::close);
            world.sleep(Duration.ofSeconds(1));
        };
        try (OutgoingTransfer sending =
                Transfers.on(open()).sendFiles(new Film(), options -> set(options.acceptDirectConnections(false)))) {
            Transfers.on(receiver)
                    .receive(sending.code(), options -> set(options.acceptDirectConnections(false)))
                    .accept(disk);
            world.run(Duration.ofSeconds(3));
            assertThat(sending.progress().finished()).isOne();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    @Tag("large")
    void a_running_receiver_finds_a_restarted_sender(boolean killed) {
        world.bandwidth(20_000_000, 1 << 20);
        Code code = new Code("7000-a-b");
        Film film = new Film();
        Disk disk = new Disk();
        Peer first = open();
        OutgoingTransfer sending = Transfers.on(first).sendFiles(film, options -> set(options.code(code)));
        world.spawn("restart", () -> {
            while (disk.present().isEmpty()) {
                world.sleep(Duration.ofMillis(10));
            }
            if (killed) {
                world.crash(first);
            } else {
                sending.close();
                world.sleep(Duration.ofSeconds(1));
                first.close();
            }
            Transfers.on(open()).sendFiles(new Film(), options -> set(options.code(code)));
        });
        try (IncomingTransfer getting = get(code)) {
            getting.accept(disk);
            assertThat(getting.progress().resumed()).isEqualTo(1 << 20);
        }
        assertThat(Arrays.mismatch(disk.bytes, film.bytes)).isEqualTo(-1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"wss://relay.magic-wormhole.io/v1", "ws://relay.magic-wormhole.io:4000/v1"})
    void either_address_of_the_default_server_is_enough(String address) {
        world.serve(URI.create(address), Mailboxes.on(open(), MailboxLimits.DEFAULT, ""));
        try (OutgoingTransfer sending = Transfers.on(open()).sendText("hello", unused -> {});
                IncomingTransfer getting = Transfers.on(open()).receive(sending.code(), unused -> {})) {
            assertThat(getting.awaitOffer()).isEqualTo(new Offered.Text("hello"));
        }
    }
}
