package dev.starling.internal.groups;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.internal.host.DefaultPending;
import dev.starling.internal.host.WorldDriver;
import dev.starling.internal.host.protocol.MappableSocket;
import dev.starling.internal.host.spi.GroupService;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.peer.GroupKeys;
import dev.starling.peer.Message;
import dev.starling.peer.Peer.Reachability;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerGroup;
import dev.starling.peer.PeerStatus;
import dev.starling.peer.Pending;
import dev.starling.peer.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The groups of a peer with the option {@code srp(false)}. Each operation that needs the protocol fails with {@code UNSUPPORTED}. */
final class DisabledGroups implements GroupService {
    private final String label;
    private final WorldDriver driver;

    /** Rejects a bootstrap address of the protocol, and warns of a listen address. */
    DisabledGroups(String label, PeerSettings options, WorldDriver driver) {
        this.label = label;
        this.driver = driver;
        if (!options.bootstrapEndpoints().isEmpty()) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    options.bootstrapEndpoints().getFirst()
                            + " is a bootstrap address for the Stream Relay Protocol, which is disabled; remove that"
                            + " address or the option srp(false)");
        }
        options.ignoredSrpAddress()
                .ifPresent(address -> driver.warn(
                        "this peer is not listening at " + address,
                        new PeerException(
                                PeerException.Code.UNSUPPORTED,
                                "it is an address of the Stream Relay Protocol, which is disabled; use a libp2p address"
                                        + " such as /ip4/0.0.0.0/tcp/4001")));
    }

    private PeerException unsupported() {
        return new PeerException(
                PeerException.Code.UNSUPPORTED,
                "peer " + label + " was opened without the Stream Relay Protocol; leave out the option srp(false)");
    }

    @Override
    public void open() {}

    @Override
    public void resolveBootstrapNames() {}

    @Override
    public void stop() {}

    @Override
    public void closed(String reason) {}

    @Override
    public boolean isIsolated() {
        return true;
    }

    @Override
    public List<MappableSocket> mappableSockets() {
        return List.of();
    }

    @Override
    public Optional<Endpoint> boundEndpoint() {
        return Optional.empty();
    }

    @Override
    public PeerStatus status() {
        SortedMap<String, Long> counters = new TreeMap<>();
        driver.counters().forEach((name, value) -> counters.put("net." + name, value));
        return new PeerStatus("unknown", List.of(), counters, 0, 0);
    }

    @Override
    public PeerGroup join(GroupKeys keys) {
        throw unsupported();
    }

    @Override
    public Subscription onMessage(Consumer<Message> handler) {
        throw unsupported();
    }

    @Override
    public Endpoint endpoint() {
        throw unsupported();
    }

    @Override
    public Pending<Reachability> natDetection() {
        Pending<Reachability> failed = new DefaultPending<>(driver.waitPoint());
        failed.fail(unsupported());
        return failed;
    }

    @Override
    public void addBootstrap(Endpoint endpoint) {
        throw unsupported();
    }

    @Override
    public Optional<PeerStatus.Link> link(Bytes peerId) {
        return Optional.empty();
    }

    @Override
    public boolean awaitLinks(int count, Duration timeout) {
        throw unsupported();
    }
}
