package dev.starling.documents;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.PeerId;
import dev.starling.internal.groups.GroupStore;
import dev.starling.net.RealWorld;
import dev.starling.net.StateFolder;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerStore;
import dev.starling.peer.World;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.Comparator;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** {@code rm -r} deletes the entries of a state folder in any order, and the peer may write between any two of them. */
@DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows may refuse to remove a folder with open files.")
@Tag("system")
final class GradualRemovalTest {
    private static final Duration DISK = Duration.ofMinutes(1);

    private final Path state;

    GradualRemovalTest(@TempDir Path temp) {
        state = temp.resolve("state");
    }

    private static Peer peer(World world, StateFolder folder, PeerStore store) {
        return world.peer(folder.identity(), options -> options.srp(false).store(store));
    }

    private static void append(OpenDocument document, String text) {
        document.edit(
                content -> content.text("text").insert(content.text("text").length(), text));
        assertThat(document.awaitStored(DISK)).isTrue();
    }

    private static String text(OpenDocument document) {
        return document.withLock(content -> content.text("text").toString());
    }

    /** Deletes entries on the store's thread, because the peer's protocols may otherwise add a file to a folder that is being emptied. */
    private void remove(PeerStore store, String... names) {
        Executor betweenCommits = task -> store.whenDurable(durable -> task.run());
        CompletableFuture.runAsync(() -> Stream.of(names).forEach(this::delete), betweenCommits)
                .join();
    }

    private void delete(String name) {
        try (Stream<Path> all = Files.walk(state.resolve(name))) {
            for (Path each : all.sorted(Comparator.reverseOrder()).toList()) {
                Files.delete(each);
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "lock identity shelves",
                "lock shelves identity",
                "identity lock shelves",
                "identity shelves lock",
                "shelves lock identity",
                "shelves identity lock"
            })
    void the_identity_and_all_documents_survive_a_removal_in_any_order(String order) throws IOException {
        PeerId id;
        try (StateFolder folder = StateFolder.open(state);
                World world = RealWorld.open()) {
            PeerStore store = folder.store();
            Peer peer = peer(world, folder, store);
            id = peer.peerId();
            OpenDocument edited = Documents.on(peer).open("edited", "secret");
            OpenDocument unchanged = Documents.on(peer).open("unchanged", "secret");
            append(edited, "start");
            append(unchanged, "once");
            for (String name : order.split(" ", -1)) {
                remove(store, name);
                append(edited, " " + name);
                assertThat(unchanged.awaitStored(DISK)).isTrue();
            }
        }
        try (StateFolder folder = StateFolder.open(state);
                World world = RealWorld.open()) {
            Peer peer = peer(world, folder, folder.store());
            assertThat(text(Documents.on(peer).open("edited", "secret"))).isEqualTo("start " + order);
            assertThat(text(Documents.on(peer).open("unchanged", "secret"))).isEqualTo("once");
            assertThat(peer.peerId()).isEqualTo(id);
        }
    }

    @Test
    void one_edit_restores_all_open_documents_if_only_their_journals_were_removed() throws IOException {
        Path copy = state.resolveSibling("copy");
        try (StateFolder folder = StateFolder.open(state);
                World world = RealWorld.open()) {
            PeerStore store = folder.store();
            Documents documents = Documents.on(peer(world, folder, store));
            OpenDocument document = documents.open("edited", "secret");
            OpenDocument unchanged = documents.open("unchanged", "secret");
            append(document, "before");
            append(unchanged, "once");
            remove(store, "shelves");
            append(document, " and after");
            assertThat(unchanged.awaitStored(DISK)).isTrue();
            // Closing the document would write a snapshot, which a killed process does not.
            Files.move(state.resolve("shelves"), Files.createDirectory(copy).resolve("shelves"));
            Files.copy(state.resolve("identity"), copy.resolve("identity"), StandardCopyOption.COPY_ATTRIBUTES);
        }
        try (StateFolder folder = StateFolder.open(copy);
                World world = RealWorld.open()) {
            Documents documents = Documents.on(peer(world, folder, folder.store()));
            assertThat(text(documents.open("edited", "secret"))).isEqualTo("before and after");
            assertThat(text(documents.open("unchanged", "secret"))).isEqualTo("once");
        }
    }

    @Test
    void a_caller_waits_for_the_snapshot_with_which_another_thread_has_restored_the_document() throws IOException {
        Queue<Runnable> beforeRequests = new ConcurrentLinkedQueue<>();
        Queue<Runnable> beforeAnswers = new ConcurrentLinkedQueue<>();
        AtomicInteger answers = new AtomicInteger();
        try (StateFolder folder = StateFolder.open(state);
                World world = RealWorld.open()) {
            PeerStore store = folder.store();
            PeerStore intercepted = intercept(store, () -> runNext(beforeRequests), () -> {
                answers.incrementAndGet();
                runNext(beforeAnswers);
            });
            Peer peer = peer(world, folder, intercepted);
            OpenDocument document = Documents.on(peer).open("edited", "secret");
            append(document, "start");
            answers.set(0);
            // After an earlier removal, a commit in the background could restore the folder before the caller waits.
            beforeRequests.add(() -> remove(store, "shelves", "lock"));
            beforeAnswers.add(
                    () -> document.edit(content -> content.text("text").insert(0, "concurrent ")));

            assertThat(document.awaitStored(DISK)).isTrue();

            assertThat(answers).as("commits that the caller waited for").hasValue(2);
        }
    }

    private static void runNext(Queue<Runnable> actions) {
        Optional.ofNullable(actions.poll()).ifPresent(Runnable::run);
    }

    /** Returns a store that runs one action before a caller's request for a commit, and another before it answers that caller. */
    private static PeerStore intercept(PeerStore store, Runnable beforeRequest, Runnable beforeAnswer) {
        return (PeerStore) Proxy.newProxyInstance(
                PeerStore.class.getClassLoader(), new Class<?>[] {GroupStore.class}, (proxy, method, arguments) -> {
                    if (!method.getName().equals("whenDurable")) {
                        return method.invoke(store, arguments);
                    }
                    beforeRequest.run();
                    store.whenDurable(durable -> {
                        beforeAnswer.run();
                        answer(arguments[0], durable);
                    });
                    return null;
                });
    }

    @SuppressWarnings("unchecked") // A proxy receives its arguments without their types.
    private static void answer(Object callback, boolean durable) {
        ((Consumer<Boolean>) callback).accept(durable);
    }
}
