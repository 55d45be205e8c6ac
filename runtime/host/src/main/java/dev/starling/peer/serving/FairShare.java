package dev.starling.peer.serving;

import dev.starling.core.IpAddress;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Shares a full table between its holders, such as addresses or peers (ADR 76). */
public final class FairShare {
    private FairShare() {}

    /**
     * Returns the entry that makes room for a newcomer: one of the holder that has the most. There is none unless that holder keeps at
     * least as many as the newcomer then has, so two holders never take entries from each other in turn.
     *
     * @param evictFirst the order among the entries of the largest holders; of equal ones, the first in {@code entries} is chosen
     */
    public static <T, H> Optional<T> victim(
            Collection<T> entries, Function<T, H> holderOf, H newcomer, Comparator<T> evictFirst) {
        Map<H, Integer> held = new HashMap<>();
        entries.forEach(entry -> held.merge(holderOf.apply(entry), 1, Integer::sum));
        int most = held.values().stream().mapToInt(Integer::intValue).max().orElse(0);
        return most <= held.getOrDefault(newcomer, 0) + 1
                ? Optional.empty()
                : entries.stream()
                        .filter(entry -> held.getOrDefault(holderOf.apply(entry), 0) == most)
                        .min(evictFirst);
    }

    /** Returns the unit that counts as one address. For IPv6 this is the /64 prefix, because one host controls all its addresses. */
    public static Optional<IpAddress> holder(Optional<IpAddress> address) {
        return address.map(ip -> ip.v4() ? ip : ip.prefix());
    }
}
