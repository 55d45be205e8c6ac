package dev.starling.internal.ipfs.gateway;

import dev.starling.encoding.Cid;
import dev.starling.ipfs.IpfsPath;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** The page that shows a browser a DAG-CBOR or DAG-JSON block as indented DAG-JSON, whose links can be followed. */
final class ValuePage {
    private static final int INDENT_LEVELS_MAX = 16;
    /** A link, an empty container, a string, or any other character. Canonical DAG-JSON has no white space. */
    private static final Pattern TOKEN =
            Pattern.compile("(?s)\\{\"/\":\"([A-Za-z0-9]++)\"}|\\{}|\\[]|\"(?:[^\"\\\\]++|\\\\.)*+\"|.");

    private ValuePage() {}

    static byte[] render(Request request, Cid cid, ResponseFormat codec, String json) {
        StringBuilder page = Html.begin(request, cid)
                .append("<p>A " + codec.parameter + " block · Download as <a href=\"?format=" + codec.parameter
                        + "&amp;download=true\">a block</a> or <a href=\"?format=car\">CAR</a>\n<pre>");
        int depth = 0;
        for (Matcher token = TOKEN.matcher(json); token.find(); ) {
            switch (token.group()) {
                case "{", "[" -> page.append(token.group()).append(newLine(++depth));
                case "}", "]" -> page.append(newLine(--depth)).append(token.group());
                case "," -> page.append(',').append(newLine(depth));
                case ":" -> page.append(": ");
                default ->
                    page.append(
                            token.group(1) == null
                                    ? Html.escaped(token.group())
                                    : link(request.site(), token.group(1)));
            }
        }
        return Html.end(page.append("</pre>\n"));
    }

    private static String link(Site site, String cid) {
        return "{\"/\": \"<a href=\"" + site.urlOf(IpfsPath.of(Cid.parse(cid))) + "\">" + cid + "</a>\"}";
    }

    private static String newLine(int depth) {
        return "\n" + "  ".repeat(Math.clamp(depth, 0, INDENT_LEVELS_MAX));
    }
}
