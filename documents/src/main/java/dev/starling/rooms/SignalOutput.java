package dev.starling.rooms;

import java.util.List;

/** What the place where browsers find each other wants to be done. */
public sealed interface SignalOutput {
    /** A text for browsers. */
    record Send(List<Long> to, String text) implements SignalOutput {}

    /** A text for those who are in a room at other peers. */
    record Publish(String room, String text) implements SignalOutput {}

    /** The first browser has come into a room, or the last has left it. */
    record Wanted(String room, boolean wanted) implements SignalOutput {}

    /** Something was not taken. */
    record Refused(RoomRefusal why) implements SignalOutput {}
}
