package dev.starling.sim;

import dev.starling.core.IpAddress;
import dev.starling.internal.simulator.DnsTable;
import java.time.Duration;

/**
 * The DNS of a simulated world: a table of records that all hosts query. Names that are not in the table do not exist.
 * Get it from {@link SimulatedWorld#dns()}. Each setter returns this object. This class is not thread-safe; use it
 * only on the threads of its simulation.
 */
public final class SimulatedDns {
    private final DnsTable table;

    SimulatedDns(DnsTable table) {
        this.table = table;
    }

    /** Sets the A and AAAA records of a name, replacing earlier ones. */
    public SimulatedDns address(String name, IpAddress... ips) {
        table.address(name, ips);
        return this;
    }

    /**
     * Sets the TXT records of a name, replacing earlier ones. For example, {@code _dnsaddr.example} can have the record
     * {@code dnsaddr=/ip4/…}.
     */
    public SimulatedDns txtRecords(String name, String... records) {
        table.txtRecords(name, records);
        return this;
    }

    /**
     * Sets the time to live of all TXT records. The default is one minute.
     *
     * @throws IllegalArgumentException if it is negative
     */
    public SimulatedDns txtTtl(Duration value) {
        table.txtTtl(value);
        return this;
    }

    /** Makes queries for a name go unanswered, so that they time out. */
    public SimulatedDns dropQueries(String name) {
        table.dropQueries(name);
        return this;
    }

    /** Sets the time from a query to its response. The default is 20 ms. A response above 1 s is cached for a minute. */
    public SimulatedDns latency(Duration value) {
        table.latency(value);
        return this;
    }

    /** Returns the number of queries so far. */
    public long queryCount() {
        return table.queryCount();
    }
}
