package dev.starling.node.fleet;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.netcheck.AddressScope;
import java.util.List;
import java.util.stream.Stream;

/**
 * The seeds and relays that the key holder has chosen for all members.
 *
 * @param retired those that it has replaced, the latest first. They may still be in a member's configuration
 */
public record FleetSeeds(List<Multiaddr> current, List<Multiaddr> retired) {
    public static final FleetSeeds NONE = new FleetSeeds(List.of(), List.of());

    private static final int RETIRED_MAX = 32;

    /** Returns the seeds after the key holder has replaced its own. */
    FleetSeeds replace(List<Multiaddr> ownBefore, List<Multiaddr> next) {
        return new FleetSeeds(
                List.copyOf(next),
                Stream.of(ownBefore, current, retired)
                        .flatMap(List::stream)
                        .filter(seed -> !includes(next, seed))
                        .distinct()
                        .limit(RETIRED_MAX)
                        .toList());
    }

    /**
     * Returns whether a replacement leaves the members a seed. A seed is retired only for one that has responded, and that can be reached from
     * as far away, so that neither a typo nor a seed in the key holder's LAN strands a remote member.
     */
    public boolean canReplace(List<Multiaddr> ownBefore, List<Multiaddr> next, List<Multiaddr> responsive) {
        return Stream.concat(ownBefore.stream(), current.stream())
                .filter(seed -> !includes(next, seed))
                .allMatch(dropped -> responsive.stream()
                        .anyMatch(seed -> AddressScope.of(seed).compareTo(AddressScope.of(dropped)) <= 0));
    }

    public boolean isRetired(Multiaddr seed) {
        return includes(retired, seed);
    }

    /** Returns the current seeds that a member's own ones do not include. */
    public List<Multiaddr> missingFrom(List<Multiaddr> own) {
        return current.stream().filter(seed -> !includes(own, seed)).toList();
    }

    private static boolean includes(List<Multiaddr> seeds, Multiaddr seed) {
        return seeds.stream().anyMatch(one -> isSame(one, seed));
    }

    /** A seed that was reinstalled has the same address and another peer id. */
    private static boolean isSame(Multiaddr one, Multiaddr other) {
        return (one.peerId().isPresent() && other.peerId().isPresent())
                ? one.equals(other)
                : one.withoutPeerId().equals(other.withoutPeerId());
    }
}
