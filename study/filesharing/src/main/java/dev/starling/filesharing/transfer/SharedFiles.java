package dev.starling.filesharing.transfer;

import dev.starling.core.Bytes;
import dev.starling.filesharing.gnutella.GnutellaMessage.Result;
import dev.starling.filesharing.gnutella.Library;
import dev.starling.filesharing.gnutella.transfer.UploadMachine.Offered;
import dev.starling.filesharing.napster.NapsterMessage.Tune;
import dev.starling.internal.core.crypto.JdkCrypto;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import dev.starling.transfer.Contents;
import dev.starling.transfer.Listing;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;

/**
 * Shares a folder's files: it indexes the words of their names and reads them from disk on demand. Hashes are computed
 * in the background while searches are already served.
 */
public final class SharedFiles implements ServedFiles, Library, AutoCloseable {
    /** The largest size that a query hit can express. */
    private static final long BYTES_MAX = 0xffff_ffffL;

    /** The longest name that fits a Napster message. */
    private static final int NAPSTER_NAME_MAX = 512;

    private static final String NO_DIGEST = "0".repeat(32);
    private static final int UPLOADS_MAX = 10;
    private static final int READ_BYTES = 1 << 20;

    private record Location(Listing.Entry entry, long position) {}

    private final World world;
    private final Contents contents;
    private final Consumer<String> reports;
    private final Map<Long, Location> locations = new LinkedHashMap<>();
    private final Map<Long, Offered> offered;
    private final List<String> leftOut = new ArrayList<>();
    private final Library names;
    private final Map<Long, String> urns = new ConcurrentHashMap<>();
    private final Map<String, Long> numbers = new ConcurrentHashMap<>();
    private final AtomicInteger uploads = new AtomicInteger();
    /** The bytes sent of each file since its last complete upload. */
    private final Map<Long, Long> sentBytes = new ConcurrentHashMap<>();
    /** The files whose read error has been reported. */
    private final Set<Long> unreadable = ConcurrentHashMap.newKeySet();

    private volatile boolean closed;

    /**
     * Shares the {@linkplain Contents#published published} part of a folder, or a single file.
     *
     * @param contents the files, which are closed with this object
     * @param reports receives human-readable reports of uploads, on any thread
     */
    public SharedFiles(World world, Contents contents, Consumer<String> reports) {
        this(world, contents, reports, SharedFiles::name);
    }

    /**
     * Shares files for Napster, whose names include their folders, since files in different folders may have the same
     * name.
     */
    public static SharedFiles napster(World world, Contents contents, Consumer<String> reports) {
        return new SharedFiles(world, contents, reports, path -> path.replace('/', '\\'));
    }

    private SharedFiles(World world, Contents all, Consumer<String> reports, UnaryOperator<String> naming) {
        this.world = world;
        contents = all.published();
        leftOut.addAll(contents.omissions());
        this.reports = reports;
        Map<Long, Offered> named = new LinkedHashMap<>();
        long position = 0;
        long number = 1;
        for (Listing.Entry entry : contents.listing().entries()) {
            if (entry.folder()) {
                continue;
            }
            if (entry.bytes() == 0 || entry.bytes() > BYTES_MAX) {
                leftOut.add(entry.path() + " is " + (entry.bytes() == 0 ? "empty" : "larger than 4 GiB"));
            } else {
                locations.put(number, new Location(entry, position));
                named.put(number, new Offered(naming.apply(entry.path()), entry.bytes()));
                number++;
            }
            position += entry.bytes();
        }
        // The map is immutable, because each connection retains it.
        offered = Map.copyOf(named);
        names = Library.of(named.entrySet().stream()
                .map(file -> new Result(
                        file.getKey(),
                        file.getValue().size(),
                        Bytes.utf8(file.getValue().name()),
                        Bytes.EMPTY))
                .toList());
    }

    private static String name(String path) {
        return path.substring(path.lastIndexOf('/') + 1);
    }

    /** Returns a human-readable reason for each file that is not shared. */
    public List<String> leftOut() {
        return List.copyOf(leftOut);
    }

    /** Starts to compute the hashes by which downloaders verify the files. */
    public SharedFiles digesting() {
        world.spawn("digests of shared files", () -> {
            for (Map.Entry<Long, Location> file : locations.entrySet()) {
                if (closed) {
                    return;
                }
                digest(file.getKey(), file.getValue());
            }
        });
        return this;
    }

