package dev.starling.peer.listen;

/** Tells {@link OptionalListeners} about their world. A world's link driver implements it. */
public interface ListenerEnvironment {
    /** Tests whether this machine has an IPv6 address. */
    boolean hasIpv6();

    /** Writes a message that is not an error to the world's log. */
    void inform(String message);
}
