package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.store.disk.FileTrees;
import dev.starling.node.contact.ContactLink;
import dev.starling.node.host.ContactNetwork;
import dev.starling.node.host.ProfileHost;
import dev.starling.node.inbox.Delivery;
import dev.starling.node.inbox.Inbox;
import dev.starling.node.inbox.PartialTransfer;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import dev.starling.transfer.Contents;
import dev.starling.transfer.Listing;
import dev.starling.transfer.StreamTransfer;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Deliveries that wait, are repeated or compete for an inbox. The files of both sides are on one simulated disk. */
@Tag("large")
class InboxDeliveryTest implements Delivery.Listener {
    private static final Listing FILE = Listing.file("a", 3, 0644, 1);
    private static final Listing FOLDER = new Listing("f", true, FILE.entries());

    private final SimulatedWorld world = SimulatedWorld.seeded(1).latency(ofMillis(5), ofMillis(5));
    private final Peer desk = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
    private final Peer laptop = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
    private final Contacts contacts = Contacts.of(Map.of("desk", Ticket.of(desk), "laptop", Ticket.of(laptop)));
    private final RecordingNetwork network = new RecordingNetwork(new ProfileHost(laptop, () -> contacts, none -> {}));
    private final ContactLink link = new ContactLink(network, laptop.peerId(), () -> contacts, desk.peerId());
    private final SimulatedHost disk = world.newHost("disk");
    private final Path folder = disk.folder().resolve("inbox");
    private final InboxTest.Arrivals arrivals = new InboxTest.Arrivals();
    private final List<String> events = new ArrayList<>();
    private Inbox inbox = inbox(Inbox.UNLIMITED);
    private PeerId sender = laptop.peerId();
    private boolean endsBeforeConfirmation;

    InboxDeliveryTest() {
        new ProfileHost(desk, () -> contacts, notice -> {})
                .serve(
                        Inbox.SERVICE,
                        List.of(ContactNetwork.ANY_CONTACT),
                        (caller, stream) -> inbox.serve(sender, stream));
    }

    @AfterEach
    void closeWorld() {
        Baseline.close(world);
    }

    @Override
    public void waiting(Delivery.Wait why, String detail) {
        events.add(why.name());
    }

    @Override
    public void note(String sentence) {
        events.add(sentence);
    }

    @Override
    public void delivered(boolean earlier) {
        if (endsBeforeConfirmation) {
            throw new IllegalStateException("the command has ended");
        }
        events.add(earlier ? "delivered earlier" : "delivered");
    }

    private Inbox inbox(long bytesMax) {
        return new Inbox(world, disk.folder().resolve("desk"), folder, bytesMax, arrivals);
    }

    private static Contents contents(Listing listing, Runnable beforeRead) {
        return new InboxTest.Listed(listing, position -> beforeRead.run());
    }

    private void deliver(Contents contents) {
        new Delivery(world, disk.folder().resolve("laptop"), link, contents, this).run(Optional.of(ofMinutes(1)));
    }

    /** Makes one attempt with a given id. */
    private boolean send(int id, Listing listing, Runnable beforeRead) {
        try (StreamTransfer transfer = StreamTransfer.on(world, link.open(Inbox.SERVICE))) {
            return transfer.send(contents(listing, beforeRead), Bytes.utf8("%016d".formatted(id)));
        } finally {
            world.sleep(ofSeconds(1));
        }
    }

    private static void unplug() {
        throw new PeerException(PeerException.Code.RESET, "unplugged");
    }

    private PartialTransfer leavePartialTransfer() {
        assertThatThrownBy(() -> send(1, FOLDER, InboxDeliveryTest::unplug)).hasMessage("unplugged");
        return inbox.partials().getFirst();
    }

    @Test
    void a_delivery_to_an_offline_contact_reports_its_wait_once_and_fails_after_the_longest_wait() {
        network.failure = new PeerException(PeerException.Code.UNREACHABLE, "offline");
        List<Throwable> failures = new ArrayList<>();
        world.spawn("delivery", () -> failures.add(catchThrowable(() -> deliver(contents(FILE, () -> {})))));
        world.sleep(ofSeconds(59));
        assertThat(failures).isEmpty();
        world.sleep(ofSeconds(5));
        assertThat(failures).singleElement().asString().contains("has not received the files in time");
        assertThat(events).containsExactly("OFFLINE");
    }

    @Test
    void a_delivery_whose_attempts_all_break_without_progress_fails() {
        assertThatThrownBy(() -> deliver(contents(FILE, InboxDeliveryTest::unplug)))
                .hasMessageContaining("broke 8 times in a row without progress");
    }

    @Test
    void files_that_have_changed_since_they_were_listed_are_not_sent() {
        Contents changed = new Contents() {
            @Override
            public Listing listing() {
                return FILE;
            }

            @Override
            public void read(long position, byte[] into, int offset, int length) {
                events.add("read");
            }

            @Override
            public Optional<String> changed() {
                return Optional.of("a");
            }

            @Override
            public void close() {}
        };
        assertThatThrownBy(() -> deliver(changed)).hasMessageContaining("it has changed since the command began");
        assertThat(events).isEmpty();
    }

