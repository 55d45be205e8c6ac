package dev.starling.internal.srp.peers;

import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.srp.timing.SrpTiming;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Selects the peers that forward new packets to this peer, and tracks the peers that have selected it
 * (docs/protocol/srp.md §9). If senders draw three random receivers, one peer in seventeen is not drawn at all. Among
 * Starling peers, each receiver therefore chooses its senders, called <em>feeders</em>. This takes the same number of
 * datagrams, but every peer gets three copies.
 *
 * <p>Feeders are a uniform sample of the neighbours, regardless of the order in which these connected. If they were the
 * first neighbours, packets would flow only from old peers to new ones. Indexed peers feed only peers that have too few
 * other feeders.
 *
 * <p>One packet per second is watched. A feeder that fails to deliver it is asked to confirm, and is replaced if it
 * fails again. Under churn all three feeders may disappear between two packets, which leaves nothing to watch. So for a
 * while after one has disappeared, the others are asked to confirm whenever they are silent.
 */
public final class FeederSelector {
    /** The shortest interval between two requests to one feeder. */
    private static final long REQUEST_RETRY_NS = 500 * MS;

    private static final int REQUESTS_MAX = 3;
    private static final int STRIKES_MAX = 2;

    /** The time in which a new connection becomes ready. It is also the backoff for a feeder that did not respond. */
    private static final long WARM_UP_NS = 4000 * MS;

    /** The backoff for a feeder that responds but delivers nothing. */
    private static final long UNPRODUCTIVE_BACKOFF_NS = 60_000 * MS;

    /** The time after the loss of a feeder in which the silent ones are asked to confirm. */
    private static final long CHURN_WINDOW_NS = 10_000 * MS;

    private static final long EXTRA_FEEDER_NS = 600_000 * MS;
    private static final int FED_MAX = 64;
    private static final int FED_BY_INDEXED_MAX = 2048;

    /** The services that feeder selection needs from its peer. */
    public interface Environment {
        long now();

        RandomGenerator random();

        /** Returns whether the peer is connected and responsive. */
        boolean alive(KnownPeer peer);

        /** Asks a peer to start or stop being a feeder of this peer. */
        void requestFeed(KnownPeer peer, boolean feeder);

        /** Reports how many feeders failed to deliver a watched packet. */
        void watched(int missing);

        /** Reports a feeder that replaces a lost one and may hold packets that were missed in the meantime. */
        void replacementConfirmed(KnownPeer peer);
    }

    private static final class Feeder {
        final KnownPeer peer;
        boolean agreed;
        boolean everAgreed;
        int requests;
        long retryNs;
        /** Whether the watched packet is expected from this feeder and has not arrived. */
        boolean expected;

        int strikes;

        Feeder(KnownPeer peer) {
            this.peer = peer;
        }
    }

    private final PeerTable peers;
    private final Environment environment;
    private final int wanted;
    private final boolean indexed;
    private final List<Feeder> feeders = new ArrayList<>(0);
    private final SequencedSet<KnownPeer> fed = new LinkedHashSet<>(0);
    /**
     * An additional feeder that delivered a packet before the regular ones. It may be the only link to another part of
     * the network.
     */
    private @Nullable KnownPeer extraFeeder;

    private long extraFeederUntilNs;
    private long unsteadyUntilNs = Long.MIN_VALUE;
    private @Nullable Bytes watched;
    private long watchedUntilNs = Env.NEVER;
    private long nextNs = Env.NEVER;

    /**
     * Creates the selector.
     *
     * @param wanted the number of feeders; with 0, this peer feeds no peer and receives packets only by random
     *     forwarding
     * @param indexed whether this peer is indexed, in which case it also selects as many indexed feeders
     */
    public FeederSelector(PeerTable peers, Environment environment, int wanted, boolean indexed) {
        this.peers = peers;
        this.environment = environment;
        this.wanted = wanted;
        this.indexed = indexed;
    }

    /** Returns whether this peer chooses feeders. */
    public boolean chooses() {
        return wanted > 0;
    }

    /** Returns the peers that have chosen this peer as a feeder. */
    public Iterable<KnownPeer> fed() {
        return fed;
    }

