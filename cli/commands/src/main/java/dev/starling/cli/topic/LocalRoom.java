package dev.starling.cli.topic;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.session.Admission;
import dev.starling.cli.session.HostSession;
import dev.starling.cli.session.HostSettings;
import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.identity.Identity;
import dev.starling.net.StateFolder;
import dev.starling.node.profile.NameFolder;
import dev.starling.node.profile.ReadMarks;
import dev.starling.node.profile.RoomCopies;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.World;
import java.nio.file.Path;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The room that a command names, with its secret and its storage: the profile, the folder of {@code --state}, or none. */
final class LocalRoom implements AutoCloseable {
    private final String name;
    private final Admission admission;
    private final @Nullable Path state;
    private final @Nullable RoomCopies copies;
    /** What the state folder holds of the open room of this name, if the private room is to start with that. */
    private byte @Nullable [] inherited;

    LocalRoom(
            Shell shell, Console console, String name, Admission admission, HostSettings settings, boolean ephemeral) {
        Path state = settings.state();
        this.name = name;
        this.admission = admission;
        this.state = state;
        copies = state == null && !ephemeral ? openCopies(shell, console) : null;
        if (state != null && admission.isOwn()) {
            try (StateFolder folder = StateFolder.open(state, console::note);
                    World world = shell.worlds().open(console::note)) {
                if (!settings.hasKey()) {
                    // A folder gets its key before any other content.
                    folder.identity();
                }
                inherited = RoomCopies.predecessor(world, folder::store, name, secret(), console::note)
                        .orElse(null);
            }
        }
    }

    private RoomCopies openCopies(Shell shell, Console console) {
        try {
            NameFolder folder = new NameFolder(UserFolders.required(shell.environment()), NameFolder.Kind.ROOM, name);
            return RoomCopies.open(folder, secret(), console::note);
        } catch (PeerException e) {
            throw new CommandFailed("the room cannot be stored: " + e.getMessage() + "; or use --state or --ephemeral");
        }
    }

    String name() {
        return name;
    }

    Admission admission() {
        return admission;
    }

    /** Returns the secret of the room's document. That of an open room is its name. */
    String secret() {
        return admission.secret().orElse(name);
    }

    /** Returns the folder that stores the room, unless it is ephemeral. */
    Optional<Path> folder() {
        return copies == null ? Optional.ofNullable(state) : Optional.of(copies.folder());
    }

    Optional<ReadMarks> readMarks() {
        return folder().map(folder -> new ReadMarks(folder, name, secret()));
    }

    /** Gives the peer the profile's store. A session opens the folder of {@code --state} itself. */
    void configure(PeerOptions options) {
        if (copies != null) {
            options.store(copies.store());
        }
    }

    /** Returns a key for the certificate of the room's page, which lasts if the room does. */
    Identity certificateKey(HostSession session) {
        return copies == null ? session.peer().identity() : copies.certificateKey(session.world());
    }

    /** Opens this room, or another one that the same command serves, with all that this machine has stored of it. */
    OpenDocument open(HostSession session, Documents documents, String roomName, String roomSecret) {
        OpenDocument document = documents.open(roomName, roomSecret);
        try {
            if (copies != null) {
                copies.mergeOthers(session.world(), document, roomSecret);
            }
            byte[] update = inherited;
            if (update != null && roomName.equals(name)) {
                document.edit(target -> target.apply(update));
            }
            return document;
        } catch (RuntimeException e) {
            document.close();
            throw e;
        }
    }

    @Override
    public void close() {
        if (copies != null) {
            copies.close();
        }
    }
}
