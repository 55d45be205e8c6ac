package dev.starling.internal.torrent.disk;

import dev.starling.internal.store.disk.FileProblems;
import dev.starling.peer.PeerException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import org.jspecify.annotations.Nullable;

/** A sparse temporary file that is created on first use and deleted when it is closed. Bytes that were never written read as zeros. */
final class ScratchFile implements AutoCloseable {
    private @Nullable FileChannel channel;

    private synchronized FileChannel channel() throws IOException {
        if (channel == null) {
            channel = FileChannel.open(
                    Files.createTempFile("starling-", ".pieces"),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        }
        return channel;
    }

    void write(long position, byte[] from, int offset, int length) {
        ByteBuffer bytes = ByteBuffer.wrap(from, offset, length).slice();
        try {
            while (bytes.hasRemaining()) {
                channel().write(bytes, position + bytes.position());
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }

    void read(long position, byte[] into, int offset, int length) {
        try {
            PartialDownloadStore.readOrZeros(channel(), position, into, offset, length);
        } catch (IOException e) {
            throw failure(e);
        }
    }

    private static PeerException failure(IOException e) {
        return new PeerException(FileProblems.code(e), "cannot use a temporary file: " + FileProblems.text(e), e);
    }

    @Override
    public synchronized void close() {
        try {
            if (channel != null) {
                channel.close();
            }
        } catch (IOException e) {
            throw failure(e);
        }
    }
}
