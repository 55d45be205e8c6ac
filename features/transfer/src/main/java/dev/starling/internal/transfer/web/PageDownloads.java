package dev.starling.internal.transfer.web;

import dev.starling.internal.core.text.VisibleText;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.http.ByteRange;
import dev.starling.internal.http.ContentDisposition;
import dev.starling.internal.http.HttpExchange;
import dev.starling.internal.transfer.web.FilePage.Listener;
import dev.starling.internal.transfer.web.FilePage.Visitor;
import dev.starling.peer.PeerException;
import dev.starling.transfer.Contents;
import dev.starling.transfer.Listing;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.nio.file.attribute.FileTime;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.LongConsumer;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;
import org.jspecify.annotations.Nullable;

/** Serves the downloads of a {@link FilePage}: single files with range requests, or all files as one zip archive. */
final class PageDownloads {
    private static final int BUFFER_BYTES = 256 << 10;
    private static final int SMALL_BUFFER_BYTES = 64 << 10;
    /** The number of files that the page lists. The zip archive contains all of them. */
    private static final int SHOWN_MAX = 1000;

    private static final String ZIP = "all.zip";

    private record File(Listing.Entry entry, long at) {}

    private final @Nullable Contents contents;
    private final Listener watch;
    private final List<File> files = new ArrayList<>();
    private final Consumer<Visitor> onFailure;
    private final AtomicInteger running = new AtomicInteger();
    /** The downloads whose failure has been reported. A browser repeats a failed download several times. */
    private final Set<String> reported = ConcurrentHashMap.newKeySet();

    PageDownloads(@Nullable Contents offered, Listener watch, Consumer<Visitor> onFailure) {
        this.onFailure = onFailure;
        contents = offered == null ? null : offered.withoutLinks();
        this.watch = watch;
        long at = 0;
        for (Listing.Entry entry :
                contents == null ? List.<Listing.Entry>of() : contents.listing().entries()) {
            if (!entry.folder()) {
                files.add(new File(entry, at));
                at += entry.bytes();
            }
        }
    }

    int files() {
        return files.size();
    }

    /**
     * Returns the listing for the page's script: a summary line, then one line per file, each encoded as a URL query.
     */
    String list(Visitor person, String from, String text) {
        StringBuilder lines = new StringBuilder();
        Listing all = contents == null ? null : contents.listing();
        lines.append("key=").append(person.key);
        lines.append("&from=").append(encoded(from)).append("&text=").append(encoded(text));
        if (all != null) {
            lines.append("&name=")
                    .append(encoded(VisibleText.inline(all.name())))
                    .append("&bytes=")
                    .append(all.bytes());
            lines.append("&files=").append(files.size()).append("&folder=").append(all.folder());
        }
        for (File file : files.subList(0, Math.min(SHOWN_MAX, files.size()))) {
            lines.append("\npath=").append(encoded(VisibleText.inline(file.entry.path())));
            lines.append("&bytes=").append(file.entry.bytes());
        }
        return lines.toString();
    }

    static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    void answer(HttpExchange exchange, String which, Visitor person) throws IOException {
        Contents all = contents;
        if (all != null && which.equals(ZIP)) {
            run(all.listing().name() + ".zip", person, () -> zip(exchange, all, person));
        } else if (all != null && which.matches("[0-9]{1,7}") && Integer.parseInt(which) < files.size()) {
            int number = Integer.parseInt(which);
            run(files.get(number).entry.path(), person, () -> file(exchange, all, number, person));
        } else {
            FilePage.respondText(exchange, 404, "not found");
        }
    }

    private interface Download {
        void send() throws IOException;
    }

    /** A failure leaves the response incomplete, so that no client takes it for the file. */
    private void run(String name, Visitor person, Download download) throws IOException {
        running.incrementAndGet();
        try {
            download.send();
        } catch (PeerException e) {
            if (reported.add(name)) {
                watch.problem(String.valueOf(e.getMessage()));
            }
            person.downloadFailed(VisibleText.inline(name));
            onFailure.accept(person);
        } finally {
            running.decrementAndGet();
        }
    }

    boolean isDownloading() {
        return running.get() > 0;
    }

    private static Map<String, String> headers(String name) {
        Map<String, String> headers = FilePage.headers("application/octet-stream");
        String last = name.substring(name.lastIndexOf('/') + 1);
        headers.put("Content-Disposition", ContentDisposition.of(/* attachment= */ true, last));
        return headers;
    }

