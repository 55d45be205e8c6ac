package dev.starling.node.profile;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.US_ASCII;

import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.net.StateFolder;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;

/**
 * The state folder of a seed in a user's profile. A seed on a fixed port has {@code seeds.d/PORT}, so that it finds its state again
 * when the machine's address changes. A seed on port 0 has the first of {@code seeds.d/any-0}, {@code any-1} and so on that is not in use.
 */
public final class SeedFolder implements AutoCloseable {
    private static final int ANY_PORT_FOLDERS_MAX = 256;

    /** The file with the peer id of a seed whose key is not in the folder. */
    private static final String EXTERNAL_ID = "external-peer-id";

    private final StateFolder folder;

    private SeedFolder(StateFolder folder) {
        this.folder = folder;
    }

    /**
     * Locks the folder of a seed, and creates it if necessary.
     *
     * @throws PeerException with {@code STORAGE} if it cannot be created, or if another seed has the same port
     */
    public static SeedFolder open(UserFolders profile, int port, Consumer<String> warnings) {
        Path parent = profile.data().resolve("seeds.d");
        profile.create(parent);
        for (int index = 0; ; index++) {
            try {
                Path path = parent.resolve(port == 0 ? "any-" + index : Integer.toString(port));
                return new SeedFolder(StateFolder.open(path, warnings));
            } catch (PeerException inUse) {
                if (port != 0 || index == ANY_PORT_FOLDERS_MAX - 1) {
                    throw inUse;
                }
            }
        }
    }

    /** Returns whether the seed has a key of its own, instead of the identity that derives from the profile's. */
    public boolean hasIdentity() {
        return folder.hasIdentity();
    }

    /** Returns the seed's own identity, and creates it if the folder has never had one. */
    public Identity identity() {
        return folder.identity();
    }

    /** Records that the seed runs with a key from elsewhere. */
    public void recordExternalIdentity(PeerId id) {
        if (!externalIdentity().equals(Optional.of(id.toString()))) {
            try {
                StagedFile.replace(externalIdFile(), (id + "\n").getBytes(US_ASCII), StagedFile.Access.OWNER_ONLY);
            } catch (IOException unwritable) {
                // The key is usable with a read-only or full folder too, and the next start tries again.
            }
        }
    }

    /**
     * Like {@link #recordExternalIdentity}, for an identity that the user has not named.
     *
     * @throws PeerException with {@code STORAGE} if the seed has last run with another one
     */
    public void continueAs(PeerId id) {
        Optional<String> other = externalIdentity().filter(last -> !last.equals(id.toString()));
        if (other.isPresent()) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "other peers know this seed as " + other.get() + ", but your profile's key would make it " + id
                            + "; add the --key that it had, restore the profile's earlier key, or, to become another"
                            + " peer, delete " + externalIdFile());
        }
        recordExternalIdentity(id);
    }

    private Optional<String> externalIdentity() {
        try {
            return Optional.of(Files.readString(externalIdFile(), ISO_8859_1).replaceAll("\\P{Alnum}", ""));
        } catch (IOException missing) {
            return Optional.empty();
        }
    }

    private Path externalIdFile() {
        return folder.path().resolve(EXTERNAL_ID);
    }

    /** Returns the seed's store. Call it once. */
    public PeerStore store() {
        return folder.store();
    }

    public Path path() {
        return folder.path();
    }

    @Override
    public void close() {
        folder.close();
    }
}
