package dev.starling.internal.junit.network;

/** The kinds of nodes in the simulated public network. */
public enum Behaviour {
    /** A healthy node in the bootstrap list. It runs no relay. */
    BOOTSTRAP,
    HEALTHY,
    /** A node whose packets are all delayed. */
    SLOW,
    /** A node that accepts connections and never answers a DHT request. */
    UNRESPONSIVE,
    /** A node that has left or is behind a firewall, but is still in routing tables. Packets to it are dropped. */
    UNREACHABLE;

    boolean answers() {
        return this != UNRESPONSIVE && this != UNREACHABLE;
    }
}
