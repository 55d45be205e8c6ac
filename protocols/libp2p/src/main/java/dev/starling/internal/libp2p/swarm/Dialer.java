package dev.starling.internal.libp2p.swarm;

import dev.starling.config.SwarmConfig;
import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.collections.RateTable;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.libp2p.peerstore.DefaultPeerBook;
import dev.starling.internal.libp2p.swarm.DialRanker.Candidate;
import dev.starling.internal.libp2p.swarm.SwarmOutput.Unreachable.Attempt;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Coordinates all outbound connection attempts. It tracks the pending requests, their races, the dials in flight and
 * the dial backoffs.
 */
final class Dialer {
    /**
     * The maximum backoff for addresses that the application has given or that have led to the peer before, so that a
     * restarting peer is missed only for seconds. Addresses from other peers get the full backoff.
     */
    private static final long TRUSTED_BACKOFF_MAX_NS = 10_000_000_000L;

    private final SwarmConfig.Dialing config;
    private final DefaultPeerBook peerStore;
    private final Function<PeerId, Optional<ConnectionEntry>> connection;
    private final DialRules rules;
    private final TimerQueue timers;
    private final SwarmCounters counters;

    private final Map<Long, DialRace> byToken = new LinkedHashMap<>();
    /** The race that concurrent requests for the same peer share, by peer. */
    private final Map<PeerId, DialRace> shared = new LinkedHashMap<>();

    private final Map<Long, DialRace.Dial> byLink = new LinkedHashMap<>();
    private final Map<PeerId, Integer> dialsOf = new LinkedHashMap<>();
    /** The races that are waiting for a dial slot, longest waiting first. */
    private final Set<DialRace> waitingForSlot = new LinkedHashSet<>();

    /**
     * The backoff per address. A key without a peer id means that nothing responded there. A key with one means that a
     * connection was made but did not authenticate as that peer.
     */
    private final DialFailures<Multiaddr> addresses;

    private final DialFailures<PeerId> peers;
    private final RateTable<Multiaddr> probes;
    private final BlackHoleDetector blackHole;
    private long nextLink = 1;

    /**
     * Creates the dialer.
     *
     * @param connection returns the preferred existing connection to a peer
     */
    Dialer(
            SwarmConfig.Dialing config,
            DefaultPeerBook peerStore,
            Function<PeerId, Optional<ConnectionEntry>> connection,
            DialRules rules,
            TimerQueue timers,
            SwarmCounters counters) {
        this.connection = connection;
        this.config = config;
        this.peerStore = peerStore;
        this.rules = rules;
        this.timers = timers;
        this.counters = counters;
        SwarmConfig.BackOff backOff = config.backOff();
        addresses = new DialFailures<>(backOff);
        peers = new DialFailures<>(backOff);
        probes = new RateTable<>(1, backOff.probePeriodNs(), backOff.probeBurst(), backOff.entriesMax());
        blackHole = new BlackHoleDetector(backOff.blackHoleAfter());
    }

    SwarmConfig.Dialing config() {
        return config;
    }

    DialRules rules() {
        return rules;
    }

    TimerQueue timers() {
        return timers;
    }

    BlackHoleDetector blackHole() {
        return blackHole;
    }

    Optional<Long> best(PeerId peer) {
        return connection.apply(peer).map(entry -> entry.link);
    }

    // ---- requests and results

    boolean isPending(long token) {
        return byToken.containsKey(token);
    }

    boolean isFull() {
        return byToken.size() >= config.limits().connectsMax();
    }

    /** Starts or joins a race for a request that no existing connection satisfies. */
    void connect(SwarmInput.Connect connect, Optional<PeerId> peer, boolean redial, Env<? super SwarmOutput> env) {
        long nowNs = env.nowNs();
        DialRace race = peer.isPresent() && !connect.anew() ? shared.get(peer.get()) : null;
        if (race == null) {
            race = new DialRace(this, timers, peer, connect.anew(), redial, nowNs);
            if (peer.isPresent() && !connect.anew()) {
                shared.put(peer.get(), race);
            }
        }
        byToken.put(connect.token(), race);
        race.join(connect.token(), saturated(nowNs, connect.timeoutNs()));
        addGiven(race, peer, connect.addresses(), nowNs);
        if (peer.isPresent() && !redial) {
            // An additional connection is meant to be better than the one that exists or is being dialed, so relayed
            // addresses are skipped.
            boolean hasOther = best(peer.get()).isPresent() || shared.containsKey(peer.get());
            addKnown(race, peer.get(), connect.anew() && hasOther, nowNs);
        }
        race.rank();
        race.advance(env);
    }

    private static long saturated(long nowNs, long durationNs) {
        long waitNs = Math.max(0, durationNs);
        return waitNs >= Env.NEVER - Math.max(0, nowNs) ? Env.NEVER - 1 : nowNs + waitNs;
    }

