package dev.starling.transfer;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Pending;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Decides which receiver gets which piece from where. The sender uploads each piece only once if possible, and the
 * receivers pass it on to each other. This class is thread-safe.
 */
final class PieceScheduler {
    /**
     * The number of pieces that a receiver downloads from other receivers at once. The next constant limits its
     * uploads.
     */
    private static final int FETCHING_MAX = 4;

    private static final int UPLOADS_MAX = 4;
    /**
     * A receiver that has waited this long for other receivers gets a piece from the sender. This repeats as long as
     * its requests stay unanswered.
     */
    private static final Duration STARVATION_TIMEOUT = Duration.ofSeconds(2);

    /** The longest time that a complete receiver stays to upload pieces that only it has. */
    private static final Duration LINGER_MAX = Duration.ofSeconds(10);
    /**
     * While more receivers are expected, a complete one stays this long after the last has joined. Receivers that start
     * together are admitted one at a time.
     */
    private static final Duration JOIN_WAIT = Duration.ofSeconds(3);

    private final TransferRuntime runtime;
    private final int pieces;
    private final int receivers;
    private int completed;
    private long joinedNs;
    private final List<Receiver> members = new ArrayList<>();

    /** A receiver. The scheduler's monitor guards its fields. */
    static final class Receiver {
        final Optional<PeerId> peer;
        final List<Multiaddr> addresses;
        private final BitSet has = new BitSet();
        /** The pieces in flight from the sender. */
        private final BitSet fromSender = new BitSet();
        /** The pieces in flight from other receivers. */
        private final Map<Integer, Receiver> fetching = new HashMap<>();

        /**
         * The pieces that another receiver failed to deliver. The sender uploads them, because each further attempt
         * could take as long.
         */
        private final BitSet missed = new BitSet();

        private final Set<Receiver> unreachable = new HashSet<>();
        private int uploads;
        /** The time at which the receiver became complete. */
        private long completeNs = Env.NEVER;

        /** The time since which the receiver has waited for other receivers without progress. */
        private long starvedSinceNs = Env.NEVER;

        private @Nullable Pending<Boolean> waiting;

        Receiver(Optional<PeerId> peer, List<Multiaddr> addresses) {
            this.peer = peer;
            this.addresses = List.copyOf(addresses);
        }

        private boolean reaches(Receiver other) {
            return other != this && peer.isPresent() && other.peer.isPresent() && !unreachable.contains(other);
        }

        private boolean lacks(int piece) {
            return !has.get(piece) && !fromSender.get(piece) && !fetching.containsKey(piece);
        }
    }

    /** The next action for one receiver. */
    sealed interface Step {
        /** Upload a piece to the receiver. */
        record Upload(int piece) implements Step {}

        /** Direct the receiver to another receiver that has a piece. */
        record Fetch(int piece, Receiver from) implements Step {}

        /** The receiver has all pieces. */
        record Complete() implements Step {}

        /** The receiver has left. */
        record Gone() implements Step {}
    }

    /**
     * Creates a scheduler.
     *
     * @param receivers the number of expected receivers
     */
    PieceScheduler(TransferRuntime runtime, int pieces, int receivers) {
        this.receivers = receivers;
        this.runtime = runtime;
        this.pieces = pieces;
    }

    /** Adds a receiver, with the pieces that it has from an earlier attempt. */
    synchronized Receiver join(Optional<PeerId> peer, List<Multiaddr> addresses, BitSet has) {
        Receiver member = new Receiver(peer, addresses);
        member.has.or(has);
        members.add(member);
        joinedNs = runtime.nowNs();
        return member;
    }

    void leave(Receiver member) {
        synchronized (this) {
            members.remove(member);
            member.fetching.values().forEach(from -> from.uploads--);
            member.fetching.clear();
        }
        wake();
        Pending<Boolean> own;
        synchronized (this) {
            own = member.waiting;
            member.waiting = null;
        }
        if (own != null) {
            own.complete(true);
        }
    }

    /** Returns the number of pieces that a receiver has. */
    synchronized int has(Receiver member) {
        return member.has.cardinality();
    }

    /** Records that a receiver has got a piece from any source. */
    void onPiece(Receiver member, int piece) {
        synchronized (this) {
            if (piece < 0 || piece >= pieces) {
                return;
            }
            if (member.fetching.containsKey(piece)) {
                member.starvedSinceNs = Env.NEVER;
            }
            done(member, piece);
            member.has.set(piece);
        }
        wake();
    }

