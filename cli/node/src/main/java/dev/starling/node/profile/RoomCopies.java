package dev.starling.node.profile;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;

import dev.starling.document.Document;
import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.KeyFormat;
import dev.starling.internal.store.state.KeyFile;
import dev.starling.net.StateFolder;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerStore;
import dev.starling.peer.World;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * The stored copies of a room in a user's profile. Only one process can use a state folder, but a user may run {@code cursors} and
 * {@code chat} in the same room. Each process therefore locks the first copy that is free, and merges the other free ones into it.
 *
 * <p>The copies are the state folders {@code HASH/0}, {@code HASH/1} and so on in the room's {@link NameFolder}. The hash is that of the
 * stretched secret, because rooms with different secrets may have the same name. Every failure is a {@link PeerException} with {@code STORAGE}.
 */
public final class RoomCopies implements AutoCloseable {
    private static final int COPIES_MAX = 256;

    private final NameFolder room;
    private final Path folder;
    private final StateFolder own;
    private final Consumer<String> warnings;

    private RoomCopies(NameFolder room, Path folder, StateFolder own, Consumer<String> warnings) {
        this.room = room;
        this.folder = folder;
        this.own = own;
        this.warnings = warnings;
    }

    /** Locks a copy for this process, and creates one if all are in use. */
    public static RoomCopies open(NameFolder room, String secret, Consumer<String> warnings) {
        room.create();
        Path folder = folder(room, secret);
        room.profile().create(folder);
        for (int index = 0; ; index++) {
            try {
                return new RoomCopies(room, folder, StateFolder.open(copy(folder, index), warnings), warnings);
            } catch (PeerException inUse) {
                if (index == COPIES_MAX - 1) {
                    throw inUse;
                }
            }
        }
    }

    static Path folder(NameFolder room, String secret) {
        return room.path().resolve(room.secretName(secret));
    }

    private static Path copy(Path folder, int index) {
        return folder.resolve(Integer.toString(index));
    }

    static List<Path> copies(Path folder) {
        return IntStream.range(0, COPIES_MAX)
                .mapToObj(index -> copy(folder, index))
                .filter(Files::isDirectory)
                .toList();
    }

    /** Returns the folder that contains the copies. */
    public Path folder() {
        return folder;
    }

    /** Returns the store of this process's copy. Call it once. */
    public PeerStore store() {
        return own.store();
    }

    /** Returns the key of the certificate of the room's page. It lasts, because a browser asks its user again when the certificate changes. */
    public Identity certificateKey(World world) {
        Path file = room.path().resolve("https.key");
        room.profile().whileLocked("rooms", () -> {
            if (!ProfileFiles.mayExist(file)) {
                KeyFile.write(file, world.newIdentity(), KeyFormat.IDENTITY, false);
            }
        });
        return KeyFile.read(file, false);
    }

    /** Adds to a document what the copies that no process uses have stored of it. */
    public synchronized void mergeOthers(World world, OpenDocument target, String secret) {
        for (Path path : copies(folder)) {
            if (!path.equals(own.path())) {
                StateFolder other;
                try {
                    other = StateFolder.open(path, warnings);
                } catch (PeerException inUse) {
                    continue;
                }
                try (other) {
                    byte[] update = read(world, other.store(), target.name(), secret, warnings);
                    target.edit(document -> document.apply(update));
                }
            }
        }
    }

    /** Returns the open room of a name as an update, if a store has that but nothing of the private room. */
    public static Optional<byte[]> predecessor(
            World world, Supplier<PeerStore> store, String name, String secret, Consumer<String> warnings) {
        byte[] empty = new Document(0).encodeState();
        return Optional.of(read(world, store.get(), name, name, warnings))
                .filter(open -> !Arrays.equals(open, empty))
                .filter(_ -> Arrays.equals(read(world, store.get(), name, secret, warnings), empty));
    }

    /** Returns a stored document as an update. A peer without any address reads it, and closes the store. */
    private static byte[] read(World world, PeerStore store, String name, String secret, Consumer<String> warnings) {
        try (Peer reader = world.peer(
                        options -> options.srp(false).listenByDefault(false).store(store));
                OpenDocument stored = Documents.on(reader).onProblem(warnings).open(name, secret)) {
            return stored.withLock(document -> CRDT.integratedDifference(document, new Document(0).stateVector()));
        }
    }

    @Override
    public void close() {
        own.close();
    }
}
