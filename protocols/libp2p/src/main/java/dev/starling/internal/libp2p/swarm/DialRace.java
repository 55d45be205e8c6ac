package dev.starling.internal.libp2p.swarm;

import dev.starling.config.SwarmConfig;
import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.libp2p.swarm.DialRanker.Candidate;
import dev.starling.internal.libp2p.swarm.DialRanker.Lane;
import dev.starling.internal.libp2p.swarm.SwarmOutput.Unreachable.Attempt;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A Happy Eyeballs race between the addresses of a peer (RFC 8305 section 5). Each lane starts with its best address
 * and dials the next one after a delay, or immediately after a failure. The first link that authenticates ends the
 * race.
 */
final class DialRace extends TimerQueue.Timer {
    /**
     * When the last request times out, dials that have run for this long count as failed, and younger ones as
     * cancelled.
     */
    private static final long UNRESPONSIVE_NS = 1_000_000_000L;

    /**
     * The time after which a new request makes a failed address a candidate again. Overlapping requests keep a race alive for as
     * long as one address stays silent, and would otherwise never notice that another address works again.
     */
    private static final long FAILURE_LIFETIME_NS = 5_000_000_000L;

    /**
     * The time after which a dial without any response fails, as a TCP connect does on Linux. Its retransmissions become ever rarer, and
     * overlapping requests would otherwise keep waiting for them after the path has recovered.
     */
    private static final long SILENCE_MAX_NS = 127_000_000_000L;

    /** One dial in flight. */
    final class Dial {
        final long link;
        final Candidate candidate;
        final long startedNs;
        final long slotNs;
        /**
         * The time after which the dial may lose its slot to another address. If no address is waiting, it continues as
         * long as a request is pending, but without any response only for {@link #SILENCE_MAX_NS}.
         */
        long deadlineNs;

        boolean transportConnected;

        Dial(long link, Candidate candidate, long startedNs) {
            this.link = link;
            this.candidate = candidate;
            this.startedNs = startedNs;
            SwarmConfig.DialTiming pace = dialer.config().timing();
            slotNs = candidate.lane() == Lane.LOCAL ? pace.localAttemptTimeoutNs() : pace.attemptTimeoutNs();
            deadlineNs = startedNs + slotNs;
        }

        DialRace race() {
            return DialRace.this;
        }
    }

    /** The candidates of one lane that have not been dialed yet. */
    private static final class LaneQueue {
        List<Candidate> candidates = new ArrayList<>();
        long nextNs;
    }

    final Optional<PeerId> peer;
    final boolean additional;
    /** Whether the race ignores backoffs and starts none; see {@link SwarmInput.Redial}. */
    final boolean redial;

    private final Dialer dialer;
    private final long startedNs;
    /** The deadline of each pending request, by token. */
    private final Map<Long, Long> waiters = new LinkedHashMap<>();

    private final Map<Lane, LaneQueue> lanes = new EnumMap<>(Lane.class);
    private final Map<Long, Dial> running = new LinkedHashMap<>();
    private final Set<Candidate> seen = new LinkedHashSet<>();
    private final Map<Candidate, Long> failedAtNs = new LinkedHashMap<>();
    private final List<Attempt> attempts = new ArrayList<>();
    private int refused;
    /** The number of candidates that passed the dial rules. */
    private int accepted;

    /** Whether this race skips public IPv6 addresses, or null until that has been decided. */
    private @Nullable Boolean skipIpv6;

    DialRace(Dialer dialer, TimerQueue timers, Optional<PeerId> peer, boolean additional, boolean redial, long nowNs) {
        super(timers);
        this.dialer = dialer;
        this.peer = peer;
        this.additional = additional;
        this.redial = redial;
        startedNs = nowNs;
        for (Lane lane : Lane.values()) {
            lanes.put(lane, new LaneQueue());
        }
    }

    void join(long token, long deadlineNs) {
        waiters.put(token, deadlineNs);
    }

    /**
     * Adds an address that is new to this race, unless the limit is reached. At the limit, an address from the
     * application replaces an unverified one.
     */
    void add(Candidate candidate, long nowNs) {
        Candidate key = key(candidate);
        forgetOldFailure(key, nowNs);
        if (seen.contains(key)) {
            promote(candidate);
            return;
        }
        Optional<DialRules.Refusal> refusal = dialer.rules().refusal(candidate.address(), nowNs);
        if (refusal.isPresent()) {
            // Undialable addresses do not count towards the limit, because half of a peer's addresses may be for
            // browsers.
            if (refused < dialer.config().limits().addressesMax()) {
                seen.add(key);
                refused++;
                report(candidate, refusal.get().code(), refusal.get().reason());
            }
            return;
        }
        boolean full = accepted >= dialer.config().limits().addressesMax();
        if (full && (candidate.unverified() || !dropUnverified())) {
            return;
        }
        seen.add(key);
        accepted++;
        lane(candidate).candidates.add(candidate);
    }

