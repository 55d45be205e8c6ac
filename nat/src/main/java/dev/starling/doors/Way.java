package dev.starling.doors;

/**
 * The client side of a port mapping protocol. Each operation returns the first step of an exchange, and only one
 * exchange runs at a time.
 */
interface Way {
    /** Returns the protocol's name, such as {@code nat-pmp}. */
    String name();

    /** Probes whether the router supports the protocol, without changing its state. */
    Step greet();

    /** Polls the router for a restart or a new external address, which {@link #forgotten} reports afterwards. */
    Step look();

    /** Returns the next step after a request got no response. */
    default Step unanswered(Step.Ask ask, String reason) {
        return new Step.Refused(reason);
    }

    Step open(Wish wish);

    Step shut(Wish wish);

    /** Returns whether any response since the last call has shown a router restart or a new external address. */
    boolean forgotten();
}
