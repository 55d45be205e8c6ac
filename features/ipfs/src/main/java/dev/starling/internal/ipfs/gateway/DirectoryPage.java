package dev.starling.internal.ipfs.gateway;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.internal.core.text.SizeText;
import dev.starling.ipfs.IpfsEntry;
import dev.starling.ipfs.IpfsLink;
import dev.starling.ipfs.IpfsPath;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.SequencedMap;
import org.jspecify.annotations.Nullable;

/**
 * The HTML listing of a directory, with its folders first.
 *
 * <p>A directory does not record which of its entries are folders. A listing therefore fetches the first block of up to 1,000 dag-pb
 * entries, for at most two seconds, and marks the rest. The size of a folder is the one that its link claims.
 */
final class DirectoryPage {
    private enum Kind {
        FOLDER,
        FILE,
        LINK,
        UNKNOWN
    }

    /** The entry is null if its block has not been read. */
    private record Row(Bytes name, IpfsLink link, @Nullable IpfsEntry entry) {
        Kind kind() {
            if (entry == null) {
                return link.cid().codec() == Cid.DAG_PB ? Kind.UNKNOWN : Kind.FILE;
            }
            return switch (entry.type()) {
                case DIRECTORY -> Kind.FOLDER;
                case FILE -> Kind.FILE;
                case SYMLINK -> Kind.LINK;
            };
        }
    }

    private DirectoryPage() {}

    /**
     * Renders a listing.
     *
     * @param entries the entries whose first block has been read
     */
    static byte[] render(Request request, Cid cid, SequencedMap<Bytes, IpfsLink> links, Map<Cid, IpfsEntry> entries) {
        List<Row> rows = links.entrySet().stream()
                .map(named -> new Row(
                        named.getKey(),
                        named.getValue(),
                        entries.get(named.getValue().cid())))
                .sorted(Comparator.comparing(row -> row.kind() != Kind.FOLDER))
                .toList();
        StringBuilder page = Html.begin(request, cid)
                .append("<p>" + rows.size() + (rows.size() == 1 ? " entry" : " entries"))
                .append(" · Download as <a href=\"?format=tar\">TAR</a> or <a href=\"?format=car\">CAR</a>\n")
                .append("<table>\n<tr><th>Name<th>Size<th>CID\n");
        int depth = request.path().segmentBytes().size();
        if (depth > 0) {
            page.append("<tr class=\"folder\"><td><a href=\"" + Html.ancestorUrl(request, depth - 1)
                    + "\" aria-label=\"Parent folder\">..</a><td><td>\n");
        }
        rows.forEach(row -> append(page, row, request.site()));
        page.append("</table>\n");
        if (rows.stream().anyMatch(row -> row.kind() == Kind.UNKNOWN)) {
            page.append("<p>Entries whose size has a ~ have not been fetched, and may be files or folders.\n");
        }
        return Html.end(page);
    }

    private static void append(StringBuilder page, Row row, Site site) {
        Kind kind = row.kind();
        IpfsEntry entry = row.entry();
        String slash = kind == Kind.FOLDER ? "/" : "";
        page.append("<tr class=\"" + kind.name().toLowerCase(Locale.ROOT) + "\">")
                .append("<td><a href=\"./" + IpfsPath.percentEncode(row.name()) + slash + "\">")
                .append("<bdi>" + Html.escaped(row.link().name()) + "</bdi>" + slash);
        if (entry != null && kind == Kind.LINK) {
            page.append(" <small>→ <bdi>" + Html.escaped(entry.target()) + "</bdi></small>");
        }
        // A link claims the size of all blocks below it, which is slightly more than that of their content.
        long bytes =
                entry != null && kind == Kind.FILE ? entry.bytes() : row.link().dagBytes();
        Cid cid = row.link().cid();
        page.append("</a><td>" + (kind == Kind.UNKNOWN ? "~" : "")
                        + (kind == Kind.LINK ? "" : SizeText.of((double) bytes)))
                .append("<td><a href=\"" + site.urlOf(IpfsPath.of(cid)) + "\"><code>")
                .append(Html.abbreviated(cid.toString()) + "</code></a>\n");
    }
}
