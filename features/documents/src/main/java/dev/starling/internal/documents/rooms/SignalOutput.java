package dev.starling.internal.documents.rooms;

import java.util.List;

/** An output of {@link SignalMachine}. */
public sealed interface SignalOutput {
    /** Sends a text message to browsers. */
    record Send(List<Long> to, String text) implements SignalOutput {}

    /** Publishes a text message to the room's browsers on other peers. */
    record Publish(String room, String text) implements SignalOutput {}

    /** Signals that the first browser has joined a room, or that the last one has left it. */
    record Wanted(String room, boolean wanted) implements SignalOutput {}

    /** Reports a rejected message. */
    record Refused(RoomRefusal why) implements SignalOutput {}
}