    private void forgetOldFailure(Candidate key, long nowNs) {
        Long failedNs = failedAtNs.get(key);
        if (failedNs != null && nowNs - failedNs >= FAILURE_LIFETIME_NS && notBeforeNs(key, nowNs) <= nowNs) {
            failedAtNs.remove(key);
            attempts.removeIf(attempt -> attempt.address().equals(key.address()));
            seen.remove(key);
            accepted--;
        }
    }

    private static Candidate key(Candidate candidate) {
        return new Candidate(candidate.address(), candidate.expected(), false);
    }

    /** Marks an unverified candidate as trusted when the application also names it. */
    private void promote(Candidate candidate) {
        if (!candidate.unverified()) {
            lane(candidate).candidates.replaceAll(queue -> key(queue).equals(candidate) ? candidate : queue);
        }
    }

    /**
     * Removes the last unverified candidate.
     *
     * @return false if there is no such candidate
     */
    private boolean dropUnverified() {
        for (LaneQueue lane : lanes.values()) {
            for (Candidate candidate : lane.candidates.reversed()) {
                if (candidate.unverified()) {
                    lane.candidates.remove(candidate);
                    seen.remove(key(candidate));
                    accepted--;
                    return true;
                }
            }
        }
        return false;
    }

    void rank() {
        lanes.values().forEach(lane -> lane.candidates = DialRanker.order(lane.candidates));
    }

    /** Records an address that is rejected before it becomes a candidate. */
    void refuse(Multiaddr address, String code, String reason) {
        if (attempts.size() < dialer.config().limits().addressesMax()) {
            refused++;
            attempts.add(new Attempt(address, code, reason));
        }
    }

    private LaneQueue lane(Candidate candidate) {
        LaneQueue lane = lanes.get(candidate.lane());
        if (lane == null) {
            throw new IllegalStateException("no lane for " + candidate);
        }
        return lane;
    }

    private void report(Candidate candidate, String code, String reason) {
        attempts.add(new Attempt(candidate.address(), code, reason));
    }

    // ---- progress

    /** Starts the dials that are due, ends the race if nothing is left, and schedules the timer. */
    void advance(Env<? super SwarmOutput> env) {
        long nowNs = env.nowNs();
        dropBlackHoles();
        boolean starved = false;
        for (Lane lane : Lane.values()) {
            LaneQueue queue = lanes.get(lane);
            if (queue != null && !starved && !isHeldBack(lane, nowNs)) {
                starved = !advance(queue, lane, env);
            }
        }
        if (running.isEmpty() && !starved && firstStartNs(nowNs) > lastDeadlineNs()) {
            exhausted(env);
            return;
        }
        dialer.setWaitingForSlot(this, starved);
        dialer.timers().schedule(this, nextNs(nowNs, starved));
    }

    /** Returns whether the lane is held back. Relayed addresses wait while a direct one may still succeed. */
    private boolean isHeldBack(Lane lane, long nowNs) {
        return lane == Lane.RELAY && nowNs < relaysFromNs();
    }

    private long relaysFromNs() {
        boolean direct = lanes.entrySet().stream()
                        .anyMatch(lane -> lane.getKey() != Lane.RELAY
                                && !lane.getValue().candidates.isEmpty())
                || running.values().stream().anyMatch(dial -> dial.candidate.lane() != Lane.RELAY);
        return direct ? startedNs + dialer.config().timing().relayDelayNs() : startedNs;
    }

    /**
     * Starts the dials that are due in one lane.
     *
     * @return false if there is no slot for another dial
     */
    private boolean advance(LaneQueue queue, Lane lane, Env<? super SwarmOutput> env) {
        long nowNs = env.nowNs();
        while (queue.nextNs <= nowNs) {
            Candidate next = ready(queue, nowNs);
            if (next == null) {
                return true;
            }
            if (!dialer.hasSlot(this)) {
                return false;
            }
            queue.candidates.remove(next);
            Dial dial = dialer.dial(this, next, env);
            running.put(dial.link, dial);
            SwarmConfig.DialTiming pace = dialer.config().timing();
            queue.nextNs = nowNs + (lane == Lane.LOCAL ? pace.localAttemptDelayNs() : pace.attemptDelayNs());
        }
        return true;
    }

    private long notBeforeNs(Candidate candidate, long nowNs) {
        return redial ? nowNs : dialer.notBeforeNs(candidate, nowNs);
    }

