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
    /** Others discover this peer. It has the identity only if no other listening process has. */
    MEMBER(Rank.SHORT),
    /** It only dials. Like {@link #MEMBER}, it has the identity only if no listening process has. */
    CLIENT(Rank.CLIENT),
    /** It only dials, and needs the identity to be recognized or to sign. */
    AUTHENTICATED_CLIENT(Rank.CLIENT),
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
