package dev.starling.topics;

import static dev.starling.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identify.PeerRecord;
import dev.starling.identity.SignedEnvelope;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.rendezvous.RendezvousCodec;
import dev.starling.rendezvous.RendezvousMessage;
import dev.starling.rendezvous.RendezvousStatus;
import dev.starling.rendezvous.RendezvousTalk;
import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Registers this host at the rendezvous points among its connected peers, and discovers peers there. Runs on the host's
 * event loop.
 */
final class RendezvousClient implements HostProtocol, Discovery {
    private static final int POINTS_MAX = 4;

    private final ProtocolHost host;
    /** Returns the source that is assumed for the addresses in records received on a connection. */
    private final Function<HostConnection, Optional<IpAddress>> addressSource;

    /** Called when there is a reason to run discovery again, such as a new rendezvous point. */
    private final Runnable onChange;

    private final Map<PeerId, Point> points = new LinkedHashMap<>();

    /** The cookies and registrations at one rendezvous point, by name. */
    private static final class Point {
        final HostConnection connection;
        final Map<String, Bytes> cookies = new HashMap<>();
        final Map<String, Registration> registered = new HashMap<>();

        Point(HostConnection connection) {
            this.connection = connection;
        }
    }

    /** The registered addresses and the time at which the registration must be renewed. */
    private record Registration(List<Multiaddr> addresses, long renewAtNs) {}

    RendezvousClient(
            ProtocolHost host, Function<HostConnection, Optional<IpAddress>> addressSource, Runnable onChange) {
        this.host = host;
        this.addressSource = addressSource;
        this.onChange = onChange;
    }

    @Override
    public void connected(PeerId peer) {
        for (HostConnection connection : host.connections()) {
            if (connection.remote().equals(peer)) {
                connection
                        .identified()
                        .onValue(identified -> host.eventLoop().execute(() -> identified(connection, identified)));
            }
        }
    }

    static boolean isPoint(HostConnection connection) {
        return connection.supportsProtocol(RendezvousCodec.PROTOCOL);
    }

    @Override
    public void identified(HostConnection connection, Identified identified) {
        if (connection.isOpen()
                && isPoint(connection)
                && points.size() < POINTS_MAX
                && points.putIfAbsent(connection.remote(), new Point(connection)) == null) {
            onChange.run();
        }
    }

    @Override
    public void disconnected(PeerId peer) {
        points.remove(peer);
    }

    @Override
    public void hostChanged() {
        if (!points.isEmpty()) {
            onChange.run();
        }
    }

    // ---- discovery

    @Override
    public void look(String name, Consumer<? super PeerId> found) {
        replaceClosed();
        points.values().forEach(point -> {
            register(point, name);
            sendRequest(
                    point,
                    new RendezvousMessage.Discover(name, 0, point.cookies.getOrDefault(name, Bytes.EMPTY)),
                    answer -> {
                        if (answer instanceof RendezvousMessage.Discovered discovered
                                && discovered.status() == RendezvousStatus.OK
                                && !discovered.peers().isEmpty()) {
                            point.cookies.put(name, discovered.cookie());
                            discovered.peers().forEach(peer -> found(point, peer.record(), found));
                        } else {
                            // Start from the beginning next time, because peers that were unneeded or unreachable
                            // before may be useful now.
                            point.cookies.remove(name);
                        }
                    });
        });
    }

    /** Switches to another connection for each rendezvous point whose connection has closed. */
    private void replaceClosed() {
        points.replaceAll((peer, point) -> point.connection.isOpen()
                ? point
                : host.connections().stream()
                        .filter(other -> other.remote().equals(peer) && other.isOpen())
                        .findFirst()
                        .map(Point::new)
                        .orElse(point));
    }

