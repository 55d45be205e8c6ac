package dev.starling.internal.host.connect;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.core.Machine;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.connect.ConnectRequest.Option;
import dev.starling.internal.libp2p.discovery.DnsaddrMachine;
import dev.starling.internal.libp2p.swarm.SwarmInput;
import dev.starling.internal.libp2p.swarm.SwarmOutput.Unreachable.Attempt;
import dev.starling.libp2p.PeerBook;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Owns one connection request, from the search for addresses to the last retry. It works in rounds, and each round tries these strategies in
 * order, without waiting for one to fail before it begins the next:
 *
 * <ol>
 *   <li><b>Reuse a connection</b> to the peer, unless the request needs a new one.
 *   <li><b>Dial the IP addresses</b> of the request and of the peer store. The swarm ranks and races them, and puts relays last.
 *   <li><b>Resolve their DNS names,</b> whose addresses join the race as they arrive.
 *   <li><b>Search for the peer</b> with the host's protocols, such as the DHT, if the request has only an id or addresses that may be
 *       outdated. This begins when the dials have failed or have had a head start. What it finds passes through steps 2 and 3.
 *   <li><b>Wait for peers that could still help</b> the search: bootstrap peers that are not connected yet, and dialed peers whose identify
 *       is pending.
 * </ol>
 *
 * <p>The caller's timeout is the only deadline. Name servers, transports, handshakes and relays have time limits of their own, but these end
 * only a round. A request fails early only if it was rejected, or if nothing is left to try. Every address that a remote peer has supplied
 * passes {@link PeerBook#acceptable} after resolution.
 */
public final class ConnectMachine implements Machine<ConnectInput, ConnectOutput> {
    /** The head start of the addresses in the peer store. It is limited because a stale address may never respond. */
    private static final long KNOWN_ADDRESS_HEAD_START_NS = SECOND;
    /** The head start of the addresses in a record, which this host has never confirmed. Most dials in the public network take less. */
    private static final long RECORD_HEAD_START_NS = 500 * MS;
    /** The delay between rounds. The swarm's backoff for each address applies as well. */
    private static final long RETRY_DELAY_NS = SECOND;
    /** A peer rejects a handshake promptly. One that breaks after this time has more likely outlasted an outage or a suspension. */
    private static final long STALLED_NS = 2 * SECOND;
    /** A relay cannot tell a peer that is starting from one that is offline. After this time, the peer counts as offline. */
    private static final long REGISTRATION_NS = 10 * SECOND;

    /** What a request needs to know about its host. */
    public interface Host {
        /** Returns a number that is never used twice. */
        long nextToken();

        PeerBook peerStore();

        boolean isConnected(PeerId peer);

        /** Tests whether dialing an address contacts only a peer that the application has configured. */
        boolean isConfigured(Multiaddr address);

        /** Tests whether a further bootstrap peer may connect. */
        boolean isJoining();

        /** Tests whether a dialed peer has yet to say which protocols it has. */
        boolean awaitsIdentify();
    }

    private static final class Round {
        final long startNs;
        final RoundReport report = new RoundReport();
        /** The unanswered dials and DNS lookups by token, each with the addresses for which it was started. */
        final Map<Long, List<Multiaddr>> pending = new LinkedHashMap<>();
        /** The addresses that a search need not report again. */
        final Set<Multiaddr> offered = new HashSet<>();
        /** The DNS names that the caller or a search has named, each with its source. */
        final Map<Multiaddr, Optional<IpAddress>> namedBy = new HashMap<>();
        /** The DNS names in the peer store that have been looked up. */
        final Set<Multiaddr> storedNames = new HashSet<>();

        long searchAtNs = Env.NEVER;
        boolean searching;
        int lookups;
        long endNs;

        Round(long startNs) {
            this.startNs = startNs;
        }
    }

    private final ConnectRequest request;
    private final Host host;
    private final long startNs;
    private final long deadlineNs;
    private final Set<Multiaddr> answered = new LinkedHashSet<>();
    /** The current round, or null between rounds and after the end. */
    private @Nullable Round round;
    /** The failed round that explains the most. */
    private @Nullable Round failed;

    private long nextRoundNs;
    private boolean repeated;

    /** @param startNs the time of the call, from which the timeout counts even if the event loop takes the request later */
    public ConnectMachine(ConnectRequest request, Host host, long startNs) {
        this.request = request;
        this.host = host;
        this.startNs = startNs;
        deadlineNs = startNs + Math.min(request.timeoutNs(), Env.NEVER / 2);
        nextRoundNs = startNs;
    }

    /** Returns whether a round is running that searches for the peer, or will do so if its dials fail. */
    public boolean needsSearch() {
        return round != null && request.searches();
    }

    @Override
    public long deadlineNs() {
        if (round == null) {
            return nextRoundNs;
        }
        // Dials and DNS lookups have the same deadline, and then report how far they have got.
        return round.pending.isEmpty() ? deadlineNs : round.searchAtNs;
    }

    @Override
    public void handle(ConnectInput input, Env<? super ConnectOutput> env) {
        if (input instanceof ConnectInput.Cancel) {
            endRound(env);
            nextRoundNs = Env.NEVER;
            env.out(new ConnectOutput.Cancelled());
        } else if (round != null) {
            apply(input, round, env);
        } else if (env.nowNs() >= nextRoundNs) {
            beginRound(env);
        }
        if (round != null) {
            advance(round, env);
        }
    }

    private void apply(ConnectInput input, Round current, Env<? super ConnectOutput> env) {
        switch (input) {
            case ConnectInput.Reached(long token) -> {
                current.pending.remove(token);
                endRound(env);
                env.out(new ConnectOutput.Connected());
            }
            case ConnectInput.Unreachable(long token, String reason, List<Attempt> attempts) -> {
                settle(current, token);
                current.report.failed(reason, attempts);
                attempts.stream().filter(Attempt::answered).forEach(attempt -> answered.add(attempt.address()));
            }
            case ConnectInput.Resolved resolved -> onResolved(current, resolved.name(), resolved.addresses(), env);
            case ConnectInput.NamesResolved(long token, List<String> problems, boolean unanswered) -> {
                settle(current, token);
                current.report.addProblems(problems, unanswered);
                if (current.pending.isEmpty() && (!current.report.hasFailure() || canReuse())) {
                    // No name was usable. The swarm reports that, unless the peer has connected in the meantime.
                    dial(current, List.of(), env);
                }
            }
            case ConnectInput.Found(List<Multiaddr> addresses, Optional<IpAddress> source) -> {
                List<Multiaddr> fresh =
                        addresses.stream().filter(current.offered::add).toList();
                if (!fresh.isEmpty()) {
                    tryAddresses(current, fresh, source, env);
                }
            }
            case ConnectInput.LookupBegan() -> current.lookups++;
            case ConnectInput.LookupEnded() -> current.lookups--;
            case ConnectInput.Tick() -> {}
            case ConnectInput.Cancel() -> throw new IllegalStateException("a cancellation needs no round");
        }
    }

    private void settle(Round current, long token) {
        List<Multiaddr> addresses = current.pending.remove(token);
        // A relay that reconnects offers the same circuit address again.
        if (addresses != null && host.isJoining()) {
            addresses.forEach(current.offered::remove);
        }
    }

    // ---- steps 1 to 3

    private void beginRound(Env<? super ConnectOutput> env) {
        nextRoundNs = Env.NEVER;
        if (failed != null && env.nowNs() >= deadlineNs) {
            fail(failed, env);
            return;
        }
        Round next = new Round(env.nowNs());
        round = next;
        if (request.searches()) {
            next.searchAtNs =
                    env.nowNs() + (request.to().isEmpty() ? KNOWN_ADDRESS_HEAD_START_NS : RECORD_HEAD_START_NS);
            request.to()
                    .forEach(address ->
                            next.offered.add(address.withPeerId(request.peer().orElseThrow())));
        }
        next.report.namedByCaller(request.to());
        tryAddresses(next, request.to(), request.source(), env);
    }

    private void tryAddresses(
            Round current, List<Multiaddr> to, Optional<IpAddress> source, Env<? super ConnectOutput> env) {
        List<Multiaddr> stored = request.peer()
                .map(peer -> host.peerStore().addresses(peer, env.nowNs()))
                .orElse(List.of());
        List<Multiaddr> names =
                new ArrayList<>(to.stream().filter(DnsaddrMachine::isNamed).toList());
        names.forEach(name -> current.namedBy.put(name, source));
        stored.stream()
                .filter(DnsaddrMachine::isNamed)
                .filter(current.storedNames::add)
                .forEach(names::add);
        List<Multiaddr> plain = permitted(
                current,
                to.stream().filter(address -> !DnsaddrMachine.isNamed(address)).toList(),
                source,
                env);

        boolean resolves = !canReuse() && !names.isEmpty();
        if (!resolves || !plain.isEmpty() || !stored.stream().allMatch(DnsaddrMachine::isNamed)) {
            dial(current, plain, env);
        }
        if (resolves) {
            long token = host.nextToken();
            current.pending.put(token, names);
            env.out(new ConnectOutput.Resolve(token, names, remainingNs(env)));
        }
    }

    private boolean canReuse() {
        return !request.has(Option.NEW_CONNECTION)
                && request.peer().filter(host::isConnected).isPresent();
    }

    private void onResolved(Round current, Multiaddr name, List<Multiaddr> found, Env<? super ConnectOutput> env) {
        if (request.to().contains(name)) {
            current.report.namedByCaller(found);
        }
        if (current.namedBy.containsKey(name)) {
            List<Multiaddr> to =
                    permitted(current, found, current.namedBy.getOrDefault(name, PeerBook.UNKNOWN_SOURCE), env);
            if (!to.isEmpty()) {
                dial(current, to, env);
            }
            return;
        }
        // The peer store does not record who supplied a name, so its names lead to public addresses only.
        List<Multiaddr> to = permitted(current, found, PeerBook.UNKNOWN_SOURCE, env);
        if (host.peerStore().learned(request.peer().orElseThrow(), to, PeerBook.UNKNOWN_SOURCE, env.nowNs()) > 0) {
            dial(current, List.of(), env);
        }
    }

    private List<Multiaddr> permitted(
            Round current, List<Multiaddr> addresses, Optional<IpAddress> source, Env<? super ConnectOutput> env) {
        List<Multiaddr> permitted = new ArrayList<>();
        for (Multiaddr address : addresses) {
            if (source.isEmpty() || PeerBook.acceptable(address, source) || host.isConfigured(address)) {
                permitted.add(address);
            } else {
                env.out(new ConnectOutput.AddressRejected());
                current.report.addProblems(
                        List.of(address + ": not dialed, because a remote peer may not supply such an address"),
                        /* unanswered= */ false);
            }
        }
        return permitted;
    }

    /** Asks the swarm, which returns an existing connection or adds the addresses in the peer store. */
    private void dial(Round current, List<Multiaddr> to, Env<? super ConnectOutput> env) {
        long token = host.nextToken();
        current.pending.put(token, to);
        env.out(new ConnectOutput.Dial(new SwarmInput.Connect(
                token,
                request.peer(),
                to.stream().distinct().toList(),
                request.has(Option.NEW_CONNECTION),
                remainingNs(env))));
    }

    private long remainingNs(Env<?> env) {
        return Math.max(1, deadlineNs - env.nowNs());
    }

    // ---- steps 4 and 5

    private void advance(Round current, Env<? super ConnectOutput> env) {
        boolean idle = current.pending.isEmpty();
        if (current.searchAtNs != Env.NEVER && (idle || env.nowNs() >= current.searchAtNs)) {
            current.searchAtNs = Env.NEVER;
            current.searching = true;
            current.lookups++;
            env.out(new ConnectOutput.Search(request.peer().orElseThrow()));
        } else if (idle && (env.nowNs() >= deadlineNs || !mayFindMore(current))) {
            if (current.lookups > 0) {
                current.report.setUnfinished("the lookup of its addresses did not finish");
            } else if (current.searching && host.awaitsIdentify()) {
                current.report.setUnfinished("a connected peer that might know it did not send its identify message");
            }
            endRound(env);
            onRoundFailed(current, env);
        }
    }

    private boolean mayFindMore(Round current) {
        return current.searching && (current.lookups > 0 || host.isJoining() || host.awaitsIdentify());
    }

    private void endRound(Env<? super ConnectOutput> env) {
        Round current = round;
        round = null;
        if (current != null) {
            current.endNs = env.nowNs();
            current.pending.keySet().forEach(token -> env.out(new ConnectOutput.Abandon(token)));
            if (current.searching) {
                env.out(new ConnectOutput.StopSearch());
            }
        }
    }

    // ---- the next round

    private void onRoundFailed(Round last, Env<? super ConnectOutput> env) {
        long nowNs = env.nowNs();
        // A round that met only the backoff of the previous one must not hide the real cause.
        // Neither must one that the deadline has cut short just after a clear response.
        if (failed == null || !(last.report.triedNothing() || (nowNs >= deadlineNs && failed.report.wasAnswered()))) {
            failed = last;
        }
        boolean inconclusive = isInconclusive(failed);
        repeated |= inconclusive;
        if (nowNs < deadlineNs && !request.has(Option.ONE_ROUND) && (inconclusive || mayBeRegistering(failed, nowNs))) {
            nextRoundNs = Math.min(nowNs + delayNs(failed, nowNs), deadlineNs);
        } else {
            fail(failed, env);
        }
    }

    /**
     * Addresses from remote peers get one round, so that they cannot amplify traffic to a third party. Only the application waits for a
     * route, because protocols dial many peers, and some of them never have one.
     */
    private boolean isInconclusive(Round last) {
        boolean trusted = request.has(Option.TRUSTED);
        if (!trusted && (request.source().isPresent() || request.to().isEmpty())) {
            return false;
        }
        RoundReport report = last.report;
        // The outage that ended an earlier round may also have cost the peer its reservation, which it will renew.
        boolean awaitsReservation = repeated && report.has(CloseCode.RELAY_NO_RESERVATION);
        // A reset may come from a NAT that has lost its state, or from a peer that is restarting or briefly at its
        // limit.
        boolean interrupted = report.has(CloseCode.RESET) && (trusted || last.endNs - last.startNs > STALLED_NS);
        return awaitsReservation
                || report.hasUnansweredNames()
                || interrupted
                || report.has(DialOutcome.SILENT)
                || (trusted && report.has(DialOutcome.NO_ROUTE) && !report.has(DialOutcome.REJECTED));
    }

    private boolean mayBeRegistering(Round last, long nowNs) {
        return request.has(Option.TRUSTED)
                && last.report.has(CloseCode.RELAY_NO_RESERVATION)
                && nowNs - startNs < REGISTRATION_NS;
    }

    /** A relay is asked less often the longer the peer stays away, and once at the end of the time for its registration. */
    private long delayNs(Round last, long nowNs) {
        if (!last.report.has(CloseCode.RELAY_NO_RESERVATION)) {
            return RETRY_DELAY_NS;
        }
        long waitedNs = nowNs - startNs;
        long delayNs = Math.clamp(waitedNs / 2, RETRY_DELAY_NS, REGISTRATION_NS);
        return waitedNs < REGISTRATION_NS ? Math.min(delayNs, REGISTRATION_NS - waitedNs) : delayNs;
    }

    private void fail(Round last, Env<? super ConnectOutput> env) {
        env.out(new ConnectOutput.Failed(
                new ConnectFailure(last.report.exception(), last.report.attempts(), answered)));
    }
}
