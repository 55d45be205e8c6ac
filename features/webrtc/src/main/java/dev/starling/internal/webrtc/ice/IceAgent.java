package dev.starling.internal.webrtc.ice;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.nat.stun.StunAttribute;
import dev.starling.internal.nat.stun.StunCodec;
import dev.starling.internal.nat.stun.StunMessage;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A full ICE agent on one socket. All host and server-reflexive candidates share that socket as their base, so each
 * remote candidate forms one pair with it and one with each TURN allocation.
 *
 * <p>Data flows as soon as any pair is valid (RFC 8445 §12.1). A controlling agent nominates the first direct pair
 * that works, and a relayed pair only after direct ones have had time. The owner limits the time for connecting.
 *
 * <p>An address that has never responded receives at most three times the bytes of its own requests, and beyond that
 * only what the {@link CheckBudget} permits.
 */
public final class IceAgent {
    /** The pacing interval Ta. RFC 8445 §14.2 permits values down to 5 ms. */
    private static final long PACING_NS = 20_000_000L;

    private static final long RETRANSMIT_FIRST_NS = 100_000_000L;
    private static final long RETRANSMIT_MAX_NS = 1_000_000_000L;
    /** Unsolicited checks are few, so they are spread out in case the signalling to the remote peer is slow. */
    private static final long UNSOLICITED_RETRANSMIT_MAX_NS = 3_200_000_000L;
    /** The limit for consecutive requests without a response. */
    private static final int ATTEMPTS_MAX = 16;

    private static final int CANDIDATES_MAX = 32;
    private static final int PAIRS_MAX = 100;
    private static final long RELAY_DELAY_NS = 2_000_000_000L;
    /** The interval between consent checks is 4 to 6 seconds, and consent lasts for 30 (RFC 7675 §5.1). */
    private static final long CONSENT_INTERVAL_MIN_NS = 4_000_000_000L;

    private static final long CONSENT_NS = 30_000_000_000L;
    /** A pair that has not responded for this long is used only if there is no other. */
    private static final long STALE_NS = 10_000_000_000L;

    private static final int ROLE_CONFLICT = 487;

    /** Receives the outputs. Its methods may call {@link #send}. */
    public interface Listener {
        /** Sends a datagram from the agent's socket. */
        void transmit(Endpoint to, byte[] datagram);

        /** Reports a local candidate, which is to be signalled. */
        default void gathered(Candidate candidate) {}

        /** Reports that all servers have responded or timed out. */
        default void gatheringComplete() {}

        /** Reports that a pair is valid, so that {@link #send} has an effect. This happens once. */
        void connected();

        /** Delivers a datagram of another protocol from an address that has passed a check. */
        void received(byte[] datagram);

        /** Reports that the remote peer's consent has expired. */
        void disconnected(String reason);

        /** Counts an event, such as a dropped datagram. */
        void count(String name);
    }

    private final IceConfig config;
    private final IceCredentials local;
    private final Listener listener;
    private final Gatherer gatherer;
    private final CheckBudget budget;
    private final List<Base> bases = new ArrayList<>();
    private final List<Candidate> candidates = new ArrayList<>();
    private final List<Pair> pairs = new ArrayList<>();
    /** The reasons for which candidates were not checked, with their numbers. */
    private final Map<String, Integer> skipped = new TreeMap<>();

    private final Base socket;
    private long tieBreaker;
    private int checkBytes;
    private int acceptedCandidates;
    private @Nullable IceCredentials remote;
    private @Nullable Pair selected;
    private @Nullable Pair nominee;
    private boolean controlling;
    private boolean dialing;
    private long pacingNs;
    private long relayNs = Env.NEVER;
    private boolean relayDelayOver;
    private boolean closed;

