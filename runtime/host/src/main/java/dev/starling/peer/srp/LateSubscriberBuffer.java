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
 * Buffers the messages of one group that no handler has received, for subscriptions that are created slightly late.
 * Joining delivers cached messages immediately, before the application has had time to subscribe. Key rotations are
 * buffered too, because a member that misses one is excluded permanently. This class is thread-safe.
 */
final class LateSubscriberBuffer {
    private static final Duration GRACE_PERIOD = Duration.ofSeconds(1);
    private static final int ROTATIONS_MAX = 16;

    private final Pending<Boolean> closed;
    /** The messages of the first second. The cache size and the inbound rate limit bound their number. */
    private final Map<Bytes, Message> initialMessages = new LinkedHashMap<>(0);

    private final SequencedMap<Bytes, Message> rotations = new LinkedHashMap<>(0);
    private boolean joining = true;

    /** Starts buffering, at the moment when the group is joined. */
    LateSubscriberBuffer(WorldDriver driver, String name) {
        closed = new Pending<>(driver.waitPoint());
        driver.spawn(name, () -> {
            closed.await(GRACE_PERIOD);
            endGracePeriod();
        });
    }

    private synchronized void endGracePeriod() {
        joining = false;
        initialMessages.clear();
    }

    synchronized void add(Message message) {
        if (joining) {
            initialMessages.put(message.packetId(), message);
        }
    }

    /** Buffers a key rotation that is addressed to this peer, without a time limit. */
    synchronized void addRotation(Message rotation) {
        rotations.put(rotation.packetId(), rotation);
        if (rotations.size() > ROTATIONS_MAX) {
            rotations.pollFirstEntry();
        }
    }

    /** Removes a message that a handler is about to receive. */
    synchronized void remove(Message message) {
        initialMessages.remove(message.packetId());
        rotations.remove(message.packetId());
    }

    synchronized List<Message> buffered() {
        List<Message> all = new ArrayList<>(initialMessages.values());
        all.addAll(rotations.values());
        return all;
    }

    void close() {
        closed.complete(true);
    }
}
