package dev.starling.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofDays;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.node.host.ProfileHost;
import dev.starling.node.inbox.Inbox;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.sim.SimulatedWorld;
import dev.starling.transfer.Contents;
import dev.starling.transfer.Listing;
import dev.starling.transfer.StreamTransfer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.LongConsumer;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules of an inbox, with a sender that lists whatever the test wants. */
class InboxTest {
    private static final String PROTOCOL = "/inbox/1";
    private static final int MIB = 1 << 20;

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Peer receiver = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
    private final Peer sender = world.peer(options -> {});
    private final Arrivals arrivals = new Arrivals();
    private final Path top;
    private final Path folder;
    private final Inbox inbox;
    private PeerId caller = sender.peerId();

    InboxTest(@TempDir Path top) {
        this.top = top;
        folder = top.resolve("inbox");
        inbox = new Inbox(world, top.resolve("profile"), folder, 10 * MIB, arrivals);
        receiver.handle(PROTOCOL, stream -> inbox.serve(caller, stream));
    }

    @AfterEach
    void closeWorld() {
        Baseline.close(world);
    }

    static final class Arrivals implements Inbox.Listener {
        final List<Inbox.Arrival> all = new ArrayList<>();
        final List<String> notes = new ArrayList<>();

        @Override
        public void accepted(PeerId from, Listing listing) {}

        @Override
        public void saved(Inbox.Arrival arrival) {
            all.add(arrival);
        }

        @Override
        public void failed(PeerId from, String name, String reason, boolean resumable) {}

        @Override
        public void note(String sentence) {
            notes.add(sentence);
        }
    }

    /** Files full of the letter x. */
    record Listed(Listing listing, LongConsumer beforeRead) implements Contents {
        @Override
        public void read(long position, byte[] into, int offset, int length) {
            beforeRead.accept(position);
            Arrays.fill(into, offset, offset + length, (byte) 'x');
        }

        @Override
        public Optional<String> changed() {
            return Optional.empty();
        }

        @Override
        public void close() {}
    }

    private boolean send(int id, Listing listing, LongConsumer beforeRead) {
        try (StreamTransfer transfer = StreamTransfer.on(
                world,
                sender.connect(receiver.addresses().getFirst(), ofSeconds(5)).open(PROTOCOL))) {
            return transfer.send(
                    new Listed(listing, beforeRead),
                    Bytes.wrap("%016d".formatted(id).getBytes(UTF_8)));
        } finally {
            world.sleep(ofSeconds(1));
        }
    }

    private boolean send(int id, Listing listing) {
        return send(id, listing, position -> {});
    }

    private void countLimitsInTheStatus() {
        inbox.serveContacts(new ProfileHost(receiver, () -> Contacts.NONE, notice -> {}), () -> Contacts.NONE);
    }

    private void assertReported(String limit, long times, String... words) {
        assertThat(receiver.status().counters()).containsEntry("limits." + limit, times);
        assertThat(arrivals.notes)
                .filteredOn(note -> note.contains("because the limit is"))
                .singleElement()
                .asString()
                .contains(words);
    }

    private void sendAndBreakAt(long end, int id, Listing listing) {
        assertThatThrownBy(() -> send(id, listing, position -> {
                    if (position >= end) {
                        world.sleep(ofSeconds(5));
                        throw new PeerException(PeerException.Code.RESET, "unplugged");
                    }
                }))
                .hasMessage("unplugged");
    }

    private static Listing file(String name, long bytes) {
        return Listing.file(name, bytes, 0644, 1);
    }

    private static Listing folderOf(Stream<String> paths) {
        return new Listing(
                "folder",
                true,
                paths.map(path -> new Listing.Entry(path.replaceFirst("/$", ""), path.endsWith("/"), 0, 0, 0))
                        .toList());
    }