    /** Handles a peer's request to start or stop feeding it, and returns whether this peer now feeds it. */
    public boolean feed(KnownPeer peer, boolean on) {
        if (!on) {
            fed.remove(peer);
        } else if (chooses() && fed.size() < (indexed ? FED_BY_INDEXED_MAX : FED_MAX)) {
            fed.add(peer);
        }
        return fed.contains(peer);
    }

    public boolean isFeeder(KnownPeer peer) {
        return peer == extraFeeder || find(peer) != null;
    }

    private @Nullable Feeder find(@Nullable KnownPeer peer) {
        for (Feeder feeder : feeders) {
            if (feeder.peer == peer) {
                return feeder;
            }
        }
        return null;
    }

    /** Handles a peer's confirmation that it feeds this peer. */
    public void agreed(KnownPeer peer) {
        Feeder feeder = find(peer);
        if (feeder != null && !feeder.agreed) {
            if (!feeder.everAgreed && environment.now() < unsteadyUntilNs) {
                environment.replacementConfirmed(peer);
            }
            feeder.agreed = true;
            feeder.everAgreed = true;
            choose();
        }
    }

    /** Returns whether enough independent feeders deliver each packet that a missing copy indicates a problem. */
    public boolean hasEnoughFeeders() {
        int independent = 0;
        for (Feeder feeder : feeders) {
            independent += feeder.agreed && !fed.contains(feeder.peer) ? 1 : 0;
        }
        return independent >= 2;
    }

    /**
     * Handles a new neighbour. By reservoir sampling, it replaces a feeder with the probability that it would have had
     * from the start, with equal weight for each network.
     */
    public void connected(KnownPeer peer) {
        if (chooses() && !peer.indexed && isCandidate(peer) && count(false) >= wanted) {
            int peersInNetwork = peer.network == null ? 1 : peer.network.peers;
            if (environment.random().nextInt(Math.max(1, peers.networksOfNeighbours()) * peersInNetwork) < wanted) {
                add(peer);
            }
        }
        choose();
    }

    public void disconnected(KnownPeer peer) {
        extraFeeder = extraFeeder == peer ? null : extraFeeder;
        fed.remove(peer);
        if (feeders.remove(find(peer))) {
            nextNs = environment.now();
        }
    }

    private boolean isCandidate(KnownPeer peer) {
        return peer.choosesFeeders
                && environment.alive(peer)
                && peer.feederBackoffUntilNs <= environment.now()
                && !isFeeder(peer);
    }

    private int count(boolean ofIndexed) {
        int count = 0;
        for (Feeder feeder : feeders) {
            count += feeder.peer.indexed == ofIndexed ? 1 : 0;
        }
        return count;
    }

    /** Selects feeders for the free slots, and dismisses surplus ones once their replacements have confirmed. */
    public void choose() {
        if (!chooses()) {
            return;
        }
        if (environment.now() >= extraFeederUntilNs) {
            dismissExtraFeeder();
        }
        if (environment.now() < unsteadyUntilNs) {
            reconfirmSilent(feeder -> true);
        }
        List<KnownPeer> more;
        while (count(false) < wanted
                && !(more = peers.draw(1, environment.random(), peer -> !peer.indexed && isCandidate(peer)))
                        .isEmpty()) {
            add(more.getFirst());
        }
        int ofIndexed = (indexed ? wanted : wanted - count(false)) - count(true);
        if (ofIndexed > 0) {
            peers.drawIndexed(ofIndexed, environment.random(), this::isCandidate)
                    .forEach(this::add);
        }
        List<Feeder> agreed = new ArrayList<>(feeders);
        agreed.removeIf(feeder -> !feeder.agreed || (indexed && feeder.peer.indexed));
        while (agreed.size() > wanted) {
            // Never dismiss the newest feeder, which is the replacement.
            Feeder spare = agreed.stream()
                    .filter(feeder -> feeder.peer.indexed)
                    .findFirst()
                    .orElseGet(() -> agreed.get(environment.random().nextInt(agreed.size() - 1)));
            agreed.remove(spare);
            dismiss(spare, 0);
        }
    }

    private void add(KnownPeer peer) {
        Feeder feeder = new Feeder(peer);
        feeders.add(feeder);
        requestFeed(feeder);
    }

    private void requestFeed(Feeder feeder) {
        feeder.requests++;
        feeder.retryNs = environment.now() + Math.max(REQUEST_RETRY_NS, feeder.peer.roundTripNs);
        nextNs = Math.min(nextNs, feeder.retryNs);
        environment.requestFeed(feeder.peer, true);
    }

