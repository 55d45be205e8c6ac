package dev.starling.internal.libp2p.resources;

import dev.starling.config.ResourceLimits.Limit;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * A table of reference-counted scopes, each of which exists as long as it has a holder.
 *
 * @param <K> the key type, which must have value equality
 */
final class ScopeTable<K> {
    private final ConcurrentHashMap<K, ResourceScope> scopes = new ConcurrentHashMap<>();
    private final String kind;
    private final Function<? super K, Limit> limit;

    ScopeTable(String kind, Function<? super K, Limit> limit) {
        this.kind = kind;
        this.limit = limit;
    }

    ResourceScope acquire(K key) {
        return scopes.compute(key, (k, present) -> {
            ResourceScope scope = present == null ? new ResourceScope(kind, k, limit.apply(k)) : present;
            scope.holders++;
            return scope;
        });
    }

    void release(K key) {
        scopes.computeIfPresent(key, (k, scope) -> --scope.holders == 0 ? null : scope);
    }

    int size() {
        return scopes.size();
    }
}
