package dev.starling.internal.simulator;

import dev.starling.core.Endpoint;
import dev.starling.sim.Rule;
import java.util.Locale;

/** The reason why a simulated datagram or TCP segment was lost. The constants are immutable and thread-safe. */
public enum Drop {
    /** The machine sent from a socket that is not open. */
    NO_SOCKET,
    /** A NAT or firewall on the sender's side refused the flow or had no free port. */
    NAT_OUT,
    /** A NAT on the receiver's side had no mapping, or its filter rejected the sender. */
    NAT_IN,
    /** The packet was addressed to the external address of the sender's own NAT, which does not support hairpinning. */
    HAIRPIN,
    /** No running host has the destination address. */
    UNREACHABLE,
    /** The destination port is not open. */
    PORT_CLOSED,
    /** Independent random loss. */
    LOSS,
    /** Loss during a burst. */
    BURST,
    /** The queue of an uplink or downlink was full. */
    QUEUE,
    /** The datagram exceeded the MTU. */
    MTU,
    /** The hosts are on different sides of a partition, or one of them is disconnected or suspended. */
    PARTITION,
    /** A {@link Rule} dropped the packet. */
    RULE;

    /**
     * A listener for lost datagrams. It is called on the simulation's event loop when the loss is decided, and must
     * neither block nor modify the simulation.
     */
    @FunctionalInterface
    public interface Listener {
        /**
         * Called for each lost datagram.
         *
         * @param nowNs the virtual time in nanoseconds
         * @param fromSite the number of the sender's site
         * @param to the destination address
         */
        void lost(long nowNs, int fromSite, Endpoint to, byte[] data, Drop reason);

        /** A listener that does nothing. */
        Listener NONE = (nowNs, fromSite, to, data, reason) -> {};
    }

    /** Returns the name used in counters, in lower case with dashes. */
    public String code() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