    private void reconfirmSilent(Predicate<Feeder> wanted) {
        for (Feeder feeder : feeders) {
            if (feeder.agreed
                    && wanted.test(feeder)
                    && !feeder.peer.heardSince(environment.now() - 2 * SrpTiming.FEEDER_WATCH_NS)) {
                reconfirm(feeder);
            }
        }
    }

    private void reconfirm(Feeder feeder) {
        feeder.agreed = false;
        feeder.requests = 0;
        requestFeed(feeder);
    }

    private void dismiss(Feeder feeder, long forNs) {
        feeders.remove(feeder);
        feeder.peer.feederBackoffUntilNs = environment.now() + forNs;
        environment.requestFeed(feeder.peer, false);
    }

    /**
     * Makes a peer that delivered a packet missed by the feeders an additional feeder. It does not replace a regular
     * one, because any peer can be first with junk.
     */
    public void onRepairedBy(KnownPeer peer) {
        if (chooses() && !peer.indexed && isCandidate(peer) && environment.now() - peer.directNs >= WARM_UP_NS) {
            dismissExtraFeeder();
            extraFeeder = peer;
            extraFeederUntilNs = environment.now() + EXTRA_FEEDER_NS;
            environment.requestFeed(peer, true);
        }
    }

    private void dismissExtraFeeder() {
        KnownPeer leaving = extraFeeder;
        extraFeeder = null;
        if (leaving != null) {
            environment.requestFeed(leaving, false);
        }
    }

    /** Handles the first copy of a multicast packet, and starts to watch it if no packet is being watched. */
    public void onFirstCopy(Bytes packetId, @Nullable KnownPeer from) {
        if (watched == null && !feeders.isEmpty()) {
            watched = packetId;
            watchedUntilNs = environment.now() + SrpTiming.FEEDER_WATCH_NS;
            for (Feeder feeder : feeders) {
                // A feeder that this peer also feeds may get the packet from here, and would not send it back.
                feeder.expected = feeder.agreed && !fed.contains(feeder.peer);
            }
        }
        onCopy(packetId, from);
    }

    /** Handles any copy of a packet, and credits the feeder that sent it. */
    public void onCopy(Bytes packetId, @Nullable KnownPeer from) {
        Feeder feeder = Objects.equals(packetId, watched) ? find(from) : null;
        if (feeder != null) {
            feeder.expected = false;
            feeder.strikes = 0;
        }
    }

    public long deadlineNs() {
        return Math.min(nextNs, watchedUntilNs);
    }

    public void tick() {
        long now = environment.now();
        if (now >= watchedUntilNs) {
            evaluateWatch();
        }
        if (now < nextNs) {
            return;
        }
        nextNs = Env.NEVER;
        for (Feeder feeder : List.copyOf(feeders)) {
            if (feeder.agreed) {
                continue;
            }
            if (now < feeder.retryNs) {
                nextNs = Math.min(nextNs, feeder.retryNs);
            } else if (feeder.requests < REQUESTS_MAX) {
                requestFeed(feeder);
            } else {
                // A peer that never confirmed may simply be refusing, and may be drawn repeatedly, so it does not
                // indicate churn.
                if (feeder.everAgreed) {
                    unsteadyUntilNs = now + CHURN_WINDOW_NS;
                }
                dismiss(feeder, WARM_UP_NS);
            }
        }
        choose();
    }

    private void evaluateWatch() {
        watched = null;
        watchedUntilNs = Env.NEVER;
        int missing = 0;
        for (Feeder feeder : List.copyOf(feeders)) {
            if (!feeder.expected) {
                continue;
            }
            feeder.expected = false;
            missing++;
            if (++feeder.strikes >= STRIKES_MAX && peers.anyDirect(this::isCandidate)) {
                dismiss(feeder, UNPRODUCTIVE_BACKOFF_NS);
            } else {
                reconfirm(feeder);
            }
        }
        if (missing > 0 || !hasEnoughFeeders()) {
            // Feeders that this peer also feeds are not expected to deliver the packet, but they may be gone too.
            reconfirmSilent(feeder -> fed.contains(feeder.peer));
            choose();
        }
        environment.watched(missing);
    }
}
