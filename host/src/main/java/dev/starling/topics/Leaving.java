package dev.starling.topics;

import dev.starling.encoding.PeerId;
import dev.starling.peer.Pending;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Tracks a published message until each neighbour has accepted it or has disconnected. Stalled neighbours are awaited
 * only while no neighbour has accepted the message. This class is thread-safe.
 */
final class Leaving {
    private final Sent meant;
    private final Pending<Sent> result;
    private final Set<PeerId> open = new HashSet<>();
    private final Set<PeerId> stalled = new HashSet<>();
    private final Set<PeerId> taken = new HashSet<>();

    private Leaving(Sent meant, Pending<Sent> result) {
        this.meant = meant;
        this.result = result;
    }

    /** Tracks the message that has just been queued on these streams. */
    static void follow(Sent meant, List<Speaking> streams, Pending<Sent> result) {
        Leaving leaving = new Leaving(meant, result);
        streams.forEach(stream -> leaving.open.add(stream.connection.remote()));
        leaving.look();
        streams.forEach(stream -> stream.follow(leaving));
    }

    void stalled(PeerId peer) {
        synchronized (this) {
            stalled.add(peer);
        }
        look();
    }

    void ended(PeerId peer, boolean hasTaken) {
        synchronized (this) {
            open.remove(peer);
            if (hasTaken) {
                taken.add(peer);
            }
        }
        look();
    }

    private void look() {
        List<PeerId> to;
        synchronized (this) {
            if (!open.isEmpty() && (taken.isEmpty() || !stalled.containsAll(open))) {
                return;
            }
            to = meant.to().stream().filter(taken::contains).toList();
        }
        result.complete(new Sent(meant.id(), to));
    }
}
