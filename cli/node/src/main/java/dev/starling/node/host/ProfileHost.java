package dev.starling.node.host;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.host.liveness.DirectConnections;
import dev.starling.internal.host.problems.LimitLog;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.net.tunnel.Exposure;
import dev.starling.net.tunnel.Forwarding;
import dev.starling.net.tunnel.RemoteService;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.net.tunnel.TunnelEvent;
import dev.starling.net.tunnel.TunnelUsage;
import dev.starling.net.tunnel.Tunnels;
import dev.starling.node.fleet.Member;
import dev.starling.node.fleet.Membership;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.peer.Connection;
import dev.starling.peer.DrainReport;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.reach.Ticket;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Runs tunnels and services on a peer of this process, with access by contact name. It works in either world. This class is thread-safe. */
public final class ProfileHost implements TunnelHost {
    /** The default of {@link Tunnels#resumeTimeout}. */
    public static final Duration RESUME_TIMEOUT = Duration.ofHours(1);

    /** The time after a dial in which other members of the fleet can connect, and report that its target was removed. */
    private static final Duration WAIT_AFTER_DIAL = Duration.ofSeconds(1);

    /** The same time for a local address, which has no dial that runs meanwhile. */
    private static final Duration WAIT_BEFORE_LISTENING = Duration.ofSeconds(3);

    private static final int SEEDS_MAX = 32;

    /** A service that this host offers. The target is empty if a handler serves it. */
    record Offered(Exposure exposure, Optional<TunnelAddress> target, Rule rule) {}

    /** A local address that leads to a service. */
    record Forwarded(String name, Optional<PeerId> peer, RemoteService service, Forwarding forwarding) {}

    private interface Rule {
        Predicate<PeerId> under(Contacts contacts);
    }

    /** Also excludes each contact that is removed while a rule is in force, even if the rule names its peer id. The host's lock guards it. */
    private static final class UntilRemoved implements Rule {
        private final Rule rule;
        private Set<PeerId> known = Set.of();
        private Set<PeerId> removed = Set.of();

        UntilRemoved(Rule rule) {
            this.rule = rule;
        }

        static Rule of(TunnelDeclaration tunnel) {
            return tunnel.everyone() ? tunnel::rule : new UntilRemoved(tunnel::rule);
        }

        @Override
        public Predicate<PeerId> under(Contacts contacts) {
            Set<PeerId> all = new HashSet<>(known);
            all.addAll(contacts.pairedIds());
            known = Set.copyOf(all);
            // A damaged file is no removal, because a peer id in a rule is the way back in.
            Set<PeerId> candidates = contacts.isComplete() ? known : removed;
            Set<PeerId> excluded = candidates.stream()
                    .filter(id -> contacts.nameOf(id).isEmpty())
                    .collect(Collectors.toUnmodifiableSet());
            removed = excluded;
            return rule.under(contacts).and(caller -> !excluded.contains(caller));
        }
    }

    private record StoredNotice(Multiaddr seed, Membership lists) {}

    private record Listener(Predicate<TunnelNotice> filter, Consumer<TunnelNotice> consumer) {}

    private final Peer peer;
    private final Supplier<Contacts> source;
    private final List<Listener> listeners = new CopyOnWriteArrayList<>();
    private final Map<String, Offered> offered = new LinkedHashMap<>();
    private final List<Forwarded> forwarded = new ArrayList<>();
    private final Map<PeerId, StoredNotice> atSeeds = BoundedMap.fifo(SEEDS_MAX);
    private @Nullable Tunnels tunnels;
    private volatile @Nullable DialGuard guard;
    private volatile @Nullable CallerGuard callerGuard;
    private Contacts applied = Contacts.NONE;
    private Optional<Membership> unstored = Optional.empty();
    private Duration resumeTimeout = RESUME_TIMEOUT;
    private Consumer<RemoteService> preparation = service -> {};

