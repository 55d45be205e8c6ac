package dev.starling.internal.transfer.web;

import dev.starling.internal.core.text.VisibleText;
import dev.starling.internal.http.HttpExchange;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.FileSync;
import dev.starling.internal.transfer.web.FilePage.Listener;
import dev.starling.internal.transfer.web.FilePage.Visitor;
import dev.starling.peer.PeerException;
import dev.starling.transfer.DownloadFolder;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Receives the uploads of a {@link FilePage}. The page's script asks how much of a file has arrived and sends the rest,
 * so an upload resumes after a phone loses the network. Existing files are never replaced.
 */
final class PageUploads implements AutoCloseable {
    private static final int BUFFER_BYTES = 256 << 10;
    private static final int NAME_CHARS_MAX = 1000;
    private static final int AT_ONCE_MAX = 100;

    /**
     * Identifies an upload by the client's address and the file's name, length and modification time.
     *
     * @param checksum a value that the client has computed from the whole content, or the empty string
     */
    private record UploadKey(String who, String name, long bytes, OptionalLong modifiedMs, String checksum) {}

    /** An incomplete upload. */
    private static final class Upload {
        final Store.Part part;
        final int pieceBytes;
        final Path target;
        /** Held while a request body is read. A monitor would pin the virtual thread on JDK 21 for the whole upload. */
        final Lock lock = new ReentrantLock();
        /**
         * The number of bytes received. It is written under {@link #lock}, but a reconnecting phone reads it while
         * its old connection still holds the lock.
         */
        volatile long done;
        /** The request that carries the data. A newer one replaces it. */
        @Nullable
        HttpExchange exchange;
        /** Whether the upload has completed or failed. */
        volatile boolean ended;

        Upload(Store.Part part, Listing listing, Path target) {
            this.part = part;
            this.target = target;
            pieceBytes = listing.pieceBytes();
            done = Math.min(listing.bytes(), (long) part.present().nextClearBit(0) * pieceBytes);
        }
    }

    private final Path into;
    private final Listener watch;
    private final Map<UploadKey, Upload> uploads = new LinkedHashMap<>();
    /** The completed uploads and their paths, for a client that missed the response and retries. */
    private final Map<UploadKey, Path> completed = new HashMap<>();

    private boolean closed;
    /** Whether the folder has existed. One that the user removes later is not created again. */
    private boolean hasFolder;

    PageUploads(Path into, Listener watch) {
        this.into = into;
        hasFolder = Files.exists(into);
        this.watch = watch;
    }

    void answer(HttpExchange exchange, Map<String, String> query, Visitor person) throws IOException {
        String name = query.getOrDefault("name", "");
        long bytes = number(query, "bytes");
        String modified = query.getOrDefault("modified", "");
        OptionalLong modifiedMs =
                modified.matches("-?[0-9]{1,18}") ? OptionalLong.of(Long.parseLong(modified)) : OptionalLong.empty();
        if (name.isEmpty() || name.length() > NAME_CHARS_MAX || bytes < 0) {
            FilePage.respondText(exchange, 400, "an upload needs a name and a length");
            return;
        }
        String checksum = query.getOrDefault("checksum", "");
        if (!checksum.matches("[0-9a-f]{0,64}")) {
            FilePage.respondText(exchange, 400, "a checksum must have at most 64 hexadecimal digits in lower case");
            return;
        }
        UploadKey key = new UploadKey(person.address, name, bytes, modifiedMs, checksum);
        // Without a checksum, content that is sent again may be that of another file, and must not be dropped.
        boolean mayDiffer = checksum.isEmpty() && exchange.bodyBytes() > 0;
        String taken = mayDiffer ? null : completedName(key);
        if (taken != null) {
            FilePage.respondText(exchange, 200, exchange.method().equals("PUT") ? taken : Long.toString(bytes));
            return;
        }
        try {
            Upload file = begin(key);
            if (exchange.method().equals("PUT")) {
                take(exchange, key, file, number(query, "from"), person);
            } else {
                FilePage.respondText(exchange, 200, Long.toString(file.done));
            }
        } catch (PeerException e) {
            watch.problem(String.valueOf(e.getMessage()));
            FilePage.respondText(exchange, 507, VisibleText.inline(String.valueOf(e.getMessage())));
        }
    }

    private static long number(Map<String, String> query, String name) {
        String text = query.getOrDefault(name, "");
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : -1;
    }

    private synchronized @Nullable String completedName(UploadKey key) {
        Path where = completed.get(key);
        // If the file has been moved away, the repeated upload is intended.
        return where != null && Files.exists(where) ? String.valueOf(where.getFileName()) : null;
    }

