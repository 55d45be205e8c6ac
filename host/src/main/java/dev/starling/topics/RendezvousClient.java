package dev.starling.topics;

import dev.starling.config.RendezvousLimits;
import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.SignedEnvelope;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.host.libp2p.identify.PeerRecordCache;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.serving.StarlingPeers;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.libp2p.gossipsub.GossipVersion;
import dev.starling.internal.libp2p.rendezvous.RendezvousCodec;
import dev.starling.internal.libp2p.rendezvous.RendezvousMessage;
import dev.starling.internal.libp2p.rendezvous.RendezvousStatus;
import dev.starling.libp2p.PeerRecord;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Registers this host at the rendezvous points among its connected peers, and discovers peers there. Runs on the host's
 * event loop.
 *
 * <p>It uses every bootstrap peer that is a point, and a few others. Every peer with a document is a point, so those are only a fallback:
 * beside a server, such a peer gets the names of the topics that it has joined itself, and is not polled.
 */
final class RendezvousClient implements HostProtocol, Discovery {
    /** The number of points that are used of each kind other than {@link Kind#CONFIGURED}. */
    private static final int DISCOVERED_MAX = 4;
    /** The bytes of requests in one batch, which is half of what a stream buffers. */
    private static final int BATCH_BYTES = RendezvousCodec.MESSAGE_BYTES_MAX / 2;
    /** The size of the two requests for one name, without the record. */
    private static final int NAME_BYTES = 800;

    /** The host's topics, as far as this client needs them. */
    interface Listener {
        /** Returns the source that is assumed for the addresses in records received on a connection. */
        Optional<IpAddress> addressSource(HostConnection connection);

        /** Returns whether a neighbour has joined the topic with this discovery name. */
        boolean hasJoined(PeerId neighbour, String name);

        /** Called when there is a reason to run discovery again, such as a new server. */
        void rediscover();
    }

    private enum Kind {
        CONFIGURED,
        /** A point without topics of its own. */
        DEDICATED,
        MEMBER
    }

    private final class Point {
        final HostConnection connection;
        /** The numbers of the connections to the point when this session began. */
        final List<Long> known;

        final RendezvousSession session = new RendezvousSession();
        final LinkLoop.Timer timer = host.eventLoop().timer(() -> send(this));
        List<Multiaddr> addresses = List.of();
        /** One record serves all names, so that each side has one signature to make or to check. */
        Bytes record = Bytes.EMPTY;

        boolean busy;

        Point(HostConnection connection) {
            this.connection = connection;
            known = host.connections().stream()
                    .filter(one -> one.remote().equals(connection.remote()) && isPoint(one))
                    .map(HostConnection::number)
                    .toList();
        }
    }

    private final ProtocolHost host;
    private final Listener listener;
    private final Map<PeerId, Point> points = new LinkedHashMap<>();
    /** The callback of each namespace. */
    private final Map<String, Consumer<? super PeerId>> callbacks = new HashMap<>();
    /** The members of several topics appear in many responses. */
    private final PeerRecordCache verified = new PeerRecordCache();

    private boolean bootstrapPeerSeen;
    private boolean bootstrapPointSeen;
    private boolean bootstrapPeersNeeded;

    RendezvousClient(ProtocolHost host, Listener listener) {
        this.host = host;
        this.listener = listener;
    }

    // ---- the choice of points

    static boolean isPoint(HostConnection connection) {
        return connection.supportsProtocol(RendezvousCodec.PROTOCOL);
    }

    private Kind kind(HostConnection connection) {
        if (host.isBootstrapPeer(connection.remote())) {
            return Kind.CONFIGURED;
        }
        return GossipVersion.newestFirst().stream().anyMatch(version -> connection.supportsProtocol(version.protocol()))
                ? Kind.MEMBER
                : Kind.DEDICATED;
    }

    /** Returns whether a point is connected that is more than a fallback. */
    boolean hasServer() {
        return points.values().stream().anyMatch(point -> kind(point.connection) != Kind.MEMBER);
    }

    /** Returns a server that has refused a name because of a limit. */
    Optional<PeerId> refusingServer(String name) {
        return points.values().stream()
                .filter(point -> kind(point.connection) != Kind.MEMBER && point.session.isRefused(namespace(name)))
                .map(point -> point.connection.remote())
                .findFirst();
    }

