package dev.starling.spaces;

import dev.starling.internal.spaces.content.Reference;
import dev.starling.internal.spaces.files.Layout;
import dev.starling.peer.PeerException;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The files of a space. A file is kept for as long as its {@linkplain Blob#reference reference} is in one of the space's documents.
 * Keepers fetch all files, and other devices those that they read. This class is thread-safe.
 */
public final class Blobs {
    private final SpaceFiles files;

    Blobs(SpaceFiles files) {
        this.files = files;
    }

    /** Like {@link #add(InputStream)}. The space has its own copy, so the original may change afterwards. */
    public Blob add(Path file) throws IOException {
        try (InputStream content = Files.newInputStream(file)) {
            return add(content);
        }
    }

    /**
     * Encrypts all remaining content into the peer's store, and blocks until it is durable. It does not close the stream. Put the result's
     * reference into a document, because a later run removes a file that has none.
     *
     * @throws IOException if the content cannot be read
     * @throws IllegalStateException if this device may not write
     * @throws PeerException with {@code STORAGE} if the store cannot be written, or with {@code TOO_LARGE} if the file exceeds 4 TiB or, on a
     *     peer without a store, the files would take more than an eighth of the heap; nothing is added then
     */
    public Blob add(InputStream content) throws IOException {
        return new Blob(files, NewFile.write(files, content));
    }

    /** Like {@link #add(InputStream)}. */
    public Blob add(byte[] content) {
        try {
            return add(new ByteArrayInputStream(content));
        } catch (IOException impossible) {
            throw new UncheckedIOException(impossible);
        }
    }

    /**
     * Returns the file that a reference names, without fetching it.
     *
     * @throws IllegalArgumentException if the text is not a {@linkplain Blob#reference reference}
     */
    public Blob get(String reference) {
        // The message leaves the text out, because that may contain a key.
        Reference parsed = Reference.parse(reference)
                .filter(file -> Layout.isPossible(file.pin()))
                .orElseThrow(() -> new IllegalArgumentException("a text of " + reference.length()
                        + " characters is not the reference of a file; pass exactly what Blob.reference has returned"));
        files.claim(parsed.pin());
        return new Blob(files, parsed);
    }

    /** Returns the space that the files take on this device. A file that is partly here counts with its whole size. */
    public long storedBytes() {
        return files.storedBytes();
    }

    /**
     * Sets whether this device fetches all files in the background, as a keeper does. It gets those that its neighbours in the space have.
     * The setting lasts until the peer closes.
     */
    public Blobs fetchAll(boolean enabled) {
        files.fetchAll(enabled);
        return this;
    }
}
