package dev.starling.internal.libp2p.resources;

/**
 * Describes the resource limit that a reservation would have exceeded.
 *
 * @param scope the scope, such as {@code system}, {@code transient}, {@code peer 12D3Koo…} or {@code protocol /ping/1}
 * @param resource the resource, such as {@code connections.in}, {@code streams.out}, {@code streams.all} or
 *     {@code memory}
 * @param used the amount already in use
 * @param wanted the amount requested
 * @param limit the limit
 */
public record Refusal(String scope, String resource, long used, long wanted, long limit) {
    /** Returns the setting that raises the limit, such as {@code resources.peer.streams.in}. */
    public String setting() {
        String[] words = scope.split(" ", 2);
        return "resources." + words[0] + "." + resource;
    }

    /** Returns a human-readable description. */
    public String reason() {
        return scope + " has " + used + " of " + limit + " " + resource + " in use, " + wanted + " more do not fit; "
                + setting() + " raises the limit";
    }
}
