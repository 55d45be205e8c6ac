package dev.starling.transfer;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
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
 * Those who get the same at the same time, and who has which piece. The giver gives each piece once as long as that will do: whoever has it passes it on to
 * the others. Safe to use from any thread.
 */
final class Flock {
    /** How many pieces somebody fetches from others at once, and gives to them. */
    private static final int FETCHING_MAX = 4;

    private static final int GIVING_MAX = 4;
    /** Whoever has waited so long for others gets a piece from the giver; one after another, while those whom he has asked give none. */
    private static final Duration PATIENCE = Duration.ofSeconds(2);

    /** So long at most somebody who has everything stays for others, who would else get from the giver what he alone has. */
    private static final Duration STAYS = Duration.ofSeconds(10);
    /** While more are expected, he stays so long after the last has come: those who come together are let in one by one. */
    private static final Duration NEXT_COMES = Duration.ofSeconds(3);

    private final ProtocolHost host;
    private final int pieces;
    private final int receivers;
    private int completed;
    private long joinedNs;
    private final List<Member> members = new ArrayList<>();

    /** One who gets it. Guarded by the flock. */
    static final class Member {
        final Optional<PeerId> peer;
        final List<Multiaddr> addresses;
        private final BitSet has = new BitSet();
        /** On their way from the giver. */
        private final BitSet coming = new BitSet();
        /** On their way from others. */
        private final Map<Integer, Member> fetching = new HashMap<>();

        /** Asked of others in vain: each further one who is tried may take as long. */
        private final BitSet missed = new BitSet();

        private final Set<Member> unreachable = new HashSet<>();
        private int giving;
        /** Since when it has everything. */
        private long completeNs = Env.NEVER;

        /** Since when it waits for others, and has got nothing of them. */
        private long hungryNs = Env.NEVER;

        private @Nullable Pending<Boolean> waiting;

        Member(Optional<PeerId> peer, List<Multiaddr> addresses) {
            this.peer = peer;
            this.addresses = List.copyOf(addresses);
        }

        private boolean reaches(Member other) {
            return other != this && peer.isPresent() && other.peer.isPresent() && !unreachable.contains(other);
        }

        private boolean lacks(int piece) {
            return !has.get(piece) && !coming.get(piece) && !fetching.containsKey(piece);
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

    /** @param receivers how many are expected */
    Flock(ProtocolHost host, int pieces, int receivers) {
        this.receivers = receivers;
        this.host = host;
        this.pieces = pieces;
    }

    /** Somebody comes, with what he has from an earlier attempt. */
    synchronized Member join(Optional<PeerId> peer, List<Multiaddr> addresses, BitSet has) {
        Member member = new Member(peer, addresses);
        member.has.or(has);
        members.add(member);
        joinedNs = host.home().nowNs();
        return member;
    }

    void leave(Member member) {
        synchronized (this) {
            members.remove(member);
            member.fetching.values().forEach(from -> from.giving--);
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
            if (member.fetching.containsKey(piece)) {
                member.hungryNs = Env.NEVER;
            }
            done(member, piece);
            member.has.set(piece);
        }
        wake();
    }

    /** A member could not get a piece from somebody else. */
    void missed(Member member, int piece, PeerId from) {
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

    private void done(Member member, int piece) {
        member.coming.clear(piece);
        Member from = member.fetching.remove(piece);
        if (from != null) {
            from.giving--;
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
        while (true) {
            Pending<Boolean> change;
            synchronized (this) {
                Step step = choose(member);
                if (step != null) {
                    return step;
                }
                change = host.pending();
                member.waiting = change;
            }
            change.await(PATIENCE);
        }
    }

    private @Nullable Step choose(Member member) {
        if (!members.contains(member)) {
            return new Step.Gone();
        }
        if (member.has.cardinality() == pieces) {
            if (isNeeded(member)) {
                return null;
            }
            // Nobody is sent to him from now on.
            members.remove(member);
            completed++;
            return new Step.Complete();
        }
        int missed = member.missed.nextSetBit(0);
        if (missed >= 0) {
            member.missed.clear(missed);
            return give(member, missed);
        }
        if (member.fetching.size() < FETCHING_MAX) {
            Step step = elsewhere(member);
            if (step != null) {
                return step;
            }
        }
        // Buffers on the way take several pieces: the first would have all of a small file coming, and the others
        // nothing.
        if (member.coming.cardinality() >= Math.max(1, pieces / receivers)) {
            return null;
        }
        BitSet spread = new BitSet();
        for (Member one : members) {
            if (one == member || member.reaches(one)) {
                spread.or(one.has);
                spread.or(one.coming);
            }
        }
        for (int piece = spread.nextClearBit(0); piece < pieces; piece = spread.nextClearBit(piece + 1)) {
            if (member.lacks(piece)) {
                return give(member, piece);
            }
        }
        // While his own pieces are on their way, it is not others that he waits for.
        if (!member.coming.isEmpty()) {
            return null;
        }
        long nowNs = host.home().nowNs();
        member.hungryNs = Math.min(member.hungryNs, nowNs);
        if (nowNs - member.hungryNs >= PATIENCE.toNanos()) {
            if (member.fetching.isEmpty()) {
                // Nobody has failed him: they are busy, or have nothing yet.
                member.hungryNs = Env.NEVER;
            }
            for (int piece = member.has.nextClearBit(0); piece < pieces; piece = member.has.nextClearBit(piece + 1)) {
                if (member.lacks(piece)) {
                    return give(member, piece);
                }
            }
        }
        return null;
    }

    /** Whether somebody who has everything is giving, or has what others will want and nobody else has. */
    private boolean isNeeded(Member member) {
        long nowNs = host.home().nowNs();
        member.completeNs = Math.min(member.completeNs, nowNs);
        if (member.peer.isEmpty() || nowNs - member.completeNs >= STAYS.toNanos()) {
            return false;
        }
        if (member.giving > 0) {
            return true;
        }
        BitSet elsewhere = new BitSet();
        boolean wanted = completed + members.size() < receivers && nowNs - joinedNs < NEXT_COMES.toNanos();
        for (Member other : members) {
            if (other != member) {
                elsewhere.or(other.has);
                wanted |= other.reaches(member);
            }
        }
        return wanted && elsewhere.cardinality() < pieces;
    }

    private static Step give(Member member, int piece) {
        member.coming.set(piece);
        return new Step.Give(piece);
    }

    private @Nullable Step elsewhere(Member member) {
        for (Member other : members) {
            if (!member.reaches(other) || other.giving >= GIVING_MAX) {
                continue;
            }
            BitSet more = (BitSet) other.has.clone();
            more.andNot(member.has);
            for (int piece = more.nextSetBit(0); piece >= 0; piece = more.nextSetBit(piece + 1)) {
                if (member.lacks(piece)) {
                    member.fetching.put(piece, other);
                    other.giving++;
                    return new Step.Fetch(piece, other);
                }
            }
        }
        return null;
    }
}