    /**
     * Creates an agent.
     *
     * @param bound the IP address of the socket; the IPv6 wildcard stands for a socket that serves both families
     * @param pacer shared by all agents on the same event loop
     */
    public IceAgent(
            IceConfig config,
            IceCredentials local,
            boolean controlling,
            IpAddress bound,
            Pacer pacer,
            Listener listener,
            RandomGenerator random) {
        this.config = config;
        this.local = local;
        this.controlling = controlling;
        this.listener = listener;
        tieBreaker = random.nextLong();
        budget = new CheckBudget(pacer);
        socket = new Socket(bound, listener);
        if (!config.relayOnly()) {
            bases.add(socket);
        }
        gatherer = new Gatherer(config, listener, new Relays());
    }

    private record Socket(IpAddress bound, Listener listener) implements Base {
        @Override
        public void send(Endpoint to, byte[] datagram, Env<?> env) {
            listener.transmit(to, datagram);
        }

        @Override
        public boolean isRelayed() {
            return false;
        }

        @Override
        public boolean canReach(Endpoint remote) {
            return bound.v4() == remote.ip().v4() || (!bound.v4() && bound.isWildcard());
        }
    }

    private final class Relays implements Gatherer.Listener {
        @Override
        public void allocated(Base relay, Env<?> env) {
            bases.add(relay);
            candidates.forEach(candidate -> addSignalledPair(relay, candidate, env.nowNs()));
        }

        @Override
        public void relayed(Base relay, Endpoint from, byte[] datagram, Env<?> env) {
            receive(relay, from, datagram, env);
        }
    }

    /** Reports the host candidates and starts to query the servers. */
    public void gather(List<Endpoint> hosts, Env<?> env) {
        gatherer.start(hosts, env);
    }

    /** Sets the remote credentials, after which checks are sent. A full agent controls a lite one (§6.1.1). */
    public void setRemote(IceCredentials credentials, boolean lite) {
        remote = credentials;
        checkBytes = Checks.requestBytes(credentials.ufrag(), local.ufrag());
        controlling |= lite;
    }

    /** Credits the size of a description or candidate from the remote peer to the {@link CheckBudget}. */
    public void signalled(int bytes) {
        budget.signalled(bytes);
    }

    /** Exempts this agent from the {@link CheckBudget}, because the application has supplied the address to dial. */
    public void dialing() {
        dialing = true;
    }

    /** Adds a signalled candidate. */
    public void addCandidate(Candidate candidate, long nowNs) {
        if (accept(candidate, config.permitted().test(candidate.address()))) {
            candidates.add(candidate);
            bases.forEach(base -> addSignalledPair(base, candidate, nowNs));
        }
    }

    /**
     * Adds a candidate whose name has been resolved. It is not paired with TURN allocations, which would disclose its
     * address (draft-ietf-mmusic-mdns-ice-candidates, "Interactions With TURN Servers").
     *
     * @param vouched whether the host that resolved the name may supply this address, even if the remote peer may not
     */
    public void addResolved(Candidate candidate, boolean vouched, long nowNs) {
        if (!config.relayOnly()
                && accept(candidate, vouched || config.permitted().test(candidate.address()))) {
            addSignalledPair(socket, candidate, nowNs);
        }
    }

    /** Counts a candidate that is not checked, and keeps the reason for {@link #diagnosis}. */
    public void skipCandidate(String counter, String reason) {
        skipped.merge(reason, 1, Integer::sum);
        listener.count(counter);
    }

    private boolean accept(Candidate candidate, boolean permitted) {
        if (!permitted || acceptedCandidates >= CANDIDATES_MAX) {
            skipCandidate(
                    "ice-candidate-refused",
                    permitted
                            ? "they exceed the limit of " + CANDIDATES_MAX
                            : "they name private or special addresses");
            return false;
        }
        acceptedCandidates++;
        for (Pair pair : pairs) {
            // Its check came first. Only the signalled candidate shows whether it is relayed (RFC 8838 §11).
            if (!pair.signalled && pair.remote.address().equals(candidate.address())) {
                pair.remote = candidate;
                pair.attempts = 0;
            }
        }
        return true;
    }

    private void addSignalledPair(Base base, Candidate candidate, long nowNs) {
        Pair pair = addPair(base, candidate, nowNs);
        if (pair != null) {
            pair.signalled = true;
        }
    }

