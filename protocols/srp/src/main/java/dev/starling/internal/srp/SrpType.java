package dev.starling.internal.srp;

import org.jspecify.annotations.Nullable;

/** The eight packet types of SRP version 6, in wire order (docs/protocol/srp.md §3). */
public enum SrpType {
    PING,
    PONG,
    INTRO,
    JOIN,
    PUBLISH,
    STREAM,
    SYNC,
    QUERY;

    private static final SrpType[] ALL = values();

    /** Returns the type byte, 1…8. */
    public int code() {
        return ordinal() + 1;
    }

    /** Returns the type with this type byte, or null if the byte is invalid. */
    public static @Nullable SrpType of(int code) {
        return code >= 1 && code <= ALL.length ? ALL[code - 1] : null;
    }
}
