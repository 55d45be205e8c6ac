package dev.starling.topics;

import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;

/**
 * Waits for neighbours to have read their streams. GossipSub has no acknowledgements, but Starling and go-libp2p close a
 * stream when they have read its FIN. A ping proves less, because it can overtake the data of another stream.
 */
final class DeliveryConfirmation {
    /** The wait for the other neighbours after the first, and for the FIN of another implementation. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    private final ProtocolHost host;
    private final Duration timeout;
    private final Pending<Boolean> first;
    private final Pending<Boolean> all;
    /** The undecided streams, and one more until all are watched. */
    private final AtomicInteger open = new AtomicInteger(1);

    DeliveryConfirmation(ProtocolHost host, Duration timeout) {
        this.host = host;
        this.timeout = timeout;
        first = host.pending();
        all = host.pending();
    }

    /** Watches streams that the caller is about to finish. */
    void watch(List<OutboundStream> streams, Map<PeerId, Identified> peers) {
        open.addAndGet(streams.size());
        for (OutboundStream stream : streams) {
            Identified peer = peers.get(stream.connection.remote());
            if (peer != null && peer.message().agentVersion().orElse("").startsWith("starling/")) {
                stream.onEnd(this::decided);
            } else {
                Pending<Boolean> clean = host.pending();
                stream.onEnd(clean::complete);
                host.spawn("confirmation", () -> decided(endsOrAnswersPing(stream, clean)));
            }
        }
        decided(false);
    }

    private boolean endsOrAnswersPing(OutboundStream stream, Pending<Boolean> clean) {
        try {
            Optional<Boolean> ended = clean.await(Collections.min(List.of(GRACE, timeout.dividedBy(2))));
            if (ended.isPresent()) {
                return ended.get();
            }
            stream.connection.ping(timeout);
            // On a slow path, a reset arrives only now.
            return !clean.isDone() || clean.await(Duration.ZERO).orElseThrow();
        } catch (PeerException gone) {
            return false;
        }
    }

    private void decided(boolean confirmed) {
        if (confirmed) {
            first.complete(true);
        }
        if (open.decrementAndGet() == 0) {
            first.complete(false);
            all.complete(true);
        }
    }

    boolean await() {
        boolean confirmed = first.await(timeout).orElse(false);
        if (confirmed) {
            all.await(GRACE);
        }
        return confirmed;
    }
}
