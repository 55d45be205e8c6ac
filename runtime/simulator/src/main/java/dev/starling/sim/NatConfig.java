package dev.starling.sim;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * The behaviour of a simulated NAT, in the terms of RFC 4787. Start from {@link #LINUX}; each method returns a modified
 * copy. {@link NatKind} has presets for common NATs. Instances and all nested types are immutable and thread-safe.
 *
 * @param translate false for a stateful firewall that does not translate addresses
 * @param mapping the mapping behaviour, which determines the flows that share an external port
 * @param filtering the filtering behaviour, which determines the remote endpoints that may send to a mapping
 * @param allocation the strategy for choosing external ports
 * @param overload whether one external port may serve several internal endpoints with different destinations; ignored
 *     for endpoint-independent mapping
 * @param pool the external addresses
 * @param lives the flow timeouts
 * @param limits the table limits
 * @param hairpin whether and how internal hosts can reach each other at the external address
 * @param hairpinFilters whether filtering also applies to hairpinned packets
 * @param inboundCollision whether an early unsolicited packet reserves its tuple, as on a Linux router without an input
 *     drop rule, so that the outbound flow gets another port
 * @param blockUdp whether all outbound UDP is dropped
 * @param doors the support for NAT-PMP and PCP port mapping requests, or null for no support
 */
public record NatConfig(
        boolean translate,
        Mapping mapping,
        Filtering filtering,
        Allocation allocation,
        boolean overload,
        Pool pool,
        Lives lives,
        Limits limits,
        Hairpin hairpin,
        boolean hairpinFilters,
        boolean inboundCollision,
        boolean blockUdp,
        @Nullable Doors doors) {
    /** Creates a configuration without support for port mapping requests. */
    public NatConfig(
            boolean translate,
            Mapping mapping,
            Filtering filtering,
            Allocation allocation,
            boolean overload,
            Pool pool,
            Lives lives,
            Limits limits,
            Hairpin hairpin,
            boolean hairpinFilters,
            boolean inboundCollision,
            boolean blockUdp) {
        this(
                translate,
                mapping,
                filtering,
                allocation,
                overload,
                pool,
                lives,
                limits,
                hairpin,
                hairpinFilters,
                inboundCollision,
                blockUdp,
                null);
    }

    /**
     * A home router's support for port mapping requests.
     *
     * @param manner how the router responds
     * @param pcp whether it supports PCP in addition to NAT-PMP
     * @param leaseMost the longest lease that it grants
     */
    public record Doors(Manner manner, boolean pcp, Duration leaseMost) {
        /** The way in which a router responds to port mapping requests. */
        public enum Manner {
            /** The router grants the mapping. */
            GRANTS,
            /** The router refuses the request. */
            REFUSES,
            /** The router reports success but forwards nothing. */
            LIES,
            /**
             * The router grants the mapping but reports a private external address, as if it were behind another NAT.
             */
            PRIVATE
        }

        /** A typical router, which supports both protocols and grants leases of up to one day. */
        public static final Doors GRANTED = new Doors(Manner.GRANTS, true, Duration.ofDays(1));

        /** Returns a copy with another way of responding. */
        public Doors responseMode(Manner value) {
            return new Doors(value, pcp, leaseMost);
        }

        /** Returns a copy that supports only NAT-PMP. */
        public Doors withoutPcp() {
            return new Doors(manner, false, leaseMost);
        }

        /** Returns a copy with another maximum lease. */
        public Doors leaseMax(Duration value) {
            return new Doors(manner, pcp, value);
        }
    }

    /** The mapping behaviour, which determines the flows of an internal endpoint that share an external port. */
    public enum Mapping {
        /** All flows share one mapping. */
        ENDPOINT_INDEPENDENT,
        /** Flows to the same IP address share a mapping. */
        ADDRESS_DEPENDENT,
        /** Only flows to the same IP address and port share a mapping, as in a symmetric NAT. */
        ADDRESS_AND_PORT_DEPENDENT
    }

    /** The filtering behaviour, which determines the remote endpoints that may send to a mapping. */
    public enum Filtering {
        /** Any endpoint may send. */
        ENDPOINT_INDEPENDENT,
        /** Only IP addresses that the internal host has sent to may send. */
        ADDRESS_DEPENDENT,
        /** Only IP addresses and ports that the internal host has sent to may send. */
        ADDRESS_AND_PORT_DEPENDENT
    }

    /** The handling of a packet from inside to the NAT's own external address. */
    public enum Hairpin {
        /** The packet is dropped. */
        NONE,
        /** The packet is delivered with the sender's external endpoint as its source (RFC 4787 REQ-9a). */
        EXTERNAL,
        /** The packet is delivered with the sender's internal endpoint as its source. */
        INTERNAL
    }

    /** A strategy for choosing external ports. */
    public sealed interface Allocation {
        /** Uses the internal port if it is free, and otherwise a random port. */
        record Preserve() implements Allocation {}

        /** Uses the internal port if it is free, and otherwise the next higher free port. */
        record PreserveElseNext() implements Allocation {}

        /** Uses a random port from {@code low} to {@code high}, inclusive. */
        record Random(int low, int high) implements Allocation {}

        /**
         * Uses ports from {@code low} to {@code high} in sequence.
         *
         * @param delta the step between consecutive ports
         * @param foreignFlowsPerSecond the rate at which other devices behind the NAT consume ports
         */
        record Sequential(int delta, int low, int high, double foreignFlowsPerSecond) implements Allocation {}

        /**
         * Uses a random port in a block that is reserved for each internal address.
         *
         * @param low the first port of the first block
         * @param size the number of ports in a block
         */
        record Block(int low, int size) implements Allocation {}
    }

    /**
     * The pool of external addresses.
     *
     * @param addresses the number of addresses, at least 1
     * @param paired whether an internal address always gets the same external address
     */
    public record Pool(int addresses, boolean paired) {
        /**
         * Creates a pool.
         *
         * @throws IllegalArgumentException if it has no address
         */
        public Pool {
            if (addresses < 1) {
                throw new IllegalArgumentException("a NAT needs at least one external address, not " + addresses);
            }
        }
    }

    /**
     * The flow timeouts.
     *
     * @param unreplied the idle timeout of a flow that has no reply or is younger than {@code streamAfter}
     * @param replied the idle timeout of an established flow
     * @param streamAfter the age from which a flow with a reply counts as established
     * @param refreshInbound whether inbound packets refresh a flow, as on Linux
     * @param absolute the maximum lifetime of a mapping regardless of traffic, or zero for no limit
     */
    public record Lives(
            Duration unreplied, Duration replied, Duration streamAfter, boolean refreshInbound, Duration absolute) {}

    /**
     * The table limits.
     *
     * @param mappingsPerHost the maximum number of mappings of one internal address, or 0 for no limit; packets that
     *     need more are dropped
     * @param flows the maximum total number of flows, and also of tuples reserved by inbound collisions
     * @param evict whether a full table evicts the oldest unreplied flow instead of refusing the new one
     * @param portReuseDelay the time before another internal host may use a released port (RFC 6888: 120 s), or zero
     *     for no delay
     */
    public record Limits(int mappingsPerHost, int flows, boolean evict, Duration portReuseDelay) {}

    /** A Linux home router: a port-restricted cone NAT that preserves ports. */
    public static final NatConfig LINUX = new NatConfig(
            true,
            Mapping.ENDPOINT_INDEPENDENT,
            Filtering.ADDRESS_AND_PORT_DEPENDENT,
            new Allocation.Preserve(),
            false,
            new Pool(1, true),
            new Lives(Duration.ofSeconds(30), Duration.ofSeconds(120), Duration.ofSeconds(2), true, Duration.ZERO),
            new Limits(0, 65_536, false, Duration.ZERO),
            Hairpin.NONE,
            false,
            false,
            false);

    /** The Linux timeouts for unanswered and established TCP connections (RFC 5382 requires 4 min and 2 h 4 min). */
    private static final Lives TCP_LIVES =
            new Lives(Duration.ofMinutes(2), Duration.ofDays(5), Duration.ZERO, true, Duration.ZERO);

    private NatConfig with(
            boolean translates,
            Mapping maps,
            boolean overloads,
            Filtering filters,
            Allocation allocates,
            boolean blocksUdp) {
        return new NatConfig(
                translates,
                maps,
                filters,
                allocates,
                overloads,
                pool,
                lives,
                limits,
                hairpin,
                hairpinFilters,
                inboundCollision,
                blocksUdp,
                doors);
    }

    private NatConfig with(
            Pool addresses, Lives times, Limits bounds, Hairpin turns, boolean turnFilters, boolean collides) {
        return new NatConfig(
                translate,
                mapping,
                filtering,
                allocation,
                overload,
                addresses,
                times,
                bounds,
                turns,
                turnFilters,
                collides,
                blockUdp,
                doors);
    }

    /** Returns a copy with the given support for port mapping requests, or with no support for null. */
    public NatConfig portMapping(@Nullable Doors value) {
        return new NatConfig(
                translate,
                mapping,
                filtering,
                allocation,
                overload,
                pool,
                lives,
                limits,
                hairpin,
                hairpinFilters,
                inboundCollision,
                blockUdp,
                value);
    }

    /**
     * Returns a copy with another mapping behaviour. Port overloading is enabled unless the mapping is
     * endpoint-independent.
     */
    public NatConfig mapping(Mapping value) {
        return with(translate, value, value != Mapping.ENDPOINT_INDEPENDENT, filtering, allocation, blockUdp);
    }

    /** Returns a copy with another filtering behaviour. */
    public NatConfig filtering(Filtering value) {
        return with(translate, mapping, overload, value, allocation, blockUdp);
    }

    /** Returns a copy with another strategy for choosing external ports. */
    public NatConfig allocation(Allocation value) {
        return with(translate, mapping, overload, filtering, value, blockUdp);
    }

    /** Returns a copy with or without port overloading. */
    public NatConfig portOverloading(boolean value) {
        return with(translate, mapping, value, filtering, allocation, blockUdp);
    }

    /** Returns a copy with another pool of external addresses. */
    public NatConfig pool(Pool value) {
        return with(value, lives, limits, hairpin, hairpinFilters, inboundCollision);
    }

    /** Returns a copy with other flow timeouts. */
    public NatConfig flowTimeouts(Lives value) {
        return with(pool, value, limits, hairpin, hairpinFilters, inboundCollision);
    }

    /** Returns a copy with other flow timeouts. See {@link Lives} for their meaning. */
    public NatConfig timeouts(Duration unreplied, Duration replied, Duration absolute) {
        return flowTimeouts(new Lives(unreplied, replied, lives.streamAfter(), lives.refreshInbound(), absolute));
    }

    /** Returns a copy with other table limits. */
    public NatConfig limits(Limits value) {
        return with(pool, lives, value, hairpin, hairpinFilters, inboundCollision);
    }

    /**
     * Returns a copy with other limits for the mappings of one host (0 for no limit) and for the total number of flows.
     */
    public NatConfig quota(int perHost, int flows) {
        return limits(new Limits(perHost, flows, limits.evict(), limits.portReuseDelay()));
    }

    /** Returns a copy with another hairpinning behaviour. */
    public NatConfig hairpin(Hairpin value) {
        return with(pool, lives, limits, value, hairpinFilters, inboundCollision);
    }

    /** Returns a copy in which filtering does or does not apply to hairpinned packets. */
    public NatConfig hairpinFilters(boolean value) {
        return with(pool, lives, limits, hairpin, value, inboundCollision);
    }

    /** Returns a copy in which early inbound packets do or do not reserve their tuple. */
    public NatConfig inboundCollision(boolean value) {
        return with(pool, lives, limits, hairpin, hairpinFilters, value);
    }

    /** Returns a copy that filters in the same way but does not translate addresses. */
    public NatConfig withoutTranslation() {
        return with(false, mapping, overload, filtering, allocation, blockUdp);
    }

    /** Returns a copy that blocks all UDP. */
    public NatConfig withoutUdp() {
        return with(translate, mapping, overload, filtering, allocation, true);
    }

    /**
     * Returns the configuration for this NAT's TCP table, which has longer timeouts and is not affected by UDP
     * blocking.
     */
    NatConfig forTcp() {
        return with(translate, mapping, overload, filtering, allocation, false)
                .with(pool, TCP_LIVES, limits, hairpin, hairpinFilters, inboundCollision);
    }
}
