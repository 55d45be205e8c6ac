package dev.starling.rooms;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import java.util.List;
import java.util.Optional;

/** What happens to a room. */
public sealed interface RoomInput {
    /** A browser has connected. */
    record Entered(long visitor) implements RoomInput {}

    /** A browser has sent a binary message. */
    record Said(long visitor, Bytes message) implements RoomInput {}

    /** A browser's connection has ended. */
    record Left(long visitor) implements RoomInput {}

    /** This peer's application shows a state of its own, an object of JSON; nothing to leave. */
    record Shown(Optional<String> state) implements RoomInput {}

    /** Where browsers reach this peer, as {@code http://HOST:PORT}. */
    record Doors(List<String> own) implements RoomInput {}

    /** Doors of peers that would open the room for a browser that comes; browsers are told of them, other peers are not. */
    record SpareDoors(List<String> others) implements RoomInput {}

    /** Another peer that has the same room open has said something in it. */
    record Heard(PeerId from, Bytes word) implements RoomInput {}

    /** Whether a neighbour takes glimpses from us on a stream of its own. */
    record Near(PeerId neighbour, boolean takes) implements RoomInput {}

    /** A neighbour has taken a message with glimpses. */
    record Took(PeerId neighbour) implements RoomInput {}

    /** A neighbour's glimpses have come on such a stream; empty when nothing more comes there. */
    record Glimpsed(PeerId from, Bytes glimpses) implements RoomInput {}

    /** The moment is over that {@link RoomOutput.Rest} has asked for. */
    record Rested() implements RoomInput {}

    /** The words that were published have left. */
    record Published() implements RoomInput {}

    /** Time has passed, or nothing else waits. */
    record Tick() implements RoomInput {}

    /** This peer leaves the room; the last input. */
    record Closed() implements RoomInput {}
}
