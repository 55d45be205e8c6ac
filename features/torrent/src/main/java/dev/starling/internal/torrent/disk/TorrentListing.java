package dev.starling.internal.torrent.disk;

import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.transfer.Listing;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * The files of a torrent in the form that a store takes.
 *
 * @param listing without padding; a link is an empty entry
 * @param links the target of each symbolic link, by its path
 * @param repairs a sentence for each name and path that was changed so that it stays inside the folder
 */
public record TorrentListing(Listing listing, Map<String, String> links, List<String> repairs) {
    private static final int EXECUTABLE = 0777;

    public static TorrentListing of(Metainfo torrent) {
        List<Listing.Entry> entries = new ArrayList<>();
        Map<String, String> links = new HashMap<>();
        List<String> repairs = new ArrayList<>();
        String original = torrent.originalName().orElse(torrent.name());
        if (!original.equals(name(torrent))) {
            repairs.add("the torrent's name \"" + original + "\" is read as \"" + name(torrent) + "\"");
        }
        Iterator<Metainfo.Attributes> all = torrent.attributes().iterator();
        for (Metainfo.File file : torrent.files()) {
            if (file.padding()) {
                continue;
            }
            Metainfo.Attributes attributes = all.next();
            int mode = attributes.executable() ? EXECUTABLE : 0;
            entries.add(new Listing.Entry(file.path(), attributes.folder(), file.bytes(), mode, 0));
            attributes.link().ifPresent(target -> links.put(file.path(), target));
            attributes
                    .originalPath()
                    .ifPresent(path -> repairs.add("the path \"" + path + "\" is read as \"" + file.path() + "\""));
        }
        return new TorrentListing(new Listing(torrent.name(), torrent.folder(), entries), links, repairs);
    }

    /** Returns the torrent's name as one path element. The name is a title, so a slash in it does not separate folders. */
    public static String name(Metainfo torrent) {
        return torrent.name().replace('/', '_');
    }

    public boolean isLink(Listing.Entry entry) {
        return !entry.folder() && entry.bytes() == 0 && links.containsKey(entry.path());
    }

    /** Returns the entries that must exist for seeding. */
    public Listing withoutLinks() {
        return new Listing(
                listing.name(),
                listing.folder(),
                listing.entries().stream().filter(entry -> !isLink(entry)).toList());
    }
}
