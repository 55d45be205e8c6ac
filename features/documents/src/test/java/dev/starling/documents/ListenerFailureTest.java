package dev.starling.documents;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.document.Awareness;
import dev.starling.peer.Pending;
import dev.starling.sim.SimulatedWorld;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** A listener that throws is reported, and does not skip the later ones. */
class ListenerFailureTest {
    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final List<String> calls = new ArrayList<>();

    @AfterEach
    void close() {
        world.close();
    }

    private static void fail() {
        throw new IllegalStateException("the listener fails");
    }

    private OpenDocument open() {
        return Documents.on(world.peer(options -> options.srp(false))).open("plan", "secret");
    }

    private void assertSecondListenerRuns(Runnable change) {
        assertThatThrownBy(() -> {
                    change.run();
                    world.run(ofSeconds(1));
                })
                .hasStackTraceContaining("the listener fails");
        assertThat(calls).containsExactly("second");
    }

    @Test
    void of_a_document() {
        OpenDocument document = open();
        document.onChange(remote -> fail());
        document.onChange(remote -> calls.add("second"));
        assertSecondListenerRuns(() -> document.edit(open -> open.text("text").insert(0, "a")));
    }

    @Test
    void of_the_presence() {
        Presence presence = open().presence();
        presence.onChange(ListenerFailureTest::fail);
        presence.onChange(() -> calls.add("second"));
        assertSecondListenerRuns(() -> presence.setLocalState(Map.of("name", "Ann")));
    }

    @Test
    void of_an_awareness() {
        Awareness awareness = new Awareness(1, 0);
        awareness.onChange(change -> fail());
        awareness.onChange(change -> calls.add("second"));
        assertThatThrownBy(() -> awareness.setLocalStateField("name", "Ann", 0)).hasMessage("the listener fails");
        assertThat(calls).contains("second");
    }

    @Test
    void of_a_pending_result() {
        Pending<String> result = world.pending();
        result.onValue(value -> fail());
        result.onValue(calls::add);
        assertSecondListenerRuns(() -> result.complete("second"));
    }
}
