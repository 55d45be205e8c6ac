package dev.starling.transfer;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Those who get the same at the same time, and who has which piece. The giver gives each piece once as long as that will do: whoever has it passes it on to
 * the others. Safe to use from any thread.
 */
final class Flock {
    /** How many pieces somebody fetches from others at once, and gives to them. */
    private static final int FETCHING_MAX = 4;

    private static final int GIVING_MAX = 4;
    /** Whoever has waited so long for others gets it from the giver. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    private final ProtocolHost host;
    private final int pieces;
    private final List<Member> members = new ArrayList<>();

    /** One who gets it. Guarded by the flock. */
    static final class Member {
        final Optional<PeerId> peer;
        final List<Multiaddr> addresses;
        private final BitSet has = new BitSet();
        /** On their way from the giver. */
        private final BitSet coming = new BitSet();
        /** On their way from others. */
        private final BitSet fetching = new BitSet();

        private final Set<Member> unreachable = new HashSet<>();
        private int giving;
        private @Nullable Pending<Boolean> waiting;

        Member(Optional<PeerId> peer, List<Multiaddr> addresses) {
            this.peer = peer;
            this.addresses = List.copyOf(addresses);
        }

        private boolean lacks(int piece) {
            return !has.get(piece) && !coming.get(piece) && !fetching.get(piece);
        }
    }

    /** What is to be done next for one member. */
    sealed interface Step {
        /** Give it a piece. */
        record Give(int piece) implements Step {}

        /** Tell it who has a piece. */
        record Fetch(int piece, Member from) implements Step {}

        /** It has everything. */
        record Complete() implements Step {}

        /** It has left. */
        record Gone() implements Step {}
    }

    Flock(ProtocolHost host, int pieces) {
        this.host = host;
        this.pieces = pieces;
    }

    /** Somebody comes, with what he has from an earlier attempt. */
    synchronized Member join(Optional<PeerId> peer, List<Multiaddr> addresses, BitSet has) {
        Member member = new Member(peer, addresses);
        member.has.or(has);
        members.add(member);
        return member;
    }

    void leave(Member member) {
        synchronized (this) {
            members.remove(member);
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

    synchronized int members() {
        return members.size();
    }

    /** How many pieces a member has. */
    synchronized int has(Member member) {
        return member.has.cardinality();
    }

    /** A member has got a piece, wherever from. */
    void got(Member member, int piece) {
        synchronized (this) {
            if (piece < 0 || piece >= pieces) {
                return;
            }
            done(member, piece);
            member.has.set(piece);
        }
        wake();
    }

    /** A member could not get a piece from somebody else. */
    void missed(Member member, int piece, PeerId from) {
        synchronized (this) {
            done(member, piece);
            members.stream()
                    .filter(other -> other.peer.equals(Optional.of(from)))
                    .forEach(member.unreachable::add);
        }
        wake();
    }

    private void done(Member member, int piece) {
        member.coming.clear(piece);
        if (member.fetching.get(piece)) {
            member.fetching.clear(piece);
            // Whoever it was has a hand free; a count that is once too high or low is of no harm.
            members.stream()
                    .filter(other -> other.giving > 0 && other.has.get(piece))
                    .findFirst()
                    .ifPresent(other -> other.giving--);
        }
    }

    private void wake() {
        List<Pending<Boolean>> waiting = new ArrayList<>();
        synchronized (this) {
            for (Member member : members) {
                if (member.waiting != null) {
                    waiting.add(member.waiting);
                    member.waiting = null;
                }
            }
        }
        waiting.forEach(one -> one.complete(true));
    }

    /** Waits until there is something to do for a member. */
    Step next(Member member) {
        boolean patient = true;
        while (true) {
            Pending<Boolean> change;
            synchronized (this) {
                Step step = choose(member, patient);
                if (step != null) {
                    return step;
                }
                change = host.pending();
                member.waiting = change;
            }
            patient = change.await(PATIENCE).isPresent();
        }
    }

    private @Nullable Step choose(Member member, boolean patient) {
        if (!members.contains(member)) {
            return new Step.Gone();
        }
        if (member.has.cardinality() == pieces) {
            return new Step.Complete();
        }
        if (member.fetching.cardinality() < FETCHING_MAX) {
            Step step = elsewhere(member);
            if (step != null) {
                return step;
            }
        }
        BitSet spread = new BitSet();
        for (Member one : members) {
            spread.or(one.has);
            spread.or(one.coming);
        }
        for (int piece = spread.nextClearBit(0); piece < pieces; piece = spread.nextClearBit(piece + 1)) {
            if (member.lacks(piece)) {
                return give(member, piece);
            }
        }
        if (!patient) {
            for (int piece = member.has.nextClearBit(0); piece < pieces; piece = member.has.nextClearBit(piece + 1)) {
                if (member.lacks(piece)) {
                    return give(member, piece);
                }
            }
        }
        return null;
    }

    private static Step give(Member member, int piece) {
        member.coming.set(piece);
        return new Step.Give(piece);
    }

    private @Nullable Step elsewhere(Member member) {
        for (Member other : members) {
            if (other == member
                    || other.peer.isEmpty()
                    || member.peer.isEmpty()
                    || other.giving >= GIVING_MAX
                    || member.unreachable.contains(other)) {
                continue;
            }
            for (int piece = other.has.nextSetBit(0); piece >= 0; piece = other.has.nextSetBit(piece + 1)) {
                if (member.lacks(piece)) {
                    member.fetching.set(piece);
                    other.giving++;
                    return new Step.Fetch(piece, other);
                }
            }
        }
        return null;
    }
}
