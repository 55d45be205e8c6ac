package dev.starling.cli.frame;

import dev.starling.cli.terminal.OutputKind;
import dev.starling.core.IpAddress;
import dev.starling.documents.BrowserRooms;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.KeyFormat;
import dev.starling.node.monitoring.MonitoringEndpoints;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerStore;
import dev.starling.peer.World;
import dev.starling.transfer.Mailboxes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The commands' access to the network, files and signals, so that tests can replace them. */
public interface CommandEnvironment {
    String ONE_IDENTITY =
            "--key and --state both name an identity: leave out one, or put the key into the folder as its"
                    + " file \"identity\"";

    /**
     * Opens a world for one command, which must close it.
     *
     * @param problems receives human-readable errors, on any thread
     */
    World open(Consumer<String> problems);

    /** Opens a world with TLS certificates, which a simulated world ignores. */
    default World open(Consumer<String> problems, TlsFiles files) {
        return open(problems);
    }

    /**
     * Opens a world for a server, which continues after a single request fails.
     *
     * @param failed receives human-readable descriptions of such failures, on any thread
     * @param broken called if a peer terminates unexpectedly, on any thread
     */
    default World open(Consumer<String> failed, Runnable broken, TlsFiles files) {
        return open(failed, files);
    }

    /** Passes a world's lines about lasting problems, such as an unreachable bootstrap peer, to a listener on any thread. */
    default void logProblems(World world, BiConsumer<System.Logger.Level, String> listener) {}

    /**
     * Locks a state folder, creating it if necessary.
     *
     * @param warnings receives human-readable warnings, on any thread
     * @throws PeerException with STORAGE if the folder is in use or its key is unprotected
     */
    State state(Path folder, Consumer<String> warnings);

    /** Resolves a host name, preferring IPv4, or returns empty. Blocks without a timeout. */
    Optional<IpAddress> lookUp(String host);

    /** Returns this machine's addresses, externally reachable ones first. */
    List<IpAddress> ownAddresses();

    /** Returns this machine's host name, or an empty string. */
    default String ownName() {
        return "";
    }

    /** Returns whether stdin is an interactive terminal. */
    default boolean isInteractive() {
        return false;
    }

    /** Returns the destination of stdout. */
    default OutputKind outputKind() {
        return OutputKind.STREAM;
    }

    /** Forwards the first termination signal to {@code stop}. A second one ends the process. */
    void signalsTo(StopSignal stop);

    /**
     * Makes SIGHUP run {@code reload} on a thread of its own. Call this after {@link #signalsTo}.
     *
     * @return false if this process cannot receive SIGHUP
     */
    default boolean hangupTo(Runnable reload) {
        return false;
    }

    /**
     * Starts the HTTP server for metrics and health checks.
     *
     * @param responses maps a path to its response
     * @throws CommandFailed if the address cannot be bound
     */
    default WebServer startMonitoring(String host, int port, Function<String, MonitoringEndpoints.Response> responses) {
        throw new CommandFailed("an HTTP server needs the real network, not the simulator");
    }

    /** Returns the identity from the key file, or else from the state folder, or else a new one. */
    default Identity identity(@Nullable Path key, @Nullable State state, World world) {
        if (key != null) {
            return keys().read(key, false);
        }
        return state == null ? world.newIdentity() : state.identity();
    }

    /**
     * Lets {@code starling status} ask this process for its status until the result is closed.
     *
     * @param state the state folder, through which other users with access to it can ask too; null for none
     */
    default StatusRegistration serveStatus(
            Map<String, String> environment, @Nullable Path state, Supplier<String> status) {
        return () -> {};
    }

    /**
     * Asks the running hosts and seeds for their status.
     *
     * @param state asks only the process that uses this state folder; null asks all processes of this user
     * @param timeout for each process
     */
    default Statuses running(Map<String, String> environment, @Nullable Path state, Duration timeout) {
        return new Statuses(List.of(), List.of());
    }

    /** A JSON line from each process that responded, and an error message for each that did not. */
    record Statuses(List<String> answers, List<String> problems) {}

    /** Returns the access to this machine's files. */
    default FileAccess files() {
        throw new PeerException(
                PeerException.Code.UNSUPPORTED, "file access needs the real machine, not the simulator");
    }

    /** A registration for status requests, which closing cancels. */
    interface StatusRegistration extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * Starts the web server for rooms.
     *
     * @throws CommandFailed if the address cannot be bound
     */
    default WebServer startServer(BrowserRooms rooms, WebServer.Settings plan) {
        throw new CommandFailed("a web page needs the real network, not the simulator");
    }

    /** Returns the static files of a room's page by their names. */
    default Map<String, byte[]> staticRoomPage() {
        throw new CommandFailed("a web page needs the real network, not the simulator");
    }

    /**
     * Starts the WebSocket server for mailboxes.
     *
     * @throws CommandFailed if the address cannot be bound
     */
    default WebServer startServer(Mailboxes mailboxes, String host, int port) {
        throw new CommandFailed("a WebSocket server needs the real network, not the simulator");
    }

    /**
     * Starts the web page for downloads and uploads.
     *
     * @throws CommandFailed if the address cannot be bound
     */
    default FilePageServer startFilePage(FilePageServer.Settings plan) {
        throw new CommandFailed("a web page needs the real network, not the simulator");
    }

    /** Returns the access to key files. */
    Keys keys();

    /** Replaces the additional certificates that a running world trusts. A world without TLS ignores them. */
    default void trust(World world, @Nullable Path certificates) {}

    /**
     * Reads and writes private keys. Every failure is a {@link PeerException} with STORAGE and a human-readable
     * message.
     */
    interface Keys {
        /**
         * Reads the identity in a key file or a state folder.
         *
         * @param evenIfLoose whether to accept a file that other users can read
         */
        Identity read(Path path, boolean evenIfLoose);

        /** Decodes a key file's content. {@code name} is used in error messages. */
        Identity decode(byte[] content, String name);

        /**
         * Writes a key file that only its owner can read.
         *
         * @param replace whether to overwrite an existing file
         */
        void write(Path file, Identity identity, KeyFormat format, boolean replace);
    }

    /** A peer's state folder. */
    interface State extends AutoCloseable {
        /** Returns the stored identity, creating it if necessary. Fails if it cannot be stored. */
        Identity identity();

        PeerStore store();

        @Override
        void close();
    }
}
