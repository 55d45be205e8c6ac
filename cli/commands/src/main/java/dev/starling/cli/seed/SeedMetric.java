package dev.starling.cli.seed;

import static dev.starling.node.monitoring.MetricFamily.Type.COUNTER;
import static dev.starling.node.monitoring.MetricFamily.Type.GAUGE;
import static dev.starling.node.monitoring.MetricFamily.Type.HISTOGRAM;

import dev.starling.node.monitoring.Histogram;
import dev.starling.node.monitoring.MetricFamily;
import dev.starling.node.monitoring.Scrape;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The metrics that a seed has beyond its peer's counters. docs/build-site generates their reference from this type. */
@SuppressWarnings("ImmutableEnumChecker") // The record and the list are immutable.
enum SeedMetric {
    RELAY_STATUS("libp2p_relaysvc_status", GAUGE, "1 if the relay is enabled"),
    RELAY_RESERVATIONS(
            "libp2p_relaysvc_reservations_total", COUNTER, "Reservations that were opened, renewed or closed", "type"),
    RELAY_RESERVATION_RESPONSES(
            "libp2p_relaysvc_reservation_request_response_status_total",
            COUNTER,
            "Responses to reservation requests: ok, rejected or error",
            "status"),
    RELAY_RESERVATION_REJECTIONS(
            "libp2p_relaysvc_reservation_rejections_total",
            COUNTER,
            "Reservation requests that were rejected",
            "reason"),
    RELAY_CIRCUITS(
            "libp2p_relaysvc_connections_total", COUNTER, "Relayed connections that were opened or closed", "type"),
    RELAY_CIRCUIT_RESPONSES(
            "libp2p_relaysvc_connection_request_response_status_total",
            COUNTER,
            "Responses to connection requests: ok, rejected or error",
            "status"),
    RELAY_CIRCUIT_REJECTIONS(
            "libp2p_relaysvc_connection_rejections_total", COUNTER, "Connection requests that were rejected", "reason"),
    RELAY_CIRCUIT_DURATION(
            "libp2p_relaysvc_connection_duration_seconds", HISTOGRAM, "The duration of relayed connections"),
    RELAY_BYTES("libp2p_relaysvc_data_transferred_bytes_total", COUNTER, "Relayed data in both directions"),
    SWARM_OPENED(
            "libp2p_swarm_connections_opened_total",
            COUNTER,
            "Connections that were established",
            "dir",
            "transport",
            "security",
            "muxer",
            "early_muxer",
            "ip_version"),
    SWARM_CLOSED(
            "libp2p_swarm_connections_closed_total",
            COUNTER,
            "Established connections that were closed",
            "dir",
            "transport",
            "security",
            "muxer",
            "early_muxer",
            "ip_version"),
    SWARM_DURATION(
            "libp2p_swarm_connection_duration_seconds",
            HISTOGRAM,
            "The duration of connections",
            "dir",
            "transport",
            "security",
            "muxer",
            "early_muxer",
            "ip_version"),
    RCMGR_CONNECTIONS(
            "libp2p_rcmgr_connections", GAUGE, "Connections in the system and transient scopes", "dir", "scope"),
    RCMGR_STREAMS("libp2p_rcmgr_streams", GAUGE, "Streams in the system and transient scopes", "dir", "scope"),
    RCMGR_MEMORY("libp2p_rcmgr_memory", GAUGE, "Bytes reserved in the system and transient scopes", "scope"),
    REFUSALS(
            "starling_refusals_total",
            COUNTER,
            "Requests that a service refused, and clients whose access it revoked",
            "service",
            "reason"),
    RELAY_ACTIVE_RESERVATIONS("starling_relay_reservations", GAUGE, "Current reservations"),
    RELAY_ACTIVE_CIRCUITS(
            "starling_relay_circuits", GAUGE, "Current relayed connections, including those that are being opened"),
    MAILBOX_CONNECTIONS("starling_mailbox_connections", GAUGE, "Connected mailbox clients"),
    MAILBOX_ACCEPTED("starling_mailbox_accepted_connections_total", COUNTER, "Mailbox clients that were admitted"),
    MAILBOX_MAILBOXES("starling_mailbox_mailboxes", GAUGE, "Open mailboxes"),
    MAILBOX_STORED("starling_mailbox_stored_bytes", GAUGE, "The size of the stored messages"),
    MAILBOX_RECEIVED("starling_mailbox_received_bytes_total", COUNTER, "The size of the messages from mailbox clients"),
    TRANSIT_CONNECTIONS("starling_transit_connections", GAUGE, "Open transit connections"),
    TRANSIT_PAIRS("starling_transit_pairs_total", COUNTER, "Pairs of connections that were joined"),
    TRANSIT_BYTES("starling_transit_relayed_bytes_total", COUNTER, "Relayed data in both directions"),
    TURN_ALLOCATIONS("starling_turn_allocations", GAUGE, "Current TURN allocations"),
    TURN_RESPONSES(
            "starling_turn_responses_total",
            COUNTER,
            "Responses to TURN requests: success or error, which includes authentication challenges",
            "status"),
    TURN_DATAGRAMS("starling_turn_relayed_datagrams_total", COUNTER, "Datagrams relayed to peers or clients", "to"),
    TURN_BYTES(
            "starling_turn_relayed_bytes_total",
            COUNTER,
            "The payload of the datagrams relayed to peers or clients",
            "to"),
    TURN_DROPPED(
            "starling_turn_dropped_datagrams_total",
            COUNTER,
            "Datagrams that were neither relayed nor answered",
            "reason"),
    STUN_RESPONSES(
            "starling_stun_responses_total", COUNTER, "Responses to STUN Binding requests: success or error", "status"),
    STUN_DROPPED("starling_stun_dropped_datagrams_total", COUNTER, "STUN datagrams that were not answered", "reason"),
    SRP_LINKS("starling_srp_links", GAUGE, "Peers that are linked by the Stream Relay Protocol"),
    SRP_CACHE_PACKETS("starling_srp_cache_packets", GAUGE, "Packets in the cache"),
    SRP_CACHE_BYTES("starling_srp_cache_bytes", GAUGE, "The size of the cached packets"),
    DHT_NODES("starling_dht_routing_table_nodes", GAUGE, "Nodes in the routing table"),
    DHT_RECORDS("starling_dht_stored_records", GAUGE, "Values and provider records that this node stores"),
    DHT_SIZE("starling_dht_estimated_nodes", GAUGE, "The estimated size of the DHT, or 0 without an estimate"),
    DHT_MESSAGES("starling_dht_sent_messages_total", COUNTER, "DHT requests and responses that were sent"),
    DHT_BYTES("starling_dht_sent_bytes_total", COUNTER, "The size of the DHT messages that were sent"),
    START_TIME("starling_process_start_time_seconds", GAUGE, "The start of the process, in seconds since 1970"),
    CPU("starling_process_cpu_seconds_total", COUNTER, "User and system CPU time"),
    RESIDENT_MEMORY("starling_process_resident_memory_bytes", GAUGE, "Resident memory, on Linux"),
    HEAP_USED("starling_process_heap_used_bytes", GAUGE, "The used part of the Java heap"),
    HEAP_MAX("starling_process_heap_max_bytes", GAUGE, "The limit of the Java heap"),
    GC_TIME("starling_process_gc_seconds_total", COUNTER, "The time spent on garbage collection"),
    THREADS("starling_process_threads", GAUGE, "Platform threads"),
    OPEN_FDS("starling_process_open_fds", GAUGE, "Open file descriptors, on Unix"),
    MAX_FDS("starling_process_max_fds", GAUGE, "The limit for file descriptors, on Unix"),
    RELOADS("starling_config_reloads_total", COUNTER, "Reloads of the configuration file: success or error", "status"),
    LOG_DROPPED(
            "starling_log_dropped_records_total",
            COUNTER,
            "Log records that were dropped because stderr was not read in time");

    final MetricFamily family;
    final List<String> labels;

    SeedMetric(String name, MetricFamily.Type type, String help, String... labels) {
        family = new MetricFamily(name, type, help);
        this.labels = List.of(labels);
    }

    /** Adds a sample, with one value for each label. */
    void add(Scrape scrape, Number value, String... labelValues) {
        scrape.add(family, labelsWith(labelValues), value.doubleValue());
    }

    /** Adds a histogram, with one value for each label. */
    void add(Scrape scrape, Histogram histogram, String... labelValues) {
        scrape.add(family, labelsWith(labelValues), histogram);
    }

    private Map<String, String> labelsWith(String[] values) {
        Map<String, String> all = new HashMap<>();
        for (int i = 0; i < labels.size(); i++) {
            all.put(labels.get(i), values[i]);
        }
        return all;
    }
}
