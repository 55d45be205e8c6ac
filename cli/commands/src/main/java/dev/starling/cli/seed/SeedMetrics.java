package dev.starling.cli.seed;

import dev.starling.cli.operations.NodeLog;
import dev.starling.dht.Dht;
import dev.starling.internal.host.counters.CounterCatalog;
import dev.starling.internal.host.counters.CounterDefinition;
import dev.starling.node.monitoring.Histogram;
import dev.starling.node.monitoring.LoopQuery;
import dev.starling.node.monitoring.MetricFamily;
import dev.starling.node.monitoring.Scrape;
import dev.starling.peer.PeerStatus;
import dev.starling.seed.SeedService;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Collects the metrics of a seed from its peer and its services. This class is thread-safe. */
final class SeedMetrics {
    final ConnectionMetrics connections;
    final Histogram circuitDurations = RelayMetrics.circuitDurations();
    final AtomicLong reloads = new AtomicLong();
    final AtomicLong failedReloads = new AtomicLong();
    private final NodeLog log;

    SeedMetrics(NodeLog log) {
        this.log = log;
        connections = new ConnectionMetrics(log);
    }

    /** Adds the current metrics, and returns the names of the event loops that did not answer. */
    List<String> collect(RunningServices services, Scrape scrape) {
        LoopQuery<PeerStatus> status = services.status();
        Optional<LoopQuery<SortedMap<String, Long>>> relay =
                services.seed().relay().map(server -> LoopQuery.on(services.hostLoop()::execute, server::counters));
        Optional<LoopQuery<SortedMap<String, Long>>> mailbox =
                services.seed().mailboxes().map(server -> LoopQuery.on(services.hostLoop()::execute, server::counters));
        Optional<LoopQuery<SortedMap<String, Long>>> stun = services.stunCounters();

        List<String> stalled = new ArrayList<>();
        await(status, "peer", stalled, answer -> peer(scrape, answer));
        relay.ifPresent(query -> await(query, "relay", stalled, counters -> {
            RelayMetrics.collect(scrape, counters, circuitDurations);
            refusals(scrape, "relay", counters, "refused.");
        }));
        mailbox.ifPresent(query -> await(query, "mailbox", stalled, counters -> mailbox(scrape, counters)));
        stun.ifPresent(query -> await(query, "stun", stalled, counters -> {
            stun(scrape, counters);
            if (services.seed().runs(SeedService.TURN)) {
                turn(scrape, counters);
            }
        }));
        services.seed().transit().ifPresent(server -> transit(scrape, server.counters()));
        services.seed().dht().ifPresent(node -> dht(scrape, node));
        SeedMetric.RELAY_STATUS.add(scrape, relay.isPresent() ? 1 : 0);
        SeedMetric.RELOADS.add(scrape, reloads.get(), "success");
        SeedMetric.RELOADS.add(scrape, failedReloads.get(), "error");
        SeedMetric.LOG_DROPPED.add(scrape, log.dropped());
        connections.collect(scrape);
        ProcessMetrics.collect(scrape);
        return stalled;
    }

    private static <T> void await(LoopQuery<T> query, String name, List<String> stalled, Consumer<T> collector) {
        query.await().ifPresentOrElse(collector, () -> stalled.add(name));
    }

    private static void peer(Scrape scrape, PeerStatus status) {
        Map<String, Long> counters = status.counters();
        for (CounterCatalog.Sample sample : CounterCatalog.samples(counters)) {
            CounterDefinition definition = sample.definition();
            MetricFamily.Type type = definition.isGauge() ? MetricFamily.Type.GAUGE : MetricFamily.Type.COUNTER;
            scrape.add(
                    new MetricFamily(definition.prometheusName(), type, definition.description()),
                    sample.labels(),
                    (double) sample.value());
        }
        SeedMetric.SRP_LINKS.add(scrape, status.links().size());
        SeedMetric.SRP_CACHE_PACKETS.add(scrape, status.cachePackets());
        SeedMetric.SRP_CACHE_BYTES.add(scrape, status.cacheBytes());
        for (String scope : List.of("system", "transient")) {
            String prefix = "resources." + scope;
            SeedMetric.RCMGR_MEMORY.add(scrape, value(counters, prefix + ".memory"), scope);
            for (String side : List.of("in", "out")) {
                String direction = side + "bound";
                SeedMetric.RCMGR_CONNECTIONS.add(
                        scrape, value(counters, prefix + ".connections." + side), direction, scope);
                SeedMetric.RCMGR_STREAMS.add(scrape, value(counters, prefix + ".streams." + side), direction, scope);
            }
        }
    }

