package dev.starling.internal.host.libp2p;

import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.LinkLoop;
import java.time.Duration;
import java.util.function.BooleanSupplier;

/** One call of {@link dev.starling.peer.Peer#awaitReachable}, which polls on the host's event loop. */
record ReachabilityWait(LinkLoop loop, Pending<Boolean> result, BooleanSupplier closed, BooleanSupplier reachable) {
    private static final long POLL_NS = 50_000_000L;

    public boolean await(Duration timeout) {
        loop.execute(this::poll);
        try {
            return result.await(timeout).orElse(false);
        } finally {
            // This ends the polling.
            result.complete(false);
        }
    }

    private void poll() {
        if (closed.getAsBoolean()) {
            result.fail(new PeerException(
                    PeerException.Code.CLOSED,
                    "the local peer is closed, so it can no longer be used; open a new one"));
        } else if (reachable.getAsBoolean()) {
            // The protocol may have just queued its new addresses on this loop.
            loop.execute(() -> result.complete(true));
        } else if (!result.isDone()) {
            loop.timer(this::poll).at(loop.nowNs() + POLL_NS);
        }
    }
}
