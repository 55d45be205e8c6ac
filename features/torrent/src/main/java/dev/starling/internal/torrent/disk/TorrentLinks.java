package dev.starling.internal.torrent.disk;

import dev.starling.internal.core.text.Texts;
import dev.starling.internal.host.http.UrlText;
import java.net.URI;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Recognizes the links to a torrent, also in the forms in which people paste them. */
public final class TorrentLinks {
    private static final Pattern INFO_HASH = Pattern.compile("(?i)(?:(?:urn:)?btih:)?([0-9a-f]{40}|[a-z2-7]{32})");

    private TorrentLinks() {}

    public static boolean isMagnet(String text) {
        return Texts.pasted(text).regionMatches(true, 0, "magnet:", 0, 7);
    }

    public static boolean isUrl(String text) {
        return Texts.pasted(text).matches("(?is)https?://.*");
    }

    /** Returns the magnet link, if the text is one or is a bare info hash. */
    public static Optional<String> magnet(String text) {
        Matcher hash = INFO_HASH.matcher(Texts.pasted(text));
        if (hash.matches()) {
            return Optional.of("magnet:?xt=urn:btih:" + hash.group(1));
        }
        return isMagnet(text) ? Optional.of(text) : Optional.empty();
    }

    /**
     * Parses a text for which {@link #isUrl} holds. A space in a bare URL is part of its path.
     *
     * @throws IllegalArgumentException if the URL is malformed
     */
    public static URI url(String text) {
        return UrlText.toUri(text.strip().matches("(?i)https?://.*") ? text : Texts.pasted(text));
    }
}
