package dev.starling.spaces;

import dev.starling.internal.spaces.content.Reference;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.SeekableByteChannel;
import java.nio.file.Path;
import java.time.Duration;
import java.util.function.LongConsumer;

/**
 * An immutable file in a space. Its content is fetched from any member or keeper when it is read, is verified, and stays on this device. A
 * fetch that has failed or was killed continues where it stopped. This class is thread-safe.
 *
 * <p>A fetch fails with a {@link PeerException} that has one of these codes:
 *
 * <ul>
 *   <li>{@code TIMEOUT}: no part of the file has arrived for the stall timeout, which is one minute unless a method takes it.
 *   <li>{@code NOT_FOUND}: the file has just been deleted, or this device is no longer a member.
 *   <li>{@code STORAGE} or {@code TOO_LARGE}: this device cannot store the file, as for {@link Blobs#add(java.io.InputStream)}.
 *   <li>{@code PROTOCOL}: the reference has the wrong key.
 *   <li>{@code CLOSED}: the space is deleted, or its peer is closed.
 * </ul>
 */
public final class Blob {
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(1);

    private final SpaceFiles files;
    private final Reference reference;

    Blob(SpaceFiles files, Reference reference) {
        this.files = files;
        this.reference = reference;
    }

    /**
     * Returns the text that keeps the file, once it is in a string of a document. Insert it in one piece, and into the space that has the file.
     * It contains the file's key, but only members can fetch the content.
     */
    public String reference() {
        return reference.text();
    }

    /** Returns the length in bytes. */
    public long size() {
        return reference.pin().size();
    }

    /** Returns whether the whole file is on this device. */
    public boolean isLocal() {
        return files.isComplete(reference.pin());
    }

    /** Like {@link #open(Duration)}. */
    public SeekableByteChannel open() {
        return open(STALL_TIMEOUT);
    }

    /**
     * Returns a read-only channel, which the caller must close. A read blocks while it fetches the 256 KiB around its position, and sequential
     * reads fetch up to 16 MiB ahead. A failed read throws an {@link IOException} with the {@link PeerException} as its cause, and may be repeated.
     */
    public SeekableByteChannel open(Duration stallTimeout) {
        return new BlobChannel(new Download.Reader(files, reference.pin(), stallTimeout), reference);
    }

    /** Blocks until the whole file is durable on this device. */
    public void fetch(Duration stallTimeout) {
        try (Download.Reader reader = new Download.Reader(files, reference.pin(), stallTimeout)) {
            reader.fetchAll();
        }
    }

    /** Like {@link #saveTo(Path, Duration, LongConsumer)}. */
    public void saveTo(Path target) throws IOException {
        saveTo(target, STALL_TIMEOUT, bytes -> {});
    }

    /**
     * Fetches the file, and writes its plain content to a path. That has either its earlier content or all of the new one, also after a crash.
     *
     * @param progress receives the number of bytes written so far, on the calling thread
     * @throws IOException if the target cannot be written
     */
    public void saveTo(Path target, Duration stallTimeout, LongConsumer progress) throws IOException {
        try (BlobChannel source =
                        new BlobChannel(new Download.Reader(files, reference.pin(), stallTimeout), reference);
                StagedFile staged = new StagedFile(target, StagedFile.Access.DEFAULT)) {
            OutputStream output = staged.output();
            source.copyTo(output, progress);
            staged.publish();
        }
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Blob blob && reference.equals(blob.reference);
    }

    @Override
    public int hashCode() {
        return reference.hashCode();
    }

    /** Returns a description without the key. */
    @Override
    public String toString() {
        return reference.toString();
    }
}
