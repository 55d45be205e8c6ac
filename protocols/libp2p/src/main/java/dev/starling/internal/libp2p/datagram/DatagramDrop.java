package dev.starling.internal.libp2p.datagram;

/** The reasons for which a peer drops a datagram. */
public enum DatagramDrop {
    /** It waited too long at the sender, because there was no path or the path was congested. */
    EXPIRED("expired"),
    /** It had exceeded the maximum delay when it arrived, or when the application asked for it. */
    LATE("late"),
    /** Newer datagrams displaced it from a queue. */
    OVERFLOW("overflow"),
    /** Only some of its fragments arrived in time. */
    INCOMPLETE("incomplete"),
    MALFORMED("malformed"),
    /** The connection did not take one of its frames. */
    UNSENT("unsent"),
    /** A frame had the id of no open flow. Each such frame counts. */
    UNKNOWN_FLOW("unknown-flow"),
    /** Its sender is not allowed. */
    REFUSED("refused"),
    /** Its socket or flow closed while it waited. */
    CLOSED("closed");

    private final String counter;

    DatagramDrop(String code) {
        counter = "datagram-dropped-" + code;
    }

    public String counter() {
        return counter;
    }
}
