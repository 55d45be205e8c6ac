package dev.starling.node.profile;

import dev.starling.node.profile.RunningCommand.Rank;

/**
 * How a command uses the identity of {@code starling init}. Relays and the DHT expect one host for each peer id, so
 * only one of a user's processes is reachable through them at a time.
 */
public enum IdentityUse {
    /** Others name this peer. It always has the identity, and is reachable through relays unless another lasting process is. */
    SERVER(Rank.LASTING),
    /** Like {@link #SERVER}, for a command that ends by itself and must therefore not carry lasting services. */
    SHORT_SERVER(Rank.SHORT),
    /** Others may recognize this peer. It has the identity only if no other listening process has. */
    MEMBER(Rank.SHORT),
    /** It only dials. It has the identity unless another process is reachable under it. */
    CLIENT(Rank.CLIENT),
    /** It only dials, and needs the identity to be recognized or to sign. */
    AUTHENTICATED_CLIENT(Rank.CLIENT),
    /** Others discover this peer, and must still reach it after a host has started. It has an identity that is derived from the profile's. */
    DERIVED(Rank.CLIENT),
    /** It never has the identity. */
    NONE(Rank.CLIENT);

    private final Rank rank;

    IdentityUse(Rank rank) {
        this.rank = rank;
    }

    public Rank rank() {
        return rank;
    }
}
