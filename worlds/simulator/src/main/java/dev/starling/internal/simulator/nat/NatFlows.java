package dev.starling.internal.simulator.nat;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The entry types of a NAT's table: mappings, and the flows under each mapping. The keys that every packet uses define their own
 * equality, because the generated methods are slow until the optimizing compiler has run.
 */
public final class NatFlows {
    private NatFlows() {}

    /** The key of a mapping. The parts of the remote endpoint that the mapping behaviour ignores are null or 0. */
    public record MappingKey(Endpoint inner, @Nullable IpAddress address, int port) {
        @Override
        public boolean equals(Object other) {
            return other instanceof MappingKey that
                    && port == that.port
                    && Objects.equals(address, that.address)
                    && inner.equals(that.inner);
        }

        @Override
        public int hashCode() {
            return 31 * (31 * inner.hashCode() + Objects.hashCode(address)) + port;
        }
    }

    /** The key of a flow, with the parts of the remote endpoint on which the filtering depends. */
    public record FilterKey(@Nullable IpAddress address, int port) {
        @Override
        public boolean equals(Object other) {
            return other instanceof FilterKey that && port == that.port && Objects.equals(address, that.address);
        }

        @Override
        public int hashCode() {
            return 31 * Objects.hashCode(address) + port;
        }
    }

    /** The key of an external port. It includes the remote endpoint only as far as ports are overloaded. */
    public record Slot(Endpoint external, @Nullable IpAddress address, int port) {
        @Override
        public boolean equals(Object other) {
            return other instanceof Slot that
                    && port == that.port
                    && Objects.equals(address, that.address)
                    && external.equals(that.external);
        }

        @Override
        public int hashCode() {
            return 31 * (31 * external.hashCode() + Objects.hashCode(address)) + port;
        }
    }

    /** A tuple that an early inbound packet has reserved. */
    public record Reservation(Endpoint external, Endpoint remote) {}

    /** The state of one flow. */
    public static final class Filter {
        public final long firstOutNs;
        public boolean replied;
        public long expiresNs;
        /** For TCP, the directions in which a FIN has been seen. */
        public boolean finishedOut;

        public boolean finishedIn;
        public boolean reset;

        public Filter(long firstOutNs) {
            this.firstOutNs = firstOutNs;
        }
    }

    /** A mapping from an internal endpoint to an external port. */
    public static final class Mapping {
        public final Endpoint inner;
        public final Endpoint external;
        public final MappingKey key;
        public final Slot slot;
        public final long createdNs;
        public long expiresNs;
        public Map<FilterKey, Filter> filters = new LinkedHashMap<>(2);

        public Mapping(Endpoint inner, Endpoint external, MappingKey key, Slot slot, long createdNs) {
            this.inner = inner;
            this.external = external;
            this.key = key;
            this.slot = slot;
            this.createdNs = createdNs;
        }
    }
}
