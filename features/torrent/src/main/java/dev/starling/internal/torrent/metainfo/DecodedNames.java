package dev.starling.internal.torrent.metainfo;

import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.stream.Collectors;

/**
 * Recovers how a torrent's names were decoded. The declared encoding is outside the info dictionary and {@link Metainfo} does not keep it,
 * so parsing the dictionary again reads legacy names as ISO 8859-1.
 */
final class DecodedNames {
    private final Map<String, String> decoded = new HashMap<>();

    /** Pairs the elements of a path that was parsed again with those of the same path in the {@link Metainfo}. */
    void learn(String written, String confined) {
        if (written.equals(confined)) {
            return;
        }
        String[] from = TorrentPaths.confined(written).split("/", -1);
        String[] to = confined.split("/", -1);
        for (int i = 0; from.length == to.length && i < from.length; i++) {
            if (!from[i].equals(to[i])) {
                decoded.put(from[i], to[i]);
            }
        }
    }

    String decode(String written) {
        return Arrays.stream(written.split("/", -1))
                .map(element -> decoded.getOrDefault(element, element))
                .collect(Collectors.joining("/"));
    }

    Metainfo.Attributes decode(Metainfo.Attributes written) {
        return new Metainfo.Attributes(
                written.originalPath().map(this::decode),
                written.folder(),
                written.executable(),
                written.link().map(this::decode));
    }
}