    private static List<String> namesIn(Path folder) throws IOException {
        try (Stream<Path> entries = Files.list(folder)) {
            return entries.map(path -> path.getFileName().toString()).sorted().toList();
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need a privilege on Windows.")
    void a_taken_name_gets_a_number_and_a_link_is_not_followed() throws IOException {
        Files.writeString(folder.resolve("a.txt"), "mine");
        Files.createSymbolicLink(folder.resolve("a (2).txt"), top.resolve("outside"));
        send(1, file("a.txt", 3));
        assertThat(folder.resolve("a.txt")).hasContent("mine");
        assertThat(folder.resolve("a (3).txt")).hasContent("xxx");
        assertThat(top.resolve("outside")).doesNotExist();
    }

    @Test
    void a_repeated_id_is_saved_once_even_if_the_user_has_taken_the_file() throws IOException {
        assertThat(send(1, file("a", 0))).isTrue();
        Files.delete(folder.resolve("a"));
        assertThat(send(1, file("a", 0))).isFalse();
        assertThat(folder).isEmptyDirectory();
        assertThat(send(2, file("a", 0))).isTrue();
    }

    @Test
    void names_stay_inside_the_inbox_and_are_not_hidden() throws IOException {
        List<String> names = List.of("../up", top + "/absolute", "..", ".bashrc", ".starling-partial", "line\nbreak");
        for (int id = 0; id < names.size(); id++) {
            send(id, file(names.get(id), 1));
        }
        for (List<String> paths :
                List.of(List.of("../", "../up"), List.of("../../../up"), List.of("/absolute"), List.of("a/b/c"))) {
            assertThatThrownBy(() -> send(9, folderOf(paths.stream()))).hasMessageContaining("check the names");
        }
        assertThat(namesIn(folder))
                .containsExactly("absolute", "bashrc", "linebreak", "received", "starling-partial", "up");
        assertThat(namesIn(top)).containsExactly("inbox", "profile");
    }

    @Test
    void unicode_spaces_cannot_preserve_a_leading_dot() throws IOException {
        send(1, file(".\u2003.zshenv" + "\u2003".repeat(100) + "x", 1));
        assertThat(namesIn(folder)).containsExactly("zshenv");
    }

    @Test
    void empty_files_and_folders_count_towards_the_limit() {
        assertThatThrownBy(() -> send(1, folderOf(IntStream.range(0, 3000).mapToObj(n -> n + (n % 2 == 0 ? "/" : "")))))
                .hasMessageContaining("limit of 10.00 MiB");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void transfers_beyond_four_of_one_sender_are_postponed_and_reported() {
        countLimitsInTheStatus();
        for (int i = 0; i < 4; i++) {
            int id = i;
            world.spawn("sends", () -> send(id, file("slow" + id, 1), position -> world.sleep(ofSeconds(20))));
            world.sleep(ofSeconds(1));
        }
        for (int attempt = 0; attempt < 2; attempt++) {
            assertThatThrownBy(() -> send(4, file("fifth", 1))).hasMessageContaining("other files from you");
        }
        assertReported("inbox-transfers-of-sender", 2, "4 concurrent transfers of one sender", "tries again");

        world.sleep(ofSeconds(60));
        assertThat(send(4, file("fifth", 1))).isTrue();
    }

    @Test
    void streams_beyond_sixteen_of_one_sender_are_reset_and_reported() {
        countLimitsInTheStatus();
        Connection connection = sender.connect(receiver.addresses().getFirst(), ofSeconds(5));
        for (int i = 0; i < 18; i++) {
            connection.open(PROTOCOL).write(new byte[0]);
        }
        world.sleep(ofSeconds(1));
        assertReported("inbox-streams-of-sender", 2, "16 streams of one sender");
    }

    @Test
    void a_transfer_that_does_not_fit_is_reported_with_the_setting() {
        countLimitsInTheStatus();
        assertThatThrownBy(() -> send(1, file("large", 11 * MIB))).hasMessageContaining("limit");
        assertReported("inbox-size", 1, "refused a transfer", "10.00 MiB", "--inbox-limit");
    }

    @Test
    void a_running_transfer_counts_with_its_final_size() {
        send(1, file("first", 6 * MIB), position -> {
            if (position == 0) {
                assertThatThrownBy(() -> send(2, file("second", 5 * MIB))).hasMessageContaining("only 4.00 MiB left");
            }
        });
        assertThat(send(3, file("third", 4 * MIB))).isTrue();
    }

    @Test
    void an_interrupted_transfer_counts_for_others_and_resumes_under_a_new_id() {
        sendAndBreakAt(4 * MIB, 1, file("first", 8 * MIB));
        assertThatThrownBy(() -> send(2, file("second", 7 * MIB)))
                .hasMessageContaining("unfinished transfers take 4.0");
        send(3, file("first", 8 * MIB));
        assertThat(arrivals.all).extracting(Inbox.Arrival::kept).containsExactly(4L * MIB);
    }

    @Test
    void an_abandoned_transfer_is_removed_after_a_week() throws IOException {
        sendAndBreakAt(MIB, 1, file("first", 2 * MIB));
        try (Stream<Path> staged = Files.walk(folder)) {
            for (Path path : staged.toList()) {
                Files.setLastModifiedTime(
                        path, FileTime.from(world.clock().instant().minus(ofDays(8))));
            }
        }
        send(2, file("second", 1));
        assertThat(namesIn(folder)).containsExactly("second");
    }

    @Test
    void a_sender_that_is_busy_with_its_disk_for_minutes_is_not_timed_out() {
        assertThat(send(1, file("slow", 1), position -> world.sleep(ofSeconds(120))))
                .isTrue();
    }

    @Test
    void a_file_that_was_moved_before_its_receipt_failed_is_not_saved_again() throws IOException {
        Path obstacle = top.resolve("profile/transfers/received/" + sender.peerId());
        assertThatThrownBy(() -> send(1, file("a", 1), position -> block(obstacle)))
                .hasMessageContaining("cannot be stored there")
                .hasMessageNotContaining(top.toString());
        Files.delete(obstacle);
        assertThat(send(1, file("a", 1))).isFalse();
        assertThat(namesIn(folder)).containsExactly("a");
        assertThat(arrivals.all).hasSize(1);
    }

    @Test
    void a_transfer_whose_files_change_leaves_nothing() {
        assertThatThrownBy(() -> send(1, file("log", 6 * MIB), position -> {
                    if (position > MIB) {
                        throw new PeerException(PeerException.Code.STORAGE, "it is shorter than it was");
                    }
                }))
                .hasMessageContaining("changed");
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void another_version_replaces_a_partial_transfer_and_the_status_shows_it() {
        sendAndBreakAt(MIB, 1, file("log", 2 * MIB));
        sendAndBreakAt(MIB, 2, file("log", 3 * MIB));
        assertThat(inbox.status().partials()).singleElement().satisfies(partial -> {
            assertThat(partial.name()).isEqualTo("log");
            assertThat(partial.sender()).contains(caller);
            assertThat(partial.bytes())
                    .isGreaterThan(MIB)
                    .isEqualTo(inbox.status().usedBytes());
        });
    }

    @Test
    void a_sender_keeps_at_most_sixteen_partial_transfers() {
        for (int id = 0; id < 18; id++) {
            sendAndBreakAt(0, id, new Listing("f" + id, true, file("a", 1).entries()));
        }
        assertThat(inbox.status().partials()).hasSize(16);
        assertThat(arrivals.notes).anyMatch(note -> note.contains("limit is 16 unfinished transfers of one sender"));
    }

    @Test
    void partial_transfers_beyond_a_share_do_not_block_another_sender() {
        sendAndBreakAt(3 * MIB, 1, file("first", 8 * MIB));
        caller = receiver.peerId();
        assertThat(send(2, file("second", 8 * MIB))).isTrue();
        assertThat(inbox.status().partials()).isEmpty();
        assertThat(arrivals.notes)
                .anyMatch(note -> note.startsWith("removed an unfinished transfer, because the limit"));
    }

    @Test
    void a_running_transfer_is_not_removed_to_make_room() {
        List<Throwable> refusals = new ArrayList<>();
        send(1, file("first", 8 * MIB), position -> {
            if (position >= 6 * MIB && refusals.isEmpty()) {
                world.sleep(ofSeconds(5));
                caller = receiver.peerId();
                refusals.add(catchThrowable(() -> send(2, file("second", 4 * MIB))));
            }
        });
        assertThat(refusals.getFirst()).hasMessageContaining("limit");
        assertThat(folder.resolve("first")).hasSize(8 * MIB);
    }

    @Test
    void the_partial_transfers_of_a_removed_contact_are_deleted() {
        sendAndBreakAt(MIB, 1, file("first", 2 * MIB));
        inbox.serveContacts(new ProfileHost(receiver, () -> Contacts.NONE, notice -> {}), () -> Contacts.NONE);
        world.sleep(ofSeconds(6));
        assertThat(folder).isEmptyDirectory();
    }

    @Test
    void a_mistake_in_the_contacts_deletes_no_partial_transfer() throws IOException {
        sendAndBreakAt(MIB, 1, file("first", 2 * MIB));
        Contacts damaged = Contacts.readFile(Files.writeString(top.resolve("contacts.toml"), "laptop = 'typo'"));
        inbox.serveContacts(new ProfileHost(receiver, () -> damaged, notice -> {}), () -> damaged);
        world.sleep(ofSeconds(20));
        assertThat(inbox.status().partials()).hasSize(1);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Symbolic links need a privilege on Windows.")
    void a_deleted_inbox_is_created_again_and_an_absent_one_is_named_as_the_cause() throws IOException {
        Files.delete(folder);
        Files.createSymbolicLink(folder, top.resolve("unplugged"));
        assertThatThrownBy(() -> send(1, file("a", 1))).hasMessageContaining("the inbox is missing");
        assertThat(inbox.status().problem()).isPresent();
        Files.delete(folder);
        send(1, file("a", 1));
        assertThat(namesIn(folder)).containsExactly("a");
    }

    @Test
    void a_staging_folder_that_cannot_be_used_blocks_nothing() throws IOException {
        Files.createFile(folder.resolve(".starling-partial"));
        send(1, file("a", 1));
        assertThat(namesIn(folder)).containsExactly(".starling-partial", "a");
    }

    @ParameterizedTest
    @CsvSource({
        "backup.tar.gz, false, backup (2).tar.gz",
        "dump.sql.xz.gpg, false, dump (2).sql.xz.gpg",
        "app-3.4.zip, false, app-3.4 (2).zip",
        "my.notes.txt, false, my.notes (2).txt",
        "app-3.4, false, app-3.4 (2)",
        "my.photos, true, my.photos (2)"
    })
    void a_number_splits_no_extension_and_no_version(String name, boolean isFolder, String numbered)
            throws IOException {
        Files.createFile(folder.resolve(name));
        send(1, isFolder ? new Listing(name, true, List.of()) : file(name, 1));
        assertThat(folder.resolve(numbered)).exists();
    }

    @Test
    void a_bidirectional_control_cannot_disguise_an_extension() {
        String name = "a" + Character.toString(0x202e) + "gpj.exe";
        send(1, new Listing(name, true, file(name, 1).entries()));
        assertThat(folder.resolve("a_gpj.exe/a_gpj.exe")).exists();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void received_folders_inherit_the_setgid_bit() throws IOException {
        Files.setAttribute(folder, "unix:mode", 02775);
        send(1, new Listing("project", true, List.of(new Listing.Entry("src", true, 0, 0700, 1))));
        for (String path : List.of("project", "project/src")) {
            assertThat((int) Files.getAttribute(folder.resolve(path), "unix:mode") & 02000)
                    .isNotZero();
        }
    }

    private static void block(Path path) {
        try {
            Files.createDirectories(path.getParent());
            Files.createFile(path);
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }
}
