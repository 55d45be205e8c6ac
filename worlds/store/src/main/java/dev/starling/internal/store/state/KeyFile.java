package dev.starling.internal.store.state;

import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.KeyFormat;
import dev.starling.internal.core.text.SettingHint;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * Reads and writes private keys in any {@link KeyFormat}. The methods are thread-safe and block on the disk. Their
 * error messages never contain key material.
 */
public final class KeyFile {
    /** The maximum size of a key file, in bytes. */
    public static final int BYTES_MAX = 64 * 1024;

    private static final String IN_STATE_FOLDER = "identity";

    private KeyFile() {}

    /**
     * Reads the identity from a key file or a state folder.
     *
     * @param path the file or the state folder
     * @param evenIfLoose whether to accept a file that other users can read
     * @throws PeerException with {@code STORAGE} if the file is missing, unreadable, too widely readable or invalid
     */
    public static Identity read(Path path, boolean evenIfLoose) {
        Path file = Files.isDirectory(path) ? path.resolve(IN_STATE_FOLDER) : path;
        try {
            Identity identity;
            try (InputStream in = Files.newInputStream(file)) {
                identity = decode(in.readNBytes(BYTES_MAX + 1), file.toString());
            }
            // Permissions matter only for a file that holds a key.
            if (!evenIfLoose && Files.isRegularFile(file)) {
                SecretFile.requirePrivate(file);
            }
            return identity;
        } catch (IOException e) {
            throw problem("cannot read the key " + file + ": " + FileProblems.text(e));
        }
    }

    /**
     * Decodes the identity in a key file's content.
     *
     * @param content the content of the file
     * @param name the name of the file, for the error message
     * @throws PeerException with {@code STORAGE} if the content is not a key
     */
    public static Identity decode(byte[] content, String name) {
        try {
            if (content.length > BYTES_MAX) {
                throw new IllegalArgumentException("it has more than " + BYTES_MAX + " bytes, so it is not a key file");
            }
            return KeyFormat.decode(content);
        } catch (IllegalArgumentException e) {
            throw problem("there is no usable key in " + name + ": " + e.getMessage()
                    + (content.length == 0 ? "; restore it from a backup, or remove it and create a new key" : ""));
        }
    }

    /**
     * Writes an identity to a file that only its owner can read.
     *
     * @param file the file to write
     * @param identity the key pair
     * @param format the encoding
     * @param replace whether to overwrite an existing file
     * @throws PeerException with {@code STORAGE} if the file exists and may not be replaced, or cannot be written
     */
    public static void write(Path file, Identity identity, KeyFormat format, boolean replace) {
        try {
            if (replace || StagedFile.isPipeOrDevice(file)) {
                StagedFile.replaceTarget(file, format.encode(identity), StagedFile.Access.OWNER_ONLY);
            } else {
                StagedFile.create(file, format.encode(identity), StagedFile.Access.OWNER_ONLY);
            }
        } catch (FileAlreadyExistsException e) {
            throw problem(file + " exists, and an overwritten key cannot be recovered; choose another name, or "
                    + SettingHint.REPLACE_KEY.after("replace the file"));
        } catch (NoSuchFileException e) {
            throw problem("cannot write " + file + ": there is no such folder; make it first: mkdir -p "
                    + file.toAbsolutePath().getParent());
        } catch (IOException e) {
            throw problem("cannot write " + file + ": " + FileProblems.text(e));
        }
    }

    private static PeerException problem(String sentence) {
        return new PeerException(PeerException.Code.STORAGE, sentence);
    }
}
