package dev.starling.internal.libp2p.resources;

import dev.starling.config.ResourceLimits;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.resources.ResourceScope.Kind;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The resource manager, which accounts for all connections, streams and buffer memory of a host. It is thread-safe and
 * never blocks. If several threads compete for the last slot, all of them may be refused.
 */
public final class Resources {
    /**
     * The priority of a memory reservation. Low priorities are refused first; the thresholds are those of go-libp2p.
     */
    public enum Priority {
        /** Granted while less than 40 % is in use. */
        LOW(102),
        /** Granted while less than 60 % is in use. */
        MEDIUM(153),
        /** Granted while less than 80 % is in use. */
        HIGH(204),
        /** Granted up to the full limit. */
        ALWAYS(256);

        final int share;

        Priority(int share) {
            this.share = share;
        }
    }

    /** The refusal counters. Their keys combine a kind of scope with a resource, so there are only a few. */
    private final ConcurrentHashMap<String, LongAdder> refusals = new ConcurrentHashMap<>();

    private final ResourceLimits limits;
    private final Predicate<? super IpAddress> allowedAddress;
    private final Predicate<? super PeerId> allowedPeer;
    final ResourceScope system;
    final ResourceScope transients;
    final ResourceScope allowedSystem;
    final ResourceScope allowedTransients;
    final ScopeTable<PeerId> peers;
    final ScopeTable<String> protocols;
    final ScopeTable<ProtocolOfPeer> protocolsOfPeers;

    /** The key of the scope for the streams of one protocol with one peer. */
    record ProtocolOfPeer(String protocol, PeerId peer) {
        @Override
        public String toString() {
            return protocol + " of " + peer;
        }
    }

    /** Creates a resource manager without an allow-list. */
    public Resources(ResourceLimits limits) {
        this(limits, address -> false, peer -> false);
    }

    /**
     * Creates a resource manager with an allow-list. Allow-listed connections have separate system and transient scopes
     * with the same limits, so an attacker who fills the normal scopes cannot lock them out.
     *
     * @param allowedAddress selects the allow-listed IP addresses
     * @param allowedPeer selects the allow-listed peers. It is tested after authentication, and other peers move to the
     *     normal scopes
     */
    public Resources(
            ResourceLimits limits, Predicate<? super IpAddress> allowedAddress, Predicate<? super PeerId> allowedPeer) {
        this.limits = limits;
        this.allowedAddress = allowedAddress;
        this.allowedPeer = allowedPeer;
        system = new ResourceScope("system", limits.system());
        transients = new ResourceScope("transient", limits.transients());
        allowedSystem = new ResourceScope("allowed-system", limits.system());
        allowedTransients = new ResourceScope("allowed-transient", limits.transients());
        peers = new ScopeTable<>("peer", peer -> limits.peer());
        protocols = new ScopeTable<>("protocol", protocol -> limits.protocol());
        protocolsOfPeers = new ScopeTable<>("protocol-of-peer", key -> limits.protocolPerPeer(key.protocol()));
    }

    ResourceLimits limits() {
        return limits;
    }

    boolean allowed(PeerId peer) {
        return allowedPeer.test(peer);
    }

    /**
     * Reserves a connection whose peer is not authenticated yet.
     *
     * @param remote the remote IP address, if the connection has one
     */
    public Reserved<ConnectionScope> openConnection(boolean inbound, Optional<IpAddress> remote) {
        boolean allowed = remote.isPresent() && allowedAddress.test(remote.get());
        ResourceScope systemScope = allowed ? allowedSystem : system;
        ResourceScope transientScope = allowed ? allowedTransients : transients;
        Refusal refusal = systemScope.add(Kind.CONNECTIONS, inbound);
        if (refusal == null) {
            refusal = transientScope.add(Kind.CONNECTIONS, inbound);
            if (refusal == null) {
                return new Reserved.Granted<>(new ConnectionScope(this, inbound, systemScope, transientScope));
            }
            systemScope.remove(Kind.CONNECTIONS, inbound);
        }
        return refused(refusal);
    }

    <T> Reserved<T> refused(Refusal refusal) {
        count(refusal);
        return new Reserved.Refused<>(refusal);
    }

    /** Counts a refusal and returns it. */
    Refusal count(Refusal refusal) {
        String kind = refusal.setting();
        refusals.computeIfAbsent(kind, k -> new LongAdder()).increment();
        return refusal;
    }

    /** Reserves memory in every scope of a chain, or in none. */
    static @Nullable Refusal addMemory(ResourceScope[] chain, long bytes, int share) {
        for (int i = 0; i < chain.length; i++) {
            Refusal refusal = chain[i].addMemory(bytes, share);
            if (refusal != null) {
                removeMemory(chain, i, bytes);
                return refusal;
            }
        }
        return null;
    }

    static void removeMemory(ResourceScope[] chain, int count, long bytes) {
        for (int i = 0; i < count; i++) {
            chain[i].removeMemory(bytes);
        }
    }

    /**
     * Returns the current usage. Keys that begin with {@code refused.} count refusals by the setting that would raise
     * the limit.
     */
    public SortedMap<String, Long> use() {
        SortedMap<String, Long> all = new TreeMap<>();
        for (ResourceScope scope : new ResourceScope[] {system, transients, allowedSystem, allowedTransients}) {
            put(all, scope.name() + ".connections.in", scope.count(Kind.CONNECTIONS, true));
            put(all, scope.name() + ".connections.out", scope.count(Kind.CONNECTIONS, false));
            put(all, scope.name() + ".streams.in", scope.count(Kind.STREAMS, true));
            put(all, scope.name() + ".streams.out", scope.count(Kind.STREAMS, false));
            put(all, scope.name() + ".memory", scope.memory());
        }
        put(all, "peers", peers.size());
        put(all, "protocols", protocols.size());
        put(all, "protocols-of-peers", protocolsOfPeers.size());
        refusals.forEach((setting, times) -> put(all, "refused." + setting, times.sum()));
        return all;
    }

    private static void put(SortedMap<String, Long> all, String name, long value) {
        if (value != 0) {
            all.put(name, value);
        }
    }
}
