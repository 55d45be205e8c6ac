package dev.starling.internal.quic;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.internal.quic.recovery.Recovery;
import dev.starling.internal.quic.wire.Space;
import java.util.Locale;

/**
 * Describes one connection in qlog 0.3 (draft-ietf-quic-qlog-quic-events), the version that qvis reads. The records contain no stream data,
 * no keys, and no text of the remote peer.
 */
public final class Qlog {
    /** Takes the records of one connection, each a JSON object in one line. Its methods must not use the endpoint. */
    public interface Sink {
        void write(String record);

        /** Follows the records of each turn. */
        void flush();

        void close();
    }

    private final Sink sink;
    private final long startNs;
    private long nowNs;
    private String metrics = "";
    private String congestionState = "";
    private int datagramBytes;
    private boolean closureLogged;

    Qlog(Sink sink, Bytes originalId, boolean client, Endpoint remote, Env<?> env) {
        this.sink = sink;
        startNs = env.nowNs();
        nowNs = startNs;
        sink.write("{\"qlog_version\":\"0.3\",\"qlog_format\":\"JSON-SEQ\",\"title\":\"Starling\",\"trace\":{"
                + "\"vantage_point\":{\"type\":\"" + (client ? "client" : "server") + "\"},\"common_fields\":{"
                + "\"ODCID\":\"" + originalId.hex() + "\",\"time_format\":\"relative\",\"reference_time\":"
                + env.epochMs() + "}}}");
        event(
                "connectivity:connection_started",
                "\"ip_version\":\"" + (remote.ip().v4() ? "ipv4" : "ipv6") + "\",\"dst_ip\":\"" + remote.ip()
                        + "\",\"dst_port\":" + remote.port());
    }

    /** Sets the time of the following events. */
    void at(long timeNs) {
        nowNs = timeNs;
    }

    /** Logs a packet, whose frames lie between {@code from} and {@code to}. */
    void packet(boolean sent, Space space, long number, int bytes, byte[] payload, int from, int to) {
        event(
                sent ? "transport:packet_sent" : "transport:packet_received",
                header(space, number) + ",\"raw\":{\"length\":" + bytes + "},\"frames\":"
                        + QlogFrames.describe(payload, from, to));
    }

    void lost(Space space, long number) {
        event("recovery:packet_lost", header(space, number));
    }

    void dropped(QuicCounter reason) {
        event("transport:packet_dropped", "\"details\":{\"reason\":\"" + lowerCase(reason) + "\"}");
    }

    void probeTimeout() {
        event("recovery:loss_timer_updated", "\"event_type\":\"expired\",\"timer_type\":\"pto\"");
    }

    /** Logs what has changed since the last call. */
    void update(QuicConnection connection) {
        Recovery recovery = connection.recovery;
        String current = "\"min_rtt\":" + millis(recovery.minRttNs()) + ",\"smoothed_rtt\":"
                + millis(recovery.smoothedRttNs()) + ",\"congestion_window\":" + recovery.windowBytes()
                + ",\"bytes_in_flight\":" + recovery.bytesInFlight() + ",\"pacing_rate\":"
                + (long) (Byte.SIZE * recovery.pacingRate());
        if (!current.equals(metrics)) {
            metrics = current;
            event("recovery:metrics_updated", current);
        }
        if (!recovery.congestionState().equals(congestionState)) {
            congestionState = recovery.congestionState();
            event("recovery:congestion_state_updated", "\"new\":\"" + congestionState + "\"");
        }
        if (recovery.datagramBytes() != datagramBytes) {
            datagramBytes = recovery.datagramBytes();
            event("connectivity:mtu_updated", "\"new\":" + datagramBytes);
        }
        Closure closure = connection.closure();
        if (closure != null && !closureLogged) {
            closureLogged = true;
            event("connectivity:connection_closed", describe(closure));
        }
        sink.flush();
    }

    private static String describe(Closure closure) {
        return switch (closure.cause()) {
            case LOCAL_APPLICATION -> "\"owner\":\"local\",\"application_code\":" + closure.code();
            case REMOTE_APPLICATION -> "\"owner\":\"remote\",\"application_code\":" + closure.code();
            case LOCAL_ERROR -> "\"owner\":\"local\",\"connection_code\":" + closure.code();
            case REMOTE_ERROR -> "\"owner\":\"remote\",\"connection_code\":" + closure.code();
            case NO_COMMON_VERSION -> "\"trigger\":\"version_mismatch\"";
            case IDLE_TIMEOUT, HANDSHAKE_TIMEOUT, STATELESS_RESET ->
                "\"trigger\":\"" + lowerCase(closure.cause()) + "\"";
        };
    }

    void close() {
        sink.close();
    }

    private void event(String name, String data) {
        sink.write("{\"time\":" + millis(nowNs - startNs) + ",\"name\":\"" + name + "\",\"data\":{" + data + "}}");
    }

    private static String header(Space space, long number) {
        String type = space == Space.APPLICATION ? "1RTT" : lowerCase(space);
        return "\"header\":{\"packet_type\":\"" + type + "\",\"packet_number\":" + number + "}";
    }

    private static String lowerCase(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }

    private static double millis(long ns) {
        return Math.rint(ns / 1e3) / 1e3;
    }
}
