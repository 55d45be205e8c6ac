package dev.starling.srp.peers;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Who passes new packets to whom among Starling peers (docs/protocol/srp.md §9). Where senders draw three receivers, one peer in
 * seventeen is drawn by nobody. Here each receiver chooses its senders, its <em>feeders</em>: as many datagrams, and everybody gets
 * three of them.
 *
 * <p>Feeders are a uniform sample of the neighbours, whatever the order in which these came: were they the first ones, packets would flow from
 * old peers to new ones and never back. Indexed peers feed only those who have too few others. One packet a second is watched: a feeder
 * that does not bring it is asked whether it is there, and replaced when it fails again. Where feeders vanish, all three may be gone
 * before the next packet, and nothing would be watched: so for a while after one has, the others are asked whenever they are silent.
 */
public final class Feeds {
    private static final long MS = 1_000_000L;
    private static final long ASK_AGAIN_NS = 500 * MS;
    private static final int ASKS_MAX = 3;
    private static final long WATCH_NS = 900 * MS;
    private static final int STRIKES_MAX = 2;
    /** One that did not answer may not have been ready; one that answers and brings nothing is of no use for longer. */
    private static final long SILENT_NS = 4000 * MS;

    private static final long USELESS_NS = 60_000 * MS;

    private static final long UNSTEADY_NS = 10_000 * MS;
    private static final long GUEST_NS = 600_000 * MS;
    private static final int FED_MAX = 64;
    private static final int FED_BY_INDEXED_MAX = 2048;

    /** What feeds need of their peer. */
    public interface Surroundings {
        long now();

        RandomGenerator random();

        /** Whether the peer is connected and answers. */
        boolean alive(KnownPeer peer);

        /** Tells a peer that it is a feeder of ours, or no longer. */
        void ask(KnownPeer peer, boolean feeder);

        /** A packet has been watched: so many feeders have not brought it. */
        void watched(int missing);

        /** This one feeds us in place of one that has vanished, and may have what we missed meanwhile. */
        void steppedIn(KnownPeer peer);
    }

    private static final class Feeder {
        final KnownPeer peer;
        boolean agreed;
        boolean everAgreed;
        int asks;
        long againNs;
        /** Whether the packet that is watched is expected from it, and has not come. */
        boolean owes;

        int strikes;

        Feeder(KnownPeer peer) {
            this.peer = peer;
        }
    }

    private final PeerTable peers;
    private final Surroundings around;
    private final int wanted;
    private final boolean indexed;
    private final List<Feeder> feeders = new ArrayList<>(0);
    private final SequencedSet<KnownPeer> fed = new LinkedHashSet<>(0);
    /** One more, who has brought a packet before the feeders: it may be the only way from another part of the network. */
    private @Nullable KnownPeer guest;

    private long guestUntilNs;
    private long unsteadyUntilNs = Long.MIN_VALUE;
    private @Nullable Bytes watched;
    private long watchedUntilNs = Env.NEVER;
    private long nextNs = Env.NEVER;

    /**
     * @param wanted how many feeders; with 0 this peer feeds nobody, and takes packets from whoever draws it
     * @param indexed whether this peer is: then as many indexed peers feed it besides
     */
    public Feeds(PeerTable peers, Surroundings around, int wanted, boolean indexed) {
        this.peers = peers;
        this.around = around;
        this.wanted = wanted;
        this.indexed = indexed;
    }

    /** Whether this peer chooses feeders. */
    public boolean chooses() {
        return wanted > 0;
    }

    /** Those who have chosen this peer. */
    public Iterable<KnownPeer> fed() {
        return fed;
    }

    /** A peer says whether we are one of its feeders; returns whether we are. */
    public boolean feed(KnownPeer peer, boolean on) {
        if (!on) {
            fed.remove(peer);
        } else if (chooses() && fed.size() < (indexed ? FED_BY_INDEXED_MAX : FED_MAX)) {
            fed.add(peer);
        }
        return fed.contains(peer);
    }

    public boolean isFeeder(KnownPeer peer) {
        return peer == guest || find(peer) != null;
    }

    private @Nullable Feeder find(@Nullable KnownPeer peer) {
        for (Feeder feeder : feeders) {
            if (feeder.peer == peer) {
                return feeder;
            }
        }
        return null;
    }

    /** A peer says that it feeds us. */
    public void agreed(KnownPeer peer) {
        Feeder feeder = find(peer);
        if (feeder != null && !feeder.agreed) {
            if (!feeder.everAgreed && around.now() < unsteadyUntilNs) {
                around.steppedIn(peer);
            }
            feeder.agreed = true;
            feeder.everAgreed = true;
            choose();
        }
    }

    /** Whether so many feeders bring each packet that their silence tells when something is wrong. */
    public boolean areEnough() {
        int independent = 0;
        for (Feeder feeder : feeders) {
            independent += feeder.agreed && !fed.contains(feeder.peer) ? 1 : 0;
        }
        return independent >= 2;
    }

    /** A new neighbour takes the place of a feeder with the chance that it would have had from the start, where each network has the same. */
    public void connected(KnownPeer peer) {
        if (chooses() && !peer.indexed && fits(peer) && count(false) >= wanted) {
            int crowd = peer.network == null ? 1 : peer.network.peers;
            if (around.random().nextInt(Math.max(1, peers.networksOfNeighbours()) * crowd) < wanted) {
                add(peer);
            }
        }
        choose();
    }

    public void disconnected(KnownPeer peer) {
        guest = guest == peer ? null : guest;
        fed.remove(peer);
        if (feeders.remove(find(peer))) {
            nextNs = around.now();
        }
    }

