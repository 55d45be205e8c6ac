package dev.starling.internal.transfer.disk;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.OpenOption;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Set;

/**
 * A bounded cache of open file channels, so that a large file is opened once and many small files are not all open at
 * the same time. Thread-safe.
 */
public final class FileChannelCache implements AutoCloseable {
    private static final int OPEN_MAX = 32;
    private static final long YIELD_INTERVAL_NS = 100_000_000;

    /** An operation on a file. The channel stays open while it runs. */
    public interface Operation {
        void with(FileChannel channel) throws IOException;
    }

    private static final class CachedChannel {
        final FileChannel channel;
        int users;

        CachedChannel(FileChannel channel) {
            this.channel = channel;
        }
    }

    private final Set<? extends OpenOption> options;
    private final FileAttribute<?>[] attributes;
    private final Map<Path, CachedChannel> open = new LinkedHashMap<>(16, 0.75f, true);
    private boolean closed;
    private volatile long yieldedNs = System.nanoTime();

    public FileChannelCache(Set<? extends OpenOption> options, FileAttribute<?>... attributes) {
        this.options = options;
        this.attributes = attributes;
    }

    public void use(Path file, Operation use) throws IOException {
        CachedChannel one;
        synchronized (this) {
            if (closed) {
                throw new IOException("closed");
            }
            one = open.get(file);
            // An interrupt of any user closes the channel.
            if (one == null || !one.channel.isOpen()) {
                evictIdle();
                one = new CachedChannel(FileChannel.open(file, options, attributes));
                open.put(file, one);
            }
            one.users++;
        }
        try {
            use.with(one.channel);
        } finally {
            synchronized (this) {
                one.users--;
                if (closed && one.users == 0) {
                    one.channel.close();
                }
            }
        }
        yieldPeriodically();
    }

    /**
     * Yields now and then. A virtual thread keeps its carrier during disk I/O, so on a single core a long read would
     * block all other threads.
     */
    @SuppressWarnings("ThreadPriorityCheck") // Yielding is the only means by which busy virtual threads take turns.
    private void yieldPeriodically() {
        long nowNs = System.nanoTime();
        if (nowNs - yieldedNs > YIELD_INTERVAL_NS) {
            yieldedNs = nowNs;
            Thread.yield();
        }
    }

    private void evictIdle() throws IOException {
        Iterator<CachedChannel> oldest = open.values().iterator();
        while (open.size() >= OPEN_MAX && oldest.hasNext()) {
            CachedChannel one = oldest.next();
            if (one.users == 0) {
                oldest.remove();
                one.channel.close();
            }
        }
    }

    @Override
    public synchronized void close() throws IOException {
        closed = true;
        for (CachedChannel one : open.values()) {
            if (one.users == 0) {
                one.channel.close();
            }
        }
        open.clear();
    }
}
