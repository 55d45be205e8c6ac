package dev.starling.internal.host.liveness;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.driver.MachineDriver;
import dev.starling.internal.host.liveness.Claim.Urgency;
import dev.starling.internal.host.liveness.KnownRoutes.Relay;
import dev.starling.internal.host.serving.StarlingPeers;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.libp2p.liveness.Evidence;
import dev.starling.internal.libp2p.liveness.LivenessInput;
import dev.starling.internal.libp2p.liveness.LivenessMachine;
import dev.starling.internal.libp2p.liveness.LivenessOutput;
import dev.starling.internal.libp2p.liveness.Medium;
import dev.starling.internal.libp2p.liveness.Need;
import dev.starling.internal.libp2p.liveness.Preference;
import dev.starling.internal.libp2p.liveness.Timing;
import dev.starling.internal.libp2p.liveness.Verdict;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Drives the {@link LivenessMachine} of one peer, while the peer is connected or claimed. Runs on the host's event loop. */
final class PeerMonitor {
    private static final Duration REPLACEMENT_TIMEOUT = Duration.ofNanos(Timing.DIAL_NS);
    /** A quicker notice means that the peer was not away, and that the dials fail for another reason. */
    private static final long PROMPT_NOTICE_NS = 2 * Timing.HEARTBEAT_NS;

    private record Attempt(long endNs, Runnable cancel) {}

    private record Verification(MonitoredConnection wanted, Pending<Connection> result) {}

    final PeerId peer;
    final List<Claim> claims = new CopyOnWriteArrayList<>();
    final Map<Long, MonitoredConnection> connections = new LinkedHashMap<>(2);

    private final Liveness liveness;
    private final ProtocolHost host;
    private final LivenessMachine machine;
    private final MachineDriver<LivenessInput, LivenessOutput> driver;
    private final Map<Relay, Claim> relays = new LinkedHashMap<>();
    private final List<Attempt> attempts = new ArrayList<>(0);
    /** The callers that wait for a connection to respond. */
    private final List<Verification> verifications = new ArrayList<>(0);

    /** Until this time, a new outbound connection in another medium than {@link #slowMedium} is the result of an alternative dial. */
    private long alternativeUntilNs = Long.MIN_VALUE;

    private Medium slowMedium = Medium.QUIC;
    private ReturnNotices.@Nullable Request returnRequest;
    private volatile List<Multiaddr> advertised = List.of();

    PeerMonitor(Liveness liveness, PeerId peer) {
        this.liveness = liveness;
        this.peer = peer;
        host = liveness.host();
        machine = new LivenessMachine(() -> liveness.mayReplace(peer), liveness::mayTry);
        driver = MachineDriver.immediate(liveness.loop(), machine, () -> step(null), this::perform);
        host.connections().stream().filter(one -> one.remote().equals(peer)).forEach(this::add);
        submit(null);
    }

    void add(HostConnection connection) {
        if (connection.isOpen() && !connections.containsKey(connection.number())) {
            MonitoredConnection added = new MonitoredConnection(liveness, this, connection);
            added.alternative = connection.outbound()
                    && added.medium != slowMedium
                    && liveness.loop().nowNs() < alternativeUntilNs;
            added.dispensable = added.alternative;
            connections.put(connection.number(), added);
            if (!connection.relayed()) {
                // A circuit that has replaced a failed connection gives way to this one.
                connections.values().stream()
                        .filter(one -> one.connection.relayed())
                        .forEach(one -> one.progress.setWhyPreferred(null));
            }
            connection.identified().onValue(this::onIdentified);
            connections.values().forEach(MonitoredConnection::watchRedundancy);
            submit(null);
            changed();
        }
    }

    void onIdentified(Connection.Identified identified) {
        advertised = identified.message().listenAddresses();
    }

    boolean listensAt(Multiaddr address) {
        return advertised.contains(address);
    }

    /** Probes a connection unless it has just responded. If it falls silent, another one may complete the result. */
    void verify(HostConnection connection, Pending<Connection> result) {
        add(connection);
        MonitoredConnection own = connections.get(connection.number());
        if (own == null || own.isFresh()) {
            result.complete(connection);
            return;
        }
        verifications.removeIf(waiting -> waiting.result().isDone());
        verifications.add(new Verification(own, result));
        own.suspect(/* roundTrip= */ true);
    }

