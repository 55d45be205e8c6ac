package dev.starling.cli.host;

import dev.starling.cli.frame.JsonLine;
import dev.starling.encoding.PeerId;
import java.time.Duration;

/** The connection that {@code ping} measures. */
interface PingPath {
    PeerId remote();

    Duration connectTime();

    /** Blocks for one ping, and throws {@link dev.starling.peer.PeerException} if it is lost. */
    Duration ping();

    /** Returns whether a further ping can succeed. */
    boolean isOpen();

    /** Adds the path to the summary. */
    JsonLine fields(JsonLine summary);

    /** Describes the path for the summary. */
    String text();
}
