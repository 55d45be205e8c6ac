package dev.starling.spaces;

import dev.starling.core.Bytes;
import dev.starling.internal.core.util.Nanos;
import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.spaces.feeds.Pin;
import dev.starling.internal.spaces.files.FetchPlan;
import dev.starling.internal.spaces.files.FetchPlan.End;
import dev.starling.internal.spaces.files.FetchPlan.Source;
import dev.starling.internal.spaces.files.HashTree;
import dev.starling.internal.spaces.files.Layout;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link FetchPlan} of one file for as long as it has readers. The readers start the sources while they wait, and each source has a
 * thread. The monitor of {@link SpaceFiles#downloads} guards this object.
 */
final class Download {
    /** How often a waiting thread looks at the plan's timers and at the members. */
    private static final Duration POLL = Duration.ofMillis(250);

    /** How long a stream stays open while no reader needs anything from it. */
    private static final long IDLE_NS = 5 * Nanos.SECOND;

    /** One user of a file. One thread at a time may use it, and any thread may close it. */
    static final class Reader implements AutoCloseable {
        private final SpaceFiles files;
        private final StoredFile file;
        private final Download download;
        private final FetchPlan.Want want;
        private final Duration stallTimeout;
        private final AtomicBoolean closed = new AtomicBoolean();
        private Optional<Bytes> onlySource = Optional.empty();

        Reader(SpaceFiles files, Pin pin, Duration stallTimeout) {
            if (stallTimeout.isNegative()) {
                throw new IllegalArgumentException("the stall timeout must not be negative, but it is " + stallTimeout);
            }
            this.files = files;
            this.stallTimeout = stallTimeout;
            file = files.store.open(pin);
            synchronized (files.downloads) {
                download = files.downloads.computeIfAbsent(file, any -> new Download(files, file));
                want = download.plan.addWant();
            }
        }

        /** Makes this reader ask no other device. */
        void useOnly(Bytes device) {
            onlySource = Optional.of(device);
        }

        /** Returns a sealed chunk, and fetches the following ones up to an end in the background. */
        byte[] read(int chunk, int readAheadEnd) {
            while (true) {
                await(chunk, chunk + 1, readAheadEnd);
                Optional<StoredFile.Chunk> stored = file.read(chunk);
                if (stored.isPresent()) {
                    return stored.get().sealed();
                }
            }
        }

        /** Blocks until the file is complete. */
        void fetchAll() {
            do {
                await(0, file.layout.chunks(), file.layout.chunks());
            } while (!file.finish());
        }

        private void await(int from, int to, int readAheadEnd) {
            files.store.load();
            var unused = file.load();
            long progressNs = files.driver.nowNs();
            long deliveries = download.locked(download.plan::deliveries);
            PeerException earlierFailure = download.failure;
            download.move(want, from, readAheadEnd);
            while (true) {
                long seen = download.changes.get();
                download.recruit(onlySource);
                if (file.nextMissing(from) >= to) {
                    return;
                }
                requireProspect(earlierFailure);
                long now = files.driver.nowNs();
                long delivered = download.locked(download.plan::deliveries);
                progressNs = delivered > deliveries ? now : progressNs;
                deliveries = delivered;
                Duration left = stallTimeout.minusNanos(now - progressNs);
                if (!left.isPositive()) {
                    throw new PeerException(
                            PeerException.Code.TIMEOUT,
                            "no member or keeper has delivered the missing parts of the file; try again when a device"
                                    + " that has it is online");
                }
                download.awaitChange(seen, left.compareTo(POLL) < 0 ? left : POLL);
            }
        }

        @SuppressWarnings("ReferenceEquality") // A failure counts if it has happened during this wait.
        private void requireProspect(@Nullable PeerException earlierFailure) {
            file.requireUsable();
            if (isClosed()) {
                throw new PeerException(PeerException.Code.CLOSED, "the file has been closed");
            }
            PeerException failure = download.failure;
            if (failure != null && failure != earlierFailure) {
                throw new PeerException(failure.code(), String.valueOf(failure.getMessage()), failure);
            }
            if (!files.isMember()) {
                throw new PeerException(
                        PeerException.Code.NOT_FOUND,
                        "this device is no longer a member of the space, so it cannot fetch files");
            }
        }

        boolean isClosed() {
            return closed.get();
        }

        @Override
        public void close() {
            if (closed.compareAndSet(false, true)) {
                download.remove(want);
                file.close();
            }
        }
    }

    private final SpaceFiles files;
    private final StoredFile file;
    private final Layout layout;
    private final FetchPlan plan;
    private final Map<Source, Stream> streams = new LinkedHashMap<>();
    private final WaitPoint changed;
    private final AtomicLong changes = new AtomicLong();

    /** The latest failure of this device's store. */
    private volatile @Nullable PeerException failure;

    private Download(SpaceFiles files, StoredFile file) {
        this.files = files;
        this.file = file;
        layout = file.layout;
        plan = new FetchPlan(file::nextMissing);
        changed = InternalHost.of(files.driver.host()).waitPoint();
    }

    private <T> T locked(Supplier<T> reading) {
        synchronized (files.downloads) {
            return reading.get();
        }
    }

    private void change(Runnable changing) {
        synchronized (files.downloads) {
            changing.run();
        }
        changes.incrementAndGet();
        changed.signal();
    }

    private void awaitChange(long seen, Duration timeout) {
        var unused = changed.await(() -> changes.get() != seen, timeout);
    }

    private void move(FetchPlan.Want want, int from, int to) {
        change(() -> plan.move(want, from, to, files.driver.nowNs()));
    }

    private void remove(FetchPlan.Want want) {
        List<Stream> busy = new ArrayList<>();
        change(() -> {
            plan.remove(want);
            if (!plan.hasWants()) {
                files.downloads.remove(file);
                streams.forEach((source, stream) -> {
                    if (source.expected() >= 0) {
                        busy.add(stream);
                    }
                });
            }
        });
        busy.forEach(Stream::reset);
    }

    private void recruit(Optional<Bytes> onlySource) {
        long now = files.driver.nowNs();
        if (!locked(() -> plan.needsSource(now))) {
            return;
        }
        SpaceFiles.Sources members = onlySource
                .map(device -> new SpaceFiles.Sources(List.of(device), List.of()))
                .orElseGet(files::sources);
        Optional<Source> recruited = locked(() -> {
            // A reader that has a want has the file open, so it can still be retained.
            Optional<Source> source = plan.recruit(members.linked(), members.others(), now);
            source.ifPresent(any -> files.store.retain(file));
            return source;
        });
        recruited.ifPresent(source -> files.driver.host().spawn("space file", () -> run(source)));
    }

    private void run(Source source) {
        End end = End.FAILED;
        try {
            Stream stream = FileProtocol.open(files.driver, source.device(), FileProtocol.GET, layout.pin());
            try {
                change(() -> streams.put(source, stream));
                end = exchange(source, stream);
            } finally {
                if (end == End.IDLE && locked(source::expected) < 0) {
                    stream.close();
                } else {
                    stream.reset();
                }
            }
        } catch (PeerException unreachable) {
            // The plan turns to another source.
        } finally {
            End result = end;
            change(() -> {
                streams.remove(source);
                plan.onEnded(source, result, files.driver.nowNs());
            });
            file.close();
        }
    }

    private End exchange(Source source, Stream stream) {
        byte[] sealed = new byte[0];
        while (request(source, stream)) {
            int chunk = locked(source::expected);
            int status = stream.readExactly(1)[0];
            if (status == FileProtocol.CHUNK) {
                byte[] proof = new byte[layout.proofBytes()];
                sealed = sealed.length == layout.sealedBytes(chunk) ? sealed : new byte[layout.sealedBytes(chunk)];
                FileProtocol.readFully(stream, proof);
                FileProtocol.readFully(stream, sealed);
                if (!HashTree.verifies(layout, chunk, sealed, proof)) {
                    files.driver.change(files.driver.replica::countDropped);
                    return End.LIED;
                }
                if (!store(source, chunk, sealed, proof)) {
                    return End.FAILED;
                }
            } else if (status == FileProtocol.NO_CHUNK) {
                change(() -> plan.onResponse(source, /* delivered= */ false, files.driver.nowNs()));
            } else {
                return End.FAILED;
            }
        }
        return locked(source::lacksChunks) ? End.FAILED : End.IDLE;
    }

    private boolean store(Source source, int chunk, byte[] sealed, byte[] proof) {
        try {
            file.write(chunk, sealed, proof);
            change(() -> plan.onResponse(source, /* delivered= */ true, files.driver.nowNs()));
            var unused = file.finish();
            return true;
        } catch (PeerException failed) {
            failure = failed;
            return false;
        }
    }

    /** Sends the requests that are due, and waits for some if none is outstanding. Returns false if the stream is no longer needed. */
    private boolean request(Source source, Stream stream) {
        long startNs = files.driver.nowNs();
        while (true) {
            long seen = changes.get();
            long now = files.driver.nowNs();
            List<Integer> chunks = locked(() -> plan.request(source, now));
            if (!chunks.isEmpty()) {
                ByteBuffer numbers = ByteBuffer.allocate(chunks.size() * Integer.BYTES);
                chunks.forEach(numbers::putInt);
                stream.write(numbers.array());
            }
            if (!locked(plan::hasWants) || files.driver.hasEnded()) {
                return false;
            }
            if (locked(source::expected) >= 0) {
                return true;
            }
            if (locked(source::lacksChunks) || now - startNs >= IDLE_NS) {
                return false;
            }
            awaitChange(seen, POLL);
        }
    }
}