    private @Nullable Pair addPair(Base base, Candidate candidate, long nowNs) {
        Pair pair = find(base, candidate.address());
        if (pair == null && pairs.size() < PAIRS_MAX && base.canReach(candidate.address())) {
            pair = new Pair(base, candidate, nowNs);
            pairs.add(pair);
        }
        return pair;
    }

    private @Nullable Pair find(Base base, Endpoint address) {
        for (Pair pair : pairs) {
            if (pair.remote.address().equals(address) && pair.base.equals(base)) {
                return pair;
            }
        }
        return null;
    }

    // ---- input

    /** Handles a datagram that has arrived at the socket. */
    public void receive(Endpoint from, byte[] datagram, Env<?> env) {
        if (!closed && !gatherer.receive(from, datagram, env) && !config.relayOnly()) {
            receive(socket, from, datagram, env);
        }
    }

    private void receive(Base base, Endpoint from, byte[] datagram, Env<?> env) {
        Pair pair = find(base, from);
        if (!StunCodec.isStun(datagram)) {
            if (pair != null && (pair.isValid() || pair.requestReceived)) {
                listener.received(datagram);
            } else {
                listener.count("ice-unknown-source");
            }
            return;
        }
        StunMessage message = Checks.decode(datagram);
        if (message == null) {
            listener.count("ice-malformed");
        } else if (message.type() == StunMessage.Type.REQUEST) {
            request(base, from, message, datagram, env);
        } else if (message.type() != StunMessage.Type.INDICATION && pair != null) {
            response(pair, message, datagram, env);
        }
    }

    private void request(Base base, Endpoint from, StunMessage request, byte[] datagram, Env<?> env) {
        String username = request.text(StunAttribute.USERNAME).orElse("");
        String prefix = local.ufrag() + ":";
        boolean known = remote == null ? username.startsWith(prefix) : username.equals(prefix + remote.ufrag());
        if (!known || !Checks.isSigned(datagram, local.password())) {
            // There is no error response, so a sender without the password cannot make us reflect traffic.
            listener.count("ice-unauthorized");
            return;
        }
        if (!resolveRoles(request)) {
            StunMessage conflict = request.answer(
                    StunMessage.Type.ERROR, List.of(StunAttribute.error(ROLE_CONFLICT, "Role Conflict")));
            base.send(from, Checks.sign(conflict, local.password()), env);
            return;
        }
        byte[] response = Checks.sign(Checks.success(request, from), local.password());
        base.send(from, response, env);
        long priority = request.number(StunAttribute.PRIORITY).orElse(0) & Integer.MAX_VALUE;
        Pair pair = addPair(base, new Candidate("0", priority, from, Candidate.Type.PEER_REFLEXIVE), env.nowNs());
        if (pair == null) {
            listener.count("ice-too-many-pairs");
            return;
        }
        boolean nominating =
                !controlling && request.value(StunAttribute.USE_CANDIDATE).isPresent();
        if (!pair.isValid() || (nominating && isStale(pair, env.nowNs()))) {
            // A triggered check (§7.3.1.4).
            pair.creditBytes += (long) CheckBudget.AMPLIFICATION_MAX * datagram.length - response.length;
            pair.attempts = Math.min(pair.attempts, ATTEMPTS_MAX - 1);
            pair.dueNs = 0;
        }
        pair.requestReceived = true;
        pair.nominated |= nominating;
        select(env);
    }

    /** Resolves a role conflict (§7.3.1.1), and returns false if the remote agent must change its role. */
    private boolean resolveRoles(StunMessage request) {
        Optional<Bytes> same = request.value(controlling ? StunAttribute.ICE_CONTROLLING : StunAttribute.ICE_CONTROLLED)
                .filter(value -> value.length() == Long.BYTES);
        if (same.isEmpty()) {
            return true;
        }
        boolean shouldControl = Long.compareUnsigned(
                        tieBreaker, ByteBuffer.wrap(same.get().toArray()).getLong())
                >= 0;
        boolean changes = shouldControl != controlling;
        if (changes) {
            switchRole();
        }
        return changes;
    }

    private void switchRole() {
        controlling = !controlling;
        nominee = null;
    }

