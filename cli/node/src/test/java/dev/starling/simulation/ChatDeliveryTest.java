package dev.starling.simulation;

import static java.nio.file.StandardOpenOption.WRITE;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.node.chat.ChatBacklog;
import dev.starling.node.chat.ChatMessage;
import dev.starling.node.chat.ChatService;
import dev.starling.node.chat.ChatStatus;
import dev.starling.node.chat.PrivateChat;
import dev.starling.node.contact.ContactLink;
import dev.starling.node.host.ContactNetwork;
import dev.starling.node.host.ContactServices;
import dev.starling.node.host.ProfileHost;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.reach.Ticket;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What the user and the contact of a private chat observe while messages are delivered. */
@Tag("large")
class ChatDeliveryTest {
    private final PeerException offline = new PeerException(PeerException.Code.UNREACHABLE, "offline");
    private final SimulatedWorld world = SimulatedWorld.seeded(1).latency(ofMillis(5), ofMillis(5));
    private final Side desk;
    private final Side laptop;
    private final Contacts contacts;

    ChatDeliveryTest(@TempDir Path top) {
        Peer first = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
        Peer second = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
        contacts = Contacts.of(Map.of("desk", Ticket.of(first), "laptop", Ticket.of(second)));
        desk = new Side(first, second, top.resolve("desk"));
        laptop = new Side(second, first, top.resolve("laptop"));
    }

    @AfterEach
    void closeWorld() {
        Baseline.close(world, Baseline.OPEN_TUNNEL);
    }

    /** A profile, and what its chats and its service have reported. */
    private final class Side implements PrivateChat.Listener {
        final RecordingNetwork network;
        final ContactLink link;
        final Peer peer;
        final Path profile;
        final List<String> shown = new ArrayList<>();
        final List<String> notes = new ArrayList<>();
        final List<ChatStatus.Kind> statuses = new ArrayList<>();

        Side(Peer peer, Peer contact, Path profile) {
            this.peer = peer;
            this.profile = profile;
            network = new RecordingNetwork(new ProfileHost(peer, () -> contacts, notice -> {}));
            link = new ContactLink(network, peer.peerId(), () -> contacts, contact.peerId());
        }

        PrivateChat open() {
            return PrivateChat.open(world, profile, link, this);
        }

        void startService() {
            ChatService.start(world, profile, network, peer.peerId(), () -> contacts, notes::add);
        }

        Path logFile() throws IOException {
            return Files.createDirectories(profile.resolve("chats")).resolve(link.peer() + ".log");
        }

        @Override
        public boolean messages(List<ChatMessage> messages) {
            messages.forEach(message -> shown.add(message.text()));
            return true;
        }

        @Override
        public void delivered(List<ChatMessage> messages, int left) {}

        @Override
        public void status(ChatStatus status) {
            statuses.add(status.kind());
        }

        @Override
        public void note(String sentence) {
            notes.add(sentence);
        }
    }

    private static byte[] framed(ProtoWriter batch) {
        return ByteBuffer.allocate(Integer.BYTES + batch.length())
                .putInt(batch.length())
                .put(batch.toArray())
                .array();
    }

    private static ProtoWriter message(String text) {
        return new ProtoWriter().fixed64(1, 7).text(3, text);
    }

    /** Sends bytes from the laptop without a chat, and leaves the stream open. */
    private Stream sendToDesk(byte[] bytes) {
        Stream stream = laptop.link.open(ContactServices.CHAT);
        stream.write(bytes);
        world.sleep(ofSeconds(1));
        return stream;
    }

    private Duration timeOf(Runnable step) {
        Duration began = world.elapsed();
        step.run();
        return world.elapsed().minus(began);
    }

    @Test
    void the_service_backs_off_while_the_contact_is_offline_and_then_delivers_what_a_closed_chat_has_left() {
        laptop.network.failure = offline;
        try (PrivateChat chat = laptop.open()) {
            chat.write("hello", message -> {});
        }
        laptop.startService();
        world.sleep(ofMinutes(2));
        assertThat(laptop.network.attempts).isBetween(5, 12);

        laptop.network.failure = null;
        desk.startService();
        world.sleep(ofMinutes(1));
        assertThat(ChatBacklog.readAll(laptop.profile)).isEmpty();
        assertThat(desk.notes).singleElement().asString().contains("laptop has written to you");
        assertThat(desk.network.attempts).isZero();
    }

    @Test
    void the_service_reports_an_unreadable_chat_once_and_does_not_call_the_contact() throws IOException {
        Files.writeString(desk.logFile(), "starling-chat 2");
        desk.startService();
        world.sleep(ofSeconds(10));
        assertThat(desk.notes).singleElement().asString().contains("newer version");
        assertThat(desk.network.attempts).isZero();
    }

    @Test
    void a_chat_distinguishes_an_absent_contact_from_a_failure_of_its_own_host_and_keeps_trying() {
        desk.startService();
        laptop.network.failure = offline;
        laptop.open();
        world.sleep(ofSeconds(5));
        laptop.network.failure =
                PeerException.withSubcode(PeerException.Code.TIMEOUT, ContactNetwork.LOCAL_HOST, "suspended");
        world.sleep(ofSeconds(5));
        laptop.network.failure = null;
        world.sleep(ofSeconds(5));
        assertThat(laptop.statuses)
                .containsExactly(ChatStatus.Kind.AWAY, ChatStatus.Kind.FAILED, ChatStatus.Kind.CONNECTED);
    }

