package dev.starling.sim;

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

/**
 * The DNS of a simulated world: a table of records that all hosts query. Names that are not in the table do not exist.
 * Get it from {@link SimulatedWorld#dns()}. Each setter returns this object. This class is not thread-safe; use it
 * only on the threads of its simulation.
 */
public final class SimNames {
    private static final long PROMPT_NS = Nanos.SECOND;
    private static final long KEPT_NS = Nanos.MINUTE;

    private final Map<String, Long> slowResponses = new TreeMap<>();
    private final Map<String, List<IpAddress>> addresses = new TreeMap<>();
    private final Map<String, List<String>> texts = new TreeMap<>();
    private final Set<String> silent = new HashSet<>();
    private long latencyNs = Duration.ofMillis(20).toNanos();
    private Duration txtTtl = Duration.ofMinutes(1);
    private long asked;

    public SimNames() {}

    /** Sets the A and AAAA records of a name, replacing earlier ones. */
    public SimNames address(String name, IpAddress... ips) {
        addresses.put(key(name), List.copyOf(Arrays.asList(ips)));
        return this;
    }

    /**
     * Sets the TXT records of a name, replacing earlier ones. For example, {@code _dnsaddr.example} can have the record
     * {@code dnsaddr=/ip4/…}.
     */
    public SimNames txtRecords(String name, String... records) {
        texts.put(key(name), List.copyOf(Arrays.asList(records)));
        return this;
    }

    /**
     * Sets the time to live of all TXT records. The default is one minute.
     *
     * @throws IllegalArgumentException if it is negative
     */
    public SimNames txtTtl(Duration value) {
        if (value.isNegative()) {
            throw new IllegalArgumentException("the TTL must be zero or positive, not " + value);
        }
        txtTtl = value;
        return this;
    }

    public Duration txtTtl() {
        return txtTtl;
    }

    /** Makes queries for a name go unanswered, so that they time out. */
    public SimNames dropQueries(String name) {
        silent.add(key(name));
        return this;
    }

    /** Sets the time from a query to its response. The default is 20 ms. A response above 1 s is cached for a minute. */
    public SimNames latency(Duration value) {
        latencyNs = value.toNanos();
        return this;
    }

    /** Returns the number of queries so far. */
    public long queryCount() {
        return asked;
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

    public void count() {
        asked++;
    }

    public boolean answers(String name) {
        return !silent.contains(key(name));
    }

    /** Returns the response to a query. */
    public DnsaddrInput answer(DnsaddrOutput.Lookup lookup) {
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
