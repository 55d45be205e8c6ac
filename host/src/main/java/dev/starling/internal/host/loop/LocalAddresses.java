package dev.starling.internal.host.loop;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.core.Subnet;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.LocalNetwork;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/** The addresses of a peer's network interfaces, which are watched from their first use. This class is thread-safe. */
public final class LocalAddresses {
    private static final Duration SCAN_TIMEOUT = Duration.ofSeconds(5);
    private static final IpAddress LOOPBACK_V6 = IpAddress.parse("::1");
    private static final long LINK_LOCAL_PREFIX = 0xfe80 >>> 6;

    private final ProtocolHost host;
    private final AtomicBoolean watching = new AtomicBoolean();
    private final Pending<Boolean> scanned;
    private volatile List<LocalNetwork> networks = List.of();
    private volatile DatagramDriver.@Nullable Watch watch;

    public LocalAddresses(ProtocolHost host) {
        this.host = host;
        scanned = host.pending();
    }

    /** Returns a result that completes once the local networks are known. */
    public Pending<Boolean> scanned() {
        if (watching.compareAndSet(false, true)) {
            watch = host.datagrams().networks(current -> {
                networks = current;
                scanned.complete(true);
            });
        }
        return scanned;
    }

    /** Returns the local networks as of the last scan. */
    public List<LocalNetwork> networks() {
        return networks;
    }

    /** Blocks until {@link #expand} knows the local networks. */
    public void awaitNetworks() {
        scanned().await(SCAN_TIMEOUT);
    }

    /** Returns the addresses at which a socket receives. For a wildcard, the loopback addresses come last. */
    public List<Endpoint> expand(Endpoint bound) {
        if (!bound.ip().isWildcard()) {
            return List.of(bound);
        }
        List<Endpoint> all = new ArrayList<>();
        for (LocalNetwork network : networks) {
            for (Subnet subnet : network.subnets()) {
                IpAddress ip = subnet.address();
                if (ip.v4() || (!bound.ip().v4() && ip.high() >>> 54 != LINK_LOCAL_PREFIX)) {
                    all.add(new Endpoint(ip, bound.port()));
                }
            }
        }
        all.add(new Endpoint(IpAddress.LOOPBACK, bound.port()));
        if (!bound.ip().v4()) {
            all.add(new Endpoint(LOOPBACK_V6, bound.port()));
        }
        return all;
    }

    /** Stops watching. */
    public void close() {
        DatagramDriver.Watch current = watch;
        if (current != null) {
            current.close();
        }
    }
}
