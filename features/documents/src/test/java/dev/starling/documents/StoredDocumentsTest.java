package dev.starling.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Bytes;
import dev.starling.net.RealWorld;
import dev.starling.net.StateFolder;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** Documents in a real state folder. */
class StoredDocumentsTest {
    private static final Duration DISK = Duration.ofMinutes(1);

    private final Path state;
    private final List<String> problems = new CopyOnWriteArrayList<>();

    StoredDocumentsTest(@TempDir Path temp) {
        state = temp.resolve("state");
    }

    private void withDocument(Consumer<OpenDocument> use) {
        try (StateFolder folder = StateFolder.open(state);
                World world = RealWorld.open()) {
            Peer peer =
                    world.peer(folder.identity(), options -> options.srp(false).store(folder.store()));
            use.accept(Documents.on(peer).onProblem(problems::add).open("plan", "secret"));
        }
    }

    private List<Path> files() {
        try (Stream<Path> all = Files.walk(state)) {
            return all.toList();
        } catch (IOException e) {
            throw new AssertionError(e);
        }
    }

    private long journalBytes() {
        return files().stream()
                .filter(file -> file.endsWith("journal"))
                .mapToLong(file -> file.toFile().length())
                .sum();
    }

    @Test
    @Tag("large")
    void a_document_beyond_16_mebibytes_is_stored_whole() {
        String line = "x".repeat(1_000_000);
        withDocument(plan -> {
            for (int i = 0; i < 20; i++) {
                plan.edit(document -> document.array("lines").push(line));
            }
            assertThat(plan.awaitStored(DISK)).isTrue();
        });
        withDocument(plan -> assertThat(plan.<List<?>>withLock(
                        document -> document.array("lines").toList()))
                .hasSize(20)
                .allMatch(line::equals));
        assertThat(problems).isEmpty();
    }

    @Test
    @Tag("slow")
    void overwritten_values_do_not_accumulate_on_the_disk() {
        withDocument(plan -> {
            for (int i = 0; i < 500; i++) {
                String value = i + "x".repeat(10_000);
                plan.edit(document -> document.map("map").set("key", value));
            }
            assertThat(plan.awaitStored(DISK)).isTrue();
            assertThat(journalBytes()).isBetween(10_000L, 100_000L);
        });
        withDocument(plan -> assertThat(
                        plan.<Object>withLock(document -> document.map("map").get("key")))
                .isEqualTo(499 + "x".repeat(10_000)));
    }

    @Test
    void an_interrupted_thread_gets_an_exception_instead_of_an_empty_document() {
        withDocument(plan -> plan.edit(document -> document.text("text").insert(0, "stored")));
        try (StateFolder folder = StateFolder.open(state);
                World world = RealWorld.open()) {
            Documents documents =
                    Documents.on(world.peer(options -> options.srp(false).store(folder.store())));
            Thread.currentThread().interrupt();
            assertThatThrownBy(() -> documents.open("plan", "secret"))
                    .isInstanceOfSatisfying(
                            PeerException.class, e -> assertThat(e.code()).isEqualTo(PeerException.Code.INTERRUPTED));
            assertThat(Thread.interrupted()).isTrue();
            String text = documents
                    .open("plan", "secret")
                    .withLock(document -> document.text("text").toString());
            assertThat(text).isEqualTo("stored");
        }
    }

    @Test
    void an_interrupt_does_not_make_a_store_look_empty() {
        try (StateFolder folder = StateFolder.open(state)) {
            folder.store().protocolStore("notes").writeBlob(Bytes.utf8("stored"));
        }
        try (StateFolder folder = StateFolder.open(state)) {
            Thread.currentThread().interrupt();
            Bytes blob = folder.store().protocolStore("notes").readBlob();
            assertThat(Thread.interrupted()).isTrue();
            assertThat(blob.text()).isEqualTo("stored");
        }
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows may refuse to remove a folder with open files.")
    void a_document_is_written_again_when_its_state_folder_is_removed() {
        withDocument(plan -> {
            plan.edit(document -> document.text("text").insert(0, "before"));
            assertThat(plan.awaitStored(DISK)).isTrue();
            files().reversed().forEach(file -> file.toFile().delete());
            plan.edit(document -> document.text("text").insert(6, " and after"));
            assertThat(plan.awaitStored(DISK)).isTrue();
        });
        withDocument(plan -> assertThat(
                        plan.<String>withLock(document -> document.text("text").toString()))
                .isEqualTo("before and after"));
    }
}
