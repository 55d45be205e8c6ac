package dev.starling.net;

import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.DeferredBouncyCastle;
import dev.starling.internal.store.disk.HomeFolder;
import dev.starling.internal.store.disk.UserPaths;
import dev.starling.internal.store.state.FolderState;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerStore;
import java.nio.file.Path;
import java.util.Map;
import java.util.function.Consumer;
import java.util.regex.Pattern;

/**
 * The folder that persists one peer's state: its identity, known peers, cached packets and documents. Only one process
 * at a time may open it. This class is thread-safe, and its methods may block on the disk.
 *
 * <pre>{@code
 * try (StateFolder folder = StateFolder.open(StateFolder.defaultPath("alice"), System.err::println);
 *         World world = RealWorld.open()) {
 *     Peer peer = world.peer(folder.identity(), o -> o.store(folder.store()));
 *     ...
 * }
 * }</pre>
 *
 * <p>If the folder is full, read-only or owned by another user, the peer continues in memory with a warning. A folder that is
 * in use is refused, and so is a private key that is lost, damaged, readable by other users or cannot be stored.
 *
 * <p>In a simulation, use a path in {@code SimulatedHost.folder()}. The folder then takes its thread and its clock from the simulation.
 */
public final class StateFolder implements AutoCloseable {
    private static final System.Logger LOG = System.getLogger("dev.starling.net");
    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9_-][A-Za-z0-9._-]{0,63}");

    static {
        // An application may read its identity before it opens a world.
        DeferredBouncyCastle.begin();
    }

    private final FolderState state;
    private final Consumer<String> warnings;

    private StateFolder(FolderState state, Consumer<String> warnings) {
        this.state = state;
        this.warnings = warnings;
    }

    /** Like {@link #open(Path, Consumer)}, with warnings logged to the system logger {@code dev.starling.net}. */
    public static StateFolder open(Path path) {
        return open(path, text -> LOG.log(System.Logger.Level.WARNING, text));
    }

    /**
     * Opens and locks a folder, and creates it if necessary.
     *
     * @param path the folder
     * @param warnings called on any thread with a human-readable message, once for each problem
     * @throws PeerException with {@code STORAGE} if this or another process has the folder open
     */
    public static StateFolder open(Path path, Consumer<String> warnings) {
        return new StateFolder(FolderState.open(UserPaths.absolute(path), warnings), warnings);
    }

    /** Returns {@link #defaultPath(String, Map)} for this process's environment. */
    public static Path defaultPath(String name) {
        return defaultPath(name, System.getenv());
    }

    /**
     * Returns the location of a state folder by the XDG base directory specification:
     * {@code $XDG_DATA_HOME/starling/NAME}, or {@code ~/.local/share/starling/NAME} if that variable is unset or
     * relative.
     *
     * @param name 1 to 64 letters, digits and {@code . _ -}, not beginning with a dot
     * @param environment the environment variables
     * @throws PeerException with {@code STORAGE} if the name is invalid
     */
    public static Path defaultPath(String name, Map<String, String> environment) {
        if (!NAME.matcher(name).matches()) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "\"" + name + "\" cannot name a state folder; use 1 to 64 letters, digits, '.', '_' or '-',"
                            + " not beginning with '.'");
        }
        Path base = HomeFolder.variable(environment, "XDG_DATA_HOME")
                .orElseGet(() -> HomeFolder.of(environment)
                        .orElse(Path.of(System.getProperty("user.home", ".")))
                        .resolve(".local/share"));
        return base.resolve("starling").resolve(name);
    }

    /**
     * Returns the peer's identity, and creates and stores one if no peer has used the folder yet.
     *
     * @throws PeerException with {@code STORAGE} if a new key cannot be stored, or if the stored key is missing, readable by
     *     other users, owned by another user or damaged; the message names the command that fixes it
     */
    public Identity identity() {
        return state.identity();
    }

    /** Returns whether the folder has a key or has had one, in which case {@link #identity} creates none. */
    public boolean hasIdentity() {
        return state.hasIdentity();
    }

    /**
     * Returns the store to pass to {@code PeerOptions.store}. Only one may be open at a time. It reports warnings to
     * this folder's callback.
     */
    public PeerStore store() {
        return state.store(warnings);
    }

    /** Like {@link #store()}, with a separate callback for warnings. */
    public PeerStore store(Consumer<String> storeWarnings) {
        return state.store(storeWarnings);
    }

    /** Returns the absolute path of the folder. */
    public Path path() {
        return state.path();
    }

    /** Closes the store if it is open, and unlocks the folder. */
    @Override
    public void close() {
        state.close();
    }
}