    private void response(Pair pair, StunMessage response, byte[] datagram, Env<?> env) {
        Pair.Transaction transaction = remote != null && Checks.isSigned(datagram, remote.password())
                ? pair.take(response.transaction())
                : null;
        if (transaction == null) {
            listener.count("ice-unexpected-response");
        } else if (response.type() == StunMessage.Type.SUCCESS) {
            pair.answeredNs = env.nowNs();
            pair.attempts = 0;
            pair.nominated |= transaction.nominating();
            if (transaction.nominating() || !pair.equals(nominee) || pair.nominated) {
                pair.dueNs =
                        env.nowNs() + CONSENT_INTERVAL_MIN_NS + env.random().nextLong(CONSENT_INTERVAL_MIN_NS / 2);
            }
            select(env);
        } else if (response.failure()
                .filter(failure -> failure.code() == ROLE_CONFLICT)
                .isPresent()) {
            // §7.2.5.1. A request from the remote agent may have changed our role since this check was sent.
            if (controlling == transaction.controlling()) {
                switchRole();
                tieBreaker = env.random().nextLong();
            }
            pair.dueNs = 0;
        } else {
            listener.count("ice-check-refused");
        }
    }

    // ---- selection

    private static boolean isStale(Pair pair, long nowNs) {
        return nowNs - pair.answeredNs > STALE_NS;
    }

    private void select(Env<?> env) {
        long nowNs = env.nowNs();
        boolean first = selected == null;
        Pair best = pairs.stream()
                .filter(Pair::isValid)
                .max(Comparator.comparing((Pair pair) -> !isStale(pair, nowNs))
                        .thenComparing(pair -> pair.nominated)
                        .thenComparingLong(pair -> pair.priority(controlling)))
                .orElse(null);
        if (best == null) {
            return;
        }
        selected = best;
        if (first) {
            relayNs = nowNs + RELAY_DELAY_NS;
        }
        boolean needsNominee = nominee == null || isStale(nominee, nowNs);
        if (controlling && needsNominee && !best.equals(nominee) && (relayDelayOver || !best.isRelayed())) {
            nominee = best;
            best.dueNs = 0;
        }
        if (first) {
            listener.connected();
        }
    }

    /** Returns whether the next check of a pair must be paid for by the budget. */
    private boolean isUnsolicited(Pair pair) {
        return !pair.isValid() && !dialing && pair.creditBytes < checkBytes;
    }

    /** Returns whether a pair is still checked. After a nomination, only consent and triggered checks continue. */
    private boolean isChecked(Pair pair) {
        if (pair.equals(selected)) {
            return true;
        }
        if (pair.attempts >= ATTEMPTS_MAX || (isUnsolicited(pair) && !(pair.signalled && budget.covers(checkBytes)))) {
            return false;
        }
        // Pairs that work are kept alive, so that they can take over.
        return pair.isValid() || pair.requestReceived || selected == null || !selected.nominated;
    }

    /** Returns the lowest number of unsolicited checks among the pairs that wait for one. */
    private int round() {
        int round = Integer.MAX_VALUE;
        for (Pair pair : pairs) {
            if (isUnsolicited(pair) && isChecked(pair)) {
                round = Math.min(round, pair.unsolicited);
            }
        }
        return round;
    }

    /** Returns the time of a pair's next check. A late candidate catches up before the others use more of the budget. */
    private long dueNs(Pair pair, int round) {
        if (remote == null || !isChecked(pair)) {
            return Env.NEVER;
        }
        if (isUnsolicited(pair)) {
            return pair.unsolicited > round ? Env.NEVER : Math.max(pair.dueNs, budget.earliestNs());
        }
        return pair.dueNs;
    }

    // ---- output

    /** Sends a datagram on the selected pair. It is dropped if there is none. */
    public void send(byte[] datagram, Env<?> env) {
        if (selected != null && !closed) {
            selected.base.send(selected.remote.address(), datagram, env);
        }
    }

    /** Makes the next consent check of the selected pair due now. */
    public void renewConsent() {
        if (selected != null) {
            selected.dueNs = 0;
        }
    }

