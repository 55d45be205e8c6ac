package dev.starling.internal.simulator;

import dev.starling.core.IpAddress;
import dev.starling.internal.core.util.Nanos;
import dev.starling.internal.libp2p.discovery.DnsaddrInput;
import dev.starling.internal.libp2p.discovery.DnsaddrOutput;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;

/** The records that all hosts of a simulation query. {@link dev.starling.sim.SimulatedDns} documents the setters. */
@SuppressWarnings("exports") // A module sees only those of the named types that it uses.
public final class DnsTable {
    private static final long PROMPT_NS = Nanos.SECOND;
    private static final long KEPT_NS = Nanos.MINUTE;

    private final Map<String, Long> slowResponses = new TreeMap<>();
    private final Map<String, List<IpAddress>> addresses = new TreeMap<>();
    private final Map<String, List<String>> texts = new TreeMap<>();
    private final Set<String> silent = new HashSet<>();
    private long latencyNs = Duration.ofMillis(20).toNanos();
    private Duration txtTtl = Duration.ofMinutes(1);
    private long queries;

    public void address(String name, IpAddress... ips) {
        addresses.put(key(name), List.copyOf(Arrays.asList(ips)));
    }

    public void txtRecords(String name, String... records) {
        texts.put(key(name), List.copyOf(Arrays.asList(records)));
    }

    public void txtTtl(Duration value) {
        if (value.isNegative()) {
            throw new IllegalArgumentException("the TTL must be zero or positive, not " + value);
        }
        txtTtl = value;
    }

    Duration txtTtl() {
        return txtTtl;
    }

    public void dropQueries(String name) {
        silent.add(key(name));
    }

    public void latency(Duration value) {
        latencyNs = value.toNanos();
    }

    /** Returns the number of queries so far. */
    public long queryCount() {
        return queries;
    }

    /** Returns the time until the response. As in the real resolver, a slow response also serves later queries. */
    public long latencyNs(DnsaddrOutput.Lookup lookup, long nowNs) {
        if (latencyNs <= PROMPT_NS) {
            return latencyNs;
        }
        slowResponses.values().removeIf(atNs -> atNs + KEPT_NS < nowNs);
        return Math.max(
                0, slowResponses.merge(lookup.kind() + " " + key(lookup.name()), nowNs + latencyNs, Math::min) - nowNs);
    }

    void count() {
        queries++;
    }

    boolean answers(String name) {
        return !silent.contains(key(name));
    }

    /** Returns the response to a query. */
    DnsaddrInput answer(DnsaddrOutput.Lookup lookup) {
        String name = key(lookup.name());
        if (lookup.kind() == DnsaddrOutput.Kind.TXT) {
            List<String> found = texts.getOrDefault(name, List.of());
            return found.isEmpty() ? none(lookup) : new DnsaddrInput.Texts(lookup.lookup(), found);
        }
        List<IpAddress> found = new ArrayList<>(addresses.getOrDefault(name, List.of()));
        found.removeIf(ip -> ip.v4() != (lookup.kind() == DnsaddrOutput.Kind.A));
        return found.isEmpty() ? none(lookup) : new DnsaddrInput.Addresses(lookup.lookup(), found);
    }

    private static DnsaddrInput none(DnsaddrOutput.Lookup lookup) {
        return new DnsaddrInput.NoAnswer(lookup.lookup(), "there is no such name");
    }

    private static String key(String name) {
        return name.toLowerCase(Locale.ROOT);
    }
}
