package dev.starling.internal.store.state;

import dev.starling.core.Bytes;
import dev.starling.internal.host.store.AtomicFile;
import dev.starling.internal.host.store.LogFolder;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.NoSuchFileException;
import java.util.Arrays;
import java.util.function.Consumer;

/**
 * The file of the libp2p peer store: the line {@code starling book 1}, a
 * {@code DefaultPeerBook.snapshot}, and a checksum line (see {@link AtomicFile}).
 */
final class PeerStoreFile {
    static final String NAME = "book";
    private static final byte[] HEAD = "starling book 1\n".getBytes(StandardCharsets.US_ASCII);
    private static final int BYTES_MAX = 16 << 20;

    private final AtomicFile file;

    PeerStoreFile(LogFolder folder) {
        file = new AtomicFile(folder, NAME);
    }

    /** Returns the last snapshot, or no bytes if there is none. A damaged file is moved aside with a warning. */
    Bytes read(Consumer<? super String> warnings) throws IOException {
        byte[] bytes;
        try {
            bytes = file.read(BYTES_MAX);
        } catch (NoSuchFileException firstRun) {
            return Bytes.EMPTY;
        }
        try {
            return decode(bytes);
        } catch (AtomicFile.CorruptFileException damaged) {
            unusable(String.valueOf(damaged.getMessage()), warnings);
            return Bytes.EMPTY;
        }
    }

    /** Moves the file aside with a warning, because its content is not a valid peer store. */
    void unusable(String reason, Consumer<? super String> warnings) {
        warnings.accept("the peer store, " + file.path() + ", cannot be used (" + reason + "); " + file.moveAside()
                + ". Continuing without it; new peers are found through the bootstrap peers.");
    }

    AtomicFile file() {
        return file;
    }

    void write(Bytes snapshot) throws IOException {
        file.replace(encode(snapshot));
    }

    static byte[] encode(Bytes snapshot) {
        Bytes content = Bytes.concat(Bytes.wrap(HEAD), snapshot);
        return Bytes.concat(content, Bytes.wrap(AtomicFile.checksumLine(content.backingArray(), content.length())))
                .backingArray();
    }

    static Bytes decode(byte[] bytes) throws AtomicFile.CorruptFileException {
        if (bytes.length < HEAD.length || !Arrays.equals(HEAD, Arrays.copyOf(bytes, HEAD.length))) {
            throw new AtomicFile.CorruptFileException("it is damaged, or of another version");
        }
        int length = AtomicFile.verifiedLength(bytes);
        if (length < HEAD.length) {
            throw new AtomicFile.CorruptFileException("it is too short");
        }
        return Bytes.of(bytes, HEAD.length, length - HEAD.length);
    }
}
