package dev.starling.net.torrent;

import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A host name or an IP address, with a port. */
record HostAndPort(String host, int port) {
    private static final Pattern FORM = Pattern.compile("\\[?([^\\s/\\[\\]]+)]?:([0-9]{1,5})");
    private static final int PORT_MAX = 65_535;

    /**
     * Parses {@code HOST:PORT}.
     *
     * @throws IllegalArgumentException if the text has another form
     */
    static HostAndPort parse(String text) {
        Matcher parts = FORM.matcher(text.strip());
        if (!parts.matches() || Integer.parseInt(parts.group(2)) > PORT_MAX) {
            throw new IllegalArgumentException("\"" + text + "\" is not HOST:PORT with a port up to 65535");
        }
        return new HostAndPort(parts.group(1), Integer.parseInt(parts.group(2)));
    }
}
