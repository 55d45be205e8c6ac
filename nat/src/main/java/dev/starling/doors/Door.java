package dev.starling.doors;

import java.util.Locale;

/** A port of this machine that strangers are to reach through the router. */
public record Door(Kind kind, int port) {
    /** What is spoken there. */
    public enum Kind {
        TCP(6),
        UDP(17);

        /** As in the IP header, and in PCP. */
        final int number;

        Kind(int number) {
            this.number = number;
        }
    }

    public Door {
        if (port < 1 || port > 65535) {
            throw new IllegalArgumentException("a port lies in 1…65535, not " + port);
        }
    }

    /** Such as {@code tcp 4001}. */
    @Override
    public String toString() {
        return kind.name().toLowerCase(Locale.ROOT) + " " + port;
    }
}