    private static void addGiven(DialRace race, Optional<PeerId> peer, List<Multiaddr> given, long nowNs) {
        for (Multiaddr address : given) {
            Optional<PeerId> named = address.peerId();
            Optional<Multiaddr> bare = address.withoutPeerId();
            if (peer.isPresent() && named.isPresent() && !named.equals(peer)) {
                race.refuse(
                        address, CloseCode.WRONG_PEER.code, "it leads to " + named.get() + " instead of " + peer.get());
            } else if (bare.isEmpty()) {
                race.refuse(address, "bad-address", "the address has only a peer id and no transport");
            } else {
                race.add(new Candidate(bare.get(), peer.or(() -> named), false), nowNs);
            }
        }
    }

    private void addKnown(DialRace race, PeerId peer, boolean directOnly, long nowNs) {
        for (Multiaddr address : peerStore.addresses(peer, nowNs)) {
            if (directOnly && address.has(MultiaddrProtocol.P2P_CIRCUIT)) {
                continue;
            }
            boolean unverified = !peerStore.confirmed(peer, address);
            address.withoutPeerId()
                    .ifPresent(bare -> race.add(new Candidate(bare, Optional.of(peer), unverified), nowNs));
        }
    }

    void cancel(long token, Env<? super SwarmOutput> env) {
        DialRace race = byToken.remove(token);
        if (race != null) {
            counters.add("connects.given-up");
            race.cancel(token, env);
        }
    }

    /**
     * Reports a connection to a peer that did not come from that peer's shared race.
     *
     * @param ourDialsWin whether both sides prefer a connection that we have dialed
     */
    void connected(PeerId peer, long link, boolean ourDialsWin, Env<? super SwarmOutput> env) {
        peers.succeeded(peer);
        DialRace race = shared.get(peer);
        if (race != null) {
            race.onInboundConnection(link, ourDialsWin, env);
        }
    }

    /** Fails all races for a peer that has been banned. */
    void banned(PeerId peer, Env<? super SwarmOutput> env) {
        for (DialRace race : new LinkedHashSet<>(byToken.values())) {
            if (race.peer.equals(Optional.of(peer))) {
                race.fail("banned", peer + " is banned", env);
            }
        }
    }

    void reached(long token, long link, Env<? super SwarmOutput> env) {
        byToken.remove(token);
        counters.add("connects.reached");
        env.out(new SwarmOutput.Reached(token, link));
    }

    void unreachable(long token, String code, String reason, List<Attempt> attempts, Env<? super SwarmOutput> env) {
        byToken.remove(token);
        counters.add("connects", code);
        env.out(new SwarmOutput.Unreachable(token, code, reason, attempts));
    }

    void ended(DialRace race) {
        timers.schedule(race, Env.NEVER);
        waitingForSlot.remove(race);
        race.peer.ifPresent(peer -> shared.remove(peer, race));
    }

    // ---- dials

    boolean hasSlot(DialRace race) {
        return byLink.size() < config.limits().dialsMax()
                && race.peer.map(peer -> dialsOf.getOrDefault(peer, 0)).orElse(race.running())
                        < config.limits().dialsPerPeerMax();
    }

    /** Returns whether a race is waiting for a dial slot. */
    boolean hasWaitingRaces() {
        return !waitingForSlot.isEmpty();
    }

    void setWaitingForSlot(DialRace race, boolean waits) {
        if (waits) {
            waitingForSlot.add(race);
        } else {
            waitingForSlot.remove(race);
        }
    }

    /** Returns the earliest time at which the candidate may be dialed. */
    long notBeforeNs(Candidate candidate, long nowNs) {
        long backoffMaxNs = candidate.unverified() ? Env.NEVER / 4 : TRUSTED_BACKOFF_MAX_NS;
        long notBeforeNs = addresses.untilNs(candidate.address(), nowNs, backoffMaxNs);
        if (candidate.expected().isPresent()) {
            PeerId peer = candidate.expected().get();
            notBeforeNs =
                    Math.max(notBeforeNs, addresses.untilNs(pair(candidate.address(), peer), nowNs, backoffMaxNs));
            if (candidate.unverified()) {
                notBeforeNs = Math.max(notBeforeNs, peers.untilNs(peer, nowNs));
            }
        }
        return candidate.unverified() ? Math.max(notBeforeNs, probes.nextNs(candidate.address(), 1)) : notBeforeNs;
    }

    private static Multiaddr pair(Multiaddr address, PeerId peer) {
        return address.withPeerId(peer);
    }

    DialRace.Dial dial(DialRace race, Candidate candidate, Env<? super SwarmOutput> env) {
        long link = nextLink;
        nextLink += 2;
        if (candidate.unverified()) {
            probes.take(candidate.address(), 1, env.nowNs());
        }
        DialRace.Dial dial = race.new Dial(link, candidate, env.nowNs());
        byLink.put(link, dial);
        race.peer.ifPresent(peer -> dialsOf.merge(peer, 1, Integer::sum));
        counters.add("dials");
        env.out(new SwarmOutput.Dial(link, candidate.address(), candidate.expected()));
        return dial;
    }

