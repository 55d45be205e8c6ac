package dev.starling.node.inbox;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.store.disk.LockedFile;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Contents;
import dev.starling.transfer.StreamTransfer;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The random id of a delivery, which is stored until the receiver has confirmed it. A command that is repeated after a failure therefore
 * continues the same delivery, and one that is repeated after a success begins a new one.
 */
final class DeliveryId implements AutoCloseable {
    private final Path folder;
    private final Path file;
    private final Consumer<String> notes;
    private final byte[] id = new byte[StreamTransfer.ID_BYTES];
    private @Nullable LockedFile lock;

    /**
     * Reads or creates the id. If it cannot be stored, it lasts for this run only, so that files can still be sent off a full disk.
     *
     * @throws PeerException with {@code BUSY} if another command is making the same delivery
     */
    DeliveryId(Path profileData, PeerId receiver, Contents contents, RandomGenerator random, Consumer<String> notes) {
        this.notes = notes;
        folder = profileData.resolve("transfers").resolve("unconfirmed");
        byte[] key = Hashes.sha256(
                receiver.bytes().backingArray(), contents.fingerprint().backingArray());
        file = folder.resolve(Bytes.of(key, 0, StreamTransfer.ID_BYTES).hex());
        random.nextBytes(id);
        try {
            claim();
        } catch (IOException e) {
            notes.accept("cannot store " + file + ": " + FileProblems.text(e)
                    + "; if this command is interrupted and repeated, the files may arrive twice");
        }
    }

    private void claim() throws IOException {
        if (!Files.exists(file)) {
            RecordFolder.prepare(folder);
        }
        lock = LockedFile.tryLock(file)
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.BUSY,
                        "another command is already sending the same files to this contact; wait for it, or stop it"));
        FileChannel opened = lock.channel();
        ByteBuffer stored = ByteBuffer.allocate(id.length);
        // A power cut can leave zeros, or a shorter file. Such an id was never sent.
        if (opened.read(stored, 0) == id.length && !Bytes.wrap(stored.array()).isZero()) {
            stored.get(0, id);
        }
        // A stored id is written again, because an earlier process may have failed to sync it.
        if (opened.write(ByteBuffer.wrap(id), 0) < id.length) {
            throw new IOException("the disk is full");
        }
        opened.force(true);
        FileSync.folder(folder);
    }

    Bytes bytes() {
        return Bytes.of(id);
    }

    /** Removes the id of a confirmed delivery. */
    void forget() {
        try {
            if (Files.deleteIfExists(file)) {
                FileSync.folder(folder);
            }
        } catch (IOException e) {
            notes.accept("cannot remove " + file + ": " + FileProblems.text(e)
                    + "; while it exists, the same files count as delivered to this contact");
        }
    }

    @Override
    public void close() {
        if (lock != null) {
            lock.close();
        }
    }
}