    private void file(HttpExchange exchange, Contents all, int number, Visitor person) throws IOException {
        File file = files.get(number);
        long bytes = file.entry.bytes();
        Map<String, String> headers = headers(file.entry.path());
        String version = "\"" + Long.toHexString(file.entry.modifiedMs()) + "-" + Long.toHexString(bytes) + "\"";
        headers.put("ETag", version);
        headers.put("Accept-Ranges", "bytes");
        // Ranges are for GET alone (RFC 9110 §14.2).
        boolean same = exchange.method().equals("GET")
                && exchange.header("if-range").map(version::equals).orElse(true);
        ByteRange part = same ? ByteRange.parse(exchange.header("range").orElse(""), bytes) : new ByteRange(0, bytes);
        if (part == null) {
            headers.put("Content-Range", "bytes */" + bytes);
            exchange.respond(416, headers, new byte[0]);
            return;
        }
        boolean whole = part.from() == 0 && part.to() == bytes;
        if (!whole) {
            headers.put("Content-Range", "bytes " + part.from() + "-" + (part.to() - 1) + "/" + bytes);
        }
        OutputStream out = exchange.respond(whole ? 200 : 206, headers, part.to() - part.from());
        if (exchange.method().equals("HEAD")) {
            return;
        }
        // A resumed download requests only the missing bytes. The last byte counts only after the browser has confirmed
        // delivery.
        copy(
                all,
                file.entry,
                file.at + part.from(),
                part.to() - part.from(),
                out,
                done -> person.has(number, part.from(), Math.min(part.from() + done, part.to() - 1), bytes));
        if (exchange.awaitDelivery() && person.has(number, part.from(), part.to(), bytes)) {
            watch.downloaded(file.entry.path(), bytes, person.address);
            reportIfComplete(person);
        }
    }

    /**
     * Copies a range. The first and the last bytes are sent only if the file is unchanged, because an aborted download is better than
     * a corrupt one.
     */
    private void copy(Contents all, Listing.Entry entry, long at, long bytes, OutputStream out, LongConsumer leaving)
            throws IOException {
        try (ByteBudget.Lease memory =
                HeapBudgets.PROCESS.get(HeapBudgets.Use.BUFFERS).lease()) {
            byte[] buffer =
                    new byte[Math.clamp(bytes, 1, memory.resize(BUFFER_BYTES) ? BUFFER_BYTES : SMALL_BUFFER_BYTES)];
            for (long done = 0; done < bytes; ) {
                int count = (int) Math.min(buffer.length, bytes - done);
                all.read(at + done, buffer, 0, count);
                done += count;
                Optional<String> changed = done == count || done == bytes ? all.changed(entry) : Optional.empty();
                if (changed.isPresent()) {
                    throw new PeerException(
                            PeerException.Code.STORAGE,
                            "the download was aborted, because a file changed while it was being sent: " + changed.get()
                                    + "; send it again when it no longer changes");
                }
                leaving.accept(done);
                out.write(buffer, 0, count);
            }
        }
    }

    private void zip(HttpExchange exchange, Contents all, Visitor person) throws IOException {
        Listing listing = all.listing();
        // The stream is closed only on success, because a browser treats a clean end as a complete download.
        ZipOutputStream zip = new ZipOutputStream(new BufferedOutputStream(
                exchange.respondChunked(headers(listing.name() + ".zip")), SMALL_BUFFER_BYTES));
        // Most files are already compressed, and the local network is fast.
        zip.setLevel(Deflater.NO_COMPRESSION);
        String root = listing.folder() ? listing.name() + "/" : "";
        long at = 0;
        for (Listing.Entry entry : exchange.method().equals("HEAD") ? List.<Listing.Entry>of() : listing.entries()) {
            ZipEntry one = new ZipEntry(root + entry.path() + (entry.folder() ? "/" : ""));
            one.setLastModifiedTime(FileTime.fromMillis(entry.modifiedMs()));
            zip.putNextEntry(one);
            copy(all, entry, at, entry.bytes(), zip, unused -> {});
            zip.closeEntry();
            at += entry.bytes();
        }
        zip.close();
        if (exchange.awaitDelivery() && !exchange.method().equals("HEAD")) {
            watch.downloaded(listing.name() + ".zip", listing.bytes(), person.address);
            person.hasAll();
            reportIfComplete(person);
        }
    }

    private void reportIfComplete(Visitor person) {
        if (person.hasJustCompleted()) {
            watch.hasAll(person.address);
        }
    }
}
