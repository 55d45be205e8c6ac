package dev.starling.internal.nat.portmapping;

/**
 * The client side of a port mapping protocol. Each operation returns the first step of an exchange, and only one
 * exchange runs at a time.
 */
interface MappingProtocol {
    /** The reason for a refusal. miniupnpd also reports a private external address as none. */
    String NO_PUBLIC_ADDRESS = "the router has no public address";

    /** Returns the protocol's name, such as {@code nat-pmp}. */
    String name();

    /** Probes whether the router supports the protocol, without changing its state. */
    MappingStep probe();

    /** Polls the router for a restart or a new external address, which {@link #takeStateLost} reports afterwards. */
    MappingStep poll();

    /** Returns the next step after a request got no response. */
    default MappingStep onNoResponse(MappingStep.Request request, String reason) {
        return new MappingStep.Refused(reason);
    }

    MappingStep createMapping(MappingRequest wanted);

    MappingStep deleteMapping(MappingRequest wanted);

    /** Returns whether any response since the last call has shown a router restart or a new external address. */
    boolean takeStateLost();
}