    @Override
    public void begin(ProtocolHost same) {
        host.connections()
                .forEach(connection -> connection
                        .identified()
                        .onValue(identified -> host.eventLoop().execute(() -> identified(connection, identified))));
    }

    @Override
    public void identified(HostConnection connection, Identified identified) {
        if (host.isBootstrapPeer(connection.remote())) {
            bootstrapPeerSeen = true;
            bootstrapPointSeen |= isPoint(connection);
            updateBootstrapNeed();
        }
        Point before = points.get(connection.remote());
        // A new connection may lead to a restarted point, which has lost the registrations.
        if (before == null || !before.connection.isOpen() || !before.known.contains(connection.number())) {
            consider(connection);
        }
    }

    private void consider(HostConnection connection) {
        if (!connection.isOpen() || !isPoint(connection)) {
            return;
        }
        Kind kind = kind(connection);
        if (remove(connection.remote()) || hasRoom(kind)) {
            points.put(connection.remote(), new Point(connection));
            if (kind != Kind.MEMBER || !hasServer()) {
                listener.rediscover();
            }
        }
    }

    private boolean hasRoom(Kind kind) {
        return kind == Kind.CONFIGURED
                || points.values().stream()
                                .filter(point -> kind(point.connection) == kind)
                                .count()
                        < DISCOVERED_MAX;
    }

    private boolean remove(PeerId peer) {
        Point removed = points.remove(peer);
        if (removed != null) {
            removed.timer.at(Env.NEVER);
        }
        return removed != null;
    }

    @Override
    public void disconnected(PeerId peer) {
        if (remove(peer)) {
            fill();
        }
    }

    @Override
    public void onPartialDisconnect(HostConnection closed) {
        host.eventLoop().execute(() -> {
            Point point = points.get(closed.remote());
            if (point != null && point.connection.equals(closed)) {
                disconnected(closed.remote());
            }
        });
    }

    /** Gives a free place to another connected point. */
    private void fill() {
        for (HostConnection connection : host.connections()) {
            if (!points.containsKey(connection.remote())) {
                consider(connection);
            }
        }
    }

    /** The bootstrap peers of the public IPFS network are no points, and close the connections that they do not need. */
    private void updateBootstrapNeed() {
        boolean needed = !callbacks.isEmpty() && (bootstrapPointSeen || !bootstrapPeerSeen);
        if (needed != bootstrapPeersNeeded) {
            bootstrapPeersNeeded = needed;
            InternalHost.of(host).setAllBootstrapPeersNeeded(needed);
        }
    }

    @Override
    public void hostChanged() {
        Predicate<Point> outdated =
                point -> !point.addresses.equals(host.addressesFor(point.connection.remoteAddress()));
        if (!callbacks.isEmpty() && points.values().stream().anyMatch(outdated)) {
            listener.rediscover();
        }
    }

    @Override
    public void end() {
        callbacks.clear();
        updateBootstrapNeed();
    }

    // ---- discovery

    /** A topic's name may be longer than a namespace. */
    private static String namespace(String name) {
        Bytes encoded = Bytes.utf8(name);
        return encoded.length() <= RendezvousLimits.DEFAULT.nameBytesMax()
                ? name
                : "sha256:" + Bytes.wrap(Hashes.sha256(encoded.backingArray())).hex();
    }

    @Override
    public void discover(String name, Consumer<? super PeerId> found) {
        String namespace = namespace(name);
        callbacks.put(namespace, found);
        updateBootstrapNeed();
        boolean fallback = !hasServer();
        for (Point point : points.values()) {
            boolean primary = fallback || kind(point.connection) != Kind.MEMBER;
            updateRecord(point);
            if (primary || (!point.connection.relayed() && listener.hasJoined(point.connection.remote(), name))) {
                point.session.look(
                        namespace, point.record, primary, host.eventLoop().nowNs());
                schedule(point);
            }
        }
    }

