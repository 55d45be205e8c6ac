package dev.starling.internal.core.util;

import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;

/** Chooses the entry that a full table evicts, so that its holders, such as addresses or peers, share it fairly (ADR 76). */
public final class FairEviction {
    private FairEviction() {}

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
}
