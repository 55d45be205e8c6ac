package dev.starling.simulation;

import static dev.starling.internal.spaces.files.Layout.CHUNK_BYTES;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.documents.OpenDocument;
import dev.starling.encoding.Multiaddr;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.peer.Pending;
import dev.starling.spaces.Receipt;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import dev.starling.spaces.Spaces;
import java.io.IOException;
import java.io.InputStream;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;

/** A file reaches a keeper and a reader although any one step fails, and what is confirmed survives a power cut. */
final class SpaceFileStepsTest {
    private static final byte[] PHOTO = Scenario.bytes(CHUNK_BYTES + 1000, "photo");

    private final Map<String, Spaces> running = new TreeMap<>();
    private String link = "";
    private String reference = "";

    @EveryStep
    void a_file_is_added_and_kept(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Node box = scenario.node("box", node -> open(scenario, node).keep(caller -> true, 1 << 24));
        Node ann = scenario.node("ann", node -> {
            Spaces spaces = open(scenario, node);
            if (spaces.list().isEmpty()) {
                Receipt added = spaces.create("Club", "Ann").addKeeper("Box", Multiaddr.of(box.peerId()));
                assertThat(added.await(progress -> progress.saved() && progress.kept(), ofMinutes(1)))
                        .isTrue();
            }
            scenario.awaitFaults();
            scenario.complete("post", () -> post(spaces.list().getFirst()));
            scenario.complete("keep", () -> {
                if (!spaces.list().getFirst().receipt().await(Receipt.Progress::kept, ofMinutes(2))) {
                    throw new IOException("the keeper has not confirmed the file");
                }
            });
        });
        scenario.warmUp()
                .run(
                        ofSeconds(5),
                        ofMinutes(5),
                        () -> assertThat(scenario.completed()).hasSize(2));

        assertSurvivesAlone(simulation, box, ann);
        Baseline.check(simulation, () -> {}, SpaceStepsTest.SESSIONS);
    }

    @EveryStep
    void a_file_is_fetched_and_saved(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Node ann = scenario.node("ann", node -> {
            Spaces spaces = open(scenario, node);
            if (link.isEmpty()) {
                Space club = spaces.create("Club", "Ann");
                post(club);
                link = club.invite("Ben", Role.READER).link();
            }
        });
        Node ben = scenario.node("ben", node -> {
            Spaces spaces = open(scenario, node);
            while (link.isEmpty()) {
                scenario.work();
            }
            Space club = spaces.list().isEmpty()
                    ? spaces.join(link, ofMinutes(1))
                    : spaces.list().getFirst();
            scenario.awaitFaults();
            scenario.complete("save", () -> club.blobs().get(reference).saveTo(target(node)));
        });
        scenario.warmUp()
                .run(
                        ofSeconds(5),
                        ofMinutes(5),
                        () -> assertThat(scenario.completed()).hasSize(1));

        assertSurvivesAlone(simulation, ben, ann);
        assertThat(call(simulation, ben, () -> Files.readAllBytes(target(ben)))).isEqualTo(PHOTO);
        Baseline.check(simulation, () -> {}, SpaceStepsTest.SESSIONS);
    }

    private static Path target(Node node) {
        return node.folder().resolve("photo.jpg");
    }

    private Spaces open(Scenario scenario, Node node) {
        running.remove(node.name());
        Spaces spaces = Spaces.on(scenario.openWithState(node)).onProblem(node::log);
        running.put(node.name(), spaces);
        return spaces;
    }

    private void post(Space space) throws IOException {
        String added = space.blobs().add(PHOTO).reference();
        try (OpenDocument album = space.document("album")) {
            album.edit(document -> document.map("files").set("photo", added));
            if (!album.awaitStored(ofMinutes(1))) {
                throw new IOException("the reference is not stored");
            }
        }
        reference = added;
    }

    private void assertSurvivesAlone(Simulation simulation, Node holder, Node source) {
        source.crash(ofSeconds(30));
        holder.crash(ofSeconds(1));
        running.clear();
        simulation.eventually("the holder has started again", ofSeconds(20), () -> running.containsKey(holder.name()));
        Space space = Objects.requireNonNull(running.get(holder.name())).list().getFirst();
        assertThat(space.blobs().get(reference).isLocal()).isTrue();
        assertThat(call(simulation, holder, () -> read(space, reference))).isEqualTo(PHOTO);
        simulation.eventually("the source has started again", ofMinutes(3), () -> running.size() == 2);
    }

    static byte[] read(Space space, String reference) throws IOException {
        try (InputStream content =
                Channels.newInputStream(space.blobs().get(reference).open())) {
            return content.readAllBytes();
        }
    }

    interface Reading {
        byte[] run() throws IOException;
    }

    /** Reads on a node's own machine. */
    static byte[] call(Simulation simulation, Node node, Reading reading) {
        Pending<byte[]> result = simulation.world().pending();
        node.host().spawn("check", () -> {
            try {
                result.complete(reading.run());
            } catch (IOException failed) {
                result.completeExceptionally(new IllegalStateException(node + " cannot read a file", failed));
            }
        });
        return result.await(ofMinutes(10)).orElseThrow();
    }
}
