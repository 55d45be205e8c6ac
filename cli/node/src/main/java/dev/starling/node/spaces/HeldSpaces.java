package dev.starling.node.spaces;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.net.StateFolder;
import dev.starling.node.host.LocalService;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.spaces.Space;
import dev.starling.spaces.Spaces;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The spaces of a running peer. Nothing is loaded or created before they are first needed. This class is thread-safe. */
public final class HeldSpaces implements AutoCloseable {
    private final Peer peer;
    private final Optional<UserFolders> profile;
    private final Consumer<String> notes;
    private @Nullable StateFolder folder;
    private volatile @Nullable Spaces spaces;

    /**
     * Creates an instance, which the caller must close after the peer.
     *
     * @param profile the profile that stores the spaces, unless the peer has a store
     * @param notes receives the problems of the spaces, and must not block
     */
    public HeldSpaces(Peer peer, Optional<UserFolders> profile, Consumer<String> notes) {
        this.peer = peer;
        this.profile = profile;
        this.notes = notes;
    }

    /** Returns the state folder of a profile's spaces. */
    public static Path folderIn(UserFolders profile) {
        return profile.data().resolve("spaces.d");
    }

    public Peer peer() {
        return peer;
    }

    /** Returns false if there is certainly no stored space. */
    public boolean mayExist() {
        return profile.map(folders -> Files.exists(folderIn(folders)))
                .orElseGet(() -> ProtocolHost.of(peer).store().isPresent());
    }

    /** Returns the spaces, which the first call loads. It throws with {@link LocalService#UNAVAILABLE} while another process has them. */
    public synchronized Spaces get() {
        Spaces loaded = spaces;
        if (loaded == null) {
            InternalHost host = InternalHost.of(ProtocolHost.of(peer));
            if (host.store().isEmpty()) {
                folder = openFolder();
                host.attachStore(folder.store());
            }
            loaded = Spaces.on(peer).onProblem(notes);
            loaded.list().forEach(this::watch);
            spaces = loaded;
        }
        return loaded;
    }

    private StateFolder openFolder() {
        UserFolders folders = profile.orElseThrow(() ->
                new PeerException(PeerException.Code.STORAGE, "spaces need a state folder or the profile's identity"));
        folders.create(folderIn(folders));
        try {
            return StateFolder.open(folderIn(folders), notes);
        } catch (PeerException inUse) {
            throw LocalService.unavailable("another starling command has the spaces until it ends or gives way");
        }
    }

    /** Reports the changes that a new space withdraws, and returns it. */
    public Space watch(Space space) {
        space.onWithdrawal(withdrawn -> notes.accept("in the space " + space.name() + ", " + withdrawn.changes()
                + " of the changes by " + withdrawn.author().name() + " are hidden, because that device had lost the"
                + " right to write; an administrator can run 'starling space restore "
                + SpaceLookup.shortId(space.id()) + " " + withdrawn.author().device() + "'"));
        return space;
    }

    /** Accepts the new spaces that these peers bring. */
    public void keep(Predicate<PeerId> from, long bytesMax) {
        get().keep(from, bytesMax);
    }

    /** Returns the spaces if they are loaded, without blocking on the disk. */
    public Optional<List<Space>> loaded() {
        return Optional.ofNullable(spaces).map(Spaces::list);
    }

    @Override
    public synchronized void close() {
        if (folder != null) {
            folder.close();
        }
    }
}
