package dev.starling.swarm;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.peerstore.PeerBook;
import dev.starling.swarm.Ranking.Candidate;
import dev.starling.swarm.SwarmOutput.Unreachable.Attempt;
import dev.starling.tables.RateTable;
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
    private static final long OWN_NS = 10_000_000_000L;

    private final SwarmConfig.Dialing config;
    private final PeerBook book;
    private final Function<PeerId, Optional<Kept>> connection;
    private final DialRules rules;
    private final Alarms alarms;
    private final Tally tally;

    private final Map<Long, Race> byToken = new LinkedHashMap<>();
    /** The race that concurrent requests for the same peer share, by peer. */
    private final Map<PeerId, Race> shared = new LinkedHashMap<>();

    private final Map<Long, Race.Runner> byLink = new LinkedHashMap<>();
    private final Map<PeerId, Integer> dialsOf = new LinkedHashMap<>();
    /** The races that are waiting for a dial slot, longest waiting first. */
    private final Set<Race> starving = new LinkedHashSet<>();

    /**
     * The backoff per address. A key without a peer id means that nothing responded there. A key with one means that a
     * connection was made but did not authenticate as that peer.
     */
    private final DialFailures<Multiaddr> addresses;

    private final DialFailures<PeerId> peers;
    private final RateTable<Multiaddr> probes;
    private final BlackHole blackHole;
    private long nextLink = 1;

    /**
     * Creates the dialer.
     *
     * @param connection returns the preferred existing connection to a peer
     */
    Dialer(
            SwarmConfig.Dialing config,
            PeerBook book,
            Function<PeerId, Optional<Kept>> connection,
            DialRules rules,
            Alarms alarms,
            Tally tally) {
        this.connection = connection;
        this.config = config;
        this.book = book;
        this.rules = rules;
        this.alarms = alarms;
        this.tally = tally;
        SwarmConfig.BackOff backOff = config.backOff();
        addresses = new DialFailures<>(backOff);
        peers = new DialFailures<>(backOff);
        probes = new RateTable<>(1, backOff.probePeriodNs(), backOff.probeBurst(), backOff.entriesMax());
        blackHole = new BlackHole(backOff.blackHoleAfter());
    }

    SwarmConfig.Dialing config() {
        return config;
    }

    DialRules rules() {
        return rules;
    }

    Alarms alarms() {
        return alarms;
    }

    BlackHole blackHole() {
        return blackHole;
    }

    Optional<Long> best(PeerId peer) {
        return connection.apply(peer).map(kept -> kept.link);
    }

    // ---- requests and results

    boolean waits(long token) {
        return byToken.containsKey(token);
    }

    boolean full() {
        return byToken.size() >= config.limits().connectsMax();
    }

    /** Starts or joins a race for a request that no existing connection satisfies. */
    void connect(SwarmInput.Connect connect, Optional<PeerId> peer, Env<? super SwarmOutput> env) {
        long nowNs = env.nowNs();
        Race race = peer.isPresent() && !connect.anew() ? shared.get(peer.get()) : null;
        if (race == null) {
            race = new Race(this, alarms, peer, connect.anew(), nowNs);
            if (peer.isPresent() && !connect.anew()) {
                shared.put(peer.get(), race);
            }
        }
        byToken.put(connect.token(), race);
        race.join(connect.token(), saturated(nowNs, connect.timeoutNs()));
        addGiven(race, peer, connect.addresses(), nowNs);
        if (peer.isPresent()) {
            // An additional connection is meant to be better than the existing one, so relayed addresses are skipped.
            addKnown(race, peer.get(), connect.anew() && best(peer.get()).isPresent(), nowNs);
        }
        race.rank();
        race.pump(env);
    }

    private static long saturated(long nowNs, long durationNs) {
        long waitNs = Math.max(0, durationNs);
        return waitNs >= Env.NEVER - Math.max(0, nowNs) ? Env.NEVER - 1 : nowNs + waitNs;
    }

    private static void addGiven(Race race, Optional<PeerId> peer, List<Multiaddr> given, long nowNs) {
        for (Multiaddr address : given) {
            Optional<PeerId> named = address.peerId();
            Optional<Multiaddr> bare = address.withoutPeerId();
            if (peer.isPresent() && named.isPresent() && !named.equals(peer)) {
                race.refuse(address, "wrong-peer", "it leads to " + named.get() + " instead of " + peer.get());
            } else if (bare.isEmpty()) {
                race.refuse(address, "bad-address", "the address has only a peer id and no transport");
            } else {
                race.add(new Candidate(bare.get(), peer.or(() -> named), false), nowNs);
            }
        }
    }

    private void addKnown(Race race, PeerId peer, boolean directOnly, long nowNs) {
        for (Multiaddr address : book.addresses(peer, nowNs)) {
            if (directOnly && address.has(MultiaddrProtocol.P2P_CIRCUIT)) {
                continue;
            }
            boolean told = !book.confirmed(peer, address);
            address.withoutPeerId().ifPresent(bare -> race.add(new Candidate(bare, Optional.of(peer), told), nowNs));
        }
    }

    void giveUp(long token, Env<? super SwarmOutput> env) {
        Race race = byToken.remove(token);
        if (race != null) {
            tally.add("connects.given-up");
            race.giveUp(token, env);
        }
    }

    /**
     * Reports a connection to a peer that did not come from that peer's shared race.
     *
     * @param ourDialsWin whether both sides prefer a connection that we have dialed
     */
    void connected(PeerId peer, long link, boolean ourDialsWin, Env<? super SwarmOutput> env) {
        peers.worked(peer);
        Race race = shared.get(peer);
        if (race != null) {
            race.overtaken(link, ourDialsWin, env);
        }
    }

    /** Fails all races for a peer that has been banned. */
    void banned(PeerId peer, Env<? super SwarmOutput> env) {
        for (Race race : new LinkedHashSet<>(byToken.values())) {
            if (race.peer.equals(Optional.of(peer))) {
                race.fail("banned", peer + " is banned", env);
            }
        }
    }

    void reached(long token, long link, Env<? super SwarmOutput> env) {
        byToken.remove(token);
        tally.add("connects.reached");
        env.out(new SwarmOutput.Reached(token, link));
    }

    void unreachable(long token, String code, String reason, List<Attempt> attempts, Env<? super SwarmOutput> env) {
        byToken.remove(token);
        tally.add("connects", code);
        env.out(new SwarmOutput.Unreachable(token, code, reason, attempts));
    }

    void ended(Race race) {
        alarms.at(race, Env.NEVER);
        starving.remove(race);
        race.peer.ifPresent(peer -> shared.remove(peer, race));
    }

    // ---- dials

    boolean hasSlot(Race race) {
        return byLink.size() < config.limits().dialsMax()
                && race.peer.map(peer -> dialsOf.getOrDefault(peer, 0)).orElse(race.running())
                        < config.limits().dialsOfPeerMax();
    }

    /** Returns whether a race is waiting for a dial slot. */
    boolean isStarved() {
        return !starving.isEmpty();
    }

    void starving(Race race, boolean starved) {
        if (starved) {
            starving.add(race);
        } else {
            starving.remove(race);
        }
    }

    /** Returns the earliest time at which the candidate may be dialed. */
    long notBeforeNs(Candidate candidate, long nowNs) {
        long mostNs = candidate.told() ? Env.NEVER / 4 : OWN_NS;
        long notBeforeNs = addresses.untilNs(candidate.address(), nowNs, mostNs);
        if (candidate.expected().isPresent()) {
            PeerId peer = candidate.expected().get();
            notBeforeNs = Math.max(notBeforeNs, addresses.untilNs(pair(candidate.address(), peer), nowNs, mostNs));
            if (candidate.told()) {
                notBeforeNs = Math.max(notBeforeNs, peers.untilNs(peer, nowNs));
            }
        }
        return candidate.told() ? Math.max(notBeforeNs, probes.nextNs(candidate.address(), 1)) : notBeforeNs;
    }

    private static Multiaddr pair(Multiaddr address, PeerId peer) {
        return address.withPeerId(peer);
    }

    Race.Runner dial(Race race, Candidate candidate, Env<? super SwarmOutput> env) {
        long link = nextLink;
        nextLink += 2;
        if (candidate.told()) {
            probes.take(candidate.address(), 1, env.nowNs());
        }
        Race.Runner runner = race.new Runner(link, candidate, env.nowNs());
        byLink.put(link, runner);
        race.peer.ifPresent(peer -> dialsOf.merge(peer, 1, Integer::sum));
        tally.add("dials");
        env.out(new SwarmOutput.Dial(link, candidate.address(), candidate.expected()));
        return runner;
    }

    Race.@Nullable Runner runner(long link) {
        return byLink.get(link);
    }

    void arrived(Race.Runner runner) {
        runner.arrived = true;
        if (runner.candidate.publicIpv6()) {
            blackHole.alive();
        }
    }

    private void release(Race.Runner runner) {
        byLink.remove(runner.link);
        runner.race().peer.ifPresent(peer -> dialsOf.computeIfPresent(peer, (p, n) -> n > 1 ? n - 1 : null));
    }

    /** Handles a failed dial. The caller must then advance the race. */
    void over(Race.Runner runner, String code, String reason, Env<? super SwarmOutput> env) {
        release(runner);
        tally.add("dials", code);
        blame(runner, code, env);
        runner.race().failed(runner, code, reason, env.nowNs());
    }

    /** Handles a dial that reached the peer but that we rejected locally. The address is not penalized. */
    void unwanted(Race.Runner runner, String code, String reason, Env<? super SwarmOutput> env) {
        release(runner);
        tally.add("dials", code);
        runner.race().failed(runner, code, reason, env.nowNs());
    }

    private void blame(Race.Runner runner, String code, Env<? super SwarmOutput> env) {
        Candidate candidate = runner.candidate;
        if (candidate.publicIpv6() && !runner.arrived) {
            if (code.equals("refused")) {
                blackHole.alive();
            } else {
                blackHole.lifeless();
            }
        }
        Optional<PeerId> expected = candidate.expected();
        if (expected.isPresent()) {
            if (code.endsWith("wrong-peer")) {
                book.forget(expected.get(), candidate.address());
            } else {
                book.failed(expected.get(), candidate.address(), env.nowNs());
            }
        }
        // A host that authenticates as another peer may be valid for that peer, so only this address and peer pair
        // backs off.
        Multiaddr key = runner.arrived && expected.isPresent()
                ? pair(candidate.address(), expected.get())
                : candidate.address();
        addresses.failed(key, env.nowNs(), env.random());
    }

    /** Handles a dial that lost the race or is no longer needed. The address is not penalized. */
    void cancelled(Race.Runner runner, long nowNs) {
        release(runner);
        tally.add("dials.cancelled");
        // The dial had a head start and got no response, which counts as evidence of an IPv6 black hole.
        if (runner.candidate.publicIpv6()
                && !runner.arrived
                && nowNs - runner.startedNs >= config.pace().nextNs()) {
            blackHole.lifeless();
        }
    }

    /** Handles a dial whose link has become a connection. */
    void won(Race.Runner runner, PeerId peer, Env<? super SwarmOutput> env) {
        release(runner);
        addresses.worked(runner.candidate.address());
        addresses.worked(pair(runner.candidate.address(), peer));
        book.reached(peer, runner.candidate.address(), env.nowNs());
        runner.race().won(runner.link, env);
        connected(peer, runner.link, false, env);
    }

    /** Starts the peer's backoff after all its addresses have failed. */
    void peerFailed(Race race, Env<? super SwarmOutput> env) {
        race.peer.ifPresent(peer -> peers.failed(peer, env.nowNs(), env.random()));
    }

    /** Gives free dial slots to the waiting races. It is called at the end of each input. */
    void feed(Env<? super SwarmOutput> env) {
        if (starving.isEmpty() || byLink.size() >= config.limits().dialsMax()) {
            return;
        }
        for (Race race : new ArrayList<>(starving)) {
            if (byLink.size() >= config.limits().dialsMax()) {
                return;
            }
            if (starving.contains(race) && hasSlot(race)) {
                starving.remove(race);
                race.pump(env);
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
        return byToken.size() + shared.size() + byLink.size() + dialsOf.size() + starving.size();
    }

    int remembered() {
        return addresses.size() + peers.size() + probes.size();
    }
}
