package dev.starling.rooms;

import java.util.Locale;

/** Why something was not taken. */
public enum RoomRefusal {
    /** No message of the protocol, or one that nobody needs. */
    MALFORMED,
    /** Another room, or another password, than are let in. */
    FORBIDDEN,
    /** The room has as many visitors as it may. */
    FULL,
    /** The document is as long as it may be. */
    DOCUMENT_TOO_LONG,
    /** A state or a glimpse is longer than is passed on. */
    STATE_TOO_LONG,
    /** More clients by one connection, or more rooms by one browser, than are taken. */
    TOO_MANY,
    /** Somebody takes less than he is sent, and too much waits for him. */
    TOO_SLOW,
    /** Something about a client that is somebody else's. */
    NOT_THEIRS;

    /** As counters have it. */
    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
