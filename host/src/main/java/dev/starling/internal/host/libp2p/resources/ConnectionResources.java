package dev.starling.internal.host.libp2p.resources;

import dev.starling.config.ResourceLimits;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.libp2p.resources.ConnectionScope;
import dev.starling.internal.libp2p.resources.Reserved;
import dev.starling.internal.libp2p.resources.Resources;
import dev.starling.internal.libp2p.swarm.SwarmInput;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the resource reservation of each connection, from its admission or the start of its dial. Runs on the host's
 * event loop.
 */
public final class ConnectionResources {
    /** The code for everything that is refused because of a resource limit. */
    public static final String CODE = SwarmInput.RESOURCE_LIMIT;

    private final Resources resources;
    private final Consumer<Limit> reached;
    private final Map<Long, ConnectionScope> scopes = new HashMap<>();

    public ConnectionResources(ResourceLimits limits, Consumer<Limit> reached) {
        this.reached = reached;
        resources = new Resources(limits);
    }

    /**
     * Reserves resources for a link.
     *
     * @return the reason for a refusal, or empty on success
     */
    public Optional<String> reserve(long link, boolean inbound, Multiaddr remote) {
        return switch (resources.openConnection(inbound, address(remote))) {
            case Reserved.Granted<ConnectionScope>(ConnectionScope scope) -> {
                scopes.put(link, scope);
                yield Optional.empty();
            }
            case Reserved.Refused<ConnectionScope> refused -> {
                reached.accept(HostLimits.of(refused.refusal()));
                yield Optional.of(refused.refusal().reason());
            }
        };
    }

    static Optional<IpAddress> address(Multiaddr remote) {
        return remote.has(MultiaddrProtocol.P2P_CIRCUIT)
                ? Optional.empty()
                : remote.endpoint().map(Endpoint::ip);
    }

    @Nullable
    public ConnectionScope of(long link) {
        return scopes.get(link);
    }

    /** Releases the reservation of a link that has ended. */
    public void release(long link) {
        ConnectionScope scope = scopes.remove(link);
        if (scope != null) {
            scope.release();
        }
    }

    /** Returns the current resource usage. May be called from any thread. */
    public SortedMap<String, Long> usage() {
        return resources.use();
    }
}
