package dev.starling.net.page;

import dev.starling.net.files.DownloadFolder;
import dev.starling.net.http.HttpExchange;
import dev.starling.net.page.FilePage.Person;
import dev.starling.net.page.FilePage.Watch;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Listing;
import dev.starling.transfer.Store;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Receives the uploads of a {@link FilePage}. The page's script asks how much of a file has arrived and sends the rest,
 * so an upload resumes after a phone loses the network. Existing files are never replaced.
 */
final class LeftFiles implements AutoCloseable {
    private static final int BUFFER_BYTES = 256 << 10;
    private static final int NAME_CHARS_MAX = 1000;
    private static final int AT_ONCE_MAX = 100;

    /** Identifies an upload by the client's address and the file's name, length and modification time. */
    private record Which(String who, String name, long bytes, long modifiedMs) {}

    /** An incomplete upload. */
    private static final class Coming {
        final Store.Part part;
        final int pieceBytes;
        final Path target;
        /**
         * The number of bytes received. It is written under this object's lock, but a reconnecting phone reads it while
         * its old connection still holds the lock.
         */
        volatile long done;
        /** The request that carries the data. A newer one replaces it. */
        @Nullable
        HttpExchange by;
        /** Whether the upload has completed or failed. */
        volatile boolean ended;

        Coming(Store.Part part, Listing listing, Path target) {
            this.part = part;
            this.target = target;
            pieceBytes = listing.pieceBytes();
            done = Math.min(listing.bytes(), (long) part.present().nextClearBit(0) * pieceBytes);
        }
    }

    private final Path into;
    private final Watch watch;
    private final Map<Which, Coming> coming = new LinkedHashMap<>();
    /** The completed uploads and their paths, for a client that missed the response and retries. */
    private final Map<Which, Path> there = new HashMap<>();

    private boolean closed;

    LeftFiles(Path into, Watch watch) {
        this.into = into;
        this.watch = watch;
    }

    void answer(HttpExchange exchange, Map<String, String> query, Person person) throws IOException {
        String name = query.getOrDefault("name", "");
        long bytes = number(query, "bytes");
        long modifiedMs = number(query, "modified");
        if (name.isEmpty() || name.length() > NAME_CHARS_MAX || bytes < 0) {
            FilePage.say(exchange, 400, "an upload needs a name and a length");
            return;
        }
        Which which = new Which(person.who, name, bytes, Math.max(0, modifiedMs));
        String taken = taken(which);
        if (taken != null) {
            FilePage.say(exchange, 200, exchange.method().equals("PUT") ? taken : Long.toString(bytes));
            return;
        }
        try {
            Coming file = begin(which);
            if (exchange.method().equals("PUT")) {
                take(exchange, which, file, number(query, "from"), person);
            } else {
                FilePage.say(exchange, 200, Long.toString(file.done));
            }
        } catch (PeerException e) {
            watch.problem(String.valueOf(e.getMessage()));
            FilePage.say(exchange, 507, String.valueOf(e.getMessage()));
        }
    }

    private static long number(Map<String, String> query, String name) {
        String text = query.getOrDefault(name, "");
        return text.matches("[0-9]{1,18}") ? Long.parseLong(text) : -1;
    }

    private synchronized @Nullable String taken(Which which) {
        Path where = there.get(which);
        // If the file has been moved away, the repeated upload is intended.
        return where != null && Files.exists(where) ? String.valueOf(where.getFileName()) : null;
    }

    private synchronized Coming begin(Which which) {
        Coming known = coming.get(which);
        if (known != null) {
            return known;
        }
        if (closed) {
            throw new PeerException(PeerException.Code.CLOSED, "the page is closed");
        }
        if (coming.size() >= AT_ONCE_MAX) {
            setAside();
        }
        Listing listing = Listing.file(which.name, which.bytes, 0, which.modifiedMs);
        DownloadFolder place = place(listing);
        OptionalLong free = place.free();
        if (free.isPresent() && free.getAsLong() < which.bytes) {
            throw new PeerException(
                    PeerException.Code.STORAGE,
                    "there is no room for " + place.target().getFileName() + ": it has " + which.bytes + " bytes, and "
                            + free.getAsLong() + " are free");
        }
        Coming begun = new Coming(place.part(listing), listing, place.target());
        coming.put(which, begun);
        return begun;
    }

