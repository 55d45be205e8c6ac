package dev.starling.internal.inspector.recording;

/** A peer as the page shows it. Lanes with the same name are merged when the recording is written. */
final class Lane {
    String name;
    String peerId = "";
    /** Whether the peer's own events are recorded. Otherwise it is known only as the remote end of connections. */
    boolean observed;
    /** Whether the application has chosen the name. */
    boolean named;

    Lane(String name) {
        this.name = name;
    }
}
