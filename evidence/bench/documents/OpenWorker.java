import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.net.RealWorld;
import dev.starling.net.StateFolder;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import dev.starling.spaces.Spaces;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Replays the trace through {@link OpenDocument#edit} on peers with state folders: OpenWorker WORK EDITS LIMIT_SECONDS REPEAT_SECONDS. */
public final class OpenWorker {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** A peer with its own event loops and state folder. */
    private record Device(StateFolder folder, World world, Peer peer) implements AutoCloseable {
        static Device start() throws IOException {
            StateFolder folder = StateFolder.open(Files.createTempDirectory(Path.of(System.getenv("WORK")), "state"));
            World world = RealWorld.open();
            return new Device(folder, world, world.peer(folder.identity(),
                    options -> options.srp(false).store(folder.store()).listen("/ip4/127.0.0.1/tcp/0")));
        }

        @Override
        public void close() {
            List<String> limits = peer.status().counters().keySet().stream().filter(name -> name.startsWith("limits.")).toList();
            world.close();
            folder.close();
            require(limits.isEmpty(), "a peer has dropped or refused something: " + limits);
        }
    }

    public static void main(String[] args) throws IOException {
        Edits edits = new Edits(args[1]);
        long deadline = Clock.ownNs() + Long.parseLong(args[3]) * 1_000_000_000;
        for (int run = 0; run < 2 || (run < 12 && Clock.ownNs() < deadline); run++) {
            try (Device writer = Device.start(); Device reader = Device.start()) {
                List<OpenDocument> documents = open(args[0], writer.peer, reader.peer);
                replay(edits, documents.getFirst(), documents.getLast());
            }
        }
    }

    /** Returns the writer's document, and the reader's if the work has one. */
    private static List<OpenDocument> open(String work, Peer writer, Peer reader) {
        boolean alone = work.endsWith("stored");
        if (work.startsWith("space")) {
            Space space = Spaces.on(writer).create("Benchmark", "Writer");
            if (alone) {
                return List.of(space.document("paper"));
            }
            Space joined = Spaces.on(reader).join(space.invite("Reader", Role.READER).link(), writer.addresses(), TIMEOUT);
            return synced(space.document("paper"), joined.document("paper"));
        }
        OpenDocument original = Documents.on(writer).open("paper", "secret");
        if (alone) {
            return List.of(original);
        }
        OpenDocument copy = Documents.on(reader).open("paper", "secret");
        reader.connect(writer.addresses().getFirst(), TIMEOUT);
        return synced(original, copy);
    }

    private static List<OpenDocument> synced(OpenDocument original, OpenDocument copy) {
        require(original.awaitSynced(TIMEOUT) && copy.awaitSynced(TIMEOUT), "the peers have not met");
        return List.of(original, copy);
    }

    private static void replay(Edits edits, OpenDocument original, OpenDocument copy) throws IOException {
        long startCpuNs = Clock.cpuNs();
        long startNs = System.nanoTime();
        for (int i = 0; i < edits.count(); i++) {
            int index = i;
            original.edit(document -> edits.edit(document.text("text"), index));
        }
        require(original.awaitStored(TIMEOUT), "the edits are not stored");
        String text = textOf(original);
        while (copy.withLock(document -> document.text("text").length()) != text.length() || !textOf(copy).equals(text)) {
            require(System.nanoTime() - startNs < TIMEOUT.toNanos(), "the edits have not arrived");
            LockSupport.parkNanos(1_000_000);
        }
        System.out.println("TIME edit " + (System.nanoTime() - startNs) / 1e6 + " " + (Clock.cpuNs() - startCpuNs) / 1e6 + " 1");
        System.out.println("CHECK content " + Edits.checksum(textOf(copy)));
    }

    private static String textOf(OpenDocument open) {
        return open.withLock(document -> document.text("text").toString());
    }

    private static void require(boolean condition, String otherwise) {
        if (!condition) {
            throw new IllegalStateException(otherwise);
        }
    }
}
