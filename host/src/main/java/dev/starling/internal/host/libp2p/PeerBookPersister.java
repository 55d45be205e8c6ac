package dev.starling.internal.host.libp2p;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.host.DefaultPending;
import dev.starling.internal.host.Uninterrupted;
import dev.starling.internal.host.WaitPoint;
import dev.starling.internal.host.spi.InternalStore;
import dev.starling.internal.libp2p.peerstore.DefaultPeerBook;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.LinkLoop;
import java.time.Duration;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Persists the peer store. It is read when the host starts, and written shortly after a change and when the host
 * closes. Runs on the host's event loop.
 */
final class PeerBookPersister {
    /**
     * The write delay grows with the store. A small store is cheap to write, and each of its peers matters after a
     * crash.
     */
    private static final long DELAY_PER_PEER_NS = 1_000_000_000L;

    private static final long DELAY_MAX_NS = 60_000_000_000L;
    private static final int BYTES_MAX = 8 << 20;

    private final DefaultPeerBook book;
    private final @Nullable InternalStore store;
    private final LinkLoop home;
    private final LinkLoop.Timer timer;
    private boolean changed;
    private long writes;

    PeerBookPersister(DefaultPeerBook book, @Nullable InternalStore store, LinkLoop home) {
        this.book = book;
        this.store = store;
        this.home = home;
        timer = home.timer(this::write);
    }

    /** Restores the snapshot of the previous run. */
    void restore(Bytes snapshot) {
        merge(snapshot);
        if (store != null) {
            store.onLatePeerBook((stored, merged) -> home.execute(() -> {
                merge(stored);
                changed();
                write();
                merged.run();
            }));
        }
    }

    private void merge(Bytes snapshot) {
        InternalStore from = store;
        if (from == null || snapshot.isEmpty()) {
            return;
        }
        try {
            book.restore(snapshot, home.nowNs(), home.epochMs());
        } catch (IllegalArgumentException e) {
            from.reportCorruptPeerBook(String.valueOf(e.getMessage()));
        }
    }

    /** Schedules a write because the peer store has changed. */
    void changed() {
        if (!changed && store != null) {
            changed = true;
            timer.at(home.nowNs() + Math.min(DELAY_MAX_NS, (book.size() + 1) * DELAY_PER_PEER_NS));
        }
    }

    /** Writes a snapshot if the peer store has changed. */
    void write() {
        InternalStore to = store;
        if (to != null && changed) {
            changed = false;
            timer.at(Env.NEVER);
            writes++;
            to.savePeerBook(book.snapshot(home.nowNs(), home.epochMs(), BYTES_MAX));
        }
    }

    /** Adds this object's counters to {@code all}. */
    void counters(Map<String, Long> all) {
        all.put("book.peers", (long) book.size());
        all.put("book.bytes", book.bytes());
        if (store != null) {
            all.put("book.writes", writes);
        }
    }

    /** Writes a snapshot on the event loop, and blocks the calling thread until that is done. */
    void writeAndWait(WaitPoint waitPoint) {
        Pending<Boolean> done = new DefaultPending<>(waitPoint);
        home.execute(() -> {
            changed();
            write();
            done.complete(true);
        });
        Uninterrupted.get(() -> done.await(Duration.ofSeconds(5)));
    }
}
