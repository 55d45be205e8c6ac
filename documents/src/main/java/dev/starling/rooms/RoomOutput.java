package dev.starling.rooms;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import java.util.List;

/** What a room wants to be done. */
public sealed interface RoomOutput {
    /** A binary message for browsers. */
    record Send(List<Long> to, Bytes message) implements RoomOutput {}

    /** A browser's connection is to be closed; it has left already. From 4400 to 4499 {@code y-websocket} does not come again. */
    record Dismiss(long visitor, int code, String why) implements RoomOutput {}

    /** A word for all other peers that have the room open. When it has left, {@link RoomInput.Published} is due. */
    record Publish(Bytes word) implements RoomOutput {}

    /** Glimpses for a neighbour that takes them. When it has got them, {@link RoomInput.Took} is due. */
    record Glimpse(PeerId neighbour, Bytes glimpses) implements RoomOutput {}

    /** Glimpses have left. In a moment, {@link RoomInput.Rested}, those that come meanwhile leave together. */
    record Rest() implements RoomOutput {}

    /** Who is here, or what they show, is other than before. */
    record Changed() implements RoomOutput {}

    /** Something was not taken. */
    record Refused(RoomRefusal why) implements RoomOutput {}
}
