package dev.starling.cli.host;

import dev.starling.encoding.PeerId;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The connection that {@code ping} measures. */
interface PingPath {
    PeerId remote();

    Duration connectTime();

    /** Blocks for one ping, and throws {@link dev.starling.peer.PeerException} if it is lost. */
    Duration ping();

    /** Returns whether a further ping can succeed. */
    boolean isOpen();

    /** Describes the path for the JSON summary. */
    Fields fields();

    /** Describes the path for the summary. */
    String text();

    /** The current path, and the time that each kind of connection took. */
    record Fields(
            String path,
            String method,
            Optional<String> whyRelayed,
            @Nullable Double relayedMs,
            @Nullable Double directMs) {}
}
