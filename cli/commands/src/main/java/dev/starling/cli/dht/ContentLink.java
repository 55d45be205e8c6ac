package dev.starling.cli.dht;

import dev.starling.encoding.Cid;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Parses IPFS and IPNS links: {@code ipfs://…}, {@code dweb:/ipfs/…}, {@code /ipfs/…/}, a gateway URL, or a bare id. */
public final class ContentLink {
    private static final String CONTENT = "/ipfs/";
    private static final String KIND = "(?<kind>ip[fn]s)";
    private static final String PATH = "(?<path>(?:/[^?#]*)?)(?:[?#].*)?";
    private static final Pattern SCHEME_LINK = Pattern.compile("(?i)" + KIND + "://(?<id>[^/?#]+)" + PATH);
    /** An older form, which many NFTs have. */
    private static final Pattern PATH_LINK =
            Pattern.compile("(?i)(?:ip[fn]s|dweb):/+" + KIND + "/(?<id>[^/?#]+)" + PATH);
    /** A query is dropped only directly after the root, because a file's name may contain a question mark. */
    private static final Pattern ROOT_WITH_QUERY = Pattern.compile("^((?:/ip[fn]s/)?[A-Za-z0-9]+)/?\\?\\w+=.*");

    private static final Pattern SUBDOMAIN_GATEWAY = Pattern.compile(
            "(?i)https?://(?<id>[a-z0-9]{30,}|[a-z0-9]+-[a-z0-9-]+(?=\\.ipns))\\." + KIND + "\\.[^/?#]+" + PATH);
    private static final Pattern PATH_GATEWAY =
            Pattern.compile("(?i)https?://[^/?#]+(?:/ipfs)?/" + KIND + "/(?<id>[^/?#]+)" + PATH);

    private ContentLink() {}

    /** Converts a link to {@code /ipfs/…} or {@code /ipns/…}, without a query, a fragment or a final slash. Other text stays. */
    public static String path(String text) {
        String path = ROOT_WITH_QUERY.matcher(text).replaceFirst("$1");
        Matcher link = PATH_LINK.matcher(text);
        if (link.matches()
                || link.usePattern(SCHEME_LINK).matches()
                || link.usePattern(SUBDOMAIN_GATEWAY).matches()
                || link.usePattern(PATH_GATEWAY).matches()) {
            String id = link.group("id");
            path = "/" + link.group("kind").toLowerCase(Locale.ROOT) + "/" + id + link.group("path");
        }
        return path.length() > 1 && path.endsWith("/") ? path.substring(0, path.length() - 1) : path;
    }

    /** Returns whether a path, with or without {@code /ipns/}, begins with a domain name or with its label at a subdomain gateway. */
    static boolean isDomain(String path) {
        return path.matches("(?s)(/ipns/)?[^/:.]+\\.[^/:]+(/.*)?|/ipns/[^/]+-.+");
    }

    static boolean isContent(String path) {
        return path.startsWith(CONTENT);
    }

    /**
     * Parses a bare CID or the CID in a path.
     *
     * @throws IllegalArgumentException if the CID is invalid or followed by a subpath
     */
    static Cid cid(String path) {
        String id = isContent(path) ? path.substring(CONTENT.length()) : path;
        int end = id.indexOf('/');
        if (!isContent(path) && id.matches("[^:]*[/.].*") && !id.matches("[A-Za-z0-9]{30,}/.*")) {
            throw new IllegalArgumentException(
                    "it looks like the name of a file; compute the file's CID first, for example with 'starling ipfs add --only-hash FILE'");
        }
        if (end > 0) {
            throw new IllegalArgumentException(
                    "providers are recorded for a whole CID and not for a path in it, so leave out \""
                            + id.substring(end) + "\"");
        }
        return Cid.parse(id);
    }
}
