package dev.starling.internal.nat.portmapping;

import java.util.Locale;

/** A port to map: a local port that should accept inbound traffic through the router. */
public record PortMapping(Kind kind, int port) {
    /** The transport protocol. */
    public enum Kind {
        TCP(6),
        UDP(17);

        /** The IP protocol number, which PCP also uses. */
        final int number;

        Kind(int number) {
            this.number = number;
        }
    }

    public PortMapping {
        if (port < 1 || port > 65535) {
            throw new IllegalArgumentException("the port must be 1 to 65535, not " + port);
        }
    }

    /** Returns a text such as {@code tcp 4001}. */
    @Override
    public String toString() {
        return kind.name().toLowerCase(Locale.ROOT) + " " + port;
    }
}
