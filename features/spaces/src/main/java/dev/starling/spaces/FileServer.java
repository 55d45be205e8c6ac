package dev.starling.spaces;

import dev.starling.core.Bytes;
import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.spaces.feeds.Pin;
import dev.starling.internal.spaces.files.Layout;
import dev.starling.internal.spaces.files.Supply;
import dev.starling.internal.spaces.files.Supply.Answer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/** Responds to the members' streams about files. This class is thread-safe. */
final class FileServer {
    /** Each chunk that is being sent, and each offer that is being fetched, has a buffer of 256 KiB. */
    private static final int BUFFERS_MAX = 64;

    private static final Duration OFFER_STALL_TIMEOUT = Duration.ofSeconds(30);
    private static final int PINS_PER_WRITE = 1024;

    /** Limits an activity in total, and for each device, so that one that stalls does not keep the others out. */
    private final class Slots {
        private final WaitPoint freed = InternalHost.of(driver.host()).waitPoint();
        private final List<Bytes> holders = new ArrayList<>();

        <T> T run(Bytes device, Supplier<T> activity) {
            while (!take(device)) {
                if (!freed.await(() -> isFree(device), SpaceLinks.CALL_TIMEOUT)) {
                    throw new PeerException(PeerException.Code.BUSY, "too many files are being transferred");
                }
            }
            try {
                return activity.get();
            } finally {
                synchronized (this) {
                    holders.remove(device);
                }
                freed.signal();
            }
        }

        private synchronized boolean take(Bytes device) {
            return isFree(device) && holders.add(device);
        }

        private synchronized boolean isFree(Bytes device) {
            return holders.size() < BUFFERS_MAX && Collections.frequency(holders, device) < Supply.OFFERS_MAX;
        }
    }

    private final SpaceFiles files;
    private final SpaceDriver driver;
    private final Slots sending;
    private final Slots fetching;
    private final AtomicLong sentChunks = new AtomicLong();

    FileServer(SpaceFiles files) {
        this.files = files;
        driver = files.driver;
        sending = new Slots();
        fetching = new Slots();
    }

    long sentChunks() {
        return sentChunks.get();
    }

    /** Serves a stream that has named this space. It throws {@link PeerException} to have the stream reset. */
    void serve(Stream stream, Bytes device) {
        requireMember(device);
        files.store.load();
        switch (stream.readExactly(1)[0]) {
            case FileProtocol.GET -> sendChunks(stream, device, readPin(stream));
            case FileProtocol.LIST -> sendList(stream);
            case FileProtocol.OFFER ->
                respond(stream, take(readPin(stream), device).ordinal());
            case FileProtocol.ASK -> {
                driver.change(() -> files.supplier.onAsked(device));
                respond(stream, 0);
            }
            default -> throw malformed();
        }
    }

    private void requireMember(Bytes device) {
        files.requireOpen();
        if (!driver.read(() -> driver.isRead() && driver.replica.isMember(device))) {
            throw new PeerException(PeerException.Code.NOT_FOUND, "the caller is not a member");
        }
    }

    private PeerException malformed() {
        driver.change(driver.replica::countDropped);
        return new PeerException(PeerException.Code.PROTOCOL, "a request for a file is malformed");
    }

    private Pin readPin(Stream stream) {
        Pin pin = FileProtocol.readPin(stream);
        if (!Layout.isPossible(pin)) {
            throw malformed();
        }
        return pin;
    }

    private static void respond(Stream stream, int status) {
        stream.write(new byte[] {(byte) status});
    }

    private void sendChunks(Stream stream, Bytes device, Pin pin) {
        try (StoredFile file = files.store.open(pin)) {
            if (!file.load()) {
                respond(stream, FileProtocol.NO_FILE);
                return;
            }
            byte[] first = new byte[1];
            while (stream.read(first, 0, 1) > 0) {
                int chunk = ByteBuffer.allocate(Integer.BYTES)
                        .put(first)
                        .put(stream.readExactly(Integer.BYTES - 1))
                        .getInt(0);
                if (chunk < 0 || chunk >= file.layout.chunks()) {
                    throw malformed();
                }
                if (!sending.run(device, () -> sendChunk(stream, device, file, chunk))) {
                    respond(stream, FileProtocol.NO_CHUNK);
                }
            }
        }
    }

    private boolean sendChunk(Stream stream, Bytes device, StoredFile file, int number) {
        requireMember(device);
        Optional<StoredFile.Chunk> stored = file.read(number);
        stored.ifPresent(chunk -> {
            stream.write(Bytes.concat(Bytes.of((byte) FileProtocol.CHUNK), Bytes.wrap(chunk.proof()))
                    .backingArray());
            stream.write(chunk.sealed());
            sentChunks.incrementAndGet();
        });
        return stored.isPresent();
    }

    private void sendList(Stream stream) {
        Optional<List<Pin>> lacking = files.lacking();
        stream.write(ByteBuffer.allocate(Integer.BYTES)
                .putInt(lacking.map(List::size).orElse(-1))
                .array());
        List<Pin> pins = lacking.orElse(List.of());
        for (int from = 0; from < pins.size(); from += PINS_PER_WRITE) {
            stream.write(FileProtocol.encode(pins.subList(from, Math.min(pins.size(), from + PINS_PER_WRITE))));
        }
    }

    private Answer take(Pin pin, Bytes device) {
        if (!driver.read(files::collects)) {
            return Answer.UNWANTED;
        }
        if (!files.isPinned(pin)) {
            return Answer.FAILED;
        }
        try (Download.Reader reader = new Download.Reader(files, pin, OFFER_STALL_TIMEOUT)) {
            reader.useOnly(device);
            files.requireRoomFor(pin);
            return fetching.run(device, () -> {
                reader.fetchAll();
                return Answer.HELD;
            });
        } catch (PeerException failed) {
            Answer answer = switch (failed.code()) {
                case TOO_LARGE -> Answer.NO_ROOM;
                case STORAGE -> Answer.DISK_FAILED;
                default -> Answer.FAILED;
            };
            files.onRefused(answer, failed);
            return answer;
        }
    }
}