    private void found(Point point, Bytes record, Consumer<? super PeerId> found) {
        try {
            SignedEnvelope envelope = SignedEnvelope.of(record);
            PeerRecord opened = PeerRecord.open(envelope);
            if (!opened.peerId().equals(host.identity().peerId())) {
                host.withPeerBook(book -> {
                    Optional<IpAddress> source = addressSource.apply(point.connection);
                    long nowNs = host.eventLoop().nowNs();
                    if (!book.certified(envelope, opened, source, nowNs)) {
                        // The registration is current, so its lower sequence number may come from a corrected clock.
                        book.learned(opened.peerId(), opened.addresses(), source, nowNs);
                    }
                    found.accept(opened.peerId());
                });
            }
        } catch (IllegalArgumentException none) {
            host.incrementCounter("rendezvous-bad-record");
        }
    }

    /** Registers a name, and renews it after half its lifetime or when this host's addresses change. */
    private void register(Point point, String name) {
        List<Multiaddr> addresses = host.addressesFor(point.connection.remoteAddress());
        long nowNs = host.eventLoop().nowNs();
        Registration before = point.registered.get(name);
        if (addresses.isEmpty() || (before != null && before.addresses.equals(addresses) && nowNs < before.renewAtNs)) {
            return;
        }
        // This entry prevents a duplicate request while the response is pending.
        Registration pending = new Registration(addresses, nowNs + 60 * SECOND);
        point.registered.put(name, pending);
        // The entry stays, because the point may have stored the registration, which must then be removed on leaving.
        Runnable retryAtNextLookup = () -> point.registered.replace(name, pending, new Registration(addresses, nowNs));
        Bytes record = PeerRecord.seal(host.identity(), host.eventLoop().epochMs(), addresses)
                .encoded();
        Consumer<RendezvousMessage> answered = answer -> {
            if (answer instanceof RendezvousMessage.Registered(RendezvousStatus status, long seconds)) {
                if (status == RendezvousStatus.OK) {
                    point.registered.put(name, new Registration(addresses, nowNs + seconds * SECOND / 2));
                } else {
                    host.incrementCounter("rendezvous-" + status.code());
                }
            }
        };
        sendRequest(point, new RendezvousMessage.Register(name, record, 0), answered, retryAtNextLookup);
    }

    @Override
    public void leave(String name) {
        points.values().forEach(point -> {
            point.cookies.remove(name);
            if (point.registered.remove(name) != null) {
                sendRequest(point, new RendezvousMessage.Unregister(name), answer -> {});
            }
        });
    }

    // ---- streams

    private void sendRequest(Point point, RendezvousMessage request, Consumer<RendezvousMessage> answered) {
        sendRequest(point, request, answered, () -> {});
    }

    /** Sends a request. Both callbacks run on the host's event loop, and {@code failed} runs if the stream fails. */
    private void sendRequest(
            Point point, RendezvousMessage request, Consumer<RendezvousMessage> answered, Runnable failed) {
        HostConnection connection = point.connection;
        connection
                .loop()
                .execute(() -> connection.open(
                        List.of(RendezvousCodec.PROTOCOL),
                        new StreamUse<>(RendezvousTalk.asking(request), new ResponseHandler(answered, failed))));
    }

    /** Receives one response. Runs on the connection's event loop. */
    private final class ResponseHandler implements StreamUse.Result<Boolean> {
        private final Consumer<RendezvousMessage> answered;
        private final Runnable failed;

        ResponseHandler(Consumer<RendezvousMessage> answered, Runnable failed) {
            this.failed = failed;
            this.answered = answered;
        }

        @Override
        public void received(ByteBuffer data) {
            byte[] copy = new byte[data.remaining()];
            data.get(copy);
            try {
                RendezvousMessage answer = RendezvousCodec.decode(Bytes.wrap(copy));
                host.eventLoop().execute(() -> answered.accept(answer));
            } catch (IllegalArgumentException malformed) {
                host.incrementCounter("rendezvous-malformed");
            }
        }

        @Override
        public void ended(String code, String reason) {
            if (!code.equals(StreamUse.DONE)) {
                host.incrementCounter("rendezvous-unanswered");
                host.eventLoop().execute(failed);
            }
        }
    }
}