    /** Evicts the oldest idle upload. Its partial file remains, so it can still be resumed. */
    private void setAside() {
        Map.Entry<Which, Coming> idle = coming.entrySet().stream()
                .filter(one -> one.getValue().by == null)
                .findFirst()
                .orElseThrow(() -> new PeerException(PeerException.Code.STORAGE, "too many uploads are in progress"));
        ends(idle.getKey(), idle.getValue());
    }

    /** Phones give many photos the same name, so a name that is taken gets a number. */
    private DownloadFolder place(Listing listing) {
        Predicate<DownloadFolder> taken =
                place -> place.exists() || isComing(place.target()) || place.inTheWay(listing);
        DownloadFolder named = DownloadFolder.of(into, listing.name());
        return taken.test(named) ? named.beside(taken) : named;
    }

    private boolean isComing(Path target) {
        return coming.values().stream().anyMatch(one -> one.target.equals(target));
    }

    private void take(HttpExchange exchange, Which which, Coming file, long from, Person person) throws IOException {
        takeOver(file, exchange);
        String where = null;
        try {
            synchronized (file) {
                if (!file.ended && from == file.done && exchange.bodyBytes() == which.bytes - from) {
                    where = whole(exchange, which, file);
                }
            }
        } finally {
            letGo(file, exchange);
        }
        if (where == null) {
            FilePage.say(exchange, 409, Long.toString(file.done));
        } else {
            watch.took(where, which.bytes, person.who);
            file.part.reportChanges(watch::problem);
            FilePage.say(exchange, 201, String.valueOf(file.target.getFileName()));
        }
    }

    /**
     * Receives the rest of a file and returns its path. After a write error, the next request starts from the state on
     * disk.
     */
    private String whole(HttpExchange exchange, Which which, Coming file) throws IOException {
        try {
            write(exchange.body(), file, which.bytes);
            String where = file.part.finish();
            isThere(which, file.target);
            ends(which, file);
            return where;
        } catch (PeerException failed) {
            ends(which, file);
            throw failed;
        }
    }

    /** Closes the previous connection of an upload, which may not have timed out yet when the client reconnects. */
    private synchronized void takeOver(Coming file, HttpExchange exchange) {
        HttpExchange before = file.by;
        file.by = exchange;
        if (before != null) {
            before.close();
        }
    }

    synchronized boolean isTaking() {
        return coming.values().stream().anyMatch(one -> one.by != null);
    }

    private synchronized void letGo(Coming file, HttpExchange exchange) {
        if (file.by == exchange) {
            file.by = null;
        }
    }

    private static void write(InputStream in, Coming file, long bytes) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            long before = file.done;
            long now = before + count;
            file.part.write(before, buffer, 0, count);
            file.done = now;
            long whole = now == bytes ? Math.ceilDiv(bytes, file.pieceBytes) : now / file.pieceBytes;
            for (long piece = before / file.pieceBytes; piece < whole; piece++) {
                file.part.has((int) piece);
            }
        }
    }

    private synchronized void isThere(Which which, Path target) {
        there.put(which, target);
    }

    private synchronized void ends(Which which, Coming file) {
        coming.remove(which, file);
        if (!file.ended) {
            file.ended = true;
            file.part.close();
        }
    }

    /** Ends all uploads. The data received so far remains as {@code NAME.part}. */
    @Override
    public void close() {
        Map<Which, Coming> all;
        synchronized (this) {
            closed = true;
            all = Map.copyOf(coming);
        }
        all.forEach((which, file) -> {
            // The upload's connection is closed, so its writer releases the lock promptly.
            synchronized (file) {
                ends(which, file);
            }
        });
    }
}