    /** Requests all registrations of a name again, because what is known about one of its peers may be outdated. */
    void refresh(String name) {
        boolean fallback = !hasServer();
        for (Point point : points.values()) {
            if (fallback || kind(point.connection) != Kind.MEMBER) {
                point.session.refresh(namespace(name));
                schedule(point);
            }
        }
    }

    @Override
    public void leave(String name) {
        callbacks.remove(namespace(name));
        updateBootstrapNeed();
        for (Point point : points.values()) {
            point.session.leave(namespace(name));
            schedule(point);
        }
    }

    private void updateRecord(Point point) {
        List<Multiaddr> addresses = host.addressesFor(point.connection.remoteAddress());
        if (!addresses.equals(point.addresses)) {
            point.addresses = addresses;
            point.record = addresses.isEmpty()
                    ? Bytes.EMPTY
                    : PeerRecord.seal(host.identity(), host.eventLoop().epochMs(), addresses)
                            .encoded();
        }
    }

    private void schedule(Point point) {
        if (!point.busy && point.equals(points.get(point.connection.remote()))) {
            point.timer.at(point.session.dueNs(host.eventLoop().nowNs()));
        }
    }

    private void send(Point point) {
        int namesMax =
                StarlingPeers.isStarling(point.connection) ? BATCH_BYTES / (NAME_BYTES + point.record.length()) : 1;
        List<RendezvousMessage> requests = point.session.takeRequests(
                Math.max(1, namesMax), point.record, host.eventLoop().nowNs());
        if (requests.isEmpty()) {
            schedule(point);
            return;
        }
        point.busy = true;
        // A request that fails is repeated at the next lookup of its name.
        RendezvousExchange.start(
                host, point.connection, requests, (request, response) -> onResponse(point, request, response), () -> {
                    point.busy = false;
                    schedule(point);
                });
    }

    private void onResponse(Point point, RendezvousMessage request, RendezvousMessage response) {
        long nowNs = host.eventLoop().nowNs();
        if (request instanceof RendezvousMessage.Register register
                && response instanceof RendezvousMessage.Registered registered) {
            point.session.onRegistered(register, registered, nowNs);
            report(point, registered.status());
        } else if (request instanceof RendezvousMessage.Discover discover
                && response instanceof RendezvousMessage.Discovered discovered) {
            point.session.onDiscovered(discover, discovered, nowNs);
            report(point, discovered.status());
            Consumer<? super PeerId> found = callbacks.get(discover.namespace());
            if (found != null && !discovered.peers().isEmpty()) {
                onFound(point, discovered.peers(), found);
            }
        } else {
            host.incrementCounter("rendezvous-malformed");
        }
    }

    private void report(Point point, RendezvousStatus status) {
        if (status != RendezvousStatus.OK) {
            host.incrementCounter("rendezvous-" + status.code());
        }
        if (status == RendezvousStatus.UNAVAILABLE && kind(point.connection) != Kind.MEMBER) {
            Limit limit = new Limit(
                    "rendezvous-refused",
                    "the rendezvous point " + point.connection.remote() + " refused a request for a topic",
                    "reached there while this peer has " + point.session.registrations() + " registrations",
                    "raise the limit that the point's log names, or upgrade a seed that allows only 32");
            InternalHost.of(host)
                    .problems()
                    .limits()
                    .reached(limit, host.eventLoop().nowNs());
        }
    }

    private void onFound(Point point, List<RendezvousMessage.Register> peers, Consumer<? super PeerId> found) {
        host.withPeerBook(book -> {
            Optional<IpAddress> source = listener.addressSource(point.connection);
            long nowNs = host.eventLoop().nowNs();
            for (RendezvousMessage.Register peer : peers) {
                try {
                    SignedEnvelope envelope = SignedEnvelope.of(peer.record());
                    PeerRecord record = verified.open(envelope);
                    if (!record.peerId().equals(host.identity().peerId())) {
                        if (!book.certified(envelope, record, source, nowNs)) {
                            // The registration is current, so its lower sequence number may come from a corrected
                            // clock.
                            book.learned(record.peerId(), record.addresses(), source, nowNs);
                        }
                        found.accept(record.peerId());
                    }
                } catch (IllegalArgumentException invalid) {
                    host.incrementCounter("rendezvous-bad-record");
                }
            }
        });
    }
}
