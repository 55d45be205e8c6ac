package dev.starling.simulation;

import static dev.starling.internal.spaces.files.Layout.CHUNK_BYTES;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.documents.OpenDocument;
import dev.starling.encoding.Multiaddr;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.PeerException;
import dev.starling.spaces.Blob;
import dev.starling.spaces.Receipt;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import dev.starling.spaces.Spaces;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;

/** A writer adds files under all faults, a keeper collects them, and a reader fetches them. In the end, the writer deletes them. */
@Tag("large")
class SpaceFileSimulationTest {
    private static final int FILES = 5;

    private final Map<String, Space> spaces = new TreeMap<>();
    /** The content of each file whose reference is on the writer's disk. */
    private final Map<String, byte[]> posted = new LinkedHashMap<>();

    private String link = "";
    private int attempts;
    private boolean allKept;

    @SimulationTest(seeds = 2)
    void each_posted_file_reaches_the_keeper_and_the_reader_and_no_receipt_comes_early(Simulation simulation) {
        Variety variety = new Variety(simulation);
        boolean fetchAll = variety.chooses("a reader that holds all files");
        Node box = simulation.node("box", node -> runKeeper(simulation, variety, node));
        Node ben = simulation.node("ben", node -> runReader(simulation, variety, node, fetchAll));
        simulation.node("ann", node -> runWriter(simulation, variety, node, box));

        variety.runWithFaults(ofSeconds(60));

        simulation.eventually("all have the files", ofMinutes(20), () -> {
            assertThat(allKept).isTrue();
            assertThat(spaces).containsKeys("ann", "ben", "box");
            spaces.forEach((name, space) -> assertThat(posted.keySet())
                    .as(name)
                    .allMatch(reference -> space.blobs().get(reference).isLocal()));
        });
        for (Node node : List.of(box, ben)) {
            Space space = Optional.ofNullable(spaces.get(node.name())).orElseThrow();
            posted.forEach((reference, content) -> assertThat(
                            SpaceFileStepsTest.call(simulation, node, () -> SpaceFileStepsTest.read(space, reference)))
                    .isEqualTo(content));
        }
        checkFreeing(simulation);
        Baseline.check(simulation, () -> {}, SpaceStepsTest.SESSIONS);
    }

    private void checkFreeing(Simulation simulation) {
        try (OpenDocument album =
                Optional.ofNullable(spaces.get("ann")).orElseThrow().document("album")) {
            album.edit(document ->
                    document.array("files").delete(0, document.array("files").size()));
        }
        simulation.eventually(
                "all have erased the files",
                ofMinutes(20),
                () -> spaces.forEach((name, space) -> assertThat(posted.keySet())
                        .as(name)
                        .noneMatch(reference -> space.blobs().get(reference).isLocal())));
    }

    private Spaces open(Variety variety, Node node) {
        spaces.remove(node.name());
        try {
            return Spaces.on(variety.openPeer(node, Operations.withState(node))).onProblem(node::log);
        } catch (PeerException unreadable) {
            assertThat(unreadable.code()).isEqualTo(PeerException.Code.STORAGE);
            node.kill(ofSeconds(1));
            throw unreadable;
        }
    }

    private void runKeeper(Simulation simulation, Variety variety, Node node) {
        Spaces own = open(variety, node).keep(caller -> true, 1 << 26);
        while (own.list().isEmpty()) {
            new Operations(simulation, node).pause(ofSeconds(1));
        }
        spaces.put("box", own.list().getFirst());
    }

    private void runWriter(Simulation simulation, Variety variety, Node node, Node box) {
        Operations operations = new Operations(simulation, node);
        Spaces own = open(variety, node);
        while (own.list().isEmpty()) {
            if (attempts == 0) {
                operations.attempt("create", ofMinutes(2), timeout -> own.create("Club", "Ann"));
            }
            operations.pause(ofSeconds(1));
        }
        Space space = own.list().getFirst();
        spaces.put("ann", space);
        while (!allKept) {
            if (space.memberOf(box.peerId()).isEmpty()) {
                space.addKeeper("Box", Multiaddr.of(box.peerId()));
            }
            if (link.isEmpty()) {
                String invitation = space.invite("Ben", Role.READER).link();
                link = space.receipt().await(Receipt.Progress::saved, ofSeconds(5)) ? invitation : "";
            }
            if (posted.size() < FILES) {
                post(operations, space);
            }
            if (space.receipt().await(Receipt.Progress::kept, ofSeconds(3))) {
                checkKeeper();
                allKept = posted.size() == FILES && !link.isEmpty();
            }
            operations.pause(ofSeconds(6));
        }
    }

    private void post(Operations operations, Space space) {
        attempts++;
        byte[] content = Scenario.bytes(attempts % 3 * CHUNK_BYTES + attempts, attempts);
        Optional<Blob> added =
                operations.attempt("add", ofMinutes(2), timeout -> space.blobs().add(content));
        added.map(Blob::reference).ifPresent(reference -> {
            try (OpenDocument album = space.document("album")) {
                album.edit(document -> document.array("files").push(reference));
                if (album.awaitStored(ofSeconds(5))) {
                    posted.put(reference, content);
                }
            }
        });
    }

    /** A keeper that has just started may have failed to list its folder, and then reports no file at all. */
    private void checkKeeper() {
        Space kept = spaces.get("box");
        if (kept != null && kept.blobs().storedBytes() > 0) {
            assertThat(posted.keySet())
                    .allMatch(reference -> kept.blobs().get(reference).isLocal());
        }
    }

    private void runReader(Simulation simulation, Variety variety, Node node, boolean fetchAll) {
        Operations operations = new Operations(simulation, node);
        Spaces own = open(variety, node);
        Optional<Space> joined = Optional.empty();
        while (joined.isEmpty()) {
            operations.pause(ofSeconds(1));
            if (!link.isEmpty()) {
                joined = operations.attempt("join", ofSeconds(30), timeout -> own.join(link, timeout));
            }
        }
        Space space = joined.get();
        spaces.put("ben", space);
        space.blobs().fetchAll(fetchAll);
        for (boolean done = fetchAll; !done; operations.pause(ofSeconds(3))) {
            done = posted.size() == FILES;
            for (String reference : new ArrayList<>(posted.keySet())) {
                try {
                    assertThat(SpaceFileStepsTest.read(space, reference)).isEqualTo(posted.get(reference));
                    space.blobs().get(reference).fetch(ofSeconds(30));
                } catch (IOException | PeerException failed) {
                    node.log("a read has failed: " + failed.getMessage());
                    done = false;
                }
            }
        }
    }
}
