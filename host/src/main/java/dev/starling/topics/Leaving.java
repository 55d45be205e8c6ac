package dev.starling.topics;

import dev.starling.encoding.PeerId;
import dev.starling.peer.Pending;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * An own message on its way to the neighbours. It has left when each has taken it or is gone; those who have stalled are waited for only
 * as long as nobody has taken it. From any thread.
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

    /** Follows what was just given to these streams. */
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
