package dev.starling.sim;

import dev.starling.config.ImmutableSettings;
import java.time.Duration;

/**
 * A home router's support for port mapping requests, for {@link SimulatedWorld#natPortMapping}. Start from {@link #GRANTED}. Instances are
 * immutable and thread-safe.
 */
public final class PortMappingSupport extends ImmutableSettings<PortMappingSupport> {
    /** The way in which a router responds to port mapping requests. */
    public enum ResponseMode {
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
    public static final PortMappingSupport GRANTED = new PortMappingSupport();

    private ResponseMode responseMode = ResponseMode.GRANTS;
    private boolean pcp = true;
    private Duration leaseMax = Duration.ofDays(1);

    private PortMappingSupport() {}

    /** Returns how the router responds. */
    public ResponseMode responseMode() {
        return responseMode;
    }

    /** Returns a copy with another response mode. */
    public PortMappingSupport responseMode(ResponseMode value) {
        return with(copy -> copy.responseMode = value);
    }

    /** Returns whether it supports PCP in addition to NAT-PMP. */
    public boolean pcp() {
        return pcp;
    }

    /** Returns the longest lease that it grants. */
    public Duration leaseMax() {
        return leaseMax;
    }

    /** Returns a copy with another maximum lease. */
    public PortMappingSupport leaseMax(Duration value) {
        return with(copy -> copy.leaseMax = value);
    }

    /** Returns a copy that supports only NAT-PMP. */
    public PortMappingSupport withoutPcp() {
        return with(copy -> copy.pcp = false);
    }
}
