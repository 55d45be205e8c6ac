package dev.starling.internal.host.serving;

import dev.starling.config.Refusal;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Counts the events of one server, and logs them to the logger {@code dev.starling.SERVICE}. This class is thread-safe. */
public final class ServiceMonitor {
    private final String service;
    private final Map<String, LongAdder> counts = new ConcurrentHashMap<>();
    private volatile Consumer<? super Refusal> listener = refusal -> debug(refusal::toString);
    /** Created on first use, because loading the logging backend would delay the start. */
    private volatile System.@Nullable Logger logger;

    /** @param service the server's name in refusals */
    public ServiceMonitor(String service) {
        this.service = service;
    }

    /** Passes refusals to a listener instead of logging them. */
    public void onRefusal(Consumer<? super Refusal> listener) {
        this.listener = listener;
    }

    public void add(String counter, long amount) {
        counts.computeIfAbsent(counter, name -> new LongAdder()).add(amount);
    }

    /** Counts a refusal as {@code refused.REASON}, and reports it. */
    public void refused(String request, String reason, Optional<IpAddress> address, Optional<PeerId> peer) {
        add("refused." + reason, 1);
        listener.accept(new Refusal(service, request, reason, address, peer));
    }

    /** Logs an event at the level DEBUG. */
    public void debug(Supplier<String> message) {
        System.Logger present = logger;
        if (present == null) {
            present = System.getLogger("dev.starling." + service);
            logger = present;
        }
        present.log(System.Logger.Level.DEBUG, message);
    }

    /** Returns a modifiable snapshot of the counters. */
    public SortedMap<String, Long> counters() {
        SortedMap<String, Long> all = new TreeMap<>();
        counts.forEach((name, count) -> all.put(name, count.sum()));
        return all;
    }
}
