package dev.starling.documents;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Documents between peers that know only a seed. */
final class SeededDocumentsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    private final SimulatedWorld world = SimulatedWorld.seeded(1);

    @AfterEach
    void close() {
        world.close();
    }

    private Peer client(Seed seed) {
        return world.nextNat(NatKind.SYM).peer(options -> options.bootstrap(seed.address()));
    }

    @Tag("large")
    @Test
    void the_copies_of_a_document_find_each_other() {
        Seed seed = Seed.start(world);
        Documents.on(client(seed))
                .open("list", "secret")
                .edit(document -> document.map("items").set("bread", 1));
        OpenDocument copy = Documents.on(client(seed)).open("list", "secret");
        assertThat(world.runUntil(
                        () -> copy.withLock(
                                document -> document.map("items").toMap().containsKey("bread")),
                        TIMEOUT))
                .isTrue();
    }

    @Test
    @Tag("large")
    void an_idle_world_with_relayed_connections_and_an_open_document_drains_cleanly() {
        Seed seed = Seed.start(world);
        List<Peer> peers = List.of(client(seed), client(seed));
        peers.forEach(peer -> Documents.on(peer).open("notes", "a secret"));
        peers.getFirst().handle("/hello/1", stream -> stream.write(new byte[1]));
        world.run(Duration.ofMinutes(1));
        try (Stream stream = peers.getLast().open(peers.getFirst().peerId(), "/hello/1")) {
            stream.readAll(1);
        }

        Duration began = world.elapsed();
        assertThat(world.drain(Duration.ofHours(1)).cutOff()).isEmpty();
        assertThat(world.elapsed().minus(began)).isLessThan(Duration.ofSeconds(10));
    }
}