    @Test
    void after_a_power_cut_a_repeated_command_sends_the_files_again_only_if_it_had_reported_success() {
        disk.reorderDisk();
        for (int round = 1; round <= 8; round++) {
            endsBeforeConfirmation = true;
            assertThatThrownBy(() -> deliver(contents(FILE, () -> {}))).hasMessage("the command has ended");
            disk.crash();
            endsBeforeConfirmation = false;
            deliver(contents(FILE, () -> {}));
            disk.crash();
            assertThat(arrivals.all).hasSize(round);
        }
        assertThat(events).containsOnly("delivered earlier");
    }

    @Test
    void a_second_command_with_the_same_files_is_refused_while_the_first_runs() {
        List<Throwable> refusals = new ArrayList<>();
        deliver(contents(FILE, () -> refusals.add(catchThrowable(() -> deliver(contents(FILE, () -> {}))))));
        assertThat(refusals.getFirst()).hasMessageContaining("another command is already sending");
        assertThat(events).containsExactly("delivered");
    }

    @Test
    void files_are_delivered_with_a_warning_if_the_id_of_the_delivery_cannot_be_stored() throws IOException {
        Files.createFile(disk.folder().resolve("laptop"));
        deliver(contents(FILE, () -> {}));
        assertThat(events.getFirst()).contains("the files may arrive twice");
        assertThat(Files.readString(folder.resolve("a"))).isEqualTo("xxx");
    }

    @Test
    void a_new_attempt_replaces_a_stalled_one_of_the_same_delivery_at_once() {
        List<Throwable> failures = new ArrayList<>();
        world.spawn(
                "stalled", () -> failures.add(catchThrowable(() -> send(1, FILE, () -> world.sleep(ofSeconds(20))))));
        world.sleep(ofSeconds(1));
        assertThat(inbox.status().partials()).singleElement().matches(PartialTransfer::running);
        assertThatThrownBy(() -> send(2, FILE, () -> {})).hasMessageContaining("it is receiving other files from you");
        Duration began = world.elapsed();
        assertThat(send(1, FILE, () -> {})).isTrue();
        assertThat(world.elapsed().minus(began)).isLessThan(ofSeconds(2));
        world.sleep(ofSeconds(20));
        assertThat(failures).singleElement().isInstanceOf(PeerException.class);
    }

    @Test
    void an_inbox_for_a_single_transfer_refuses_a_second_one() {
        inbox.single(Optional.empty());
        send(1, FILE, () -> {});
        assertThatThrownBy(() -> send(2, FILE, () -> {})).hasMessageContaining("already received other files");
        assertThat(arrivals.all).hasSize(1);
    }

    @Test
    void a_delivery_starts_again_if_the_inbox_is_deleted_during_the_transfer() throws IOException {
        deliver(contents(FILE, () -> {
            try {
                if (events.isEmpty()) {
                    FileTrees.delete(folder);
                }
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }));
        assertThat(events).containsExactly("BUSY", "delivered");
        assertThat(Files.readString(folder.resolve("a"))).isEqualTo("xxx");
    }

    @Test
    void staged_data_without_a_record_is_not_delivered() throws IOException {
        Path staged = leavePartialTransfer().folder();
        Files.delete(staged.resolve("record"));
        Files.writeString(Files.createDirectory(staged.resolve("data")).resolve("a"), "old");
        assertThat(send(2, FOLDER, () -> {})).isTrue();
        assertThat(Files.readString(folder.resolve("f/a"))).isEqualTo("xxx");
    }

    @Test
    void a_partial_transfer_is_kept_if_it_has_at_most_a_quarter_of_the_limit_or_if_another_fits_beside_it() {
        long bytes = leavePartialTransfer().bytes();
        sender = desk.peerId();
        inbox = inbox(4 * bytes);
        assertThatThrownBy(() -> send(2, Listing.file("b", 4 * bytes, 0644, 1), () -> {}))
                .hasMessageContaining("limit");
        inbox = inbox(2 * bytes);
        assertThat(send(3, Listing.file("c", bytes, 0644, 1), () -> {})).isTrue();
        assertThat(inbox.partials()).hasSize(1);
    }

    @Test
    void each_folder_in_the_inbox_counts_four_kibibytes() throws IOException {
        Files.createDirectories(folder.resolve("a/b"));
        assertThat(inbox.status().usedBytes()).isEqualTo(8192);
    }

    @Test
    void the_receipt_for_a_delivery_displaces_the_oldest_of_a_thousand() throws IOException {
        Path receipts = Files.createDirectories(disk.folder().resolve("desk/transfers/received/" + sender));
        for (int number = 0; number < 1000; number++) {
            Files.setLastModifiedTime(Files.createFile(receipts.resolve("r" + number)), FileTime.fromMillis(-number));
        }
        send(1, FILE, () -> {});
        try (Stream<Path> kept = Files.list(receipts)) {
            assertThat(kept.map(path -> path.getFileName().toString()))
                    .hasSize(1000)
                    .doesNotContain("r999");
        }
    }

    @Test
    void an_inbox_that_has_become_a_file_has_no_partial_transfers_and_cannot_be_opened_again() throws IOException {
        Files.delete(folder);
        Files.createFile(folder);
        assertThat(inbox.partials()).isEmpty();
        assertThatThrownBy(() -> inbox(Inbox.UNLIMITED)).hasMessageContaining("it is a file");
    }
}