    @Test
    void messages_that_need_several_batches_are_delivered_without_pauses() {
        desk.startService();
        PrivateChat chat = laptop.open();
        List<ChatMessage> stored = new ArrayList<>();
        for (int count = 0; count < 3; count++) {
            chat.write("x".repeat(32 << 10), stored::add);
        }
        assertThat(stored).hasSize(3).allMatch(ChatMessage::pending);
        world.sleep(ofMillis(1500));
        assertThat(chat.undelivered()).isZero();
    }

    @Test
    void an_idle_chat_polls_every_two_seconds_and_closes_at_once_together_with_its_stream() {
        List<String> events = new ArrayList<>();
        desk.network.serve(ContactServices.CHAT, List.of(ContactNetwork.ANY_CONTACT), (caller, stream) -> {
            while (stream.read().length > 0) {
                events.add("batch");
                stream.write(framed(new ProtoWriter()));
            }
            events.add("end");
        });
        PrivateChat chat = laptop.open();
        world.sleep(ofSeconds(5));
        assertThat(timeOf(chat::close)).isZero();
        world.sleep(ofSeconds(1));
        assertThat(events).containsExactly("batch", "batch", "batch", "end");
    }

    @Test
    void closing_waits_two_seconds_for_a_contact_that_may_have_missed_an_acknowledgement() {
        PrivateChat chat = desk.open();
        sendToDesk(framed(new ProtoWriter().message(1, message("hello"))));
        assertThat(timeOf(chat::close)).isBetween(ofSeconds(2), ofMillis(2100));
    }

    @Test
    void a_message_with_the_fields_of_a_later_version_is_shown_and_then_counts_as_read() {
        desk.open();
        sendToDesk(framed(new ProtoWriter()
                .text(9, "later")
                .message(1, new ProtoWriter().text(9, "later").fixed64(1, 7).text(3, "hello"))));
        assertThat(desk.shown).containsExactly("hello");
        assertThat(ChatBacklog.readAll(desk.profile)).isEmpty();
    }

    @Test
    void a_batch_beyond_a_limit_is_reported_and_not_stored() {
        desk.startService();
        ProtoWriter batch = new ProtoWriter();
        for (int count = 0; count < 257; count++) {
            batch.message(1, message("hello"));
        }
        sendToDesk(framed(batch));
        sendToDesk(ByteBuffer.allocate(Integer.BYTES).putInt(1 << 20).array());
        assertThat(desk.notes)
                .satisfiesExactly(
                        note -> assertThat(note).contains("more than 256 entries"),
                        note -> assertThat(note).contains("it has 1048576 bytes"));
        assertThat(ChatBacklog.readAll(desk.profile)).isEmpty();
    }

    @Test
    void the_end_of_a_stream_that_the_contact_has_opened_does_not_change_the_status() {
        laptop.startService();
        desk.open();
        sendToDesk(framed(new ProtoWriter())).close();
        world.sleep(ofSeconds(5));
        assertThat(desk.statuses).containsExactly(ChatStatus.Kind.CONNECTED);
    }

    @Test
    void two_chats_with_the_same_contact_both_show_its_message() {
        desk.open();
        desk.open();
        sendToDesk(framed(new ProtoWriter().message(1, message("hello"))));
        assertThat(desk.shown).containsExactly("hello", "hello");
    }

    @Test
    void an_open_chat_reports_once_that_its_file_has_become_unreadable() throws IOException {
        desk.network.failure = offline;
        desk.open();
        Files.writeString(desk.logFile(), "starling-chat 2");
        world.sleep(ofSeconds(2));
        assertThat(desk.notes).singleElement().asString().contains("newer version");
    }

    @Test
    void a_message_that_a_full_disk_has_refused_does_not_appear_later() {
        desk.network.failure = offline;
        SimulatedHost disk = world.newHost("disk");
        disk.spawn("chat", () -> {
            try (PrivateChat chat = PrivateChat.open(world, disk.folder(), desk.link, desk)) {
                chat.write("first", message -> {});
                disk.fillDisk(ofSeconds(1));
                assertThatThrownBy(() -> chat.write("x".repeat(32 << 10), message -> {}))
                        .hasMessageContaining("No space left");
                world.sleep(ofSeconds(2));
                chat.write("third", message -> {});
            }
            PrivateChat.open(world, disk.folder(), desk.link, desk).close();
        });
        world.sleep(ofSeconds(3));
        assertThat(desk.shown).containsExactly("first", "third");
        assertThat(desk.notes).isEmpty();
    }

    @Test
    void a_message_is_refused_if_another_command_does_not_release_the_file() throws IOException {
        desk.network.failure = offline;
        PrivateChat chat = desk.open();
        chat.write("first", message -> {});
        try (FileChannel other = FileChannel.open(Path.of(desk.logFile() + ".lock"), WRITE)) {
            assertThat(other.lock().isValid()).isTrue();
            assertThatThrownBy(() -> chat.write("second", message -> {})).hasMessageContaining("does not release it");
        }
        assertThat(chat.undelivered()).isOne();
    }
}