    private synchronized Upload begin(UploadKey key) {
        Upload known = uploads.get(key);
        if (known != null) {
            return known;
        }
        if (closed) {
            throw new PeerException(
                    PeerException.Code.CLOSED,
                    "the page is closed, because its command has ended; start it again to upload files");
        }
        if (uploads.size() >= AT_ONCE_MAX) {
            evictIdle();
        }
        createFolder();
        Listing listing = listing(key);
        DownloadFolder place = place(listing);
        OptionalLong free = place.freeBytes();
        if (free.isPresent() && free.getAsLong() < key.bytes) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "there is no room for " + place.target().getFileName() + ": it has " + key.bytes + " bytes, and "
                            + free.getAsLong() + " are free; free some space on the receiving machine");
        }
        Upload begun = new Upload(place.part(listing), listing, place.target());
        // This marks the listing as one that carries times.
        begun.part.folderMode(0);
        completed.remove(key);
        uploads.put(key, begun);
        return begun;
    }

    private void createFolder() {
        try {
            if (!hasFolder) {
                FileSync.createFolders(into);
                hasFolder = true;
            }
        } catch (IOException e) {
            throw new PeerException(FileProblems.code(e), "cannot create " + into + ": " + FileProblems.text(e), e);
        }
    }

    /**
     * A partial file is recognized by the path and length of the listing's entry, and no hash verifies an upload. The path therefore
     * includes the modification time and the checksum, so that an edited file is not appended to the beginning of its earlier version.
     */
    private static Listing listing(UploadKey key) {
        long modifiedMs = key.modifiedMs.orElse(0);
        // The time 0 counts only beside a mode. This one leaves the permissions to the umask.
        int mode = key.modifiedMs.isPresent() ? 0666 : 0;
        String version = key.name + "@" + modifiedMs + (key.checksum.isEmpty() ? "" : "-" + key.checksum);
        return new Listing(key.name, false, List.of(new Listing.Entry(version, false, key.bytes, mode, modifiedMs)));
    }

    /** Evicts the oldest idle upload. Its partial file remains, so it can still be resumed. */
    private void evictIdle() {
        Map.Entry<UploadKey, Upload> idle = uploads.entrySet().stream()
                .filter(one -> one.getValue().exchange == null)
                .findFirst()
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.STORAGE,
                        "too many uploads are in progress; try again when one has finished"));
        endUpload(idle.getKey(), idle.getValue());
    }

    /** Phones give many photos the same name, so a name that is taken gets a number. */
    private DownloadFolder place(Listing listing) {
        Predicate<DownloadFolder> taken =
                place -> place.exists() || isUploadTarget(place.target()) || place.hasConflictingFiles(listing);
        DownloadFolder named = DownloadFolder.of(into, listing.name());
        return taken.test(named) ? named.withUnusedName(taken) : named;
    }

    private boolean isUploadTarget(Path target) {
        return uploads.values().stream().anyMatch(one -> one.target.equals(target));
    }

    private void take(HttpExchange exchange, UploadKey key, Upload file, long from, Visitor person) throws IOException {
        takeOver(file, exchange);
        String where = null;
        file.lock.lock();
        try {
            if (!file.ended && from == file.done && exchange.bodyBytes() == key.bytes - from) {
                where = receiveRest(exchange, key, file);
            }
        } finally {
            file.lock.unlock();
            detach(file, exchange);
        }
        if (where == null) {
            FilePage.respondText(exchange, 409, Long.toString(file.done));
        } else {
            watch.uploaded(where, key.bytes, person.address);
            file.part.reportChanges(watch::problem);
            FilePage.respondText(exchange, 201, String.valueOf(file.target.getFileName()));
        }
    }

    /**
     * Receives the rest of a file and returns its path. After a write error, the next request starts from the state on
     * disk.
     */
    private String receiveRest(HttpExchange exchange, UploadKey key, Upload file) throws IOException {
        try {
            write(exchange.body(), file, key.bytes);
            String where = file.part.finish();
            markCompleted(key, file.target);
            endUpload(key, file);
            return where;
        } catch (PeerException failed) {
            endUpload(key, file);
            throw failed;
        }
    }

    /** Closes the previous connection of an upload, which may not have timed out yet when the client reconnects. */
    private synchronized void takeOver(Upload file, HttpExchange exchange) {
        HttpExchange before = file.exchange;
        file.exchange = exchange;
        if (before != null) {
            before.close();
        }
    }

    synchronized boolean isUploading() {
        return uploads.values().stream().anyMatch(one -> one.exchange != null);
    }

    private synchronized void detach(Upload file, HttpExchange exchange) {
        if (file.exchange == exchange) {
            file.exchange = null;
        }
    }

    private static void write(InputStream in, Upload file, long bytes) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            long before = file.done;
            long now = before + count;
            file.part.write(before, buffer, 0, count);
            file.done = now;
            long whole = now == bytes ? Math.ceilDiv(bytes, file.pieceBytes) : now / file.pieceBytes;
            for (long piece = before / file.pieceBytes; piece < whole; piece++) {
                file.part.markComplete((int) piece);
            }
        }
    }

    private synchronized void markCompleted(UploadKey key, Path target) {
        completed.put(key, target);
    }

    private synchronized void endUpload(UploadKey key, Upload file) {
        uploads.remove(key, file);
        if (!file.ended) {
            file.ended = true;
            file.part.close();
        }
    }

    /** Ends all uploads. The data received so far remains as {@code NAME.part}. */
    @Override
    public void close() {
        Map<UploadKey, Upload> all;
        synchronized (this) {
            closed = true;
            all = Map.copyOf(uploads);
        }
        all.forEach((key, file) -> {
            // The upload's connection is closed, so its writer releases the lock promptly.
            file.lock.lock();
            try {
                if (!file.ended) {
                    watch.problem("the upload of " + file.target.getFileName() + " from " + key.who
                            + " is incomplete, with " + file.done + " of " + key.bytes
                            + " bytes; it resumes if the file is uploaded to this folder again");
                }
                endUpload(key, file);
            } finally {
                file.lock.unlock();
            }
        });
    }
}
