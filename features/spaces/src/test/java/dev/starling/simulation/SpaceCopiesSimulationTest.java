package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.documents.OpenDocument;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.spaces.acts.Position;
import dev.starling.internal.spaces.acts.Wire;
import dev.starling.internal.spaces.feeds.FeedHeader;
import dev.starling.internal.spaces.feeds.Segment;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.net.StateFolder;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.spaces.Receipt;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import dev.starling.spaces.Spaces;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/** Under all faults, a keeper and a writer are rolled back to backups, the writer's clone runs beside it, and a reader forges commits. */
@Tag("slow")
class SpaceCopiesSimulationTest {
    private static final int SEGMENT = 5;

    private final Map<String, Space> spaces = new TreeMap<>();
    private final Map<String, String> links = new TreeMap<>();
    /** The words that are on Ann's disk, which is never rolled back. */
    private final Set<String> safe = new TreeSet<>();

    /** The files of a node's spaces, as they were copied while it ran. */
    private final Map<String, Map<String, byte[]>> backups = new TreeMap<>();

    private final Set<String> rolledBack = new TreeSet<>();
    private int edits;
    private boolean forged;

    @SimulationTest(seeds = 2)
    void replicas_converge_on_each_confirmed_edit_under_its_true_author(Simulation simulation) {
        Variety variety = new Variety(simulation);
        boolean compacts = variety.chooses("compactions");
        Node box = simulation.node("box", node -> runKeeper(simulation, node));
        Node ann = simulation.node("ann", node -> runFounder(simulation, node, box, compacts));
        Node ben = simulation.node("ben", node -> runWriter(simulation, node, ann));
        simulation.node("twin", node -> runClone(simulation, node, ben, ann));
        simulation.node("eve", node -> runCheat(simulation, node, ann));

        variety.runWithFaults(ofSeconds(60));

        simulation.eventually("the members agree", ofMinutes(15), () -> {
            assertThat(rolledBack).containsExactly("ben", "box", "twin");
            assertThat(forged).isTrue();
            assertThat(isConfirmed("twin") && isConfirmed("ben")).isTrue();
            assertThat(spaces).containsOnlyKeys("ann", "ben", "eve");
            assertThat(words("ann")).doesNotHaveDuplicates().containsAll(safe);
            assertThat(words("ben")).isEqualTo(words("ann")).isEqualTo(words("eve"));
        });
        assertThat(authors(space("eve")))
                .isEqualTo(words("eve").stream()
                        .map(word -> word.startsWith("ann") ? "ann" : "ben")
                        .toList());
        Baseline.check(simulation, () -> {}, SpaceStepsTest.SESSIONS);
    }

    private boolean isConfirmed(String writer) {
        return safe.stream().anyMatch(word -> word.startsWith(writer));
    }

    private Space space(String name) {
        return Objects.requireNonNull(spaces.get(name));
    }

    private List<String> words(String name) {
        try (OpenDocument notes = space(name).document("notes")) {
            return notes.withLock(document -> document.array("words").toList().stream()
                    .map(String::valueOf)
                    .toList());
        }
    }

    private static List<String> authors(Space space) {
        return space.document("notes")
                .withLock(document -> IntStream.range(
                                0, document.array("words").toList().size())
                        .mapToObj(i -> space.authorOf(document.array("words"), i)
                                .orElseThrow()
                                .name())
                        .toList());
    }

    /** Starts from a new copy of the owner's backup if there is one, so each restart forgets all that came later. */
    private Spaces open(Simulation simulation, Node node, Node owner) throws IOException {
        spaces.remove(node.name());
        Map<String, byte[]> backup = backups.get(owner.name());
        Path state = node.folder().resolve(backup == null ? "state" : "copy" + node.starts());
        try {
            for (Map.Entry<String, byte[]> file :
                    Objects.requireNonNullElse(backup, Map.<String, byte[]>of()).entrySet()) {
                Files.createDirectories(state.resolve(file.getKey()).getParent());
                Files.write(state.resolve(file.getKey()), file.getValue());
            }
            StateFolder folder = StateFolder.open(state, node::log);
            Peer peer = simulation
                    .world()
                    .peer(
                            owner.identity(),
                            options -> options.store(folder.store()).bootstrap(simulation.bootstrapAddress()));
            Spaces opened = Spaces.on(node.register(peer)).onProblem(node::log);
            if (backup != null) {
                rolledBack.add(node.name());
            }
            return opened;
        } catch (IOException | PeerException diskFault) {
            node.kill(ofSeconds(1));
            throw diskFault;
        }
    }

    private void backUpAndRollBackSoon(Node node, Operations operations, Runnable meanwhile) {
        while (!backups.containsKey(node.name())) {
            operations.pause(ofSeconds(3));
            copyOf(node.folder().resolve("state")).ifPresent(files -> backups.put(node.name(), files));
        }
        if (!rolledBack.contains(node.name())) {
            meanwhile.run();
            operations.pause(ofSeconds(10));
            node.kill(ofSeconds(1));
        }
    }

    private static Optional<Map<String, byte[]>> copyOf(Path state) {
        Map<String, byte[]> files = new TreeMap<>();
        try (var all = Files.walk(state)) {
            for (Path file : all.filter(Files::isRegularFile).toList()) {
                if (state.relativize(file).toString().contains("space")) {
                    files.put(state.relativize(file).toString(), Files.readAllBytes(file));
                }
            }
            return files.isEmpty() ? Optional.empty() : Optional.of(files);
        } catch (IOException | UncheckedIOException diskFault) {
            return Optional.empty();
        }
    }

