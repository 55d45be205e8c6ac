package dev.starling.internal.documents.rooms;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import java.util.List;

/** An output of {@link RoomMachine}. */
public sealed interface RoomOutput {
    /** Sends a binary message to browsers. */
    record Send(List<Long> to, Bytes message) implements RoomOutput {}

    /**
     * Closes the connection of a browser, which the room has already removed. {@code y-websocket} does not reconnect
     * after a code from 4400 to 4499.
     */
    record Dismiss(long visitor, int code, String why) implements RoomOutput {}

    /**
     * Publishes a presence message to all other peers of the room. The driver responds with {@link RoomInput.Published}
     * when it has been sent.
     */
    record Publish(Bytes word) implements RoomOutput {}

    /** Sends ephemeral updates to a neighbour. The driver passes its acknowledgement as {@link RoomInput.Took}. */
    record SendEphemeral(PeerId neighbour, Bytes updates) implements RoomOutput {}

    /**
     * Requests a {@link RoomInput.Rested} after a short delay. Ephemeral updates that arrive meanwhile are sent
     * together.
     */
    record Rest() implements RoomOutput {}

    /** Requests a {@link RoomInput.StatesDue} after a delay. The states that change meanwhile are sent together. */
    record HoldStates(long delayNs) implements RoomOutput {}

    /** Signals that a client has joined, left or changed its state. */
    record Changed() implements RoomOutput {}

    /** Reports a rejected message or client. */
    record Refused(RoomRefusal why) implements RoomOutput {}
}
