package dev.starling.peer.protocol;

import dev.starling.peer.Connection;
import dev.starling.peer.link.LinkLoop;
import java.util.List;

/** A connection as protocols of the host use it: without blocking. */
public interface HostConnection extends Connection {
    /** Where its streams live. */
    LinkLoop loop();

    /** What passes on it. */
    Traffic traffic();

    /** Gone without farewell: what uses its streams is told so, with this as the reason where there is none yet. On {@link #loop()}. */
    void abort(String code, String reason);

    /** Whether the other side has said that it speaks this protocol. From any thread. */
    boolean speaks(String protocol);

    /**
     * Runs a machine over a new stream for the first of these protocols that the other side speaks. On {@link #loop()}.
     *
     * @return by which more can be said on it
     */
    OpenedStream open(List<String> protocols, StreamUse<?> use);
}
