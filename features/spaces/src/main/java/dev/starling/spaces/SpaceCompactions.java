package dev.starling.spaces;

import dev.starling.core.Env;
import dev.starling.encoding.PeerId;
import dev.starling.internal.spaces.content.Compaction;
import dev.starling.internal.spaces.content.Compactor;
import dev.starling.internal.spaces.feeds.Compactions;
import dev.starling.internal.spaces.sync.Replica;
import dev.starling.peer.PeerException;
import java.util.List;
import java.util.Optional;

/** Runs a space's compactions, which build documents without its lock. The methods take that lock themselves. */
final class SpaceCompactions {
    private static final int ATTEMPTS_MAX = 10;

    private final SpaceDriver driver;
    private final Replica replica;
    private final Compactor compactor;
    private boolean reportedBlock;
    private long reportedResets;

    SpaceCompactions(SpaceDriver driver) {
        this.driver = driver;
        replica = driver.replica;
        compactor = new Compactor(replica, driver.own, driver.contents);
    }

    /** Starts an attempt on a thread of its own if one is due, and returns the time of the next call. */
    long step(long nowNs) {
        driver.read(() -> driver.isRead() ? compactor.start(nowNs) : Optional.<Compaction>empty())
                .ifPresent(attempt -> driver.host().spawn("space compaction", () -> runAutomatic(attempt)));
        return driver.read(() -> {
            if (reportedResets < replica.feeds().resets()) {
                reportedResets = replica.feeds().resets();
                driver.report("has undone a compaction by a device that had lost its rights, so some content is missing"
                        + " until another member connects; an administrator can also restore that device's changes");
            }
            return driver.isRead() ? compactor.deadlineNs(nowNs) : Env.NEVER;
        });
    }

    private void runAutomatic(Compaction attempt) {
        try {
            try {
                build(attempt);
            } finally {
                finish(attempt);
            }
        } catch (PeerException closed) {
            // The next run starts again.
        }
    }

    private void finish(Compaction attempt) {
        driver.request(() -> {
            compactor.finish(attempt);
            if (attempt.isBlockedByWithdrawal() && !reportedBlock) {
                reportedBlock = true;
                driver.report("cannot compact all of its history, because some edits build on withdrawn changes;"
                        + " restore those, or discard them");
            }
            return true;
        });
    }

    private void build(Compaction attempt) {
        for (Optional<Runnable> work = driver.request(attempt::next);
                work.isPresent();
                work = driver.request(attempt::next)) {
            work.get().run();
        }
    }

    /** Compacts all documents on the caller's thread, and starts again if a removal or another compaction intervenes. */
    Receipt runNow(boolean discarding, Runnable checkRights) {
        for (int i = 0; i < ATTEMPTS_MAX; i++) {
            Compaction attempt = driver.request(() -> {
                driver.requireRead();
                checkRights.run();
                return compactor.whole(discarding);
            });
            build(attempt);
            Optional<Receipt> receipt = driver.request(() -> {
                if (!attempt.isReady()) {
                    return Optional.empty();
                }
                attempt.publish();
                return Optional.of(driver.receipt(/* withFiles= */ false));
            });
            if (receipt.isPresent()) {
                return receipt.get();
            }
        }
        throw new IllegalStateException(
                "the space cannot be compacted now, because its members keep changing or this device lacks a key; try again later");
    }

    /** The caller holds the lock. */
    void onNeighbourFull() {
        compactor.onNeighbourFull();
    }

    /** Returns the devices that have yet to agree to a compaction. */
    List<PeerId> awaited() {
        return driver.read(() -> {
            Compactions compactions = replica.feeds().compactions();
            return compactions.pending().stream()
                    .flatMap(entry -> compactions.awaited(entry).stream())
                    .map(seat -> SpaceDriver.peerOf(replica.log().get(seat).device()))
                    .distinct()
                    .sorted()
                    .toList();
        });
    }
}
