package dev.starling.documents;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.host.spi.InternalStore;
import dev.starling.net.StateFolder;
import dev.starling.peer.PeerStore;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;

/** Documents whose store cannot be read when they are opened. */
class UnreadGuestsTest {
    private static final OptionalLong TWO_GUESTS = OptionalLong.of(256 << 10);

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final SimulatedHost host = world.newHost("server");

    private void run(Consumer<PeerStore> use) {
        host.spawn("program", () -> {
            try (StateFolder folder = StateFolder.open(host.folder(), warning -> {})) {
                use.accept(folder.store());
                world.sleep(Duration.ofSeconds(10));
            }
        });
        world.run(Duration.ofMinutes(1));
    }

    private static DocumentJournals journals(PeerStore store) {
        return new DocumentJournals(store, () -> 0, Runnable::run, () -> {});
    }

    private static boolean admit(DocumentJournals journals, String letter) {
        journals.open(letter.repeat(32), TWO_GUESTS);
        return journals.reserve(letter.repeat(32), 1);
    }

    @Test
    void stored_guests_count_towards_the_quota_unless_the_application_has_opened_them_since() {
        try (world) {
            run(store -> {
                DocumentJournals journals = journals(store);
                assertThat(admit(journals, "a") && admit(journals, "b")).isTrue();
            });
            run(store -> {
                host.failDisk(1, Duration.ofSeconds(2));
                DocumentJournals journals = journals(store);
                journals.adopt("a".repeat(32));
                world.sleep(Duration.ofSeconds(10));
                assertThat(admit(journals, "c")).isTrue();
                assertThat(admit(journals, "d")).isFalse();
                assertThat(host.counters()).containsKey("disk-error");
            });
        }
    }

    @Test
    void an_unread_document_of_format_1_is_neither_empty_nor_replaced() {
        try (world) {
            Bytes content = Bytes.utf8("content");
            run(store -> store.protocolStore("doc").writeBlob(content));
            run(store -> {
                host.failDisk(1, Duration.ofSeconds(1));
                MigratingJournal journal =
                        new MigratingJournal(InternalStore.of(store).protocolStore("doc"));
                world.sleep(Duration.ofSeconds(2));
                assertThat(journal.isEmpty()).isFalse();
                journal.replace(Bytes.EMPTY);
                assertThat(host.counters()).containsKey("disk-error");
            });
            run(store -> assertThat(store.protocolStore("doc").readBlob()).isEqualTo(content));
        }
    }
}