    /** Another address of a relay that has been reached would only open a second circuit on the same connection. */
    private boolean repeatsCircuit(Candidate candidate) {
        return candidate.lane() == Lane.RELAY
                && running.values().stream()
                        .anyMatch(dial -> dial.transportConnected
                                && dial.candidate.lane() == Lane.RELAY
                                && fromRelayId(dial.candidate).equals(fromRelayId(candidate)));
    }

    private static List<Multiaddr.Component> fromRelayId(Candidate circuit) {
        List<Multiaddr.Component> all = circuit.address().components();
        List<Multiaddr.Component> rest = all.stream()
                .dropWhile(component -> component.protocol() != MultiaddrProtocol.P2P)
                .toList();
        return rest.isEmpty() ? all : rest;
    }

    private @Nullable Candidate ready(LaneQueue queue, long nowNs) {
        for (Candidate candidate : queue.candidates) {
            if (notBeforeNs(candidate, nowNs) <= nowNs && !repeatsCircuit(candidate)) {
                return candidate;
            }
        }
        return null;
    }

    /**
     * Drops public IPv6 addresses if IPv6 is a black hole, unless there are no others. The decision is made once per
     * race.
     */
    private void dropBlackHoles() {
        LaneQueue open = lanes.get(Lane.PUBLIC);
        if (open == null || open.candidates.stream().noneMatch(Candidate::publicIpv6)) {
            return;
        }
        if (skipIpv6 == null) {
            skipIpv6 = dialer.blackHole().skip();
        }
        boolean others = open.candidates.stream().anyMatch(candidate -> !candidate.publicIpv6())
                || running.values().stream().anyMatch(dial -> !dial.candidate.publicIpv6());
        if (skipIpv6 && others) {
            for (Candidate candidate : List.copyOf(open.candidates)) {
                if (candidate.publicIpv6()) {
                    open.candidates.remove(candidate);
                    report(
                            candidate,
                            CloseCode.BLACK_HOLE.code,
                            "skipped because this host appears to have no public IPv6 connectivity");
                }
            }
        }
    }

    private long firstStartNs(long nowNs) {
        long first = Env.NEVER;
        for (LaneQueue queue : lanes.values()) {
            for (Candidate candidate : queue.candidates) {
                first = Math.min(first, Math.max(queue.nextNs, notBeforeNs(candidate, nowNs)));
            }
        }
        return first;
    }

    private long lastDeadlineNs() {
        return waiters.values().stream().mapToLong(Long::longValue).max().orElse(Env.NEVER - 1);
    }

    private long nextNs(long nowNs, boolean starved) {
        long next = waiters.values().stream().mapToLong(Long::longValue).min().orElse(Env.NEVER);
        for (Dial dial : running.values()) {
            next = Math.min(next, dial.deadlineNs);
        }
        if (starved) {
            return next;
        }
        for (Map.Entry<Lane, LaneQueue> lane : lanes.entrySet()) {
            long fromNs = lane.getKey() == Lane.RELAY ? relaysFromNs() : startedNs;
            for (Candidate candidate : lane.getValue().candidates) {
                long startNs = Math.max(lane.getValue().nextNs, notBeforeNs(candidate, nowNs));
                next = repeatsCircuit(candidate) ? next : Math.min(next, Math.max(startNs, fromNs));
            }
        }
        return next;
    }

    // ---- events

    @Override
    void onDeadline(Env<? super SwarmOutput> env) {
        long nowNs = env.nowNs();
        for (Map.Entry<Long, Long> waiter : List.copyOf(waiters.entrySet())) {
            if (waiter.getValue() <= nowNs) {
                waiters.remove(waiter.getKey());
                Optional<Long> fallback = fallback();
                if (fallback.isPresent()) {
                    dialer.reached(waiter.getKey(), fallback.get(), env);
                    continue;
                }
                String reason = "no connection with " + targetName() + " in time; " + running.size() + " of "
                        + seen.size() + " addresses were still being dialed";
                dialer.unreachable(waiter.getKey(), CloseCode.TIMEOUT.code, reason, report(nowNs), env);
            }
        }
        for (Dial dial : List.copyOf(running.values())) {
            boolean unresponsive = waiters.isEmpty() && nowNs - dial.startedNs >= UNRESPONSIVE_NS;
            boolean late = dial.deadlineNs <= nowNs;
            boolean hopeless = !dial.transportConnected && nowNs - dial.startedNs >= SILENCE_MAX_NS;
            if (late && !hopeless && !waiters.isEmpty() && !dialer.hasWaitingRaces()) {
                dial.deadlineNs = nowNs + dial.slotNs;
            } else if (late || unresponsive) {
                env.out(new SwarmOutput.Drop(dial.link, CloseCode.TIMEOUT.code, "no connection in time"));
                dialer.onDialFailed(dial, CloseCode.TIMEOUT.code, "no connection in time", env);
            }
        }
        if (waiters.isEmpty()) {
            end("given-up", "the connection is no longer needed", env);
        } else {
            advance(env);
        }
    }