    private void runKeeper(Simulation simulation, Node node) throws IOException {
        open(simulation, node, node).keep(any -> true, 1 << 24);
        backUpAndRollBackSoon(node, new Operations(simulation, node), () -> {});
    }

    private void runFounder(Simulation simulation, Node node, Node box, boolean compacts) throws IOException {
        Operations operations = new Operations(simulation, node);
        Spaces own = open(simulation, node, node);
        while (own.list().isEmpty()) {
            if (links.isEmpty()) {
                operations.attempt("create", ofMinutes(2), timeout -> own.create("Club", "ann"));
            }
            operations.pause(ofSeconds(1));
        }
        Space space = own.list().getFirst();
        spaces.put("ann", space);
        while (!simulation.isHealed() || links.size() < 2 || !isConfirmed("twin")) {
            if (space.memberOf(box.peerId()).isEmpty()) {
                space.addKeeper("box", Multiaddr.of(box.peerId()));
            }
            invite(space, "ben", Role.WRITER);
            invite(space, "eve", Role.READER);
            write(node, space);
            if (compacts && edits % 3 == 0) {
                space.compact();
            }
            operations.pause(ofSeconds(5));
        }
    }

    private void invite(Space space, String guest, Role role) {
        if (!links.containsKey(guest)) {
            String link = space.invite(guest, role).link();
            if (space.receipt().await(Receipt.Progress::saved, ofSeconds(5))) {
                links.put(guest, link);
            }
        }
    }

    private Space join(Operations operations, Spaces own, String guest) {
        Optional<Space> joined = Optional.empty();
        while (joined.isEmpty()) {
            operations.pause(ofSeconds(1));
            joined = Optional.ofNullable(links.get(guest))
                    .flatMap(link -> operations.attempt("join", ofSeconds(30), timeout -> own.join(link, timeout)));
        }
        return joined.get();
    }

    private String write(Node node, Space space) {
        String word = node.name() + edits++;
        try (OpenDocument notes = space.document("notes")) {
            notes.edit(document -> document.array("words").push(word));
        }
        return word;
    }

    private void writeUntilHealed(Simulation simulation, Node node, Space space, Node ann) {
        while (!simulation.isHealed() || !isConfirmed(node.name())) {
            String word = write(node, space);
            if (space.receipt().await(progress -> progress.devices().contains(ann.peerId()), ofSeconds(20))) {
                safe.add(word);
            }
            new Operations(simulation, node).pause(ofSeconds(3));
        }
    }

    private void runWriter(Simulation simulation, Node node, Node ann) throws IOException {
        Operations operations = new Operations(simulation, node);
        Space space = join(operations, open(simulation, node, node), "ben");
        write(node, space);
        backUpAndRollBackSoon(node, operations, () -> write(node, space));
        spaces.put("ben", space);
        writeUntilHealed(simulation, node, space, ann);
    }

    private void runClone(Simulation simulation, Node node, Node original, Node ann) throws IOException {
        Operations operations = new Operations(simulation, node);
        while (!backups.containsKey(original.name())) {
            operations.pause(ofSeconds(1));
        }
        Space space = join(operations, open(simulation, node, original), "ben");
        spaces.put("twin", space);
        writeUntilHealed(simulation, node, space, ann);
        node.peer().orElseThrow().close();
        node.openPeer();
        spaces.remove("twin");
    }

    private void runCheat(Simulation simulation, Node node, Node ann) throws IOException {
        Operations operations = new Operations(simulation, node);
        Space space = join(operations, open(simulation, node, node), "eve");
        spaces.put("eve", space);
        while (!simulation.isHealed() || !forged) {
            operations.attempt("forge", ofSeconds(20), timeout -> {
                try (Stream stream = node.peer().orElseThrow().open(ann.peerId(), timeout, Spaces.PROTOCOL)) {
                    stream.write(Bytes.fromHex(space.id()).backingArray());
                    Bytes own = Bytes.fromHex(space.self().orElseThrow().id());
                    Bytes anns = Bytes.fromHex(
                            space.memberOf(ann.peerId()).orElseThrow().id());
                    List.of(forgery(node, own, own), forgery(node, own, anns), forgery(node, anns, anns))
                            .forEach(stream::write);
                    operations.pause(ofSeconds(2));
                }
                return true;
            });
            operations.pause(ofSeconds(10));
            forged |= ann.peer()
                            .filter(peer -> ann.isAvailable())
                            .map(peer -> peer.status().counters().getOrDefault("host.spaces-dropped", 0L))
                            .orElse(0L)
                    >= 3;
        }
    }

    private static byte[] forgery(Node signer, Bytes seat, Bytes write) {
        FeedHeader header = new FeedHeader(seat, write, seat, /* isSnapshot= */ false);
        Segment segment =
                Segment.signed(signer.identity(), header, new Position(0, header.id()), List.of(Bytes.utf8("forged")));
        Bytes message = Wire.encode(out -> {
            out.u8(SEGMENT);
            segment.write(out);
        });
        return ByteBuffer.allocate(Integer.BYTES + message.length())
                .putInt(message.length())
                .put(message.backingArray())
                .array();
    }
}
