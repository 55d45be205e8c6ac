package dev.starling.internal.host.runner;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.hostname.HostNames;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.List;

/** Resolves the host names of trackers and peers. */
public final class HostLookup {
    /** A wait that outlasts the resolver's own time limit. */
    public static final Duration TIMEOUT = Duration.ofMinutes(1);

    private HostLookup() {}

    /** Starts a lookup. The result is empty if it fails. An IP address needs none. */
    public static Pending<List<Endpoint>> start(World world, LinkDriver links, String name, int port) {
        Pending<List<Endpoint>> found = world.pending();
        try {
            found.complete(List.of(new Endpoint(IpAddress.parse(name), port)));
            return found;
        } catch (IllegalArgumentException notAnAddress) {
            // It is a host name.
        }
        try {
            links.resolve(
                    Multiaddr.parse("/dns/" + HostNames.parseName(name) + "/udp/" + port),
                    done -> found.complete(done.addresses().stream()
                            .flatMap(address -> address.endpoint().stream())
                            .toList()));
        } catch (IllegalArgumentException invalidName) {
            found.complete(List.of());
        }
        return found;
    }
}