    /** Records that a receiver could not get a piece from another receiver. */
    void onFetchFailed(Receiver member, int piece, PeerId from) {
        synchronized (this) {
            if (!member.fetching.containsKey(piece)) {
                return;
            }
            done(member, piece);
            member.missed.set(piece);
            members.stream()
                    .filter(other -> other.peer.equals(Optional.of(from)))
                    .forEach(member.unreachable::add);
        }
        wake();
    }

    private void done(Receiver member, int piece) {
        member.fromSender.clear(piece);
        Receiver from = member.fetching.remove(piece);
        if (from != null) {
            from.uploads--;
        }
    }

    private void wake() {
        List<Pending<Boolean>> waiting = new ArrayList<>();
        synchronized (this) {
            for (Receiver member : members) {
                if (member.waiting != null) {
                    waiting.add(member.waiting);
                    member.waiting = null;
                }
            }
        }
        waiting.forEach(one -> one.complete(true));
    }

    /** Blocks until there is an action for a receiver. */
    Step next(Receiver member) {
        while (true) {
            Pending<Boolean> change;
            synchronized (this) {
                Step step = choose(member);
                if (step != null) {
                    return step;
                }
                change = runtime.pending();
                member.waiting = change;
            }
            change.await(STARVATION_TIMEOUT);
        }
    }

    private @Nullable Step choose(Receiver member) {
        if (!members.contains(member)) {
            return new Step.Gone();
        }
        if (member.has.cardinality() == pieces) {
            if (isNeeded(member)) {
                return null;
            }
            // No other receiver is directed to it from now on.
            members.remove(member);
            completed++;
            return new Step.Complete();
        }
        int missed = member.missed.nextSetBit(0);
        if (missed >= 0) {
            member.missed.clear(missed);
            return upload(member, missed);
        }
        if (member.fetching.size() < FETCHING_MAX) {
            Step step = fromOtherReceiver(member);
            if (step != null) {
                return step;
            }
        }
        // Network buffers hold several pieces. Without this limit, all of a small file would go to the first receiver.
        if (member.fromSender.cardinality() >= Math.max(1, pieces / receivers)) {
            return null;
        }
        BitSet spread = new BitSet();
        for (Receiver one : members) {
            if (one == member || member.reaches(one)) {
                spread.or(one.has);
                spread.or(one.fromSender);
            }
        }
        for (int piece = spread.nextClearBit(0); piece < pieces; piece = spread.nextClearBit(piece + 1)) {
            if (member.lacks(piece)) {
                return upload(member, piece);
            }
        }
        // A receiver with pieces in flight from the sender is not waiting for other receivers.
        if (!member.fromSender.isEmpty()) {
            return null;
        }
        long nowNs = runtime.nowNs();
        member.starvedSinceNs = Math.min(member.starvedSinceNs, nowNs);
        if (nowNs - member.starvedSinceNs >= STARVATION_TIMEOUT.toNanos()) {
            if (member.fetching.isEmpty()) {
                // No request has failed. The other receivers are busy or have nothing yet.
                member.starvedSinceNs = Env.NEVER;
            }
            for (int piece = member.has.nextClearBit(0); piece < pieces; piece = member.has.nextClearBit(piece + 1)) {
                if (member.lacks(piece)) {
                    return upload(member, piece);
                }
            }
        }
        return null;
    }

    /**
     * Returns whether a complete receiver should stay: it is uploading, or it has pieces that others need and no other
     * receiver has.
     */
    private boolean isNeeded(Receiver member) {
        long nowNs = runtime.nowNs();
        member.completeNs = Math.min(member.completeNs, nowNs);
        if (member.peer.isEmpty() || nowNs - member.completeNs >= LINGER_MAX.toNanos()) {
            return false;
        }
        if (member.uploads > 0) {
            return true;
        }
        BitSet elsewhere = new BitSet();
        boolean wanted = completed + members.size() < receivers && nowNs - joinedNs < JOIN_WAIT.toNanos();
        for (Receiver other : members) {
            if (other != member) {
                elsewhere.or(other.has);
                wanted |= other.reaches(member);
            }
        }
        return wanted && elsewhere.cardinality() < pieces;
    }

    private static Step upload(Receiver member, int piece) {
        member.fromSender.set(piece);
        return new Step.Upload(piece);
    }

    private @Nullable Step fromOtherReceiver(Receiver member) {
        for (Receiver other : members) {
            if (!member.reaches(other) || other.uploads >= UPLOADS_MAX) {
                continue;
            }
            BitSet more = (BitSet) other.has.clone();
            more.andNot(member.has);
            for (int piece = more.nextSetBit(0); piece >= 0; piece = more.nextSetBit(piece + 1)) {
                if (member.lacks(piece)) {
                    member.fetching.put(piece, other);
                    other.uploads++;
                    return new Step.Fetch(piece, other);
                }
            }
        }
        return null;
    }
}
