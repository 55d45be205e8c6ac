package dev.starling.internal.simulator;

import dev.starling.config.ImmutableSettings;
import dev.starling.sim.NatKind;
import dev.starling.sim.PortMappingSupport;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The behaviour of a simulated NAT, in the terms of RFC 4787. Start from {@link #LINUX}; each method returns a modified
 * copy. {@link NatKind} has presets for common NATs. Instances and all nested types are immutable and thread-safe.
 */
public final class NatConfig extends ImmutableSettings<NatConfig> {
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

    /** The flow timeouts. */
    public static final class FlowTimeouts extends ImmutableSettings<FlowTimeouts> {
        private static final FlowTimeouts DEFAULT = new FlowTimeouts();

        private Duration unreplied = Duration.ofSeconds(30);
        private Duration replied = Duration.ofMinutes(2);
        private Duration streamAfter = Duration.ofSeconds(2);
        private boolean refreshInbound = true;
        private Duration absolute = Duration.ZERO;

        private FlowTimeouts() {}

        /** Returns the idle timeout of a flow that has no reply or is younger than {@code streamAfter}. */
        public Duration unreplied() {
            return unreplied;
        }

        /** Returns a copy with another value for {@link #unreplied()}. */
        public FlowTimeouts unreplied(Duration value) {
            return with(copy -> copy.unreplied = value);
        }

        /** Returns the idle timeout of an established flow. */
        public Duration replied() {
            return replied;
        }

        /** Returns a copy with another value for {@link #replied()}. */
        public FlowTimeouts replied(Duration value) {
            return with(copy -> copy.replied = value);
        }

        /** Returns the age from which a flow with a reply counts as established. */
        public Duration streamAfter() {
            return streamAfter;
        }

        /** Returns a copy with another value for {@link #streamAfter()}. */
        public FlowTimeouts streamAfter(Duration value) {
            return with(copy -> copy.streamAfter = value);
        }

        /** Returns whether inbound packets refresh a flow, as on Linux. */
        public boolean refreshInbound() {
            return refreshInbound;
        }

        /** Returns a copy with another value for {@link #refreshInbound()}. */
        public FlowTimeouts refreshInbound(boolean value) {
            return with(copy -> copy.refreshInbound = value);
        }

        /** Returns the maximum lifetime of a mapping regardless of traffic, or zero for no limit. */
        public Duration absolute() {
            return absolute;
        }

        /** Returns a copy with another value for {@link #absolute()}. */
        public FlowTimeouts absolute(Duration value) {
            return with(copy -> copy.absolute = value);
        }
    }

    /** The table limits. */
    public static final class Limits extends ImmutableSettings<Limits> {
        private static final Limits DEFAULT = new Limits();

        private int mappingsPerHost = 0;
        private int flows = 65_536;
        private boolean evict = false;
        private Duration portReuseDelay = Duration.ZERO;

        private Limits() {}

        /**
         * Returns the maximum number of mappings of one internal address, or 0 for no limit; packets that need more are
         * dropped.
         */
        public int mappingsPerHost() {
            return mappingsPerHost;
        }

        /** Returns a copy with another value for {@link #mappingsPerHost()}. */
        public Limits mappingsPerHost(int value) {
            return with(copy -> copy.mappingsPerHost = value);
        }

        /** Returns the maximum total number of flows, and also of tuples reserved by inbound collisions. */
        public int flows() {
            return flows;
        }

        /** Returns a copy with another value for {@link #flows()}. */
        public Limits flows(int value) {
            return with(copy -> copy.flows = value);
        }

        /** Returns whether a full table evicts the oldest unreplied flow instead of refusing the new one. */
        public boolean evict() {
            return evict;
        }

        /** Returns a copy with another value for {@link #evict()}. */
        public Limits evict(boolean value) {
            return with(copy -> copy.evict = value);
        }

        /**
         * Returns the time before another internal host may use a released port (RFC 6888: 120 s), or zero for no
         * delay.
         */
        public Duration portReuseDelay() {
            return portReuseDelay;
        }

        /** Returns a copy with another value for {@link #portReuseDelay()}. */
        public Limits portReuseDelay(Duration value) {
            return with(copy -> copy.portReuseDelay = value);
        }
    }

    /** A Linux home router: a port-restricted cone NAT that preserves ports. */
    public static final NatConfig LINUX = new NatConfig();

    /** The Linux timeouts for unanswered and established TCP connections (RFC 5382 requires 4 min and 2 h 4 min). */
    private static final FlowTimeouts TCP_TIMEOUTS = NatConfig.LINUX
            .flowTimeouts()
            .unreplied(Duration.ofMinutes(2))
            .replied(Duration.ofDays(5))
            .streamAfter(Duration.ZERO);

    private static final int PORT_MIN = 1024;
    private static final int PORT_MAX = 65_535;
    private static final int BLOCK_PORTS = 2048;

    private boolean translate = true;
    private Mapping mapping = Mapping.ENDPOINT_INDEPENDENT;
    private Filtering filtering = Filtering.ADDRESS_AND_PORT_DEPENDENT;
    private Allocation allocation = new Allocation.Preserve();
    private boolean overload = false;
    private Pool pool = new Pool(1, true);
    private FlowTimeouts flowTimeouts = FlowTimeouts.DEFAULT;
    private Limits limits = Limits.DEFAULT;
    private Hairpin hairpin = Hairpin.NONE;
    private boolean hairpinFilters = false;
    private boolean inboundCollision = false;
    private boolean blockUdp = false;
    private @Nullable PortMappingSupport portMapping;

    private NatConfig() {}

    /** Returns the NATs of a preset between a host and the internet, innermost first. */
    public static List<NatConfig> of(NatKind kind) {
        NatConfig prc = LINUX;
        NatConfig sym =
                prc.mapping(Mapping.ADDRESS_AND_PORT_DEPENDENT).allocation(new Allocation.Random(PORT_MIN, PORT_MAX));
        NatConfig full = prc.filtering(Filtering.ENDPOINT_INDEPENDENT).hairpin(Hairpin.EXTERNAL);
        return switch (kind) {
            case OPEN -> List.of();
            case FULL -> List.of(full);
            case ARC -> List.of(prc.filtering(Filtering.ADDRESS_DEPENDENT));
            case PRC -> List.of(prc);
            case PRCH -> List.of(prc.hairpin(Hairpin.EXTERNAL));
            case PRCR -> List.of(prc.allocation(new Allocation.Random(PORT_MIN, PORT_MAX)));
            case CGNEIM -> List.of(prc.allocation(new Allocation.Block(20_480, BLOCK_PORTS)));
            case SYM -> List.of(sym);
            case SYMBLK -> List.of(sym.allocation(new Allocation.Block(20_480, BLOCK_PORTS)));
            case SYMSEQ -> List.of(sym.allocation(new Allocation.Sequential(1, 20_000, 21_999, 0)));
            case ADM -> List.of(prc.mapping(Mapping.ADDRESS_DEPENDENT).allocation(new Allocation.Random(4000, 63_999)));
            case FW -> List.of(prc.withoutTranslation());
            case PRC_PRC -> List.of(prc, prc);
            case PRC_SYM -> List.of(prc, sym);
            case BLOCKED -> List.of(prc.withoutUdp());
        };
    }

    /** Returns whether the device translates addresses; if not, it is a stateful firewall. */
    public boolean translate() {
        return translate;
    }

    /** Returns the mapping behaviour, which determines the flows that share an external port. */
    public Mapping mapping() {
        return mapping;
    }

    /**
     * Returns a copy with another mapping behaviour. Port overloading is enabled unless the mapping is
     * endpoint-independent.
     */
    public NatConfig mapping(Mapping value) {
        return with(copy -> {
            copy.mapping = value;
            copy.overload = value != Mapping.ENDPOINT_INDEPENDENT;
        });
    }

    /** Returns the filtering behaviour, which determines the remote endpoints that may send to a mapping. */
    public Filtering filtering() {
        return filtering;
    }

    /** Returns a copy with another filtering behaviour. */
    public NatConfig filtering(Filtering value) {
        return with(copy -> copy.filtering = value);
    }

    /** Returns the strategy for choosing external ports. */
    public Allocation allocation() {
        return allocation;
    }

    /** Returns a copy with another strategy for choosing external ports. */
    public NatConfig allocation(Allocation value) {
        return with(copy -> copy.allocation = value);
    }

    /**
     * Returns whether one external port may serve several internal endpoints with different destinations; ignored for
     * endpoint-independent mapping.
     */
    public boolean overload() {
        return overload;
    }

    /** Returns a copy with or without port overloading. */
    public NatConfig portOverloading(boolean value) {
        return with(copy -> copy.overload = value);
    }

    /** Returns the external addresses. */
    public Pool pool() {
        return pool;
    }

    /** Returns a copy with another pool of external addresses. */
    public NatConfig pool(Pool value) {
        return with(copy -> copy.pool = value);
    }

    /** Returns the flow timeouts. */
    public FlowTimeouts flowTimeouts() {
        return flowTimeouts;
    }

    /** Returns a copy with other flow timeouts. */
    public NatConfig flowTimeouts(FlowTimeouts value) {
        return with(copy -> copy.flowTimeouts = value);
    }

    /** Returns the table limits. */
    public Limits limits() {
        return limits;
    }

    /** Returns a copy with other table limits. */
    public NatConfig limits(Limits value) {
        return with(copy -> copy.limits = value);
    }

    /** Returns whether and how internal hosts can reach each other at the external address. */
    public Hairpin hairpin() {
        return hairpin;
    }

    /** Returns a copy with another hairpinning behaviour. */
    public NatConfig hairpin(Hairpin value) {
        return with(copy -> copy.hairpin = value);
    }

    /** Returns whether filtering also applies to hairpinned packets. */
    public boolean hairpinFilters() {
        return hairpinFilters;
    }

    /** Returns a copy in which filtering does or does not apply to hairpinned packets. */
    public NatConfig hairpinFilters(boolean value) {
        return with(copy -> copy.hairpinFilters = value);
    }

    /**
     * Returns whether an early unsolicited packet reserves its tuple, as on a Linux router without an input drop rule,
     * so that the outbound flow gets another port.
     */
    public boolean inboundCollision() {
        return inboundCollision;
    }

    /** Returns a copy in which early inbound packets do or do not reserve their tuple. */
    public NatConfig inboundCollision(boolean value) {
        return with(copy -> copy.inboundCollision = value);
    }

    /** Returns whether all outbound UDP is dropped. */
    public boolean blockUdp() {
        return blockUdp;
    }

    /** Returns the support for NAT-PMP and PCP port mapping requests, or null for no support. */
    public @Nullable PortMappingSupport portMapping() {
        return portMapping;
    }

    /** Returns a copy with the given support for port mapping requests, or with no support for null. */
    public NatConfig portMapping(@Nullable PortMappingSupport value) {
        return with(copy -> copy.portMapping = value);
    }

    /** Returns a copy with other flow timeouts. See {@link FlowTimeouts} for their meaning. */
    public NatConfig timeouts(Duration unreplied, Duration replied, Duration absolute) {
        return flowTimeouts(flowTimeouts.unreplied(unreplied).replied(replied).absolute(absolute));
    }

    /**
     * Returns a copy with other limits for the mappings of one host (0 for no limit) and for the total number of flows.
     */
    public NatConfig quota(int perHost, int flows) {
        return limits(limits.mappingsPerHost(perHost).flows(flows));
    }

    /** Returns a copy that filters in the same way but does not translate addresses. */
    public NatConfig withoutTranslation() {
        return with(copy -> copy.translate = false);
    }

    /** Returns a copy that blocks all UDP. */
    public NatConfig withoutUdp() {
        return with(copy -> copy.blockUdp = true);
    }

    /**
     * Returns the configuration for this NAT's TCP table, which has longer timeouts and is not affected by UDP
     * blocking.
     */
    public NatConfig forTcp() {
        return with(copy -> {
            copy.flowTimeouts = TCP_TIMEOUTS;
            copy.blockUdp = false;
        });
    }
}
