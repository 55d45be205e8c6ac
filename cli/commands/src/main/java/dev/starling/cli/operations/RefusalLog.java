package dev.starling.cli.operations;

import dev.starling.config.Refusal;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Logs refusals at a limited rate, so that clients cannot flood the log. In each interval it logs the first few refusals
 * for each service and reason, and then the number of the others. This class is thread-safe.
 */
public final class RefusalLog implements Consumer<Refusal> {
    static final int LINES_PER_INTERVAL = 5;

    /** The servers define the services and reasons, so their number is small. */
    private record Kind(String service, String reason) {}

    private final NodeLog log;
    private final Map<Kind, Long> counts = new HashMap<>();

    public RefusalLog(NodeLog log) {
        this.log = log;
    }

    @Override
    public synchronized void accept(Refusal refusal) {
        if (!log.accepts(LogLevel.INFO)
                || counts.merge(new Kind(refusal.service(), refusal.reason()), 1L, Long::sum) > LINES_PER_INTERVAL) {
            return;
        }
        List<String> fields = new ArrayList<>(List.of("request", refusal.request(), "reason", refusal.reason()));
        refusal.address().ifPresent(address -> fields.addAll(List.of("address", address.toString())));
        refusal.peer().ifPresent(peer -> fields.addAll(List.of("peer", peer.toString())));
        log.log(LogLevel.INFO, refusal.service(), "refused a client", fields.toArray(String[]::new));
    }

    /** Logs how many refusals were left out, and begins the next interval. */
    public synchronized void endInterval() {
        counts.forEach((kind, count) -> {
            if (count > LINES_PER_INTERVAL) {
                String omitted = String.valueOf(count - LINES_PER_INTERVAL);
                log.log(
                        LogLevel.INFO,
                        kind.service,
                        "omitted further refusals",
                        "reason",
                        kind.reason,
                        "count",
                        omitted);
            }
        });
        counts.clear();
    }
}
