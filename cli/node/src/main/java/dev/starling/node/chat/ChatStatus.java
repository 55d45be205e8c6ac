package dev.starling.node.chat;

import dev.starling.node.host.ContactNetwork;
import dev.starling.peer.PeerException;

/**
 * The state of the connection to the contact of a private chat.
 *
 * @param detail the reason of a failure, or an empty string
 */
public record ChatStatus(Kind kind, String detail) {
    public enum Kind {
        /** Messages are delivered at once. */
        CONNECTED,
        /** The contact is connected, but has too many unread messages to store more. */
        FULL,
        /** The contact cannot be reached, or runs neither a chat with this side nor {@code starling up}. */
        AWAY,
        /** One side does not have the other as a contact. */
        REFUSED,
        /** Either side's disk or this side's host has failed, or the contact has violated the protocol. */
        FAILED
    }

    static ChatStatus of(PeerException failure) {
        Kind kind = switch (failure.code()) {
            case UNKNOWN_PEER -> Kind.REFUSED;
            case STORAGE, PROTOCOL -> Kind.FAILED;
            default -> ContactNetwork.isLocal(failure) ? Kind.FAILED : Kind.AWAY;
        };
        return new ChatStatus(kind, String.valueOf(failure.getMessage()));
    }
}