    void onResponse(HostConnection connection) {
        for (Verification waiting : verifications) {
            if (waiting.wanted().connection.equals(connection)
                    || waiting.wanted().verdict.isSilent()) {
                waiting.result().complete(connection);
            }
        }
        verifications.removeIf(waiting -> waiting.result().isDone());
    }

    List<HostConnection> usable() {
        return connections.values().stream()
                .filter(one -> one.connection.isOpen() && !one.verdict.isSilent())
                .map(one -> one.connection)
                .toList();
    }

    Optional<MonitoredConnection> silent() {
        return connections.values().stream()
                .filter(one -> one.verdict == Verdict.SILENT)
                .reduce((older, newer) -> newer);
    }

    boolean isAbsentContact() {
        return connections.isEmpty() && claims.stream().anyMatch(claim -> claim.need == Need.CONTACT);
    }

    /** Runs {@link #step} in a task of its own. May be called from any thread. */
    void submit(@Nullable LivenessInput event) {
        liveness.loop().execute(() -> step(event));
    }

    /** Gives the machine a snapshot, and then the event if there is one. */
    void step(@Nullable LivenessInput event) {
        if (!liveness.runs(this)) {
            driver.stop();
            return;
        }
        liveness.checkClock();
        for (Verification waiting : verifications) {
            if (!waiting.wanted().connection.isOpen()) {
                waiting.result().complete(waiting.wanted().connection);
            }
        }
        verifications.removeIf(waiting -> waiting.result().isDone());
        // A closing connection may still have streams, which only evidence of its failure releases early.
        if (connections.values().removeIf(one -> !one.connection.isOpen() && !one.probing)) {
            changed();
        }
        driver.call(env -> {
            machine.handle(snapshot(), env);
            if (event != null) {
                machine.handle(event, env);
            }
        });
        if (connections.isEmpty() && claims.isEmpty()) {
            driver.stop();
            liveness.forget(peer);
        }
    }

    private LivenessInput.Snapshot snapshot() {
        Set<Need> needs = EnumSet.noneOf(Need.class);
        boolean urgent = false;
        for (Claim claim : claims) {
            if (claim.urgency != Urgency.NONE) {
                needs.add(claim.need);
                urgent |= claim.urgency == Urgency.URGENT;
            }
        }
        PeerId reporter = returnRequest != null
                        && returnRequest.isPending()
                        && !liveness.verdict(returnRequest.relay).isSilent()
                ? returnRequest.relay.remote()
                : null;
        claimRelays(liveness.routes.relays(peer, needs), urgent, reporter);
        List<Relay> responding = respondingRelays();
        LivenessInput.Routes routes = new LivenessInput.Routes(
                responding.size(),
                !responding.isEmpty() && responding.stream().anyMatch(relay -> liveness.routes.isLimited(relay.id())),
                needs.contains(Need.RELAY) && liveness.routes.isLimited(peer),
                reporter != null);
        long usualNs = liveness.rtts.medianNs(liveness.loop().nowNs());
        List<LivenessInput.Path> paths = new ArrayList<>(connections.size());
        connections.values().forEach(one -> paths.add(one.describe(usualNs)));
        return new LivenessInput.Snapshot(
                paths, needs, urgent, routes, isAbsentContact() ? liveness.absentContacts() : 0);
    }

    /** @param reporter the relay that will report the peer's return, which makes the other relays less urgent */
    private void claimRelays(List<Relay> wanted, boolean urgent, @Nullable PeerId reporter) {
        for (Relay relay : List.copyOf(relays.keySet())) {
            if (!wanted.contains(relay)) {
                Objects.requireNonNull(relays.remove(relay)).close();
            }
        }
        for (Relay relay : wanted) {
            relays.computeIfAbsent(
                            relay,
                            first -> liveness.claim(
                                    relay.id(), Need.RELAY, new RelayHolder(this, List.of(relay.address()))))
                    .set(urgent && (reporter == null || reporter.equals(relay.id())) ? Urgency.URGENT : Urgency.NORMAL);
        }
    }