    private void digest(long number, Location location) {
        try {
            MessageDigest sha1 = JdkCrypto.digest("SHA-1");
            byte[] bytes = new byte[(int) Math.min(READ_BYTES, location.entry.bytes())];
            for (long at = 0; at < location.entry.bytes() && !closed; at += bytes.length) {
                int length = (int) Math.min(bytes.length, location.entry.bytes() - at);
                contents.read(location.position + at, bytes, 0, length);
                sha1.update(bytes, 0, length);
            }
            String urn = Result.urn(Bytes.wrap(sha1.digest()));
            if (!closed) {
                numbers.put(urn, number);
                urns.put(number, urn);
            }
        } catch (PeerException unreadable) {
            // The file is offered without a hash, and its upload reports the error.
        }
    }

    /**
     * Returns the files for Napster. Those whose names it cannot express are omitted and reported to {@code unsaid}.
     */
    public List<Tune> tunes(Consumer<String> skipped) {
        List<Tune> tunes = new ArrayList<>();
        Set<String> seen = ConcurrentHashMap.newKeySet();
        new TreeMap<>(offered).forEach((number, file) -> {
            if (file.name().contains("\"") || file.name().length() > NAPSTER_NAME_MAX) {
                skipped.accept(
                        file.name() + " has a name that the Napster protocol cannot carry; rename it to share it");
            } else if (!seen.add(file.name())) {
                skipped.accept("another shared file is also called " + file.name() + "; rename one of them");
            } else {
                tunes.add(new Tune(file.name(), NO_DIGEST, file.size(), 128, 44_100, 0));
            }
        });
        return tunes;
    }

    // ---- searching

    @Override
    public int files() {
        return names.files();
    }

    @Override
    public long kilobytes() {
        return names.kilobytes();
    }

    @Override
    public Set<String> words() {
        return names.words();
    }

    @Override
    public Set<String> matchingTerms() {
        return names.matchingTerms();
    }

    @Override
    public List<Result> find(Bytes text, int max) {
        return names.find(text, max).stream().map(this::withDigest).toList();
    }

    @Override
    public List<Result> find(Bytes text, Bytes extensions, int max) {
        OptionalLong one = new Result(0, 0, Bytes.EMPTY, extensions)
                .sha1()
                .map(sha1 -> named(Result.urn(sha1)))
                .orElse(OptionalLong.empty());
        Offered file = one.isPresent() ? offered.get(one.getAsLong()) : null;
        return file == null
                ? find(text, max)
                : List.of(withDigest(new Result(one.getAsLong(), file.size(), Bytes.utf8(file.name()), Bytes.EMPTY)));
    }

    private Result withDigest(Result plain) {
        String urn = urns.get(plain.index());
        return urn == null ? plain : new Result(plain.index(), plain.size(), plain.name(), Bytes.utf8(urn));
    }

    // ---- uploading

    @Override
    public Map<Long, Offered> offered() {
        return offered;
    }

    @Override
    public OptionalLong named(String urn) {
        Long number = numbers.get(urn);
        return number == null ? OptionalLong.empty() : OptionalLong.of(number);
    }

    @Override
    public byte[] content(long file, long from, int length) {
        throw new IllegalStateException("a file on disk must not be read on the event loop");
    }

    @Override
    public int bytesPerSecond() {
        return 0;
    }

    @Override
    public void read(long file, long from, int length, Consumer<byte[]> taker, Runnable failed) {
        Location location = locations.get(file);
        if (location == null) {
            failed.run();
            return;
        }
        world.spawn("reads " + location.entry.path(), () -> {
            try {
                byte[] bytes = new byte[length];
                contents.read(location.position + from, bytes, 0, length);
                // Many downloaders have no hash, and would take a mixture of two versions for the file.
                if (contents.changed(location.entry).isPresent()) {
                    throw new PeerException(
                            PeerException.Code.STORAGE,
                            location.entry.path()
                                    + " has changed and is no longer uploaded; restart to share the new version");
                }
                taker.accept(bytes);
            } catch (PeerException gone) {
                if (unreadable.add(file)) {
                    reports.accept(String.valueOf(gone.getMessage()));
                }
                failed.run();
            }
        });
    }

    @Override
    public boolean isBusy() {
        return uploads.get() >= UPLOADS_MAX;
    }

    @Override
    public void uploadStarted(long file, long from) {
        uploads.incrementAndGet();
    }

    @Override
    public void uploadEnded(long file, long bytes, boolean whole) {
        uploads.decrementAndGet();
        Offered gone = offered.get(file);
        // Many clients request a file in parts.
        if (gone != null && sentBytes.merge(file, bytes, Long::sum) >= gone.size()) {
            sentBytes.remove(file);
            reports.accept("a peer has downloaded " + gone.name());
        }
    }

    @Override
    public void close() {
        closed = true;
        contents.close();
    }
}
