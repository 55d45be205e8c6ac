package dev.starling.internal.ipfs.gateway;

import dev.starling.core.Bytes;
import dev.starling.ipfs.IpfsPath;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;

/** Percent-encodes the parts of URLs. */
final class UrlEncoding {
    private static final HexFormat HEX = HexFormat.of().withUpperCase();

    private UrlEncoding() {}

    /** Encodes the bytes outside visible ASCII and the backslash, which browsers take for a slash. Each character stands for one byte. */
    static String visible(String latin1) {
        StringBuilder url = new StringBuilder(latin1.length());
        for (int index = 0; index < latin1.length(); index++) {
            char next = latin1.charAt(index);
            if (next > ' ' && next <= '~' && next != '\\') {
                url.append(next);
            } else {
                url.append('%').append(HEX.toHexDigits((byte) next));
            }
        }
        return url.toString();
    }

    /** Encodes names, and joins them with slashes. */
    static String segments(List<Bytes> names) {
        return names.stream().map(IpfsPath::percentEncode).collect(Collectors.joining("/"));
    }
}
