package dev.starling.documents;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.simulator.MemoryStore;
import dev.starling.peer.Peer;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Names and secrets that look the same, but differ in the composition of an accent. */
class ComposedNamesTest {
    private static final String COMPOSED = "caf\u00e9";
    private static final String DECOMPOSED = "cafe\u0301";

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Peer peer = world.peer(options -> options.srp(false).store(new MemoryStore()));
    private final Documents documents = Documents.on(peer);

    @AfterEach
    void close() {
        world.close();
    }

    private static String textOf(OpenDocument open) {
        return open.withLock(document -> document.text("text").toString());
    }

    @Test
    void both_spellings_open_one_document() {
        try (OpenDocument first = documents.open(COMPOSED, DECOMPOSED);
                OpenDocument second = documents.open(DECOMPOSED, COMPOSED)) {
            assertThat(second).isSameAs(first);
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {COMPOSED, DECOMPOSED})
    void what_was_stored_under_the_decomposed_spelling_opens_and_is_deleted_with_the_document(String typed) {
        try (OpenDocument stored = documents.open(DocumentKeys.exact(ProtocolHost.of(peer), DECOMPOSED, DECOMPOSED))) {
            stored.edit(document -> document.text("text").insert(0, "kept"));
            assertThat(stored.awaitStored(Duration.ofSeconds(5))).isTrue();
        }
        for (int run = 0; run < 2; run++) {
            try (OpenDocument opened = documents.open(typed, typed)) {
                assertThat(textOf(opened)).isEqualTo("kept");
            }
        }

        assertThat(documents.delete(typed, typed)).isTrue();
        try (OpenDocument opened = documents.open(typed, typed)) {
            assertThat(textOf(opened)).isEmpty();
        }
    }
}