    private record RelayHolder(PeerMonitor monitor, List<Multiaddr> knownAddresses) implements Claim.Holder {
        @Override
        public void onChange() {
            monitor.submit(null);
        }
    }

    private List<Relay> respondingRelays() {
        List<Relay> responding = new ArrayList<>(relays.keySet());
        responding.removeIf(relay -> liveness.monitor(relay.id()).usable().isEmpty());
        return responding;
    }

    private void changed() {
        claims.forEach(claim -> claim.holder.onChange());
    }

    private MonitoredConnection path(long id) {
        return Objects.requireNonNull(connections.get(id));
    }

    private void perform(LivenessOutput output) {
        switch (output) {
            case LivenessOutput.Judged(long id, Verdict verdict) -> {
                path(id).judge(verdict);
                changed();
            }
            case LivenessOutput.Superseded(long id, long by, Preference reason) ->
                supersede(path(id), path(by), reason);
            case LivenessOutput.Restored(long id) -> restore(path(id));
            case LivenessOutput.Probe(long id) ->
                path(id).probe(
                                connections.values().stream().anyMatch(one -> StarlingPeers.isStarling(one.connection)),
                                liveness.loop().nowNs());
            case LivenessOutput.Abort(long id, long receiveCount, Evidence evidence) ->
                path(id).abort(receiveCount, evidence);
            case LivenessOutput.DialAlternative(long id, boolean circuits) -> dialAlternative(path(id), circuits);
            case LivenessOutput.RequestAlternative(long id, boolean circuits) ->
                path(id).send(circuits ? Pulse.DIAL_ANY : Pulse.DIAL_DIRECT);
            case LivenessOutput.Trial trial -> runTrial(path(trial.path()), path(trial.candidate()), trial);
            case LivenessOutput.Search(boolean additional) -> search(additional ? silent().orElse(null) : null);
            case LivenessOutput.Dial(boolean relayed, long timeoutNs) -> dial(relayed, timeoutNs);
            case LivenessOutput.AwaitReturn() -> awaitReturn();
            case LivenessOutput.Cancel() -> {
                attempts.forEach(attempt -> attempt.cancel().run());
                attempts.clear();
                cancelReturnRequest();
            }
        }
    }

    private void supersede(MonitoredConnection old, MonitoredConnection successor, Preference reason) {
        String why = Alternatives.explain(old.medium, reason);
        old.progress.setWhyPreferred(null);
        old.setSuccessor(successor);
        successor.progress.setWhyPreferred(why);
        liveness.onSuperseded(old.connection, successor.connection, reason, why);
        changed();
    }

    /** A connection also stops being superseded if its successor fails while it is still silent. */
    private void restore(MonitoredConnection restored) {
        restored.setSuccessor(null);
        changed();
        liveness.loop().execute(() -> {
            if (restored.connection.isOpen() && !restored.superseded && !restored.verdict.isSilent()) {
                liveness.restoredListeners.forEach(listener -> listener.accept(restored.connection));
            }
        });
    }

    private void dialAlternative(MonitoredConnection slow, boolean circuits) {
        List<Multiaddr> addresses = new ArrayList<>();
        Alternatives.direct(slow.connection, advertised).ifPresent(addresses::add);
        if (addresses.isEmpty() && !slow.connection.relayed()) {
            liveness.punching.punchBeside(slow.connection);
        }
        if (circuits) {
            addresses.addAll(liveness.alternativeCircuits(slow.connection));
        }
        if (!addresses.isEmpty()) {
            expectAlternative(slow.medium);
            host.incrementCounter("path-alternative-dialed");
            // Nothing cancels this dial before its timeout.
            Runnable unused = InternalHost.of(host).redial(peer, addresses, Timing.DIAL_NS);
        }
    }

    void expectAlternative(Medium slow) {
        slowMedium = slow;
        alternativeUntilNs = liveness.loop().nowNs() + Timing.DIAL_NS;
    }