    /** Returns the time at which {@link #tick} must be called. */
    public long deadlineNs() {
        if (closed) {
            return Env.NEVER;
        }
        long dueNs = selected == null ? Env.NEVER : selected.answeredNs + CONSENT_NS;
        int round = round();
        for (Pair pair : pairs) {
            dueNs = Math.min(dueNs, Math.max(dueNs(pair, round), pacingNs));
        }
        return Math.min(dueNs, Math.min(relayNs, gatherer.deadlineNs()));
    }

    /** Sends the next check if one is due, and runs the other timers. */
    public void tick(Env<?> env) {
        long nowNs = env.nowNs();
        if (nowNs < deadlineNs()) {
            return;
        }
        gatherer.tick(env);
        if (nowNs >= relayNs) {
            relayNs = Env.NEVER;
            relayDelayOver = true;
        }
        select(env);
        if (selected != null && nowNs - selected.answeredNs >= CONSENT_NS) {
            close(env);
            listener.disconnected("the remote peer has not responded for 30 s");
        } else if (remote != null && nowNs >= pacingNs) {
            IceCredentials credentials = remote;
            int round = round();
            // Triggered checks come first, then pairs that were never checked, each in the order of priority.
            pairs.stream()
                    .filter(pair -> dueNs(pair, round) <= nowNs)
                    .max(Comparator.comparing((Pair pair) -> pair.dueNs == 0)
                            .thenComparingInt(pair -> -pair.attempts)
                            .thenComparingLong(pair -> pair.priority(controlling)))
                    .ifPresent(pair -> check(pair, credentials, env));
        }
    }

    private void check(Pair pair, IceCredentials credentials, Env<?> env) {
        long retransmitMaxNs = RETRANSMIT_MAX_NS;
        if (isUnsolicited(pair)) {
            if (!budget.take(checkBytes, env.nowNs())) {
                return;
            }
            pair.unsolicited++;
            retransmitMaxNs = UNSOLICITED_RETRANSMIT_MAX_NS;
        } else if (!pair.isValid()) {
            pair.creditBytes -= checkBytes;
        }
        boolean nominating = controlling && pair.equals(nominee);
        StunMessage request =
                Checks.request(credentials.ufrag(), local.ufrag(), controlling, tieBreaker, nominating, env.random());
        pacingNs = env.nowNs() + PACING_NS;
        pair.dueNs = env.nowNs() + Math.min(retransmitMaxNs, RETRANSMIT_FIRST_NS << Math.min(pair.attempts, 5));
        pair.sent(new Pair.Transaction(request.transaction(), controlling, nominating));
        pair.base.send(pair.remote.address(), Checks.sign(request, credentials.password()), env);
    }

    /** Releases the TURN allocations and ignores all further input. */
    public void close(Env<?> env) {
        if (!closed) {
            closed = true;
            gatherer.close(env);
        }
    }

    // ---- queries

    /** Returns the remote address of the selected pair. */
    public Optional<Endpoint> remoteAddress() {
        return Optional.ofNullable(selected).map(pair -> pair.remote.address());
    }

    /** Returns whether the selected pair passes through a TURN server. */
    public boolean isRelayed() {
        return selected != null && selected.isRelayed();
    }

    /** Returns the failures of STUN and TURN servers so far. */
    public List<String> serverProblems() {
        return List.copyOf(gatherer.problems());
    }

    /** Explains why no pair has become valid. */
    public String diagnosis() {
        List<String> parts = new ArrayList<>();
        if (remote == null) {
            parts.add("the remote description has not arrived");
        } else if (pairs.isEmpty()) {
            parts.add("the remote peer has signalled no usable candidate and has sent no check");
        } else {
            parts.add("no response from "
                    + pairs.stream()
                            .map(pair -> pair.remote.address())
                            .distinct()
                            .limit(8)
                            .toList());
        }
        skipped.forEach((reason, count) -> parts.add(count + " candidates were not checked because " + reason));
        parts.addAll(gatherer.problems());
        return String.join("; ", parts);
    }
}