    DialRace.@Nullable Dial dialOf(long link) {
        return byLink.get(link);
    }

    void onTransportConnected(DialRace.Dial dial) {
        dial.transportConnected = true;
        if (dial.candidate.publicIpv6()) {
            blackHole.onResponse();
        }
    }

    private void release(DialRace.Dial dial) {
        byLink.remove(dial.link);
        dial.race().peer.ifPresent(peer -> dialsOf.computeIfPresent(peer, (p, n) -> n > 1 ? n - 1 : null));
    }

    /** Handles a failed dial. The caller must then advance the race. */
    void onDialFailed(DialRace.Dial dial, String code, String reason, Env<? super SwarmOutput> env) {
        release(dial);
        counters.add("dials", code);
        if (!dial.race().redial) {
            penalize(dial, code, env);
        }
        dial.race().failed(dial, code, reason, env.nowNs());
    }

    /** Handles a dial that reached the peer but that we rejected locally. The address is not penalized. */
    void onDialRejected(DialRace.Dial dial, String code, String reason, Env<? super SwarmOutput> env) {
        release(dial);
        counters.add("dials", code);
        dial.race().failed(dial, code, reason, env.nowNs());
    }

    private void penalize(DialRace.Dial dial, String code, Env<? super SwarmOutput> env) {
        Candidate candidate = dial.candidate;
        if (candidate.publicIpv6() && !dial.transportConnected) {
            if (CloseCode.REFUSED.is(code)) {
                blackHole.onResponse();
            } else {
                blackHole.onNoResponse();
            }
        }
        Optional<PeerId> expected = candidate.expected();
        if (expected.isPresent()) {
            if (CloseCode.WRONG_PEER.isAtAnyLayer(code)) {
                peerStore.forget(expected.get(), candidate.address());
            } else {
                peerStore.failed(expected.get(), candidate.address(), env.nowNs());
            }
        }
        // A host that authenticates as another peer may be valid for that peer, so only this address and peer pair
        // backs off.
        Multiaddr key = dial.transportConnected && expected.isPresent()
                ? pair(candidate.address(), expected.get())
                : candidate.address();
        if (CloseCode.RELAY_NO_RESERVATION.is(code) && !candidate.unverified()) {
            // The relay works, and the peer may register at any moment, so this backoff does not grow.
            addresses.succeeded(key);
        }
        addresses.failed(key, env.nowNs(), env.random());
    }

    /** Handles a dial that lost the race or is no longer needed. The address is not penalized. */
    void onDialCancelled(DialRace.Dial dial, long nowNs) {
        release(dial);
        counters.add("dials.cancelled");
        // The dial had a head start and got no response, which counts as evidence of an IPv6 black hole.
        if (dial.candidate.publicIpv6()
                && !dial.transportConnected
                && nowNs - dial.startedNs >= config.timing().attemptDelayNs()) {
            blackHole.onNoResponse();
        }
    }

    /** Handles a dial whose link has become a connection. */
    void onDialSucceeded(DialRace.Dial dial, PeerId peer, Env<? super SwarmOutput> env) {
        release(dial);
        addresses.succeeded(dial.candidate.address());
        addresses.succeeded(pair(dial.candidate.address(), peer));
        peerStore.reached(peer, dial.candidate.address(), env.nowNs());
        dial.race().won(dial.link, env);
        connected(peer, dial.link, false, env);
    }

    /** Starts the peer's backoff after all its addresses have failed. */
    void peerFailed(DialRace race, Env<? super SwarmOutput> env) {
        race.peer.filter(peer -> !race.redial).ifPresent(peer -> peers.failed(peer, env.nowNs(), env.random()));
    }

    /** Gives free dial slots to the waiting races. It is called at the end of each input. */
    void grantSlots(Env<? super SwarmOutput> env) {
        if (waitingForSlot.isEmpty() || byLink.size() >= config.limits().dialsMax()) {
            return;
        }
        for (DialRace race : new ArrayList<>(waitingForSlot)) {
            if (byLink.size() >= config.limits().dialsMax()) {
                return;
            }
            if (waitingForSlot.contains(race) && hasSlot(race)) {
                waitingForSlot.remove(race);
                race.advance(env);
            }
        }
    }

    int waiting() {
        return byToken.size();
    }

    int dials() {
        return byLink.size();
    }

    /** Returns the total number of entries in all tables, for statistics. */
    int size() {
        return byToken.size() + shared.size() + byLink.size() + dialsOf.size() + waitingForSlot.size();
    }

    int backoffEntries() {
        return addresses.size() + peers.size() + probes.size();
    }
}
