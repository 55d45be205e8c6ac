package dev.starling.internal.libp2p.swarm;

import dev.starling.config.SwarmConfig;
import dev.starling.internal.core.retry.Backoff;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.random.RandomGenerator;

/**
 * The addresses or peers whose dials have failed, each with the end of its {@link Backoff}. An entry is removed when a dial succeeds,
 * or when the longest delay has passed since its backoff ended.
 *
 * @param <K> keys with value equality
 */
final class DialFailures<K> {
    private record Entry(int failures, long sinceNs, long untilNs) {}

    private final SwarmConfig.BackOff config;
    private final Backoff backoff;
    /** The entries, least recently failed first. */
    private final Map<K, Entry> entries = new LinkedHashMap<>();

    DialFailures(SwarmConfig.BackOff config) {
        backoff = Backoff.exponential(config.firstNs(), config.maxNs());
        this.config = config;
    }

    /** Returns the end of the key's backoff. The result is at most {@code nowNs} if the key is not in backoff. */
    long untilNs(K key, long nowNs) {
        Entry entry = entries.get(key);
        return entry == null ? nowNs : entry.untilNs();
    }

    /** Returns the end of the key's backoff, capped at {@code maxNs} after its last failure. */
    long untilNs(K key, long nowNs, long maxNs) {
        Entry entry = entries.get(key);
        return entry == null ? nowNs : Math.min(entry.untilNs(), entry.sinceNs() + maxNs);
    }

    void failed(K key, long nowNs, RandomGenerator random) {
        Entry before = entries.remove(key);
        int failures = before == null || isExpired(before, nowNs) ? 1 : Math.min(60, before.failures() + 1);
        long jitteredNs = backoff.jitteredDelayNs(failures, random);
        entries.put(key, new Entry(failures, nowNs, nowNs + jitteredNs));
        sweep(nowNs);
    }

    private boolean isExpired(Entry entry, long nowNs) {
        return nowNs - entry.untilNs() > config.maxNs();
    }

    private void sweep(long nowNs) {
        var eldest = entries.entrySet().iterator();
        while (eldest.hasNext()) {
            if (!isExpired(eldest.next().getValue(), nowNs) && entries.size() <= config.entriesMax()) {
                return;
            }
            eldest.remove();
        }
    }

    void succeeded(K key) {
        entries.remove(key);
    }

    int size() {
        return entries.size();
    }
}
