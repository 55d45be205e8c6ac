package dev.starling.internal.core.hostname;

import dev.starling.internal.core.util.Excerpt;
import dev.starling.internal.core.util.Ports;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The host and the port of a server.
 *
 * @param host a name in ASCII, or an IP address without brackets
 */
public record HostAndPort(String host, int port) {
    private static final Pattern FORM = Pattern.compile("(?:\\[([^\\]]*:[^\\]]*)]|([^:/\\[\\]]+)):([^:/]+)");

    /**
     * Parses {@code HOST:PORT}, in which an IPv6 address has brackets.
     *
     * @throws IllegalArgumentException if the text has another form, or the port is 0
     */
    public static HostAndPort parse(String text) {
        Matcher parts = FORM.matcher(text.strip());
        if (!parts.matches()) {
            throw new IllegalArgumentException(
                    Excerpt.quote(text) + " is not HOST:PORT, such as example.org:4001 or [2001:db8::7]:4001");
        }
        try {
            return new HostAndPort(
                    HostNames.parse(parts.group(1) == null ? parts.group(2) : parts.group(1)),
                    Ports.parseRemote(parts.group(3)));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(Excerpt.quote(text) + " is not HOST:PORT: " + e.getMessage(), e);
        }
    }
}
