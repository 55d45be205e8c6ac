package dev.starling.node.chat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.nio.file.StandardOpenOption.APPEND;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import dev.starling.encoding.PeerId;
import dev.starling.net.RealWorld;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The files of chats whose content is unexpected or at a limit. */
class ChatFileTest {
    private static final PeerId CONTACT = PeerId.parse("12D3KooWD3eckifWpRn9wQpMG9R9hX3sD158z7EqHWmweQAJU5SA");

    private final World world = RealWorld.open();
    private final List<String> notes = new ArrayList<>();
    private final Path profile;
    private final Path file;
    private final ChatLog log;

    ChatFileTest(@TempDir Path profile) {
        this.profile = profile;
        file = profile.resolve("chats/" + CONTACT + ".log");
        log = new ChatLog(world, profile, CONTACT, notes::add);
    }

    @AfterEach
    void closeWorld() {
        world.close();
    }

    private void append(String line) throws IOException {
        CRC32C crc = new CRC32C();
        crc.update(line.getBytes(UTF_8));
        Files.writeString(file, HexFormat.of().toHexDigits((int) crc.getValue()) + " " + line + "\n", APPEND);
    }

    @Test
    void a_new_file_begins_with_its_format_and_version() throws IOException {
        log.write("hello");
        assertThat(Files.readAllLines(file).getFirst()).matches("starling-chat 1 [0-9a-f]{16}");
    }

    @Test
    void lines_with_a_valid_checksum_that_are_not_understood_are_reported_and_skipped() throws IOException {
        log.write("hello");
        for (String line : List.of("edited 0000000000000001", "in", "in 0000000000000002 soon text")) {
            append(line);
        }
        assertThat(log.messages()).extracting(ChatMessage::text).containsExactly("hello");
        assertThat(notes).singleElement().asString().contains("3 damaged lines");
    }

    @Test
    void a_message_is_refused_while_four_mebibytes_wait_for_delivery() throws IOException {
        log.write("hello");
        append("out 0000000000000001 0 " + "x".repeat(ChatLog.PENDING_BYTES_MAX - "hello".length()));
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(() -> log.write("more"))
                .extracting(PeerException::code)
                .isEqualTo(PeerException.Code.BUSY);
        assertThat(log.undeliveredCount()).isEqualTo(2);
    }

    @Test
    void the_backlog_reports_a_file_that_is_too_large_and_ignores_foreign_files() throws IOException {
        assertThat(ChatBacklog.readAll(profile)).isEmpty();
        log.write("hello");
        Files.createFile(file.resolveSibling("notes.log"));
        try (RandomAccessFile sparse = new RandomAccessFile(file.toFile(), "rw")) {
            sparse.setLength(65 << 20);
        }
        assertThat(ChatBacklog.readAll(profile))
                .singleElement()
                .satisfies(
                        backlog -> assertThat(backlog.problem().orElseThrow()).contains("too large"));
    }

    @Test
    void chats_that_cannot_be_listed_are_an_error_and_not_an_empty_backlog() throws IOException {
        Files.createFile(profile.resolve("chats"));
        assertThatExceptionOfType(PeerException.class)
                .isThrownBy(() -> ChatBacklog.readAll(profile))
                .withMessageContaining("cannot read the chats");
    }
}
