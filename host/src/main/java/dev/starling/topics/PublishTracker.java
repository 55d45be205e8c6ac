package dev.starling.topics;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Pending;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Tracks a published message until each neighbour has accepted it or has disconnected. Stalled neighbours are awaited
 * only while no neighbour has accepted the message. This class is thread-safe.
 */
final class PublishTracker {
    private final Sent intended;
    private final Pending<Sent> result;
    private final Set<PeerId> open = new HashSet<>();
    private final Set<PeerId> stalled = new HashSet<>();
    private final Set<PeerId> taken = new HashSet<>();

    private PublishTracker(Sent intended, Pending<Sent> result) {
        this.intended = intended;
        this.result = result;
    }

    /** Tracks the message that has just been queued on these streams. */
    static void track(Sent intended, List<OutboundStream> streams, Pending<Sent> result) {
        PublishTracker tracker = new PublishTracker(intended, result);
        streams.forEach(stream -> tracker.open.add(stream.connection.remote()));
        tracker.completeIfDone();
        streams.forEach(stream -> stream.track(tracker));
    }

    Bytes id() {
        return intended.id();
    }

    void stalled(PeerId peer) {
        synchronized (this) {
            stalled.add(peer);
        }
        completeIfDone();
    }

    void ended(PeerId peer, boolean hasTaken) {
        synchronized (this) {
            open.remove(peer);
            if (hasTaken) {
                taken.add(peer);
            }
        }
        completeIfDone();
    }

    private void completeIfDone() {
        List<PeerId> to;
        synchronized (this) {
            if (!open.isEmpty() && (taken.isEmpty() || !stalled.containsAll(open))) {
                return;
            }
            to = intended.to().stream().filter(taken::contains).toList();
        }
        result.complete(new Sent(intended.id(), to));
    }
}
