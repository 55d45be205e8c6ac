package dev.starling.internal.store.state;

import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.KeyFormat;
import dev.starling.internal.host.store.AtomicFile;
import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.store.disk.FileTrees;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Optional;

/**
 * The file with a peer's private key, readable only by its owner. It is written as {@link KeyFormat#IDENTITY} and read
 * in any format. A crash leaves a complete file or none. A second file records the peer id, so that a lost key is told from a
 * folder that has never had one.
 */
public final class IdentityFile {
    public static final String NAME = "identity";
    static final String PEER_ID = "peer-id";

    /** The file with which the user asks for a new key in place of a lost one. */
    private static final String RENEWAL = "new-identity";

    private static final int BYTES_MAX = 4096;

    private final Path file;
    private final DiskFolder folder;

    public IdentityFile(DiskFolder folder) {
        this.folder = folder;
        file = folder.root().resolve(NAME);
    }

    /**
     * Returns the stored identity, or empty if there is none.
     *
     * @throws PeerException with STORAGE if other users can read the file, if another user owns it, or if it is damaged
     * @throws IOException if it cannot be read
     */
    public Optional<Identity> read() throws IOException {
        try {
            SecretFile.requirePrivate(file);
            // The run that created the key may have failed or been killed before its name was durable.
            FileSync.folder(folder.root());
            return Optional.of(parse(folder.read(NAME, BYTES_MAX)));
        } catch (NoSuchFileException none) {
            if (Files.isSymbolicLink(file)) {
                // The link may point to an unmounted disk. Replacing it with a new key would change the peer's
                // identity.
                throw new PeerException(
                        PeerException.Code.STORAGE,
                        "the secret key " + file + " is a link to " + Files.readSymbolicLink(file)
                                + ", which does not exist; restore that file, or, to become another peer, run: rm "
                                + file + "; "
                                + renewalCommand());
            }
            return Optional.empty();
        } catch (FileSystemException e) {
            // A file is in the place of the folder, so there is no key.
            if (FileTrees.isBelowFile(file)) {
                return Optional.empty();
            }
            throw e;
        }
    }

    private Identity parse(byte[] content) {
        try {
            return KeyFormat.decode(content);
        } catch (IllegalArgumentException damaged) {
            // Unlike a cache, a damaged key is not replaced, because that would change the peer's identity.
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "the secret key " + file + " is damaged or is not a key: " + damaged.getMessage()
                            + "; put a copy of it back, or, to become another peer, run: mv " + file + " " + file
                            + ".damaged; " + renewalCommand(),
                    damaged);
        }
    }

    /** Returns the peer id that the folder has last had, as text. */
    Optional<String> recordedPeerId() throws IOException {
        if (!Files.exists(folder.root().resolve(PEER_ID))) {
            return Optional.empty();
        }
        return Optional.of(
                new String(folder.read(PEER_ID, BYTES_MAX), StandardCharsets.US_ASCII).replaceAll("\\P{Alnum}", ""));
    }

    String renewalCommand() {
        return "touch " + folder.root().resolve(RENEWAL);
    }

    boolean isRenewalRequested() {
        return Files.exists(folder.root().resolve(RENEWAL));
    }

    /** A request counts once, or it would hide the next loss. */
    void endRenewal() throws IOException {
        folder.delete(RENEWAL);
        FileSync.folder(folder.root());
    }

    /** Records the peer id of the stored key. */
    void record(Identity identity) {
        try {
            new AtomicFile(folder, PEER_ID).replace((identity.peerId() + "\n").getBytes(StandardCharsets.US_ASCII));
        } catch (IOException unwritable) {
            // The key is usable in a read-only or full folder too, and the next start tries again.
        }
    }

    /** Generates and stores a new identity. */
    Identity create() throws IOException {
        Identity identity = StoreRuntime.of(folder.root()).newIdentity();
        write(identity);
        return identity;
    }

    /** Stores an existing identity, for example after its file was removed. */
    void write(Identity identity) throws IOException {
        folder.create();
        folder.forceName();
        // Earlier releases leave this file after a crash.
        folder.delete(NAME + ".new");
        StagedFile.create(file, KeyFormat.IDENTITY.encode(identity), StagedFile.Access.OWNER_ONLY);
    }

    boolean exists() throws IOException {
        return FileTrees.exists(file);
    }
}
