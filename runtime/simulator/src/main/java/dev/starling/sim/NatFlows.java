package dev.starling.sim;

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
final class NatFlows {
    private NatFlows() {}

    /** The key of a mapping. The parts of the remote endpoint that the mapping behaviour ignores are null or 0. */
    record MappingKey(Endpoint inner, @Nullable IpAddress address, int port) {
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
    record FilterKey(@Nullable IpAddress address, int port) {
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
    record Slot(Endpoint external, @Nullable IpAddress address, int port) {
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
    record Reservation(Endpoint external, Endpoint remote) {}

    /** The state of one flow. */
    static final class Filter {
        final long firstOutNs;
        boolean replied;
        long expiresNs;
        /** For TCP, the directions in which a FIN has been seen. */
        boolean finishedOut;

        boolean finishedIn;
        boolean reset;

        Filter(long firstOutNs) {
            this.firstOutNs = firstOutNs;
        }
    }

    /** A mapping from an internal endpoint to an external port. */
    static final class Mapping {
        final Endpoint inner;
        final Endpoint external;
        final MappingKey key;
        final Slot slot;
        final long createdNs;
        long expiresNs;
        Map<FilterKey, Filter> filters = new LinkedHashMap<>(2);

        Mapping(Endpoint inner, Endpoint external, MappingKey key, Slot slot, long createdNs) {
            this.inner = inner;
            this.external = external;
            this.key = key;
            this.slot = slot;
            this.createdNs = createdNs;
        }
    }
}
