package dev.starling.core;

import dev.starling.internal.core.util.Excerpt;
import dev.starling.internal.core.util.Ports;

/**
 * An IP address and a port.
 *
 * @param ip the IP address
 * @param port the port, from 0 to 65535; 0 is used only to request any free port
 */
public record Endpoint(IpAddress ip, int port) implements Comparable<Endpoint> {
    public Endpoint {
        if (port < 0 || port > 65535) {
            throw new IllegalArgumentException("a port must be in the range 0…65535, not " + port);
        }
    }

    /**
     * Parses {@code 192.0.2.7:9001} or {@code [2001:db8::7]:9001}. Host names are not resolved.
     *
     * @throws IllegalArgumentException if the IP address or the port is malformed
     */
    public static Endpoint parse(String text) {
        int colon = text.lastIndexOf(':');
        if (colon <= 0) {
            throw new IllegalArgumentException(
                    "not HOST:PORT: " + Excerpt.quote(text) + "; expected e.g. 192.0.2.7:9001");
        }
        String host = text.substring(0, colon);
        if (host.startsWith("[") && host.endsWith("]")) {
            host = host.substring(1, host.length() - 1);
            if (host.indexOf(':') < 0) {
                throw new IllegalArgumentException("brackets are for IPv6 addresses: " + Excerpt.quote(text)
                        + "; write an IPv4 address without them, as in 192.0.2.7:9001");
            }
        } else if (host.indexOf(':') >= 0) {
            throw new IllegalArgumentException("an IPv6 address before a port needs brackets: " + Excerpt.quote(text)
                    + "; expected e.g. [2001:db8::7]:9001");
        }
        return new Endpoint(IpAddress.parse(host), parsePort(text.substring(colon + 1), text));
    }

    private static int parsePort(String digits, String whole) {
        if (Ports.isPort(digits)) {
            return Ports.parse(digits);
        }
        throw new IllegalArgumentException(
                "not a port: " + Excerpt.quote(digits) + " in " + Excerpt.quote(whole) + "; expected 0…65535");
    }

    @Override
    public int compareTo(Endpoint other) {
        int order = ip.compareTo(other.ip);
        return order != 0 ? order : Integer.compare(port, other.port);
    }

    @Override
    public int hashCode() {
        return Long.hashCode((ip.high() * 31 + ip.low()) * 31 + port);
    }

    @Override
    public String toString() {
        return ip.v4() ? ip + ":" + port : "[" + ip + "]:" + port;
    }

    // Every packet calls this method, and the generated one is slow until the optimizing compiler has run.
    @Override
    public final boolean equals(Object other) {
        return other instanceof Endpoint that && port == that.port && ip.equals(that.ip);
    }
}
