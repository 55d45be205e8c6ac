package dev.starling.rooms;

/** What happens to the place where browsers find each other for WebRTC. */
public sealed interface SignalInput {
    /** A browser has sent a text. */
    record Said(long visitor, String text) implements SignalInput {}

    /** A browser's connection has ended. */
    record Left(long visitor) implements SignalInput {}

    /** Another peer has browsers in a room, and may have missed what ours said first. */
    record Joined(String room) implements SignalInput {}

    /** A browser at another peer has published something in a room. */
    record Heard(String room, String text) implements SignalInput {}
}
