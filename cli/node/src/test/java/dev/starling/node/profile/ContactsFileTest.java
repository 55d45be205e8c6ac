package dev.starling.node.profile;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.identity.Identity;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.peer.PeerException;
import dev.starling.reach.Ticket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContactsFileTest {
    private static final Ticket LAPTOP = ticket(1);
    private static final Ticket PHONE = ticket(2);

    private final List<String> notes = new ArrayList<>();
    private final UserFolders folders;
    private final Path file;
    private final Map<String, String> environment;

    ContactsFileTest(@TempDir Path home) {
        folders = new UserFolders(home, home);
        file = folders.contactsFile();
        environment = Map.of(UserFolders.HOME_VARIABLE, home.toString());
    }

    private static Ticket ticket(int seed) {
        return Ticket.of(Identity.generate(new SplittableRandom(seed)).peerId(), List.of(), List.of());
    }

    private Contacts write(String text) throws IOException {
        return Contacts.readFile(Files.writeString(file, text));
    }

    private static PeerException.Code failureOf(Runnable change) {
        return assertThrows(PeerException.class, change::run).code();
    }

    @Test
    void adding_a_contact_leaves_the_others_unchanged() {
        Contacts.add(folders, "laptop", LAPTOP, /* replace= */ false);
        Contacts.add(folders, "Phone", PHONE, /* replace= */ false);
        Contacts contacts = Contacts.read(environment);
        assertThat(contacts.nameOf(LAPTOP.peerId())).contains("laptop");
        assertThat(contacts.nameOf(PHONE.peerId())).contains("phone");
        assertThat(contacts.isComplete()).isTrue();
    }

    @Test
    void a_name_moves_to_another_peer_only_on_request() {
        Contacts.add(folders, "laptop", LAPTOP, /* replace= */ false);
        assertThat(failureOf(() -> Contacts.add(folders, "LAPTOP", PHONE, /* replace= */ false)))
                .isEqualTo(PeerException.Code.STORAGE);
        assertThat(Contacts.read(environment).resolve("laptop").peerId()).isEqualTo(LAPTOP.peerId());
        Contacts.add(folders, "LAPTOP", PHONE, /* replace= */ true);
        assertThat(Contacts.read(environment).resolve("laptop").peerId()).isEqualTo(PHONE.peerId());
    }

    @Test
    void an_invalid_name_is_not_added_and_an_unknown_one_is_not_removed() {
        Contacts.add(folders, "laptop", LAPTOP, /* replace= */ false);
        assertThat(failureOf(() -> Contacts.add(folders, "7-up", PHONE, /* replace= */ false)))
                .isEqualTo(PeerException.Code.BAD_ADDRESS);
        assertThat(failureOf(() -> Contacts.remove(folders, "phone"))).isEqualTo(PeerException.Code.NOT_FOUND);
        assertThat(Contacts.read(environment).all()).containsOnlyKeys("laptop");
    }

    @Test
    void contacts_with_a_damaged_entry_are_not_complete() throws IOException {
        assertThat(write("laptop = 'typo'").isComplete()).isFalse();
    }

    @Test
    void an_unreadable_file_names_no_contact() throws IOException {
        Files.createDirectory(file);
        assertThat(Contacts.readOrNone(environment).all()).isEmpty();
    }

    @Test
    void the_advice_for_a_refused_peer_does_not_repeat_a_damaged_name() throws IOException {
        assertThat(write("\1=x\n\2=y\n").adviceForRefused(PHONE.peerId()))
                .startsWith("if it is a contact whose entry is damaged, repair");
    }

    @Test
    void only_a_contact_is_recommended_for_an_allow_list() {
        Contacts contacts = Contacts.of(Map.of("laptop", LAPTOP));
        assertThat(contacts.adviceForRefused(LAPTOP.peerId())).contains("add laptop");
        assertThat(contacts.adviceForRefused(PHONE.peerId())).contains("not one of your contacts");
    }

    @Test
    void the_error_for_an_unknown_name_lists_up_to_ten_contacts() {
        Map<String, Ticket> tickets = new HashMap<>();
        for (int number = 0; number < 10; number++) {
            tickets.put("host" + number, LAPTOP);
        }
        assertThat(Contacts.of(tickets).unknown("phone")).contains("host0", "host9");
        tickets.put("host10", LAPTOP);
        assertThat(Contacts.of(tickets).unknown("phone")).doesNotContain("host0");
    }

    @Test
    void a_tunnel_has_a_warning_only_for_an_empty_allow_list_and_for_unknown_names() {
        assertThat(warnings(List.of(), /* everyone= */ false))
                .singleElement()
                .asString()
                .contains("[expose.ssh] admits no peer");
        assertThat(warnings(List.of(), /* everyone= */ true)).isEmpty();
        assertThat(warnings(List.of("laptop", "phone"), /* everyone= */ false))
                .singleElement()
                .asString()
                .contains("\"phone\"");
    }

    private static List<String> warnings(List<String> allowed, boolean everyone) {
        return new TunnelDeclaration("ssh", TunnelAddress.parse("22"), allowed, everyone)
                .warnings(Contacts.of(Map.of("laptop", LAPTOP)));
    }

    @Test
    void a_running_command_reports_a_damaged_entry_once_and_then_its_repair() throws IOException {
        WatchedContacts watched = new WatchedContacts(environment, notes::add);
        write("laptop = 'typo'");
        watched.current();
        write("laptop = 'typo'\nphone = '" + PHONE + "'");
        assertThat(watched.current().all()).containsOnlyKeys("phone");
        assertThat(notes).singleElement().asString().contains("the contact laptop is damaged");
        write("laptop = '" + LAPTOP + "'");
        assertThat(watched.current().all()).containsOnlyKeys("laptop");
        assertThat(notes).hasSize(2).last().asString().contains("all of them apply");
    }

    /** Returns contacts whose first read fails, although the file is valid and does not change. */
    private WatchedContacts failingOnce(RuntimeException failure) throws IOException {
        write("laptop = '" + LAPTOP + "'");
        AtomicInteger reads = new AtomicInteger();
        return new WatchedContacts(
                Optional.of(file),
                () -> {
                    if (reads.getAndIncrement() == 0) {
                        throw failure;
                    }
                    return Contacts.readFile(file);
                },
                notes::add);
    }

    @Test
    void contacts_are_refused_during_a_read_error_and_return_without_a_change_of_the_file() throws IOException {
        for (RuntimeException failure : List.of(
                new PeerException(PeerException.Code.STORAGE, "no descriptors", new IOException()),
                new IllegalStateException("no descriptors"))) {
            WatchedContacts watched = failingOnce(failure);
            Contacts during = watched.current();
            assertThat(during.all()).isEmpty();
            assertThat(during.isComplete()).isFalse();
            assertThat(watched.current().all()).containsOnlyKeys("laptop");
        }
        assertThat(notes.getFirst()).startsWith("no descriptors; all contacts are refused");
    }

    @Test
    void a_file_with_unusable_content_is_not_parsed_again_until_it_changes() throws IOException {
        WatchedContacts watched = failingOnce(new PeerException(PeerException.Code.STORAGE, "it is too large"));
        watched.current();
        assertThat(watched.current().all()).isEmpty();
        write("phone = '" + PHONE + "'");
        assertThat(watched.current().all()).containsOnlyKeys("phone");
    }

    private List<String> mistakesIn(String lines) throws IOException {
        return TomlContent.read(Files.writeString(file, lines.replace(';', '\n'))).mistakes().stream()
                .map(mistake -> mistake.kind() + " " + String.join(".", mistake.table()) + "." + mistake.key())
                .toList();
    }

    @Test
    void a_repetition_is_reported_once_and_is_invalid_only_if_its_content_differs() throws IOException {
        assertThat(mistakesIn("[t];a = 1;b = 1;a = 1")).containsExactly("REDUNDANT t.a");
        assertThat(mistakesIn("[t];a = 1;b = 1;a = 2")).containsExactly("INVALID t.a");
        assertThat(mistakesIn("[t];a = 1;[t];a = 1")).containsExactly("REDUNDANT t.");
        assertThat(mistakesIn("[t];a = 1;[t];a = 2")).containsExactly("INVALID t.", "INVALID t.a");
    }

    @Test
    @Tag("large")
    void a_file_with_more_than_a_thousand_mistakes_is_refused_as_a_whole() throws IOException {
        String entry = "laptop = '" + LAPTOP + "'\n";
        assertThat(write(entry + "x =\n".repeat(1000)).all()).containsOnlyKeys("laptop");
        Files.writeString(file, entry + "x =\n".repeat(1001));
        assertThat(failureOf(() -> Contacts.readFile(file))).isEqualTo(PeerException.Code.STORAGE);
    }
}
