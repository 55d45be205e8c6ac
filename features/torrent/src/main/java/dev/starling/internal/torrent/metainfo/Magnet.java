package dev.starling.internal.torrent.metainfo;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.encoding.Multibase;
import dev.starling.internal.core.text.Texts;
import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;

/**
 * A magnet link (BEP 9).
 *
 * @param infoHash the info-hash
 * @param name the display name, or the empty string
 * @param trackers the tracker URLs
 * @param peers the addresses of peers that may have the torrent
 */
public record Magnet(Bytes infoHash, String name, List<String> trackers, List<Endpoint> peers) {
    public static final String SCHEME = "magnet:?";

    private static final String V1_PREFIX = "urn:btih:";
    private static final String V2_PREFIX = "urn:btmh:1220";
    private static final int PARAMETERS_MAX = 200;
    /** An ampersand, also as HTML and JSON escape it. */
    private static final Pattern SEPARATOR = Pattern.compile("(?i)(?:&|\\\\u0026)(?:amp;|#0*38;|#x0*26;)*+");

    /** Copies the lists. */
    public Magnet {
        trackers = List.copyOf(trackers);
        peers = List.copyOf(peers);
    }

    /**
     * Parses a pasted link. It may be quoted, in upper case, or have HTML-escaped ampersands.
     *
     * @throws IllegalArgumentException with a human-readable reason, if it is not a valid link
     */
    public static Magnet parse(String pasted) {
        String text = Texts.pasted(pasted);
        if (!startsWith(text, SCHEME)) {
            throw new IllegalArgumentException("\"" + text + "\" is not a magnet link: it must begin with " + SCHEME);
        }
        Bytes hash = Bytes.EMPTY;
        String name = "";
        List<String> trackers = new ArrayList<>();
        List<Endpoint> peers = new ArrayList<>();
        for (String part : SEPARATOR.split(text.substring(SCHEME.length()), PARAMETERS_MAX)) {
            int equals = part.indexOf('=');
            String key = equals < 0 ? part : part.substring(0, equals);
            String value = decoded(part.substring(equals + 1));
            // Repeated parameters may be numbered: tr.1, tr.2.
            switch (key.toLowerCase(Locale.ROOT).replaceFirst("\\.[0-9]+$", "")) {
                // A hybrid torrent has both hashes. Most peers know the version 1 hash.
                case "xt" -> hash = hash.isEmpty() || startsWith(value, V1_PREFIX) ? hash(value, hash) : hash;
                case "dn" -> name = value;
                case "tr" -> trackers.add(withLowerCaseScheme(value));
                case "x.pe" -> addAddress(value, peers);
                default -> {
                    // Other parameters refer to other networks or sources.
                }
            }
        }
        if (hash.isEmpty()) {
            throw new IllegalArgumentException("the magnet link has no info hash (xt=" + V1_PREFIX
                    + "…); copy the whole link, and put it in quotes in a shell");
        }
        return new Magnet(hash, name, trackers, peers);
    }

    /** Returns the decoded values of a link's parameter that this record does not hold, such as {@code ws} or {@code so}. */
    public static List<String> parameter(String pasted, String name) {
        String text = Texts.pasted(pasted);
        Pattern key = Pattern.compile("(?is)" + Pattern.quote(name) + "(?:\\.[0-9]+)?=.*");
        return SEPARATOR
                .splitAsStream(text.substring(text.indexOf('?') + 1))
                .limit(PARAMETERS_MAX)
                .filter(key.asMatchPredicate())
                .map(part -> decoded(part.substring(part.indexOf('=') + 1)))
                .toList();
    }

    private static boolean startsWith(String text, String prefix) {
        return text.regionMatches(true, 0, prefix, 0, prefix.length());
    }

    private static String withLowerCaseScheme(String url) {
        int end = Math.max(0, url.indexOf("://"));
        return url.substring(0, end).toLowerCase(Locale.ROOT) + url.substring(end);
    }

    /** Decodes a value. Web pages often leave a percent sign in a name unescaped. */
    private static String decoded(String text) {
        return URLDecoder.decode(text.replaceAll("%(?![0-9A-Fa-f]{2})", "%25"), StandardCharsets.UTF_8);
    }

    /** Adds a peer's address. A host name is left to the caller, who can get it from {@link #parameter}. */
    private static void addAddress(String text, List<Endpoint> to) {
        try {
            to.add(Endpoint.parse(text));
        } catch (IllegalArgumentException name) {
            // The parameter is only a hint.
        }
    }

    private static Bytes hash(String topic, Bytes otherwise) {
        if (startsWith(topic, V2_PREFIX)) {
            String digits = topic.substring(V2_PREFIX.length());
            if (!digits.matches("[0-9A-Fa-f]{64}")) {
                throw new IllegalArgumentException(invalidHash(digits, "64 hexadecimal digits after " + V2_PREFIX));
            }
            return Bytes.fromHex(digits).slice(0, Metainfo.HASH_BYTES);
        }
        if (!startsWith(topic, V1_PREFIX)) {
            return otherwise;
        }
        String digits = topic.substring(V1_PREFIX.length());
        if (digits.matches("[0-9A-Fa-f]{40}")) {
            return Bytes.fromHex(digits);
        }
        if (!digits.matches("[2-7A-Za-z]{32}")) {
            throw new IllegalArgumentException(invalidHash(digits, "40 hexadecimal digits or 32 base32 characters"));
        }
        return Multibase.decode("b" + digits.toLowerCase(Locale.ROOT));
    }

    private static String invalidHash(String digits, String expected) {
        return "the magnet link's info hash \"" + digits + "\" (" + digits.length()
                + " characters) is invalid: expected " + expected + "; copy the whole link again";
    }

    @Override
    public String toString() {
        StringBuilder text =
                new StringBuilder(SCHEME).append("xt=").append(V1_PREFIX).append(infoHash.hex());
        if (!name.isEmpty()) {
            text.append("&dn=").append(encoded(name));
        }
        trackers.forEach(tracker -> text.append("&tr=").append(encoded(tracker)));
        peers.forEach(peer -> text.append("&x.pe=").append(encoded(peer.toString())));
        return text.toString();
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8).replace("+", "%20");
    }
}