    /** Handles a failed dial. Its lane continues immediately. */
    void failed(Dial dial, String code, String reason, long nowNs) {
        running.remove(dial.link);
        failedAtNs.put(key(dial.candidate), nowNs);
        attempts.add(new Attempt(dial.candidate.address(), code, reason, dial.transportConnected));
        lane(dial.candidate).nextNs = nowNs;
    }

    /** Cancels the request with this token. */
    void cancel(long token, Env<? super SwarmOutput> env) {
        waiters.remove(token);
        if (waiters.isEmpty()) {
            end("given-up", "the connection is no longer needed", env);
        } else {
            advance(env);
        }
    }

    /** Completes all requests with the given connection, and drops the other dials. */
    void won(long link, Env<? super SwarmOutput> env) {
        running.remove(link);
        for (long token : List.copyOf(waiters.keySet())) {
            dialer.reached(token, link, env);
        }
        waiters.clear();
        end("lost-race", "another address was faster", env);
    }

    /**
     * Handles an inbound connection from the peer. If both sides dialed simultaneously and each dropped its own dial,
     * no connection would remain. The side whose dials are preferred therefore finishes a handshake that has begun.
     */
    void onInboundConnection(long link, boolean ourDialsWin, Env<? super SwarmOutput> env) {
        if (ourDialsWin && running.values().stream().anyMatch(dial -> dial.transportConnected)) {
            lanes.values().forEach(lane -> lane.candidates.clear());
        } else {
            won(link, env);
        }
    }

    /** Returns a connection that the peer has made in the meantime, which is the result if our dials fail. */
    private Optional<Long> fallback() {
        return additional ? Optional.empty() : peer.flatMap(dialer::best);
    }

    /** Fails all pending requests. */
    void fail(String code, String reason, Env<? super SwarmOutput> env) {
        List<Attempt> report = report(env.nowNs());
        for (long token : List.copyOf(waiters.keySet())) {
            dialer.unreachable(token, code, reason, report, env);
        }
        waiters.clear();
        end(code, reason, env);
    }

    private void exhausted(Env<? super SwarmOutput> env) {
        Optional<Long> fallback = fallback();
        if (fallback.isPresent()) {
            won(fallback.get(), env);
            return;
        }
        boolean backingOff = lanes.values().stream().anyMatch(lane -> !lane.candidates.isEmpty());
        if (backingOff) {
            fail(
                    CloseCode.BACKING_OFF.code,
                    targetName()
                            + " failed recently, and its dial backoff lasts longer than the timeout; try again later",
                    env);
        } else if (seen.isEmpty() && attempts.isEmpty()) {
            fail("no-address", "no address of " + targetName() + " is known", env);
        } else if (refused == attempts.size()) {
            fail(
                    "no-usable-address",
                    "none of " + attempts.size() + " addresses of " + targetName() + " can be dialed",
                    env);
        } else {
            dialer.peerFailed(this, env);
            fail("failed", "none of " + attempts.size() + " addresses led to " + targetName(), env);
        }
    }

    private void end(String code, String reason, Env<? super SwarmOutput> env) {
        for (Dial dial : List.copyOf(running.values())) {
            env.out(new SwarmOutput.Drop(dial.link, code, reason));
            dialer.onDialCancelled(dial, env.nowNs());
        }
        running.clear();
        lanes.values().forEach(lane -> lane.candidates.clear());
        dialer.ended(this);
    }

    private List<Attempt> report(long nowNs) {
        List<Attempt> all = new ArrayList<>(attempts);
        running.values()
                .forEach(dial -> all.add(new Attempt(
                        dial.candidate.address(),
                        CloseCode.UNFINISHED.code,
                        dial.transportConnected ? "connected, but not secured yet" : "no answer yet",
                        dial.transportConnected)));
        for (LaneQueue lane : lanes.values()) {
            for (Candidate candidate : lane.candidates) {
                long waitMs = (notBeforeNs(candidate, nowNs) - nowNs) / 1_000_000;
                all.add(
                        waitMs > 0
                                ? new Attempt(
                                        candidate.address(),
                                        CloseCode.BACKING_OFF.code,
                                        "failed recently; the backoff ends in " + waitMs + " ms")
                                : new Attempt(candidate.address(), CloseCode.UNTRIED.code, "not dialed yet"));
            }
        }
        return List.copyOf(all);
    }

    private String targetName() {
        return peer.map(PeerId::toString).orElse("any peer");
    }

    int running() {
        return running.size();
    }
}
