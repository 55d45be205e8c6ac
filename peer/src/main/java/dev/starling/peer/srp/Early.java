package dev.starling.peer.srp;

import dev.starling.core.Bytes;
import dev.starling.peer.Message;
import dev.starling.peer.Pending;
import dev.starling.peer.host.WorldDriver;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * Messages of one group that a subscription gets although they came before it. Joining delivers what is cached at once, while the
 * application's thread is still on its way to subscribe; and who misses a rotation stays behind for good. Any thread.
 */
final class Early {
    private static final Duration KEPT = Duration.ofSeconds(1);
    private static final int OWNERS_MAX = 8;

    private final WorldDriver driver;
    private final String name;
    private final Pending<Boolean> closed;
    /** Bounded by the cache and the rate at which packets are taken in. */
    private final List<Message> first = new ArrayList<>(0);
    /** The latest of each author. */
    private final SequencedMap<Bytes, Message> rotations = new LinkedHashMap<>(0);

    private boolean keeping = true;

    Early(WorldDriver driver, String name) {
        this.driver = driver;
        this.name = name;
        closed = new Pending<>(driver.waitPoint());
    }

    /** Kept while nobody has subscribed yet, until a moment after the first. */
    synchronized void came(Message message) {
        if (!keeping) {
            return;
        }
        first.add(message);
        if (first.size() == 1) {
            driver.spawn(name, () -> {
                closed.await(KEPT);
                forget();
            });
        }
    }

    synchronized void rotated(Message rotation) {
        rotations.putLast(rotation.signer(), rotation);
        if (rotations.size() > OWNERS_MAX) {
            rotations.pollFirstEntry();
        }
    }

    /** For a subscription that is made now. */
    synchronized List<Message> subscribed() {
        keeping = false;
        List<Message> all = new ArrayList<>(first);
        all.addAll(rotations.values());
        return all;
    }

    void close() {
        forget();
        closed.complete(true);
    }

    private synchronized void forget() {
        keeping = false;
        first.clear();
    }
}
