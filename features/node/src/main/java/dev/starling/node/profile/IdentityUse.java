package dev.starling.node.profile;

/**
 * How a command uses the identity of {@code starling init}. Relays and the DHT expect one host for each peer id, so
 * only one of a user's processes is reachable through them at a time.
 */
public enum IdentityUse {
    /** Others name this peer. It always has the identity, and is reachable through relays unless another process is. */
    SERVER,
    /** Others discover this peer. It has the identity only if no other listening process has. */
    MEMBER,
    /** It only dials. It has the identity unless that would disturb the DHT entry of a running server. */
    CLIENT,
    /** It only dials, and needs the identity to be recognized or to sign. */
    AUTHENTICATED_CLIENT,
    /** It never has the identity. */
    NONE
}