    private static void mailbox(Scrape scrape, Map<String, Long> counters) {
        SeedMetric.MAILBOX_CONNECTIONS.add(scrape, value(counters, "connections"));
        SeedMetric.MAILBOX_ACCEPTED.add(scrape, value(counters, "accepted"));
        SeedMetric.MAILBOX_MAILBOXES.add(scrape, value(counters, "mailboxes"));
        SeedMetric.MAILBOX_STORED.add(scrape, value(counters, "stored-bytes"));
        SeedMetric.MAILBOX_RECEIVED.add(scrape, value(counters, "bytes"));
        refusals(scrape, "mailbox", counters, "refused.");
    }

    private static void transit(Scrape scrape, Map<String, Long> counters) {
        SeedMetric.TRANSIT_CONNECTIONS.add(scrape, value(counters, "connections"));
        SeedMetric.TRANSIT_PAIRS.add(scrape, value(counters, "pairs"));
        SeedMetric.TRANSIT_BYTES.add(scrape, value(counters, "bytes"));
        refusals(scrape, "transit", counters, "refused.");
    }

    private static void stun(Scrape scrape, Map<String, Long> counters) {
        SeedMetric.STUN_RESPONSES.add(scrape, value(counters, "answered"), "success");
        SeedMetric.STUN_RESPONSES.add(scrape, value(counters, "refused"), "error");
        below(counters, "rejected.", (reason, count) -> SeedMetric.STUN_DROPPED.add(scrape, count, reason));
    }

    private static void turn(Scrape scrape, Map<String, Long> counters) {
        SeedMetric.TURN_ALLOCATIONS.add(scrape, value(counters, "turn.allocations"));
        SeedMetric.TURN_RESPONSES.add(scrape, value(counters, "turn.answered"), "success");
        SeedMetric.TURN_RESPONSES.add(scrape, value(counters, "turn.refused"), "error");
        for (String to : List.of("peers", "clients")) {
            SeedMetric.TURN_DATAGRAMS.add(scrape, value(counters, "turn.to-" + to), to);
            SeedMetric.TURN_BYTES.add(scrape, value(counters, "turn.bytes-to-" + to), to);
        }
        below(counters, "turn.dropped.", (reason, count) -> SeedMetric.TURN_DROPPED.add(scrape, count, reason));
        refusals(scrape, "turn", counters, "turn.refusals.");
    }

    private static void dht(Scrape scrape, Dht dht) {
        Dht.Status status = dht.status();
        SeedMetric.DHT_NODES.add(scrape, status.routingTableSize());
        SeedMetric.DHT_RECORDS.add(scrape, status.storedRecords());
        SeedMetric.DHT_SIZE.add(scrape, status.estimatedNetworkSize());
        Dht.Traffic traffic = dht.traffic();
        SeedMetric.DHT_MESSAGES.add(scrape, traffic.messages());
        SeedMetric.DHT_BYTES.add(scrape, traffic.bytes());
    }

    private static void refusals(Scrape scrape, String service, Map<String, Long> counters, String prefix) {
        below(counters, prefix, (reason, count) -> SeedMetric.REFUSALS.add(scrape, count, service, reason));
    }

    private static long value(Map<String, Long> counters, String name) {
        return counters.getOrDefault(name, 0L);
    }

    /** Visits the counters whose names begin with a prefix, with the rest of each name. */
    private static void below(Map<String, Long> counters, String prefix, BiConsumer<String, Long> visitor) {
        counters.forEach((name, count) -> {
            if (name.startsWith(prefix)) {
                visitor.accept(name.substring(prefix.length()), count);
            }
        });
    }
}
