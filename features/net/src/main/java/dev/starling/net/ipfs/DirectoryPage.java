package dev.starling.net.ipfs;

import dev.starling.display.VisibleText;
import dev.starling.ipfs.IpfsLink;
import dev.starling.ipfs.IpfsPath;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.List;

/** The HTML listing of a directory, whose names are untrusted. */
final class DirectoryPage {
    private DirectoryPage() {}

    static byte[] render(IpfsPath path, List<IpfsLink> links) {
        String title = escaped(path.toString());
        StringBuilder page = new StringBuilder("<!doctype html>\n<html lang=\"en\">\n<meta charset=\"utf-8\">\n")
                .append(
                        "<meta name=\"viewport\" content=\"width=device-width\">\n<meta name=\"color-scheme\" content=\"light dark\">\n")
                .append("<title>" + title + "</title>\n")
                .append("<style>body{font-family:sans-serif}h1{font-size:1.2em;overflow-wrap:anywhere}")
                .append("td,th{padding:.2em 1.5em .2em 0;text-align:left}td+td{font-family:monospace}</style>\n")
                .append("<h1>" + title + "</h1>\n<table>\n<tr><th>Name<th>Bytes in blocks<th>CID\n");
        if (!path.segments().isEmpty()) {
            page.append("<tr><td><a href=\"../\">..</a><td><td>\n");
        }
        for (IpfsLink link : links) {
            page.append("<tr><td><a href=\"./" + encoded(link.name()) + "\"><bdi>" + escaped(link.name())
                            + "</bdi></a>")
                    .append("<td>" + link.dagBytes() + "<td>" + link.cid() + "\n");
        }
        return page.append("</table>\n</html>\n").toString().getBytes(StandardCharsets.UTF_8);
    }

    /** Percent-encodes one element of a URL's path. */
    static String encoded(String name) {
        return URLEncoder.encode(name, StandardCharsets.UTF_8)
                .replace("+", "%20")
                .replace("*", "%2A");
    }

    private static String escaped(String text) {
        return VisibleText.inline(text)
                .replace("&", "&amp;")
                .replace("<", "&lt;")
                .replace(">", "&gt;")
                .replace("\"", "&quot;");
    }
}
