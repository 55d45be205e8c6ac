package dev.starling.documents;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.starling.peer.Peer;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class DocumentAccessTest {
    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Peer first = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));

    @AfterEach
    void close() {
        world.close();
    }

    @Test
    void an_empty_secret_is_refused_and_the_error_names_the_public_call() {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> Documents.on(first).open("plan", ""))
                .withMessageContaining("openPublic");
    }

    @Test
    void a_public_document_is_shared_by_name_and_apart_from_private_ones() {
        Documents.on(first).openPublic("plan").edit(plan -> plan.text("t").insert(0, "for all"));
        Documents.on(first).open("plan", "secret").edit(plan -> plan.text("t").insert(0, "for us"));
        Peer visitor = world.peer(
                options -> options.bootstrap(first.addresses().getFirst().toString()));
        OpenDocument copy = Documents.on(visitor).openPublic("plan");

        assertThat(copy.awaitSynced(Duration.ofSeconds(10))).isTrue();
        assertThat(copy.<String>withLock(plan -> plan.text("t").toString())).isEqualTo("for all");
    }
}