    /**
     * Creates an instance, which changes nothing in the peer until it is used.
     *
     * @param contacts returns the current contacts; it is called by one thread at a time
     * @param notices receives the events of all tunnels, and must not block
     */
    public ProfileHost(Peer peer, Supplier<Contacts> contacts, Consumer<TunnelNotice> notices) {
        this.peer = peer;
        source = contacts;
        listeners.add(new Listener(any -> true, notices));
    }

    public Peer peer() {
        return peer;
    }

    @Override
    public Optional<LimitLog> limits() {
        return Optional.of(InternalPeer.of(peer).problems().limits());
    }

    /** Sets how long the connections of later tunnels wait for the network, unless their requests say otherwise. */
    public synchronized void resumeTimeout(Duration value) {
        resumeTimeout = value;
    }

    /** Adds a step that configures each remote service before its first use. */
    public synchronized void prepareServices(Consumer<RemoteService> step) {
        preparation = step;
    }

    /** Reads the contacts, applies a change to all services, and returns them. */
    public synchronized Contacts refresh() {
        Contacts stored = source.get();
        Contacts current =
                unstored.map(news -> stored.with(stored.fleet().merge(news))).orElse(stored);
        if (stored.isComplete() && current.fleet().equals(stored.fleet())) {
            unstored = Optional.empty();
        }
        if (!current.isEquivalent(applied)) {
            offered.values().forEach(one -> one.exposure().allow(one.rule().under(current)));
        }
        applied = current;
        return current;
    }

    /** Verifies another machine's state of the fleet, and applies it before it is stored, so that a full disk does not delay a removal. */
    synchronized void anticipate(Membership news) {
        Optional<Membership> merged = refresh().fleet().merge(news).membership();
        unstored = merged.or(() -> unstored);
        refresh();
    }

    @Override
    public synchronized RemovalProgress spreadRemoval(Membership signed, PeerId removed) {
        anticipate(signed);
        return new RemovalProgress(
                refresh().fleet().merge(signed).membership().orElse(signed).unconfirmed(removed),
                atSeeds.values().stream()
                        .filter(notice -> notice.lists()
                                .entry(removed)
                                .filter(Member::removed)
                                .isPresent())
                        .map(notice -> notice.seed().toString())
                        .toList());
    }

    /** Records that a seed has stored the fleet's lists durably. */
    synchronized void storedAt(Connection seed, Membership lists) {
        atSeeds.put(seed.remote(), new StoredNotice(seed.remoteAddress(), lists));
    }

    void guardDials(DialGuard value) {
        guard = value;
    }

    void guardCallers(CallerGuard value) {
        callerGuard = value;
    }

    private boolean holdsCaller(PeerId caller) {
        return callerGuard != null && refresh().memberIds().contains(caller);
    }

    /** A connection that waits shows an outage, which may be this host's own. */
    private void onEvent(TunnelEvent event) {
        CallerGuard present = callerGuard;
        if (present != null && event.kind() == TunnelEvent.Kind.WAITING) {
            present.onPathFailed(event.peer());
        }
        report(TunnelNotice.of(event));
    }

    private void holdCaller(PeerId caller) {
        CallerGuard present = callerGuard;
        if (present != null) {
            present.hold(caller);
        }
    }

    /** Returns whether any service is offered. Without one, the host does not depend on the contacts. */
    public synchronized boolean offersServices() {
        return !offered.isEmpty();
    }

    synchronized Tunnels tunnels() {
        if (tunnels == null) {
            tunnels = Tunnels.on(peer).onEvent(this::onEvent).beforeAccess(this::holdsCaller, this::holdCaller);
            tunnels.hideServices(
                    ContactNetwork.INTERNAL_PREFIX,
                    caller -> refresh().nameOf(caller).isPresent());
            RestartNotices.serve(peer);
        }
        return tunnels;
    }

    private Tunnels tunnelsThatWait(Optional<Duration> timeout) {
        Tunnels all = tunnels();
        all.resumeTimeout(timeout.orElse(resumeTimeout));
        return all;
    }

    private void report(TunnelNotice notice) {
        for (Listener listener : listeners) {
            if (listener.filter().test(notice)) {
                listener.consumer().accept(notice);
            }
        }
    }

