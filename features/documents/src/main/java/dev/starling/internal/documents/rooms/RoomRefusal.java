package dev.starling.internal.documents.rooms;

import java.util.Locale;

/** The reason for which a room or the signalling server rejects a message or a client. */
public enum RoomRefusal {
    /** The message is invalid, or its type is not supported. */
    MALFORMED,
    /** The room name or the password is not accepted. */
    FORBIDDEN,
    /** The room has reached its limit of browsers or peers. */
    FULL,
    /** The document has reached its size limit. */
    DOCUMENT_TOO_LONG,
    /** An awareness state or an ephemeral update is too long. */
    STATE_TOO_LONG,
    /** A connection has too many clients, or a browser has too many rooms. */
    TOO_MANY,
    /** A browser reads too slowly, and its send queue is full. */
    TOO_SLOW,
    /** The update concerns a client that belongs to another source. */
    NOT_THEIRS;

    /** Returns the name that counters use. */
    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
