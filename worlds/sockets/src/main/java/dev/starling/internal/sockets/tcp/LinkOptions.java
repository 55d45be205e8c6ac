package dev.starling.internal.sockets.tcp;

import dev.starling.internal.sockets.loop.EventLoops;
import java.time.Duration;

/**
 * The limits of a world's TCP and WebSocket links.
 *
 * @param loops the maximum number of event loop threads; each starts on first use
 * @param homeOnly whether all links of a peer run on its host's event loop
 * @param epoll whether to use native epoll on Linux where native access is enabled, instead of the JDK's channels
 * @param backlog the accept backlog of a listener
 * @param receiveBytesMax the largest single read
 * @param acceptPause the time for which a listener pauses after running out of file descriptors
 * @param upgradeTimeout the timeout of the WebSocket handshake
 * @param upgradesMax the number of concurrent inbound WebSocket handshakes per driver; the oldest is evicted
 */
public record LinkOptions(
        int loops,
        boolean homeOnly,
        boolean epoll,
        int backlog,
        int receiveBytesMax,
        Duration acceptPause,
        Duration upgradeTimeout,
        int upgradesMax) {
    /** The defaults, which suit any number of cores: one loop moves more than a gigabyte per second. */
    public static final LinkOptions DEFAULT = new LinkOptions(
            EventLoops.DEFAULT_COUNT,
            false,
            true,
            1024,
            256 << 10,
            Duration.ofMillis(200),
            Duration.ofSeconds(10),
            128);

    public LinkOptions {
        if (loops < 1 || backlog < 1 || receiveBytesMax < 1024 || upgradesMax < 1) {
            throw new IllegalArgumentException(
                    "loops, backlog and upgradesMax must be at least 1, and receiveBytesMax at least 1024, not " + loops
                            + ", " + backlog + ", " + upgradesMax + " and " + receiveBytesMax);
        }
    }

    /** Returns a copy that uses epoll where it is permitted, or only the JDK's channels. */
    public LinkOptions epoll(boolean wanted) {
        return new LinkOptions(
                loops, homeOnly, wanted, backlog, receiveBytesMax, acceptPause, upgradeTimeout, upgradesMax);
    }

    /** Returns a copy with this number of loops. */
    public LinkOptions loops(int count) {
        return new LinkOptions(
                count, homeOnly, epoll, backlog, receiveBytesMax, acceptPause, upgradeTimeout, upgradesMax);
    }

    /** Returns a copy with these limits on WebSocket handshakes. */
    public LinkOptions upgrades(int max, Duration timeout) {
        return new LinkOptions(loops, homeOnly, epoll, backlog, receiveBytesMax, acceptPause, timeout, max);
    }
}
