package dev.starling.internal.documents.rooms;

/** An input of {@link SignalMachine}. */
public sealed interface SignalInput {
    /** A browser has sent a text message. */
    record Said(long visitor, String text) implements SignalInput {}

    /** A browser's connection has ended. */
    record Left(long visitor) implements SignalInput {}

    /** Another peer has browsers in a room, and may have missed the local browsers' first messages. */
    record Joined(String room) implements SignalInput {}

    /** A browser on another peer has published a message in a room. */
    record Heard(String room, String text) implements SignalInput {}
}
