package dev.starling.peer.srp;

import dev.starling.core.Bytes;
import dev.starling.peer.Message;
import dev.starling.peer.Pending;
import dev.starling.peer.host.WorldDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SequencedMap;

/**
 * Messages of one group that no handler has had, for subscriptions that come a little late. Joining delivers what is cached at once, while the
 * application's thread is still on its way to subscribe; and who misses a rotation stays behind for good. Any thread.
 */
final class Early {
    private static final Duration JOINING = Duration.ofSeconds(1);
    private static final int ROTATIONS_MAX = 16;

    private final Pending<Boolean> closed;
    /** Bounded by the cache and the rate at which packets are taken in. */
    private final Map<Bytes, Message> first = new LinkedHashMap<>(0);

    private final SequencedMap<Bytes, Message> rotations = new LinkedHashMap<>(0);
    private boolean joining = true;

    /** The group is joined now. */
    Early(WorldDriver driver, String name) {
        closed = new Pending<>(driver.waitPoint());
        driver.spawn(name, () -> {
            closed.await(JOINING);
            joined();
        });
    }

    private synchronized void joined() {
        joining = false;
        first.clear();
    }

    synchronized void came(Message message) {
        if (joining) {
            first.put(message.packetId(), message);
        }
    }

    /** One that has keys for this peer; it waits however long. */
    synchronized void rotated(Message rotation) {
        rotations.put(rotation.packetId(), rotation);
        if (rotations.size() > ROTATIONS_MAX) {
            rotations.pollFirstEntry();
        }
    }

    /** A handler is about to get it. */
    synchronized void taken(Message message) {
        first.remove(message.packetId());
        rotations.remove(message.packetId());
    }

    synchronized List<Message> waiting() {
        List<Message> all = new ArrayList<>(first.values());
        all.addAll(rotations.values());
        return all;
    }

    void close() {
        closed.complete(true);
    }
}
