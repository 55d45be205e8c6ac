package dev.starling.internal.srp;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.srp.peers.KnownPeer;
import dev.starling.internal.srp.timing.SrpTiming;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/**
 * Compares caches with a few neighbours while a {@link RotationHold} holds packets, and releases those once the neighbours have nothing that
 * this peer lacks (§19). If a rotation arrives first, it withdraws this peer's messages in that group instead.
 */
final class RotationInquiry {
    private static final int NEIGHBOURS_MAX = 4;

    /** The longest inquiry, so that a neighbour cannot prolong it by pushing packets. */
    private static final long INQUIRY_MAX_NS = 60 * SECOND;

    private final SrpContext context;
    private final RotationHold hold;
    private final PingHandler pingHandler;
    private final CacheSynchronizer cacheSync;
    private final PublishHandler publishHandler;
    private final Publisher publisher;
    private final ReplicationTracker replication;
    /** The neighbours that have nothing new. The set is never iterated. */
    private final Set<Bytes> exhausted = new HashSet<>(0);

    private long startedNs = Env.NEVER;
    private long progressNs;
    /** {@link Env#NEVER} while there is no neighbour to ask. */
    private long nextRoundNs;

    RotationInquiry(
            SrpContext context,
            PingHandler pingHandler,
            CacheSynchronizer cacheSync,
            PublishHandler publishHandler,
            Publisher publisher,
            ReplicationTracker replication) {
        this.context = context;
        this.pingHandler = pingHandler;
        this.cacheSync = cacheSync;
        this.publishHandler = publishHandler;
        this.publisher = publisher;
        this.replication = replication;
        hold = context.rotations;
    }

    /** Handles a datagram, which may show that a neighbour is reachable again. */
    void heard() {
        hold.heard();
        if (nextRoundNs == Env.NEVER) {
            nextRoundNs = context.now();
        }
    }

    /** Handles a new packet that a comparison has found. */
    void gained() {
        progressNs = context.now();
    }

    /** Handles the proof that a neighbour has no packet that this peer lacks. */
    void hasNothingNew(KnownPeer peer) {
        if (startedNs != Env.NEVER && exhausted.add(peer.id)) {
            nextRoundNs = context.now();
        }
    }

    long deadlineNs() {
        if (hold.hasWithdrawals()) {
            return context.now();
        }
        return hold.needsInquiry() ? Math.max(context.now(), nextRoundNs) : Env.NEVER;
    }

    /** @param delivering whether received messages, one of which may be a rotation, wait to be decrypted */
    void tick(boolean delivering) {
        while (hold.hasWithdrawals()) {
            publishHandler.withdraw(hold.nextWithdrawal()).forEach(replication::withdrawn);
            publisher.release();
        }
        long now = context.now();
        if (!hold.needsInquiry() || now < nextRoundNs) {
            return;
        }
        List<KnownPeer> asked = context.peers.where(pingHandler::alive).stream()
                .sorted(Comparator.comparing(peer -> !peer.indexed))
                .limit(NEIGHBOURS_MAX)
                .toList();
        if (asked.isEmpty() || !context.ready()) {
            end();
            nextRoundNs = Env.NEVER;
            return;
        }
        // The time runs only once the network has responded.
        if (startedNs == Env.NEVER || !hold.hasHeardSince(startedNs)) {
            startedNs = now;
        }
        nextRoundNs = now + SrpTiming.INQUIRY_ROUND_NS;
        List<KnownPeer> open =
                asked.stream().filter(peer -> !exhausted.contains(peer.id)).toList();
        boolean done = open.isEmpty() || now - Math.max(startedNs, progressNs) >= SrpTiming.INQUIRY_QUIET_NS;
        if ((done && !delivering) || now - startedNs >= INQUIRY_MAX_NS) {
            end();
            hold.settle();
            publisher.release();
            // These neighbours have asked in vain for the held packets of an earlier run.
            asked.forEach(cacheSync::begin);
        } else {
            open.forEach(cacheSync::begin);
        }
    }

    private void end() {
        startedNs = Env.NEVER;
        exhausted.clear();
    }
}