    private void runTrial(MonitoredConnection slow, MonitoredConnection candidate, LivenessOutput.Trial order) {
        HostConnection connection = candidate.connection;
        Consumer<Boolean> ended = won -> liveness.loop().execute(() -> {
            host.incrementCounter(won ? "path-trial-won" : "path-trial-lost");
            step(new LivenessInput.TrialEnded(won));
            if (won) {
                candidate.send(Pulse.prefer(slow.medium));
                step(new LivenessInput.Prefer(connection.number(), slow.medium));
            }
        });
        if (StarlingPeers.isStarling(connection)) {
            connection
                    .loop()
                    .execute(() -> new Trial(connection.loop(), slow.progress, order, ended).begin(connection));
        } else {
            submit(new LivenessInput.TrialEnded(/* won= */ false));
        }
    }

    private List<Multiaddr> claimedAddresses() {
        return claims.stream()
                .flatMap(claim -> claim.holder.knownAddresses().stream())
                .distinct()
                .toList();
    }

    private void dial(boolean relayed, long timeoutNs) {
        List<Multiaddr> addresses = relayed
                ? respondingRelays().stream()
                        .map(relay -> relay.circuitTo(peer))
                        .toList()
                : liveness.routes.direct(peer).map(List::of).orElseGet(this::claimedAddresses);
        attempts.removeIf(attempt -> attempt.endNs() < liveness.loop().nowNs());
        if (!addresses.isEmpty()) {
            attempts.add(new Attempt(
                    liveness.loop().nowNs() + timeoutNs, InternalHost.of(host).redial(peer, addresses, timeoutNs)));
        }
    }

    private void search(@Nullable MonitoredConnection silent) {
        ProtocolHost.ConnectCallback answer = new ProtocolHost.ConnectCallback() {
            @Override
            public void connected(HostConnection connection) {
                add(connection);
                submit(new LivenessInput.SearchEnded());
                if (silent != null) {
                    host.incrementCounter("way-found-again");
                    liveness.closeIfRedundant(connection);
                }
            }

            @Override
            public void failed(PeerException cause) {
                submit(new LivenessInput.SearchEnded());
                if (silent != null) {
                    host.incrementCounter("way-not-found-again");
                } else {
                    claims.stream()
                            .filter(claim -> claim.urgency != Urgency.NONE)
                            .forEach(claim -> claim.holder.onSearchFailed(cause));
                }
            }
        };
        if (silent != null) {
            host.connectDirectly(
                    peer,
                    liveness.replacementAddresses(silent.connection),
                    /* holePunch= */ false,
                    REPLACEMENT_TIMEOUT,
                    answer);
        } else {
            Duration timeout = claims.stream()
                    .map(claim -> claim.holder.searchTimeout())
                    .max(Duration::compareTo)
                    .orElse(REPLACEMENT_TIMEOUT);
            host.connect(peer, claimedAddresses(), timeout, answer);
        }
    }

    /** Only a peer that depends on its reservation is sure to be back at the relay as soon as it can be reached. */
    private void awaitReturn() {
        cancelReturnRequest();
        if (liveness.routes
                .direct(peer)
                .flatMap(Liveness::ip)
                .filter(IpAddress::isPrivate)
                .isPresent()) {
            return;
        }
        long promptNs = liveness.loop().nowNs() + PROMPT_NOTICE_NS;
        returnRequest = relays.values().stream()
                .flatMap(claim -> claim.usable().reversed().stream())
                .filter(relay -> ReturnNotices.areOfferedOn(relay) && advertises(relay.remote()))
                .findFirst()
                .map(relay -> new ReturnNotices.Request(
                        relay,
                        peer,
                        returned -> submit(
                                returned && liveness.loop().nowNs() > promptNs
                                        ? new LivenessInput.ResetBackoff()
                                        : null)))
                .orElse(null);
    }

    private boolean advertises(PeerId relay) {
        return advertised.stream()
                .flatMap(address -> Relay.in(address).stream())
                .anyMatch(one -> one.id().equals(relay));
    }

    private void cancelReturnRequest() {
        if (returnRequest != null) {
            returnRequest.cancel();
            returnRequest = null;
        }
    }
}
