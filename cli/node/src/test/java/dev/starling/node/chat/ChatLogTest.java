package dev.starling.node.chat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.encoding.PeerId;
import dev.starling.net.RealWorld;
import dev.starling.peer.World;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChatLogTest {
    private final World world = RealWorld.open();
    private final PeerId contact = world.newIdentity().peerId();
    private final List<String> notes = new ArrayList<>();
    private final Path folder;
    private final Path file;
    private final ChatLog log;

    ChatLogTest(@TempDir Path folder) {
        this.folder = folder;
        file = folder.resolve("chats/" + contact + ".log");
        log = anotherProcess();
    }

    @AfterEach
    void closeWorld() {
        world.close();
    }

    private ChatLog anotherProcess() {
        return new ChatLog(world, folder, contact, notes::add);
    }

    private static List<ChatMessage> incoming(long first, long end, String text) {
        return LongStream.range(first, end)
                .mapToObj(id -> ChatMessage.pending(id, false, 0, text))
                .toList();
    }

    @Test
    void any_text_is_read_back_unchanged_and_the_file_has_no_control_characters() throws IOException {
        List<String> texts =
                List.of("two\nlines\r\n", "\\n \\0123 \\", "\u001b[2J\u009b7\0" + "7", " \u00e9\ud83d\ude00 ", "");
        texts.forEach(log::write);
        assertThat(anotherProcess().messages()).extracting(ChatMessage::text).isEqualTo(texts);
        assertThat(Files.readString(file).replace("\n", "").chars()).noneMatch(Character::isISOControl);
    }

    @Test
    void a_file_in_the_documented_format_opens() throws IOException {
        Files.createDirectories(folder.resolve("chats"));
        Files.writeString(file, """
                starling-chat 1 0123456789abcdef
                cdcc5b05 out 0000000000000001 1000 a\\012b
                0f12bd8d in 0000000000000002 2000 c
                715b506e done 0000000000000001
                """);
        assertThat(log.messages())
                .containsExactly(
                        ChatMessage.pending(1, true, 1000, "a\nb").settled(), ChatMessage.pending(2, false, 2000, "c"));
    }

    @Test
    void an_incomplete_last_line_is_overwritten_and_a_damaged_one_costs_only_its_message() throws IOException {
        List.of("first", "second", "third").forEach(log::write);
        Files.writeString(file, Files.readString(file).replace("second", "secnod"));
        Files.writeString(file, "0badc0de out 00", StandardOpenOption.APPEND);
        anotherProcess().write("fourth");
        assertThat(anotherProcess().messages())
                .extracting(ChatMessage::text)
                .containsExactly("first", "third", "fourth");
        assertThat(notes).isNotEmpty().allMatch(note -> note.contains("1 damaged line;"));
    }

    @Test
    void a_file_without_its_last_byte_keeps_its_last_message() throws IOException {
        List.of("first", "second").forEach(log::write);
        Files.writeString(file, Files.readString(file).stripTrailing());
        anotherProcess().write("third");
        assertThat(anotherProcess().messages())
                .extracting(ChatMessage::text)
                .containsExactly("first", "second", "third");
    }

    @Test
    void a_damaged_file_is_copied_before_it_is_rewritten() throws IOException {
        log.write("first");
        Files.writeString(file, Files.readString(file).replace("first", "frist"));
        ChatLog next = anotherProcess();
        for (long first = 100; first < 2200; first += 100) {
            next.settle(next.receive(incoming(first, first + 100, "read")), false);
        }
        assertThat(file).content().doesNotContain("frist");
        assertThat(file.resolveSibling(file.getFileName() + ".damaged"))
                .content()
                .contains("frist");
    }

    @Test
    void a_file_of_a_newer_version_is_not_changed() throws IOException {
        Files.createDirectories(folder.resolve("chats"));
        Files.writeString(file, "starling-chat 2 something else");
        assertThatThrownBy(() -> log.write("hello")).hasMessageContaining("newer version");
        assertThat(file).hasContent("starling-chat 2 something else");
    }

    @Test
    void old_history_is_dropped_but_not_pending_messages_or_the_ids_that_prevent_repetitions() {
        ChatLog follower = anotherProcess();
        ChatMessage undelivered = log.write("waiting");
        log.receive(incoming(1, 2, "unread"));
        assertThat(follower.messages()).hasSize(2);
        for (long first = 100; first < 2200; first += 100) {
            log.settle(log.receive(incoming(first, first + 100, "read")), false);
        }
        assertThat(follower.receive(incoming(100, 101, "read"))).containsExactly(100L);
        assertThat(follower.messages()).hasSize(ChatLog.HISTORY_MAX + 2).startsWith(undelivered);
        assertThat(follower.unreadCount()).isOne();
    }

    @Test
    void a_contact_cannot_fill_the_disk_and_continues_when_its_messages_are_read() {
        String text = "x".repeat(ChatMessage.TEXT_BYTES_MAX);
        List<Long> stored = log.receive(incoming(0, 100, text));
        assertThat(stored).hasSize(ChatLog.PENDING_BYTES_MAX / text.length());
        assertThat(log.receive(incoming(64, 65, "short"))).isEmpty();
        log.settle(stored, false);
        assertThat(log.receive(incoming(64, 65, "short"))).containsExactly(64L);
    }

    @Test
    void a_contact_cannot_mark_its_own_messages_as_read() {
        log.settle(log.receive(incoming(1, 2, "unread")), true);
        assertThat(log.unreadCount()).isOne();
    }

    @Test
    void a_message_beyond_the_limit_is_refused() {
        assertThatThrownBy(() -> log.write("\u00e9".repeat(ChatMessage.TEXT_BYTES_MAX)))
                .hasMessageContaining("at most 65536 bytes");
        assertThat(log.messages()).isEmpty();
    }

    @Test
    void a_file_that_is_cut_at_any_byte_is_reported_once_and_kept() throws IOException {
        List.of("first", "second").forEach(log::write);
        Path lock = file.resolveSibling(file.getFileName() + ".lock");
        Path kept = file.resolveSibling(file.getFileName() + ".damaged");
        byte[] whole = Files.readAllBytes(file);
        byte[] proof = Files.readAllBytes(lock);
        for (int length = 1; length < whole.length - 1; length += 7) {
            Files.write(file, Arrays.copyOf(whole, length));
            Files.write(lock, proof);
            Files.deleteIfExists(kept);
            notes.clear();
            anotherProcess().write("third");

            assertThat(anotherProcess().messages().getLast().text()).isEqualTo("third");
            assertThat(notes).as("%d bytes", length).singleElement().asString().contains("damaged");
            assertThat(Files.readAllBytes(kept)).startsWith(Arrays.copyOf(whole, length));
        }
    }

    @Test
    void an_interrupted_append_is_no_damage() throws IOException {
        log.write("first");
        Files.writeString(file, "0badc0de out 00", StandardOpenOption.APPEND);
        anotherProcess().write("second");
        assertThat(anotherProcess().messages()).hasSize(2);
        assertThat(notes).isEmpty();
    }
}
