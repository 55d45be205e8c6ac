package dev.starling.spaces;

import dev.starling.core.Bytes;
import dev.starling.internal.host.store.LogFile;
import dev.starling.internal.host.store.LogFolder;
import dev.starling.internal.spaces.acts.Wire;
import dev.starling.internal.spaces.content.Reference;
import dev.starling.internal.spaces.files.ChunkCipher;
import dev.starling.internal.spaces.files.Copy;
import dev.starling.internal.spaces.files.HashTree;
import dev.starling.internal.spaces.files.Layout;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.PrimitiveIterator;
import java.util.stream.IntStream;

/** Encrypts one file into a temporary name, and gives it its own name once it is durable. */
final class NewFile {
    /** The start of a temporary name. The next run deletes such files. */
    static final String TEMPORARY = "adding-";

    /** Keeps a failure of the application's stream apart from those of the store. */
    private static final class Unreadable extends Exception {
        private static final long serialVersionUID = 1;

        final IOException failure;

        Unreadable(IOException failure) {
            this.failure = failure;
        }
    }

    private final SpaceFiles files;
    private final LogFolder folder;
    private final Bytes key;
    private String name;

    private NewFile(SpaceFiles files) {
        this.files = files;
        folder = files.store.folder;
        key = randomId();
        name = TEMPORARY + randomId().hex();
    }

    static Reference write(SpaceFiles files, InputStream content) throws IOException {
        files.requireWriter();
        files.store.load();
        return new NewFile(files).write(content);
    }

    private Reference write(InputStream content) throws IOException {
        boolean added = false;
        try {
            Copy copy;
            try (LogFile file = folder.open(name)) {
                copy = new Copy(encrypt(content, file).pin(), /* own= */ true, /* complete= */ true);
                file.force();
            }
            folder.rename(name, copy.name());
            name = copy.name();
            folder.force();
            files.add(copy);
            added = true;
            return new Reference(copy.pin(), key);
        } catch (Unreadable source) {
            throw source.failure;
        } catch (IOException failed) {
            throw files.store.failure("the file was not added, because the store cannot be written", failed);
        } finally {
            if (!added) {
                files.store.deleteIfPossible(name);
            }
        }
    }

    private Layout encrypt(InputStream content, LogFile file) throws IOException, Unreadable {
        ChunkCipher cipher = new ChunkCipher(key);
        HashTree.Builder tree = new HashTree.Builder();
        IntStream.Builder crcs = IntStream.builder();
        long size = 0;
        for (int chunk = 0; size == (long) chunk * Layout.CHUNK_BYTES; chunk++) {
            byte[] plain = nextChunk(content);
            if (plain.length == 0 && chunk > 0) {
                break;
            }
            size += plain.length;
            files.requireRoom(size);
            byte[] sealed = cipher.seal(chunk, plain);
            tree.add(sealed);
            crcs.add(Layout.crcOf(sealed));
            file.write(ByteBuffer.wrap(sealed), Layout.chunkOffset(chunk));
        }
        HashTree hashes = tree.build();
        Layout layout = new Layout(hashes.pin(size));
        writeEntries(layout, hashes, crcs.build().iterator(), file);
        return layout;
    }

    private static byte[] nextChunk(InputStream content) throws Unreadable {
        try {
            return content.readNBytes(Layout.CHUNK_BYTES);
        } catch (IOException failed) {
            throw new Unreadable(failed);
        }
    }

    private static void writeEntries(Layout layout, HashTree hashes, PrimitiveIterator.OfInt crcs, LogFile file)
            throws IOException {
        ByteArrayOutputStream batch = new ByteArrayOutputStream();
        for (int chunk = 0; chunk < layout.chunks(); chunk++) {
            batch.writeBytes(layout.entry(chunk, crcs.nextInt(), hashes.proof(chunk)));
            if (batch.size() >= Layout.CHUNK_BYTES || !crcs.hasNext()) {
                file.write(ByteBuffer.wrap(batch.toByteArray()), layout.entryOffset(chunk + 1) - batch.size());
                batch.reset();
            }
        }
    }

    private Bytes randomId() {
        byte[] id = new byte[Wire.ID_BYTES];
        files.driver.replica.random().nextBytes(id);
        return Bytes.wrap(id);
    }
}
