package dev.starling.filesharing.transfer;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.filesharing.transfer.Downloads.Protocol;
import dev.starling.filesharing.transfer.Downloads.RemoteFile;
import dev.starling.internal.core.crypto.JdkCrypto;
import dev.starling.internal.host.runner.ByteLink;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.transfer.Progress;
import dev.starling.transfer.Store;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.BitSet;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Downloads one file to disk, resuming from successive sources until it is complete. It never writes on a link's loop,
 * and applies backpressure if the disk is slower than the network.
 */
public final class FileDownload implements DownloadHandler.Owner, AutoCloseable {
    /**
     * A peer that has the file.
     *
     * @param file the file as that peer names it
     */
    public record Source(Endpoint address, RemoteFile file, SourceConnector connector) {}

    /**
     * The description of a download.
     *
     * @param pieceBytes the granularity at which progress is recorded
     * @param sha1 the hash of the whole file, or empty if it is unknown and cannot be verified
     */
    public record Plan(RemoteFile file, int pieceBytes, Optional<Bytes> sha1, Protocol protocol) {}

    private static final String WRONG = "the downloaded data does not match the file's SHA-1"
            + " hash; download it again, or choose another search result";

    private static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration RETRY_DELAY = Duration.ofSeconds(2);
    private static final int BUSY_SECONDS_MAX = 60;
    /** The total time to wait for a source whose upload slots are full. */
    private static final Duration QUEUE_TIMEOUT = Duration.ofMinutes(15);
    /** The number of times that all sources may fail in turn without progress, once one of them has been connected. */
    private static final int ROUNDS = 3;

    private static final int UNWRITTEN_MAX = 8 << 20;
    private static final int UNWRITTEN_LOW = 2 << 20;
    private static final int READ_BYTES = 1 << 20;

    private final World world;
    private final Plan plan;
    private final Store.Part part;
    private final List<Source> sources;
    private final Pending<String> complete;
    private final ArrayDeque<byte[]> unwritten = new ArrayDeque<>();
    private long unwrittenBytes;
    private boolean writing;
    private @Nullable ByteLink held;
    private @Nullable ByteLink present;
    /** The number of bytes received. */
    private long offset;

    private long written;
    private long kept;
    private int next;
    private int failuresInARow;
    private Duration waited = Duration.ZERO;
    private int wrong;
    private boolean connected;
    private boolean whole;
    private boolean closed;

    private FileDownload(World world, Plan plan, Store.Part part, List<Source> sources) {
        this.world = world;
        this.plan = plan;
        this.part = part;
        this.sources = List.copyOf(sources);
        complete = world.pending();
        BitSet there = part.present();
        kept = Math.min(plan.file.bytes(), (long) there.nextClearBit(0) * plan.pieceBytes);
        offset = kept;
        written = kept;
    }

    /**
     * Starts or resumes a download.
     *
     * @param part the destination, which is closed at the end
     */
    public static FileDownload begin(World world, Plan plan, Store.Part part, List<Source> sources) {
        FileDownload fetch = new FileDownload(world, plan, part, sources);
        if (fetch.kept() == plan.file.bytes()) {
            fetch.whole();
        } else {
            fetch.connect();
        }
        return fetch;
    }

    /** Returns the file's location once it is complete, or fails with the reason. */
    public Pending<String> complete() {
        return complete;
    }

    /** Returns the number of bytes that an earlier attempt left. */
    public synchronized long kept() {
        return kept;
    }

    public synchronized Progress progress() {
        return new Progress(
                plan.file.bytes(),
                offset,
                kept,
                present == null
                        ? (waited.isZero() ? "" : "waiting for an upload slot")
                        : "from " + present.link().remoteAddress().endpoint().orElse(source().address),
                1,
                0);
    }

    private Source source() {
        return sources.get(next % sources.size());
    }

    private void connect() {
        Source source;
        synchronized (this) {
            if (closed) {
                return;
            }
            source = source();
        }
        source.connector.connect(new SourceConnector.Caller() {
            @Override
            public ByteLink.Handler handler(boolean called) {
                synchronized (FileDownload.this) {
                    connected = true;
                    return new DownloadHandler(
                            called
                                    ? plan.protocol.pushedClient(source.address, source.file, offset)
                                    : plan.protocol.client(source.address, source.file, offset),
                            FileDownload.this,
                            IDLE_TIMEOUT);
                }
            }

            @Override
            public void unreachable(String why) {
                tryNextSource(why, Duration.ZERO);
            }
        });
    }

