package dev.starling.transfer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.CircuitLimit;
import dev.starling.config.MailboxLimits;
import dev.starling.config.RelayLimits;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.host.protocol.TextStreams;
import dev.starling.internal.host.serving.Succession;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.Connectivity;
import dev.starling.reach.RelayService;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** As the commands do it: each peer sends or gets as soon as it is open, before it has a place at the relay. */
@Tag("large")
class TransfersBehindRoutersTest {
    private static final URI SERVER = URI.create("ws://mailbox.example:4000/v1");

    private final SimulatedWorld world = SimulatedWorld.seeded(5)
            .latency(Duration.ofMillis(10), Duration.ofMillis(30))
            .bandwidth(20_000_000, 1 << 20);
    private Film film = new Film();
    private final List<String> notes = new ArrayList<>();
    private final List<Peer> peers = new ArrayList<>();
    private Peer seed;
    private boolean bootstrapHasPeerId = true;

    private void seed(boolean limited) {
        RelayLimits limits = limited ? RelayLimits.DEFAULT : RelayLimits.DEFAULT.circuit(CircuitLimit.NONE);
        seed = world.peer(
                options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001").protocol(new RelayService(limits)));
        world.serve(SERVER, Mailboxes.on(seed, MailboxLimits.DEFAULT, ""));
    }

    @AfterEach
    void close() {
        world.close();
    }

    private Transfers behind(NatKind router) {
        Multiaddr full = seed.addresses().getFirst();
        Multiaddr bootstrap = bootstrapHasPeerId ? full : full.withoutPeerId().orElseThrow();
        peers.add(world.nextNat(router)
                .peer(options ->
                        options.srp(false).listen("/ip4/0.0.0.0/tcp/4001").bootstrap(bootstrap.toString())));
        return Transfers.on(peers.getLast());
    }

    private void set(TransferOptions options) {
        options.server(SERVER).relay(Optional.empty()).onStatus(notes::add);
    }

    private Disk gets(NatKind router, Code code) {
        Disk disk = new Disk();
        Transfers receiver = behind(router);
        world.spawn("receiver", () -> receiver.receive(code, this::set).accept(disk));
        return disk;
    }

    private void pass(NatKind from, NatKind... to) {
        try (OutgoingTransfer sending = behind(from).sendFiles(film, options -> set(options.receivers(to.length)))) {
            List<Disk> disks = new ArrayList<>();
            for (NatKind router : to) {
                disks.add(gets(router, sending.code()));
            }
            allGetIt(disks);
        }
    }

    private void allGetIt(List<Disk> disks) {
        assertThat(world.runUntil(() -> disks.stream().allMatch(disk -> disk.finished), Duration.ofSeconds(50)))
                .as("%s", notes)
                .isTrue();
        disks.forEach(disk -> assertThat(Hashes.sha256(disk.bytes)).isEqualTo(Hashes.sha256(film.bytes)));
    }

    private long carried() {
        return seed.status().counters().get("links.link-bytes-out");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void between_two_homes_it_goes_past_the_relay_that_has_introduced_them(boolean limited) {
        seed(limited);
        pass(NatKind.PRC, NatKind.PRC);

        assertThat(carried()).isLessThan(100_000);
        assertThat(notes).noneMatch(note -> note.contains("relay"));
    }

    @Test
    void a_transfer_between_two_homes_is_direct_if_the_bootstrap_address_has_no_peer_id() {
        bootstrapHasPeerId = false;
        seed(/* limited= */ true);
        pass(NatKind.PRC, NatKind.PRC);

        assertThat(carried()).isLessThan(100_000);
        assertThat(notes).noneMatch(note -> note.contains("relay"));
    }

    @Test
    void a_waiting_sender_offers_its_successor_after_it_has_given_up_its_id() {
        seed(/* limited= */ false);
        try (OutgoingTransfer sending = behind(NatKind.SYM).sendFiles(film, this::set)) {
            Code code = sending.code();
            world.run(Duration.ofSeconds(5));
            Connectivity.stopReservingRelays(peers.getFirst());
            Peer successor = world.nextNat(NatKind.SYM)
                    .peer(options -> options.srp(false)
                            .bootstrap(seed.addresses().getFirst().toString()));
            Succession.link(peers.getFirst(), successor);
            Transfers.on(successor);
            allGetIt(List.of(gets(NatKind.SYM, code)));
        }
    }

    @Test
    void a_stream_to_a_host_without_transfers_fails_before_it_can_displace_the_transit_relay() {
        seed(/* limited= */ false);
        Connection connection =
                behind(NatKind.SYM).peer().connect(seed.addresses().getFirst());
        assertThatThrownBy(() -> Transfers.openStream(connection))
                .isInstanceOfSatisfying(
                        PeerException.class, e -> assertThat(e.code()).isEqualTo(PeerException.Code.PROTOCOL));
        Transfers.on(seed);
        assertThat(Transfers.openStream(connection)).isInstanceOf(StreamPipe.class);
    }

    @Test
    void where_there_is_no_way_through_the_relay_carries_it_and_that_is_said() {
        seed(false);
        pass(NatKind.SYM, NatKind.SYM);

        assertThat(notes).contains("there is no direct connection; receiving through a relay");
    }

    @Test
    @Tag("large")
    void receivers_do_not_burden_the_relay_with_what_the_sender_can_give() {
        seed(false);
        pass(NatKind.OPEN, NatKind.SYM, NatKind.SYM, NatKind.SYM, NatKind.SYM, NatKind.SYM);

        assertThat(carried()).isLessThan(500_000);
        assertThat(world.elapsed()).isLessThan(Duration.ofSeconds(25));
    }

    @ParameterizedTest
    @ValueSource(longs = {0, 20, 40, 60, 80, 120})
    @Tag("slow")
    void a_sender_who_finds_two_of_his_receivers_at_the_code_comes_again(long laterMs) {
        seed(false);
        Code code = new Code("1-our-secret");
        List<Disk> disks = List.of(gets(NatKind.OPEN, code), gets(NatKind.OPEN, code));
        world.run(Duration.ofMillis(laterMs));
        try (OutgoingTransfer ignored = behind(NatKind.OPEN)
                .sendFiles(film, options -> set(options.receivers(2).code(code)))) {
            allGetIt(disks);
        }
    }

    @Test
    void a_relay_that_carries_little_does_for_a_letter_and_is_named_as_the_reason_for_a_film() {
        seed(true);
        try (OutgoingTransfer sending = behind(NatKind.SYM).sendFiles(film, this::set);
                IncomingTransfer getting = behind(NatKind.SYM).receive(sending.code(), this::set)) {
            assertThatThrownBy(() -> getting.accept(new Disk()))
                    .hasMessageContaining("a relay whose data limit is too low");
        }
        film = new Film(64 << 10);
        pass(NatKind.SYM, NatKind.SYM);
    }

    @ParameterizedTest
    @ValueSource(longs = {30, 60})
    void after_a_break_it_goes_on_by_a_stream_or_by_the_code(long seconds) {
        seed(false);
        try (OutgoingTransfer sending = behind(NatKind.PRC).sendFiles(film, this::set)) {
            Disk disk = gets(NatKind.PRC, sending.code());
            world.runUntil(() -> disk.present().cardinality() == 2, Duration.ofSeconds(20));
            world.partition(List.of(List.of(seed, peers.getFirst()), List.of(peers.getLast())));
            world.run(Duration.ofSeconds(seconds));
            // Silence alone need not end the connection.
            world.host(peers.getLast()).resetConnections();
            world.heal();
            allGetIt(List.of(disk));
        }
        assertThat(notes).anyMatch(note -> note.startsWith("resuming from"));
    }

    @ParameterizedTest
    @EnumSource(
            value = NatKind.class,
            names = {"PRC", "SYM"})
    void a_sender_behind_a_router_is_its_own_mailbox_server(NatKind router) {
        seed(/* limited= */ false);
        Transfers sender = behind(router);
        Peer home = peers.getLast();
        Mailboxes mailboxes = Mailboxes.on(home, MailboxLimits.DEFAULT, "");
        URI local = URI.create("ws://localhost:4000/v1");
        world.serve(local, mailboxes);
        TextStreams.serve(ProtocolHost.of(home), "/mailbox/1", mailboxes);
        assertThat(home.awaitReachable(Duration.ofSeconds(10))).isTrue();

        OutgoingTransfer sending =
                sender.sendText("hello", options -> options.server(local).relay(Optional.empty()));
        URI remote = TextStreams.url(home.peerId(), "/mailbox/1");
        try (IncomingTransfer getting = behind(router)
                .receive(sending.code(), options -> options.server(remote).relay(Optional.empty()))) {
            assertThat(getting.awaitOffer()).isEqualTo(new Offered.Text("hello"));
        }
        sending.await();
    }
}
