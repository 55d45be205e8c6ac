package dev.starling.node.host;

import dev.starling.encoding.PeerId;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.SshConfig;
import dev.starling.peer.PeerException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Keeps a local port for the SSH service of each contact, and names those ports in the {@link SshConfig}. This class is not thread-safe. */
public final class SshPorts implements AutoCloseable {
    /** These ports lie between those of {@code up} and Linux's ephemeral range. */
    private static final int PORT_MIN = 30_000;

    private static final int PORTS = 2768;

    private final ProfileHost host;
    private final SshConfig config;
    private final Map<PeerId, TunnelHost.OpenForward> forwards = new HashMap<>();
    private Contacts contacts = Contacts.NONE;
    private boolean enabled;

    public SshPorts(ProfileHost host, SshConfig config) {
        this.host = host;
        this.config = config;
    }

    /** Returns whether the user has created or deleted the file since the last update. */
    public boolean isOutdated() {
        return enabled != Files.exists(config.path());
    }

    /** @param kept the contacts that {@link ContactLinks} can find by their ids */
    public void update(Contacts current, Set<PeerId> kept, Duration timeout) {
        contacts = current;
        enabled = Files.exists(config.path());
        for (PeerId id : List.copyOf(forwards.keySet())) {
            if (!enabled || !kept.contains(id)) {
                Objects.requireNonNull(forwards.remove(id)).close();
            }
        }
        if (enabled) {
            Map<PeerId, Integer> ports = new HashMap<>();
            kept.forEach(id -> ports.put(
                    id,
                    forwards.computeIfAbsent(id, _ -> open(id, timeout))
                            .localAddress()
                            .port()));
            config.write(current, ports);
        }
    }

    /** Prefers the same port in each run, so that the file stays valid if a full disk prevents its update. */
    private TunnelHost.OpenForward open(PeerId contact, Duration timeout) {
        ServiceRequest service = new ServiceRequest(contact.toString(), SshConfig.SERVICE, timeout);
        int port = PORT_MIN + Math.floorMod((host.peer().peerId() + " " + contact).hashCode(), PORTS);
        try {
            return host.forward(service, TunnelAddress.tcp("127.0.0.1", port), _ -> {});
        } catch (PeerException inUse) {
            return host.forward(service, TunnelAddress.parse("127.0.0.1:0"), _ -> {});
        }
    }

    /** Makes the file work without the ports, which end with the host. */
    @Override
    public void close() {
        if (Files.exists(config.path())) {
            config.write(contacts, Map.of());
        }
    }
}