    /** Moves on to the next source, after a pause if all have been tried. */
    private void tryNextSource(String why, Duration wait) {
        Duration pause = wait;
        synchronized (this) {
            present = null;
            next++;
            failuresInARow++;
            if (next % sources.size() == 0 && pause.isZero()) {
                pause = RETRY_DELAY;
            }
            if (!closed && failuresInARow >= (connected ? ROUNDS : 1) * sources.size()) {
                fail(new PeerException(PeerException.Code.UNREACHABLE, plan.file.name() + ": " + why));
            }
            if (closed) {
                return;
            }
        }
        Duration time = pause;
        world.spawn("asks again for " + plan.file.name(), () -> {
            if (!time.isZero()) {
                world.sleep(time);
            }
            connect();
        });
    }

    @Override
    public synchronized void content(ByteLink link, long at, ByteBuffer data) {
        if (closed || at != offset) {
            link.abort();
            return;
        }
        present = link;
        failuresInARow = 0;
        waited = Duration.ZERO;
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        offset += bytes.length;
        unwritten.add(bytes);
        unwrittenBytes += bytes.length;
        if (unwrittenBytes > UNWRITTEN_MAX && held == null) {
            held = link;
            link.link().reading(false);
        }
        write();
    }

    @Override
    public void over(DownloadHandler.Ending ending, long there) {
        switch (ending) {
            case DownloadHandler.Ending.Complete e -> whole();
            case DownloadHandler.Ending.Busy(int seconds) -> {
                Duration wait = Duration.ofSeconds(Math.clamp(seconds, 1, BUSY_SECONDS_MAX));
                synchronized (this) {
                    waited = waited.plus(wait);
                    // A source with a queue has not failed.
                    failuresInARow -= waited.compareTo(QUEUE_TIMEOUT) < 0 ? 1 : 0;
                }
                tryNextSource("all its upload slots are in use", wait);
            }
            case DownloadHandler.Ending.Broken(String why) -> tryNextSource(why, Duration.ZERO);
        }
    }

    private synchronized void whole() {
        whole = true;
        write();
    }

    private void write() {
        if (!writing && !closed) {
            writing = true;
            world.spawn("writes " + plan.file.name(), this::writeAll);
        }
    }

    private void writeAll() {
        try {
            for (byte[] bytes = taken(); bytes != null; bytes = taken()) {
                part.write(written, bytes, 0, bytes.length);
                long before = written;
                written += bytes.length;
                for (long piece = before / plan.pieceBytes; (piece + 1) * plan.pieceBytes <= written; piece++) {
                    part.markComplete((int) piece);
                }
            }
        } catch (PeerException e) {
            synchronized (this) {
                fail(e);
            }
        }
    }

    private byte @Nullable [] taken() {
        synchronized (this) {
            byte[] bytes = closed ? null : unwritten.poll();
            if (bytes != null) {
                unwrittenBytes -= bytes.length;
                ByteLink waiting = held;
                if (waiting != null && unwrittenBytes < UNWRITTEN_LOW) {
                    held = null;
                    waiting.loop().execute(() -> waiting.link().reading(true));
                }
                return bytes;
            }
            if (closed || !whole) {
                writing = false;
                return null;
            }
        }
        finish();
        return null;
    }

    /** Verifies and publishes the file after all data has been written. */
    private void finish() {
        if (written % plan.pieceBytes != 0) {
            part.markComplete((int) (written / plan.pieceBytes));
        }
        boolean right = plan.sha1.isEmpty() || plan.sha1.get().equals(digest());
        synchronized (this) {
            if (closed) {
                return;
            }
            if (right) {
                String where = part.finish();
                closed = true;
                part.close();
                complete.complete(where);
                return;
            }
            wrong++;
            if (wrong > sources.size()) {
                fail(new PeerException(PeerException.Code.PROTOCOL, plan.file.name() + ": " + WRONG));
                return;
            }
            whole = false;
            writing = false;
            written = 0;
            offset = 0;
            kept = 0;
        }
        // The download restarts, because the corrupt part is unknown.
        tryNextSource(WRONG, Duration.ZERO);
    }

    private Bytes digest() {
        MessageDigest sha1 = JdkCrypto.digest("SHA-1");
        byte[] bytes = new byte[READ_BYTES];
        for (long at = 0; at < plan.file.bytes(); at += bytes.length) {
            int length = (int) Math.min(bytes.length, plan.file.bytes() - at);
            part.read(at, bytes, 0, length);
            sha1.update(bytes, 0, length);
        }
        return Bytes.wrap(sha1.digest());
    }

    private void fail(PeerException why) {
        if (!closed) {
            end();
            complete.fail(why);
        }
    }

    private void end() {
        closed = true;
        if (present != null) {
            present.abort();
        }
        part.close();
    }

    /** Stops the download. The received data remains for a later attempt. */
    @Override
    public synchronized void close() {
        if (!closed) {
            end();
        }
    }
}
