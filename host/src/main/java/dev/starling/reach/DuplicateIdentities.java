package dev.starling.reach;

import static dev.starling.internal.core.util.Nanos.MINUTE;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.problems.DuplicateReports;
import dev.starling.internal.host.serving.StarlingPeers;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.libp2p.relay.RelayCodec;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.Transport;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Detects two live processes that use one identity. A host with two connections to a peer id asks each for the random id of its process,
 * and passes each response on to the other. A process that has restarted does not respond on its old connection, and one that has moved
 * gives the same id on both. Runs on the host's event loop.
 */
final class DuplicateIdentities implements DuplicateReports {
    static final String PROTOCOL = "/starling/instance/1.0.0";

    /** By then, a replaced connection has usually closed, and a process that hands over to its successor has withdrawn. */
    private static final long DELAY_NS = 11 * SECOND;

    private static final long WARNING_INTERVAL_NS = 10 * MINUTE;
    private static final String ADVICE =
            ", so each misses messages and connections that are meant for it; give each process its own key or state folder";

    /** The connections to one peer that have been identified, each with a hash of its latest peer record. */
    private static final class Remote {
        final Map<HostConnection, Integer> records = new LinkedHashMap<>(2);
        /** Whether this host has counted the peer. Further processes are still told. */
        boolean reported;
    }

    private final Map<PeerId, Remote> remotes = new HashMap<>();
    private final Set<PeerId> duplicates = new ConcurrentSkipListSet<>();
    private @Nullable ProtocolHost host;
    private @Nullable Bytes instance;
    private long nextRemoteWarningNs = Long.MIN_VALUE;
    private long nextOwnWarningNs = Long.MIN_VALUE;

    private ProtocolHost host() {
        return Objects.requireNonNull(host);
    }

    @Override
    public List<Transport> transports(ProtocolHost given) {
        host = given;
        // Only Starling peers are asked, so identify need not announce this.
        InternalHost.of(given).hide(PROTOCOL, (id, peer) -> true);
        return List.of();
    }

    @Override
    public Map<String, StreamService> serves() {
        return Map.of(
                PROTOCOL,
                from -> InstanceStream.serve(from, host().eventLoop(), request -> respond(from.remote(), request)));
    }

    @Override
    public List<PeerId> duplicates() {
        return List.copyOf(duplicates);
    }

    // ---- a process that is asked

    private Optional<InstanceClaim> respond(PeerId witness, InstanceClaim request) {
        if (InternalHost.of(host()).inFlight().isDraining()) {
            return Optional.empty();
        }
        Bytes own = instance();
        if (request.provesOtherThan(own, host().identity())) {
            host().incrementCounter("duplicate-identity");
            duplicates.add(host().identity().peerId());
            if (nowNs() >= nextOwnWarningNs) {
                nextOwnWarningNs = nowNs() + WARNING_INTERVAL_NS;
                warn("another live process uses this peer's identity "
                        + host().identity().peerId() + ", as " + witness + " has found");
            }
        }
        return Optional.of(InstanceClaim.signed(own, request.instance(), host().identity()));
    }

    private Bytes instance() {
        if (instance == null) {
            byte[] random = new byte[InstanceClaim.INSTANCE_BYTES];
            host().eventLoop().random().nextBytes(random);
            instance = Bytes.wrap(random);
        }
        return instance;
    }

    // ---- the witness

    @Override
    public void identified(HostConnection connection, Identified identified) {
        if (!connection.isOpen() || !StarlingPeers.isStarling(connection)) {
            return;
        }
        Remote remote = remotes.computeIfAbsent(connection.remote(), first -> new Remote());
        remote.records.keySet().removeIf(one -> !one.isOpen());
        boolean isNew =
                remote.records.put(connection, identified.message().record().hashCode()) == null;
        if (isNew && remote.records.size() > 1) {
            LinkLoop loop = host().eventLoop();
            loop.timer(() -> check(remote, connection)).at(loop.nowNs() + DELAY_NS);
        }
    }

    /** A process that only dials may share an identity on purpose. It then does not announce the stop protocol. */
    private static boolean serves(HostConnection connection) {
        return connection.isOpen() && connection.supportsProtocol(RelayCodec.STOP.protocol());
    }

    private void check(Remote remote, HostConnection newer) {
        for (HostConnection older : List.copyOf(remote.records.keySet())) {
            if (older.equals(newer)) {
                return;
            }
            if (serves(older) && serves(newer) && differ(remote, older, newer)) {
                compare(remote, older, newer);
            }
        }
    }

    /** One process sends the same peer record on all its connections, so most pairs need no request. */
    private static boolean differ(Remote remote, HostConnection one, HostConnection other) {
        return !Objects.equals(remote.records.get(one), remote.records.get(other))
                || (!one.relayed()
                        && !other.relayed()
                        && !RelayAdmission.ip(one).equals(RelayAdmission.ip(other)));
    }

    /** The older connection responds both before and after the newer one, which shows that both processes run at the same time. */
    private void compare(Remote remote, HostConnection older, HostConnection newer) {
        ask(
                older,
                InstanceClaim.NONE,
                first -> ask(newer, first, second -> {
                    if (!second.instance().equals(first.instance())) {
                        ask(older, second, third -> {
                            ask(newer, third, last -> {});
                            report(remote, older, newer);
                        });
                    }
                }));
    }

    private void ask(HostConnection connection, InstanceClaim request, Consumer<InstanceClaim> response) {
        InstanceStream.ask(connection, request, claim -> host().eventLoop().execute(() -> response.accept(claim)));
    }

    private void report(Remote remote, HostConnection one, HostConnection other) {
        if (remote.reported) {
            return;
        }
        remote.reported = true;
        if (remotes.containsKey(one.remote())) {
            duplicates.add(one.remote());
        }
        host().incrementCounter("duplicate-identity");
        // Identities are free to create, so all of them share one rate.
        if (nowNs() >= nextRemoteWarningNs) {
            nextRemoteWarningNs = nowNs() + WARNING_INTERVAL_NS;
            warn("two live processes use the identity " + one.remote() + ", at " + one.remoteAddress() + " and at "
                    + other.remoteAddress());
        }
    }

    private void warn(String finding) {
        InternalHost.of(host()).problems().alert(finding + ADVICE);
    }

    private long nowNs() {
        return host().eventLoop().nowNs();
    }

    @Override
    public void disconnected(PeerId peer) {
        remotes.remove(peer);
        duplicates.remove(peer);
    }
}