    private boolean fits(KnownPeer peer) {
        return peer.choosesFeeders && around.alive(peer) && peer.shunnedUntilNs <= around.now() && !isFeeder(peer);
    }

    private int count(boolean ofIndexed) {
        int count = 0;
        for (Feeder feeder : feeders) {
            count += feeder.peer.indexed == ofIndexed ? 1 : 0;
        }
        return count;
    }

    /** Looks for the feeders that are missing, and lets go those that are not needed since others have agreed. */
    public void choose() {
        if (!chooses()) {
            return;
        }
        if (around.now() >= guestUntilNs) {
            endVisit();
        }
        if (around.now() < unsteadyUntilNs) {
            askSilent(feeder -> true);
        }
        List<KnownPeer> more;
        while (count(false) < wanted
                && !(more = peers.draw(1, around.random(), peer -> !peer.indexed && fits(peer))).isEmpty()) {
            add(more.getFirst());
        }
        int ofIndexed = (indexed ? wanted : wanted - count(false)) - count(true);
        if (ofIndexed > 0) {
            peers.drawIndexed(ofIndexed, around.random(), this::fits).forEach(this::add);
        }
        List<Feeder> agreed = new ArrayList<>(feeders);
        agreed.removeIf(feeder -> !feeder.agreed || (indexed && feeder.peer.indexed));
        while (agreed.size() > wanted) {
            // Never the latest, for which room is made.
            Feeder spare = agreed.stream()
                    .filter(feeder -> feeder.peer.indexed)
                    .findFirst()
                    .orElseGet(() -> agreed.get(around.random().nextInt(agreed.size() - 1)));
            agreed.remove(spare);
            dismiss(spare, 0);
        }
    }

    private void add(KnownPeer peer) {
        Feeder feeder = new Feeder(peer);
        feeders.add(feeder);
        ask(feeder);
    }

    private void ask(Feeder feeder) {
        feeder.asks++;
        feeder.againNs = around.now() + Math.max(ASK_AGAIN_NS, feeder.peer.roundTripNs);
        nextNs = Math.min(nextNs, feeder.againNs);
        around.ask(feeder.peer, true);
    }

    private void askSilent(Predicate<Feeder> wanted) {
        for (Feeder feeder : feeders) {
            if (feeder.agreed && wanted.test(feeder) && !feeder.peer.heardSince(around.now() - 2 * WATCH_NS)) {
                askAnew(feeder);
            }
        }
    }

    private void askAnew(Feeder feeder) {
        feeder.agreed = false;
        feeder.asks = 0;
        ask(feeder);
    }

    private void dismiss(Feeder feeder, long forNs) {
        feeders.remove(feeder);
        feeder.peer.shunnedUntilNs = around.now() + forNs;
        around.ask(feeder.peer, false);
    }

    /** A peer has mended a miss of our feeders. It gets a place of its own, not one of theirs: anybody can bring junk first. */
    public void helped(KnownPeer peer) {
        if (chooses() && !peer.indexed && fits(peer) && around.now() - peer.directNs >= SILENT_NS) {
            endVisit();
            guest = peer;
            guestUntilNs = around.now() + GUEST_NS;
            around.ask(peer, true);
        }
    }

    private void endVisit() {
        KnownPeer leaving = guest;
        guest = null;
        if (leaving != null) {
            around.ask(leaving, false);
        }
    }

    /** A packet that is spreading has come for the first time. */
    public void fresh(Bytes packetId, @Nullable KnownPeer from) {
        if (watched == null && !feeders.isEmpty()) {
            watched = packetId;
            watchedUntilNs = around.now() + WATCH_NS;
            for (Feeder feeder : feeders) {
                // One that we feed may get it from us, and does not send it back.
                feeder.owes = feeder.agreed && !fed.contains(feeder.peer);
            }
        }
        again(packetId, from);
    }

    /** A packet has come once more. */
    public void again(Bytes packetId, @Nullable KnownPeer from) {
        Feeder feeder = Objects.equals(packetId, watched) ? find(from) : null;
        if (feeder != null) {
            feeder.owes = false;
            feeder.strikes = 0;
        }
    }

    public long deadlineNs() {
        return Math.min(nextNs, watchedUntilNs);
    }

    public void tick() {
        long now = around.now();
        if (now >= watchedUntilNs) {
            judge();
        }
        if (now < nextNs) {
            return;
        }
        nextNs = Env.NEVER;
        for (Feeder feeder : List.copyOf(feeders)) {
            if (feeder.agreed) {
                continue;
            }
            if (now < feeder.againNs) {
                nextNs = Math.min(nextNs, feeder.againNs);
            } else if (feeder.asks < ASKS_MAX) {
                ask(feeder);
            } else {
                // One that has never agreed may refuse, and be drawn again and again.
                if (feeder.everAgreed) {
                    unsteadyUntilNs = now + UNSTEADY_NS;
                }
                dismiss(feeder, SILENT_NS);
            }
        }
        choose();
    }

    private void judge() {
        watched = null;
        watchedUntilNs = Env.NEVER;
        int missing = 0;
        for (Feeder feeder : List.copyOf(feeders)) {
            if (!feeder.owes) {
                continue;
            }
            feeder.owes = false;
            missing++;
            if (++feeder.strikes >= STRIKES_MAX && peers.anyDirect(this::fits)) {
                dismiss(feeder, USELESS_NS);
            } else {
                askAnew(feeder);
            }
        }
        if (missing > 0 || !areEnough()) {
            // Those that we feed ourselves owe nothing, and may be gone as well.
            askSilent(feeder -> fed.contains(feeder.peer));
            choose();
        }
        around.watched(missing);
    }
}
