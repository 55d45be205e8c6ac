package dev.starling.node.host;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.serving.StreamRetirement;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.resumable.ResumableStreams;
import java.time.Duration;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Collectors;

/**
 * Tells other hosts which run of {@code starling up} is the current one, so that they end the streams of a killed run. A profile has only one
 * {@code up}, but its other commands may have the same peer id, so the ids of its streams begin with a marker and the number of the run.
 */
public final class RestartNotices implements HostProtocol {
    private static final String PROTOCOL = "/starling/run/1.0.0";
    private static final Bytes MARKER = Bytes.utf8("SUP1");
    private static final int PREFIX_BYTES = 9;
    private static final Duration TIMEOUT = Duration.ofSeconds(20);
    private static final Duration PING_TIMEOUT = Duration.ofSeconds(2);

    private final ProtocolHost host;
    private final StreamRetirement streams;
    private final Set<HostConnection> notified = new HashSet<>();
    private volatile Bytes prefix = Bytes.EMPTY;

    private RestartNotices(Peer peer) {
        ResumableStreams.on(peer);
        host = ProtocolHost.of(peer);
        streams = host.findProtocol(StreamRetirement.class).orElseThrow();
    }

    /** Announces this run on each connection. Call it before the peer opens streams. */
    public static void announce(Peer peer) {
        ProtocolHost.of(peer).add(new RestartNotices(peer));
    }

    static void serve(Peer peer) {
        peer.handle(PROTOCOL, stream -> {
            stream.timeout(TIMEOUT);
            Bytes current = Bytes.wrap(stream.readExactly(PREFIX_BYTES));
            Connection newer = stream.connection();
            // A copy of the machine's disk has the same identity, and its original still responds.
            Set<Long> alive = peer.connections().stream()
                    .filter(one -> one.remote().equals(newer.remote()) && one.number() < newer.number())
                    .filter(RestartNotices::responds)
                    .map(Connection::number)
                    .collect(Collectors.toSet());
            ProtocolHost.of(peer)
                    .findProtocol(StreamRetirement.class)
                    .ifPresent(streams -> streams.end(
                            newer.remote(),
                            last -> last.number() < newer.number() && !alive.contains(last.number()),
                            id -> startsWith(id, MARKER) && !startsWith(id, current),
                            "'starling up' has restarted on the other side"));
        });
    }

    private static boolean responds(Connection connection) {
        try {
            connection.ping(PING_TIMEOUT);
            return true;
        } catch (PeerException silent) {
            return false;
        }
    }

    private static boolean startsWith(Bytes id, Bytes prefix) {
        return id.slice(0, prefix.length()).equals(prefix);
    }

    @Override
    public void begin(ProtocolHost same) {
        byte[] run = new byte[PREFIX_BYTES - MARKER.length()];
        host.eventLoop().random().nextBytes(run);
        prefix = Bytes.concat(MARKER, Bytes.wrap(run));
        streams.prefixIds(prefix);
        host.connections().forEach(this::notifyOnce);
    }

    @Override
    public void identified(HostConnection connection, Connection.Identified identified) {
        notifyOnce(connection);
    }

    @Override
    public void disconnected(PeerId remote) {
        notified.removeIf(one -> !one.isOpen());
    }

    private void notifyOnce(HostConnection connection) {
        if (connection.supportsProtocol(PROTOCOL) && notified.add(connection)) {
            notified.removeIf(one -> !one.isOpen());
            host.spawn("restart notice", () -> send(connection));
        }
    }

    private void send(Connection connection) {
        try (Stream stream = connection.open(TIMEOUT, PROTOCOL)) {
            stream.write(prefix.toArray());
        } catch (PeerException e) {
            // The next connection repeats the notice.
            host.incrementCounter("restart-notice-failed");
        }
    }
}
