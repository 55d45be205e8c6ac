package dev.starling.cli.seed;

import dev.starling.cli.operations.LogLevel;
import dev.starling.cli.operations.NodeLog;
import dev.starling.encoding.Multiaddr;
import dev.starling.node.monitoring.Histogram;
import dev.starling.node.monitoring.Scrape;
import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionEvent;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Counts a seed's libp2p connections with go-libp2p's labels, and logs them at the level debug. Thread-safe. */
final class ConnectionMetrics implements Consumer<ConnectionEvent> {
    private static final int BUCKETS = 25;

    /** The connections with equal labels. */
    private static final class Series {
        /** go-libp2p's buckets, which double from 1/16 s. */
        final Histogram durations = new Histogram(
                IntStream.range(0, BUCKETS).mapToDouble(i -> (1L << i) / 16.0).toArray());

        long opened;
        long closed;
    }

    private record Open(Series series, long sinceNs) {}

    private final NodeLog log;
    private final Map<List<String>, Series> byLabels = new HashMap<>();
    private final Map<Long, Open> open = new HashMap<>();

    ConnectionMetrics(NodeLog log) {
        this.log = log;
    }

    @Override
    public void accept(ConnectionEvent event) {
        if (event instanceof ConnectionEvent.Opened(Connection connection)) {
            opened(connection);
            debug("connection opened", connection, "direction", direction(connection));
        } else if (event instanceof ConnectionEvent.Closed closed) {
            closed(closed.connection());
            debug("connection closed", closed.connection(), "reason", closed.code());
        } else if (event instanceof ConnectionEvent.Refused refused && log.accepts(LogLevel.DEBUG)) {
            String address = refused.remote().toString();
            log.log(
                    LogLevel.DEBUG,
                    "swarm",
                    "connection not established",
                    "address",
                    address,
                    "reason",
                    refused.code());
        }
    }

    private void debug(String message, Connection connection, String field, String value) {
        if (log.accepts(LogLevel.DEBUG)) {
            String peer = connection.remote().toString();
            String address = connection.remoteAddress().toString();
            log.log(LogLevel.DEBUG, "swarm", message, "peer", peer, "address", address, field, value);
        }
    }

    private synchronized void opened(Connection connection) {
        Series series = byLabels.computeIfAbsent(labels(connection), _ -> new Series());
        series.opened++;
        open.put(connection.number(), new Open(series, System.nanoTime()));
    }

    private synchronized void closed(Connection connection) {
        Open ended = open.remove(connection.number());
        if (ended != null) {
            ended.series.closed++;
            ended.series.durations.add(Duration.ofNanos(System.nanoTime() - ended.sinceNs));
        }
    }

    private static String direction(Connection connection) {
        return connection.outbound() ? "outbound" : "inbound";
    }

    private static List<String> labels(Connection connection) {
        Multiaddr address = connection.remoteAddress();
        List<String> parts = List.of(address.toString().split("/"));
        Optional<String> overUdp = parts.stream()
                .filter(part -> !connection.relayed() && (part.equals("quic-v1") || part.startsWith("webrtc")))
                .findFirst();
        boolean builtIn = overUdp.isPresent();
        String overTcp = parts.contains("ws") || parts.contains("wss") ? "websocket" : "tcp";
        return List.of(
                direction(connection),
                connection.relayed() ? "p2p-circuit" : overUdp.orElse(overTcp),
                // QUIC and WebRTC have their own security and streams, for which go-libp2p leaves the labels empty.
                builtIn ? "" : connection.security(),
                builtIn ? "" : connection.muxer(),
                String.valueOf(!builtIn && connection.earlyMuxer()),
                address.endpoint().map(at -> at.ip().v4() ? "ip4" : "ip6").orElse("unknown"));
    }

    synchronized void collect(Scrape scrape) {
        byLabels.forEach((labels, series) -> {
            String[] values = labels.toArray(String[]::new);
            SeedMetric.SWARM_OPENED.add(scrape, series.opened, values);
            SeedMetric.SWARM_CLOSED.add(scrape, series.closed, values);
            SeedMetric.SWARM_DURATION.add(scrape, series.durations, values);
        });
    }
}
