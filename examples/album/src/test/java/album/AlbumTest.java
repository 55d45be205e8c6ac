package album;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import dev.starling.encoding.Multiaddr;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.net.StateFolder;
import dev.starling.peer.PeerException;
import dev.starling.spaces.Receipt;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import dev.starling.spaces.Spaces;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.channels.Channels;
import java.nio.file.Files;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;

/** Ann and Ben post, comment and delete under all faults. Gran only reads, a box keeps the album, and Ann removes Eve. */
class AlbumTest {
    private static final Map<String, Role> GUESTS = new TreeMap<>(Map.of("ben", Role.WRITER, "eve", Role.WRITER, "gran", Role.READER));
    private static final List<String> FAMILY = List.of("ann", "ben", "gran");

    private final Map<String, Album> albums = new TreeMap<>();
    private final Map<String, String> links = new TreeMap<>();
    /** The first lines of the photos that were on their authors' disks and have not been deleted, by id. */
    private final Map<String, String> saved = new TreeMap<>();
    /** The photos that Ann has posted since the removal was on her disk. */
    private final Set<String> secrets = new TreeSet<>();
    private final Set<String> finished = new TreeSet<>();
    private final Set<String> read = new TreeSet<>();
    private Simulation simulation;
    private Node box;
    private Node eve;
    private boolean removing;
    private int posts;

    @SimulationTest(seeds = 2)
    void the_family_sees_each_saved_photo_and_the_removed_member_sees_nothing_new(Simulation simulation) {
        this.simulation = simulation;
        Node ann = simulation.node("ann", node -> persist(node, this::runFounder));
        box = simulation.node("box", node -> persist(node, (_, spaces) -> spaces.keep(ann.peerId()::equals, 64 << 20)));
        simulation.node("ben", node -> persist(node, this::runGuest));
        simulation.node("gran", node -> persist(node, this::runGuest));
        eve = simulation.node("eve", node -> persist(node, this::runGuest));

        simulation.runWithFaults(ofMinutes(1));

        simulation.eventually("the family has read all photos", ofMinutes(30), () -> read.containsAll(FAMILY));
        simulation.eventually("the family agrees", ofMinutes(30), () -> FAMILY.forEach(
                name -> assertEquals(albums.get("ann").photos(), albums.get(name).photos())));
        saved.forEach((id, line) -> assertEquals(line, albums.get("gran").find(id).orElseThrow().lines().getFirst()));
        assertFalse(secrets.isEmpty());
        secrets.forEach(id -> assertTrue(albums.get("eve").find(id).isEmpty()));
    }

    private interface Program {
        void run(Node node, Spaces spaces) throws IOException;
    }

    /** Starts the device again after a failure of its disk or a timeout, as its user would. */
    private static void persist(Node node, Program program) {
        try {
            StateFolder folder = StateFolder.open(node.folder().resolve("state"), node::log);
            program.run(node, Spaces.on(node.openPeer(options -> options.store(folder.store()))).onProblem(node::log));
        } catch (IOException | UncheckedIOException | PeerException e) {
            node.log("failed: " + e.getMessage());
            node.kill(ofSeconds(2));
        }
    }

    private void runFounder(Node node, Spaces spaces) throws IOException {
        // A crash can interrupt the creation, and so leave a space that has no members.
        Space space = spaces.list().stream().filter(stored -> stored.self().isPresent()).findFirst()
                .orElseGet(() -> spaces.create("Album", "ann"));
        Album album = open(node, space);
        if (space.memberOf(box.peerId()).isEmpty()) {
            space.addKeeper("Box", Multiaddr.of(box.peerId()));
        }
        for (String guest : GUESTS.keySet()) {
            while (!links.containsKey(guest)) {
                String link = space.invite(guest, GUESTS.get(guest)).link();
                if (isSaved(space)) {
                    links.put(guest, link);
                }
            }
        }
        while (!simulation.isHealed() || secrets.isEmpty()) {
            if (albums.containsKey("eve") && space.memberOf(eve.peerId()).isPresent()) {
                space.remove(space.memberOf(eve.peerId()).orElseThrow());
                removing = true;
            }
            boolean removed = removing && space.memberOf(eve.peerId()).isEmpty() && isSaved(space);
            String id = write(node, album);
            if (removed) {
                secrets.add(id);
            }
        }
        finished.add("ann");
        readAll(node, album);
    }

    private void runGuest(Node node, Spaces spaces) throws IOException {
        await(() -> links.containsKey(node.name()));
        Album album = open(node, albums.containsKey(node.name())
                ? spaces.list().getFirst()
                : spaces.join(links.get(node.name()), ofMinutes(1)));
        if (GUESTS.get(node.name()) == Role.READER) {
            await(() -> !album.photos().isEmpty());
            assertThrows(IllegalStateException.class, () -> album.delete(album.photos().getFirst().id()));
        } else {
            while (!simulation.isHealed() && album.space().self().isPresent()) {
                write(node, album);
            }
        }
        finished.add(node.name());
        if (node != eve) {
            readAll(node, album);
        }
    }

    private Album open(Node node, Space space) {
        Album album = Album.open(space, node.random());
        albums.put(node.name(), album);
        return album;
    }

    /** Posts a photo, comments on any photo, and deletes every third post again. Returns the id of the post. */
    private String write(Node node, Album album) throws IOException {
        int number = posts++;
        String name = number + ".jpg";
        String id = "";
        try {
            id = album.post(Files.write(node.folder().resolve(name), contentOf(name)));
            List<Album.Photo> photos = album.photos();
            String any = photos.get(node.random().nextInt(photos.size())).id();
            album.extendCaption(any, "#" + number);
            album.comment(any, "Lovely");
            if (number % 3 == 0) {
                album.delete(id);
            } else if (node != eve && isSaved(album.space())) {
                saved.put(id, name + " by " + node.name());
            }
        } catch (IllegalStateException | IllegalArgumentException e) {
            node.log("refused: " + e.getMessage());
            assertEquals(eve, node, e::toString);
        }
        simulation.world().sleep(ofSeconds(5));
        return id;
    }

    private void readAll(Node node, Album album) throws IOException {
        await(() -> finished.containsAll(FAMILY) && saved.keySet().stream().allMatch(id -> album.find(id).isPresent()));
        for (String id : saved.keySet()) {
            try (InputStream in = Channels.newInputStream(album.file(id).open())) {
                assertArrayEquals(contentOf(album.find(id).orElseThrow().name()), in.readAllBytes());
            }
        }
        read.add(node.name());
    }

    private static byte[] contentOf(String name) {
        Random random = new Random(name.hashCode());
        byte[] content = new byte[random.nextInt(200_000)];
        random.nextBytes(content);
        return content;
    }

    private static boolean isSaved(Space space) {
        return space.receipt().await(Receipt.Progress::saved, ofSeconds(10));
    }

    private void await(BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            simulation.world().sleep(ofSeconds(1));
        }
    }
}
