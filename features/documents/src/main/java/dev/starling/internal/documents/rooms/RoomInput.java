package dev.starling.internal.documents.rooms;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.encoding.PeerId;
import java.util.List;
import java.util.Optional;

/** An input of {@link RoomMachine}. */
public sealed interface RoomInput {
    /** The room serves this document from now on, whose authors are verified. Its browsers must connect again. */
    record Authored(Document document, RoomAuthors authors) implements RoomInput {}

    /** A browser has connected. */
    record Entered(long visitor) implements RoomInput {}

    /** A browser has sent a binary message. */
    record Said(long visitor, Bytes message) implements RoomInput {}

    /** The response to a browser's SyncStep1 has to wait for the store. The browser gets the updates that it lacks meanwhile. */
    record Unconfirmed(long visitor, Bytes request) implements RoomInput {}

    /** A browser's connection has ended. */
    record Left(long visitor) implements RoomInput {}

    /** The local application sets its own state, a JSON object. An empty value removes it. */
    record Shown(Optional<String> state) implements RoomInput {}

    /** Sets the URLs at which browsers reach this peer, as {@code http://HOST:PORT}. */
    record OwnUrls(List<String> own) implements RoomInput {}

    /**
     * Sets the URLs of peers that would open this room on request. They are sent to browsers, but not to other peers.
     */
    record FallbackUrls(List<String> others) implements RoomInput {}

    /** A presence message has arrived from another peer of the room. */
    record Heard(PeerId from, Bytes word) implements RoomInput {}

    /** A neighbour has opened or closed its direct stream for ephemeral updates. */
    record Near(PeerId neighbour, boolean takes) implements RoomInput {}

    /** A neighbour has acknowledged ephemeral updates. */
    record Took(PeerId neighbour) implements RoomInput {}

    /** Ephemeral updates have arrived on a direct stream. Empty bytes mean that the stream has ended. */
    record EphemeralReceived(PeerId from, Bytes updates) implements RoomInput {}

    /** The delay that {@link RoomOutput.Rest} requested has passed. */
    record Rested() implements RoomInput {}

    /** The delay that {@link RoomOutput.HoldStates} requested has passed. */
    record StatesDue() implements RoomInput {}

    /** A published presence message has been sent. */
    record Published() implements RoomInput {}

    /** This peer has a neighbour now, and had none for an earlier presence message. */
    record Unheard() implements RoomInput {}

    /** The deadline has passed, or no other input is waiting. */
    record Tick() implements RoomInput {}

    /** This peer leaves the room. It is the last input. */
    record Closed() implements RoomInput {}
}
