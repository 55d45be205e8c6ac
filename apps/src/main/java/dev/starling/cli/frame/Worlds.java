package dev.starling.cli.frame;

import dev.starling.core.IpAddress;
import dev.starling.documents.BrowserRooms;
import dev.starling.identity.Identity;
import dev.starling.identity.KeyFormat;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerStore;
import dev.starling.peer.World;
import dev.starling.transfer.Mailboxes;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Where commands get their peers' surroundings from. Keeps the real world out of the commands. */
public interface Worlds {
    String ONE_IDENTITY =
            "--key and --state both name an identity: leave out one, or put the key into the folder as its"
                    + " file \"identity\"";

    /**
     * A world for the peers of one command, which closes it.
     *
     * @param problems takes sentences for people, on any thread
     */
    World open(Consumer<String> problems);

    /** The same, with certificates; a simulated world has no use for them. */
    default World open(Consumer<String> problems, WebFiles files) {
        return open(problems);
    }

    /**
     * The same, for one who serves others, and goes on when one request has failed.
     *
     * @param failed takes sentences for people about what did not end well, and concerns nobody else; on any thread
     * @param broken told when a peer has ended by itself; on any thread
     */
    default World open(Consumer<String> failed, Runnable broken, WebFiles files) {
        return open(failed, files);
    }

    /**
     * Takes hold of a state folder, making it where there is none.
     *
     * @param warnings takes sentences for people, on any thread
     * @throws PeerException with STORAGE when it is in use or its key is unsafe
     */
    State state(Path folder, Consumer<String> warnings);

    /** The address of a name, IPv4 if it has one; empty where it has none. Blocks as long as that takes. */
    Optional<IpAddress> lookUp(String host);

    /** This machine's addresses, those that others can reach first. */
    List<IpAddress> ownAddresses();

    /** What people call this machine; empty where it has no name. */
    default String ownName() {
        return "";
    }

    /** Whether a person types what comes on stdin. */
    default boolean isTyped() {
        return false;
    }

    /** From now on Ctrl-C and the like end a command by {@code stop}, and the process only at the second time. */
    void signalsTo(Stop stop);

    /** Who a command's peer is: the key of a file, that of its state folder, or a new one. */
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
    default Answering answer(Map<String, String> environment, @Nullable Path state, Supplier<String> status) {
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

    /** A JSON line from each process that has answered, and a sentence about each that has not. */
    record Statuses(List<String> answers, List<String> problems) {}

    /** Files and folders of this machine. */
    default FileDoor files() {
        throw new PeerException(PeerException.Code.UNSUPPORTED, "this world has no files");
    }

    /** What ends an answer. */
    interface Answering extends AutoCloseable {
        @Override
        void close();
    }

    /**
     * Lets browsers into rooms, with the page of each.
     *
     * @throws CommandFailed when nobody can listen there
     */
    default Door door(BrowserRooms rooms, Door.Plan plan) {
        throw new CommandFailed("there are no browsers in this world");
    }

    /**
     * Lets programs come to mailboxes by WebSocket.
     *
     * @throws CommandFailed when nobody can listen there
     */
    default Door door(Mailboxes mailboxes, String host, int port) {
        throw new CommandFailed("there are no WebSockets in this world");
    }

    /**
     * Lets browsers fetch files and leave some.
     *
     * @throws CommandFailed when nobody can listen there
     */
    default FileTable table(FileTable.Plan plan) {
        throw new CommandFailed("there are no browsers in this world");
    }

    /** Secret keys in files. */
    Keys keys();

    /** Reads and writes secret keys; every problem is a {@link PeerException} with STORAGE and a sentence for people. */
    interface Keys {
        /**
         * The identity in a file, or in a state folder.
         *
         * @param evenIfLoose also when others can read it
         */
        Identity read(Path path, boolean evenIfLoose);

        /** The identity in a file's content; {@code name} is for the message. */
        Identity decode(byte[] content, String name);

        /**
         * Writes a file that only its owner can read.
         *
         * @param replace whether one that is there may be lost
         */
        void write(Path file, Identity identity, KeyFormat format, boolean replace);
    }

    /** A peer's state folder. */
    interface State extends AutoCloseable {
        /** The one that it keeps, also a new one; fails where it cannot keep any. */
        Identity identity();

        PeerStore store();

        @Override
        void close();
    }
}
