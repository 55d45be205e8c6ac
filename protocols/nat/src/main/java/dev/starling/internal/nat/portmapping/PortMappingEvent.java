package dev.starling.internal.nat.portmapping;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;

/** An event from the port mapper, {@link PortMappingMachine}. */
public sealed interface PortMappingEvent {
    /**
     * The router forwards {@code outer} to the local port. The event is repeated at each renewal.
     *
     * @param outer the external address and port; the address is private if there is another NAT upstream
     * @param way the protocol used: {@code pcp}, {@code nat-pmp} or {@code upnp}
     */
    record Opened(PortMapping mapping, Endpoint outer, String way, int leaseSeconds) implements PortMappingEvent {}

    /**
     * The port could not be mapped, or its mapping was lost. The machine retries after some minutes.
     *
     * @param reason a human-readable description of the outcome of each protocol
     */
    record Failed(PortMapping mapping, String reason) implements PortMappingEvent {
        /** Returns whether the router is behind another NAT or offline, so that none of its settings can help. */
        public boolean lacksPublicAddress() {
            return reason.contains(MappingProtocol.NO_PUBLIC_ADDRESS);
        }
    }

    /**
     * Asks the driver to send an HTTP request to the router over TCP, and to report the response with
     * {@link PortMappingCommand.Answered}.
     */
    record Call(long number, int port, Bytes request) implements PortMappingEvent {}

    /** A datagram that was not a response from the router was dropped. The code is for counters. */
    record Ignored(String code) implements PortMappingEvent {}

    /** All mappings have been deleted, as far as the router responded. */
    record Left() implements PortMappingEvent {}
}
