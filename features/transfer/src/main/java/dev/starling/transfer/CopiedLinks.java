package dev.starling.transfer;

import dev.starling.core.Bytes;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** A view of contents in which each symbolic link is replaced with a copy of its target. */
final class CopiedLinks implements Contents {
    /** Linux follows as many links in one path. */
    private static final int CHAIN_MAX = 40;

    /** An entry of the underlying contents, and the position of its first byte there. */
    private record Original(Listing.Entry entry, long position) {}

    private final Contents all;
    private final NavigableMap<String, Original> byPath = new TreeMap<>();
    private final Map<Listing.Entry, Original> originals = new LinkedHashMap<>();
    /** The files with data, by the position of their first byte in this view. */
    private final NavigableMap<Long, Original> byPosition = new TreeMap<>();

    private final List<String> omissions;
    private final Listing listing;
    private long bytes;

    CopiedLinks(Contents all) {
        this.all = all;
        omissions = new ArrayList<>(all.omissions());
        List<Original> listed = new ArrayList<>();
        long position = 0;
        for (Listing.Entry entry : all.listing().entries()) {
            listed.add(new Original(entry, position));
            byPath.put(entry.path(), listed.getLast());
            position += entry.bytes();
        }
        listed.forEach(original -> add(original.entry().path(), original, new HashSet<>()));
        listing = new Listing(all.listing().name(), all.listing().folder(), List.copyOf(originals.keySet()));
    }

    /** Adds an entry under a path. {@code copying} has the folders whose copies are being added. */
    private void add(String path, Original original, Set<String> copying) {
        if (!original.entry().isLink()) {
            put(path, original);
            return;
        }
        Original target = resolve(original);
        if (target == null
                || original.entry().path().startsWith(target.entry().path() + "/")
                || copying.contains(target.entry().path())) {
            omissions.add(path + " (a link that forms a cycle, which only a Starling receiver can save)");
        } else if (originals.size() >= Listing.ENTRIES_MAX) {
            omissions.add(path + " (a link whose copy would exceed " + Listing.ENTRIES_MAX + " entries)");
        } else {
            put(path, target);
            String folder = target.entry().path();
            copying.add(folder);
            // The character 0 follows the slash.
            byPath.subMap(folder + "/", folder + "0")
                    .forEach((below, inner) -> add(path + below.substring(folder.length()), inner, copying));
            copying.remove(folder);
        }
    }

    /** Returns the file or folder at the end of a chain of links, or null for the top folder or a loop. */
    private @Nullable Original resolve(Original link) {
        Original at = link;
        for (int followed = 0; at != null && at.entry().isLink(); followed++) {
            at = followed < CHAIN_MAX ? byPath.get(at.entry().link()) : null;
        }
        return at;
    }

    private void put(String path, Original original) {
        Listing.Entry entry = original.entry();
        originals.put(
                new Listing.Entry(path, entry.folder(), entry.bytes(), entry.mode(), entry.modifiedMs()), original);
        if (entry.bytes() > 0) {
            byPosition.put(bytes, original);
            bytes += entry.bytes();
        }
    }

    @Override
    public Listing listing() {
        return listing;
    }

    @Override
    public int folderMode() {
        return all.folderMode();
    }

    @Override
    public List<String> omissions() {
        return List.copyOf(omissions);
    }

    @Override
    public Contents published() {
        return all.published();
    }

    @Override
    public void read(long position, byte[] into, int offset, int length) {
        Objects.checkFromIndexSize(position, length, bytes);
        for (int done = 0; done < length; ) {
            Map.Entry<Long, Original> file = Objects.requireNonNull(byPosition.floorEntry(position + done));
            long at = position + done - file.getKey();
            int count = (int) Math.min(length - done, file.getValue().entry().bytes() - at);
            all.read(file.getValue().position() + at, into, offset + done, count);
            done += count;
        }
    }

    @Override
    public Optional<String> changed() {
        return all.changed();
    }

    @Override
    public Optional<String> changed(Listing.Entry entry) {
        return all.changed(Objects.requireNonNull(originals.get(entry)).entry());
    }

    @Override
    public Bytes fingerprint() {
        return all.fingerprint();
    }

    @Override
    public void close() {
        all.close();
    }
}