    /** Passes the matching notices to a consumer until the result is closed. */
    Registration listen(Predicate<TunnelNotice> filter, Consumer<TunnelNotice> consumer) {
        Listener listener = new Listener(filter, consumer);
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    // ---- services of this host

    @Override
    public synchronized Subscription serve(String service, List<String> allowed, Handler handler) {
        Rule rule = new UntilRemoved(contacts ->
                TunnelDeclaration.rule(allowed, contacts).and(caller -> ContactServices.isFor(service, caller)));
        exemptFromDrain(service);
        Exposure exposure = tunnelsThatWait(Optional.empty())
                .serve(
                        service,
                        stream -> {
                            Optional<Exposure> current = exposureOf(service);
                            if (current.isPresent()) {
                                handler.serve(current.get().callerOf(stream), stream);
                            } else {
                                stream.reset();
                            }
                        },
                        rule.under(refresh()));
        return add(service, new Offered(exposure, Optional.empty(), rule));
    }

    private void exemptFromDrain(String service) {
        if (ContactServices.isSession(service)) {
            InternalHost.of(ProtocolHost.of(peer)).inFlight().ignore(Tunnels.protocol(service));
        }
    }

    private synchronized Optional<Exposure> exposureOf(String service) {
        return Optional.ofNullable(offered.get(service)).map(Offered::exposure);
    }

    @Override
    public synchronized Subscription expose(
            TunnelDeclaration tunnel, Optional<Duration> resumeTimeout, Consumer<TunnelNotice> notices) {
        Rule rule = UntilRemoved.of(tunnel);
        Exposure exposure =
                tunnelsThatWait(resumeTimeout).expose(tunnel.name(), tunnel.target(), rule.under(refresh()));
        Registration service = add(tunnel.name(), new Offered(exposure, Optional.of(tunnel.target()), rule));
        Registration listener =
                listen(notice -> notice.exposed() && notice.name().equals(tunnel.name()), notices);
        return Registration.of(service::drain, () -> {
            service.close();
            listener.close();
        });
    }

    /** Gives an exposed service the allow-list of a new declaration. The connections of peers that are still allowed stay open. */
    synchronized void changeAccess(TunnelDeclaration tunnel) {
        Offered before = Objects.requireNonNull(offered.get(tunnel.name()));
        Rule rule = UntilRemoved.of(tunnel);
        offered.put(tunnel.name(), new Offered(before.exposure(), before.target(), rule));
        before.exposure().allow(rule.under(refresh()));
    }

    private Registration add(String name, Offered service) {
        offered.put(name, service);
        return Registration.of(service.exposure()::drain, () -> withdraw(name, service.exposure()));
    }

    private synchronized void withdraw(String name, Exposure exposure) {
        if (exposureOf(name).filter(exposure::equals).isPresent()) {
            offered.remove(name);
        }
        exposure.close();
    }

    // ---- services of other peers

    private synchronized RemoteService remote(ServiceRequest request) {
        Tunnels all = tunnelsThatWait(request.resumeTimeout());
        RemoteService service = request.ticket()
                .map(ticket -> all.service(ticket, request.name()))
                .orElseGet(() -> all.service(Multiaddr.parse(request.peer()), request.name()));
        preparation.accept(service);
        return service.timeout(request.timeout());
    }

    /** Returns the service unless the fleet has removed its peer. See {@link DialGuard#verify}. */
    private RemoteService verified(ServiceRequest request, Consumer<RemoteService> dial, Duration wait) {
        RemoteService service = remote(request);
        request.peerId().ifPresent(target -> verify(target, () -> dial.accept(service), wait));
        return service;
    }

    private void verify(PeerId target, Runnable dial, Duration wait) {
        DialGuard present = guard;
        if (present != null) {
            present.verify(target, dial, wait);
        }
    }

    /** Returns the result of a dial, unless the fleet has removed its target. See {@link DialGuard#verify}. */
    public <T> T dialUnlessRemoved(PeerId target, Supplier<T> dial) {
        AtomicReference<@Nullable T> result = new AtomicReference<>();
        verify(target, () -> result.set(dial.get()), WAIT_AFTER_DIAL);
        return Objects.requireNonNullElseGet(result.get(), dial);
    }

    private Registration listenTo(ServiceRequest service, Consumer<TunnelNotice> notices) {
        Optional<PeerId> remote = service.peerId();
        return listen(
                notice -> !notice.exposed()
                        && notice.name().equals(service.name())
                        && remote.map(notice.peer()::equals).orElse(true),
                notices);
    }

    @Override
    public void check(ServiceRequest service) {
        verified(service, RemoteService::connect, WAIT_AFTER_DIAL).connect();
    }

    @Override
    public OpenService open(ServiceRequest service, Consumer<TunnelNotice> notices) {
        if (peer.isDraining()) {
            throw new PeerException(PeerException.Code.CLOSED, "the profile's host is shutting down");
        }
        exemptFromDrain(service.name());
        Registration listener = listenTo(service, notices);
        Stream stream;
        try {
            stream = verified(service, RemoteService::connect, WAIT_AFTER_DIAL).open();
        } catch (RuntimeException e) {
            listener.close();
            throw e;
        }
        return new OpenService() {
            @Override
            public Stream stream() {
                return stream;
            }

            @Override
            public void awaitFinished() {
                StreamEnd.await(peer, stream);
            }

            @Override
            public void close() {
                listener.close();
            }
        };
    }

    @Override
    public OpenForward forward(ServiceRequest service, TunnelAddress local, Consumer<TunnelNotice> notices) {
        RemoteService remote = verified(service, _ -> {}, WAIT_BEFORE_LISTENING);
        Forwarding forwarding = tunnels().forward(remote, local);
        Registration listener = listenTo(service, notices);
        Forwarded entry = new Forwarded(service.name(), service.peerId(), remote, forwarding);
        synchronized (this) {
            forwarded.add(entry);
        }
        return new OpenForward() {
            @Override
            public TunnelAddress localAddress() {
                return forwarding.localAddress();
            }

            @Override
            public DrainReport drain(Duration timeout) {
                DrainReport report = forwarding.drain(timeout);
                close();
                return report;
            }

            @Override
            public void close() {
                synchronized (ProfileHost.this) {
                    forwarded.remove(entry);
                }
                forwarding.close();
                listener.close();
            }
        };
    }

    /** Closes the local addresses that lead to a peer, and returns them. */
    List<TunnelAddress> endForwards(PeerId remote) {
        List<Forwarded> ended;
        synchronized (this) {
            ended = forwarded.stream()
                    .filter(one -> one.peer().equals(Optional.of(remote)))
                    .toList();
            forwarded.removeAll(ended);
        }
        ended.forEach(one -> one.forwarding().close());
        return ended.stream().map(one -> one.forwarding().localAddress()).toList();
    }

    // ---- for the status

    /** Pings a peer on its newest direct connection, which tunnels prefer too, or else on the one that a dial returns. */
    HostStatus.Route ping(Ticket remote, Duration connectTimeout, Duration timeout) {
        Connection connection = dialUnlessRemoved(
                remote.peerId(),
                () -> DirectConnections.preferred(peer, remote.peerId())
                        .orElseGet(() -> remote.connect(peer, connectTimeout)));
        return HostStatus.Route.measure(peer, connection, timeout);
    }

    synchronized Map<String, Offered> offered() {
        return new LinkedHashMap<>(offered);
    }

    synchronized List<Forwarded> forwarded() {
        return List.copyOf(forwarded);
    }

    synchronized List<TunnelUsage> usage() {
        return tunnels == null ? List.of() : tunnels.usage();
    }

    /** Returns the remote peers of the connections that carry tunnels. */
    public Set<PeerId> peersInUse() {
        return usage().stream()
                .filter(one -> one.connections() > 0)
                .flatMap(one -> tunnels().connectionsOf(one.peer()).stream())
                .map(Connection::remote)
                .collect(Collectors.toSet());
    }
}
