package dev.starling.seed;

import dev.starling.core.Endpoint;
import dev.starling.dht.Dht;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.listen.StartupHook;
import dev.starling.internal.host.listen.VirtualHost;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.internal.seed.PortOptionNames;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.reach.RelayService;
import dev.starling.transfer.Mailboxes;
import dev.starling.transfer.TransferOptions;
import dev.starling.transfer.TransitAddress;
import dev.starling.transfer.TransitRelay;
import dev.starling.webrtc.WebRtcOptions;
import java.net.URI;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A running seed: a bootstrap node with all {@linkplain SeedService services} of {@code starling seed --all}, in either world.
 *
 * <p>The services belong to the seed's {@linkplain #peer peer} and end with it. When a simulation restarts that peer, they start
 * again at the same addresses, and this object then refers to the new peer.
 *
 * <p>This class is thread-safe. Only {@link #start} and {@link #close} block. A method that needs the address of a disabled
 * service throws a {@link PeerException} with {@code UNSUPPORTED}.
 */
public final class Seed implements AutoCloseable {
    private final SeedOptions options;
    private final boolean simulated;
    private volatile @Nullable SeedServices current;

    private Seed(SeedOptions options, boolean simulated) {
        this.options = options;
        this.simulated = simulated;
    }

    /** Starts a seed with the default options. See {@link #start(World, Consumer)}. */
    public static Seed start(World world) {
        return start(world, options -> {});
    }

    /**
     * Starts a seed, and returns when all its services listen. In a simulation, it gets a public address unless the caller has
     * placed the next peer, and no virtual time passes.
     *
     * @param configure called once, on the calling thread
     * @throws PeerException with {@code CANNOT_BIND} if a port is in use; no service then remains running
     */
    public static Seed start(World world, Consumer<SeedOptions> configure) {
        SeedOptions options = new SeedOptions();
        if (configure instanceof PortOptionNames names) {
            options.portSetting = service -> names.portOption(service.name());
        }
        configure.accept(options);
        Seed seed = new Seed(options, world.isSimulated());
        world.peer(options.identity.orElseGet(world::newIdentity), seed::install);
        return seed;
    }

    private void install(PeerOptions peer) {
        SeedPorts ports = new SeedPorts(options, simulated);
        peer.srpBootstrapNode(true).listen(ports.listen.toString());
        Optional<RelayService> relay = options.runs(SeedService.RELAY)
                ? Optional.of(new RelayListeners(options, ports).install(peer))
                : Optional.empty();
        PeerSettings.of(peer).startupHook(new StartupHook() {
            private volatile Supplier<Optional<Pending<Boolean>>> stop = Optional::empty;

            @Override
            public void started(Peer opened, DatagramDriver datagrams, Supplier<LinkDriver> links) {
                Optional<VirtualHost> host = simulated ? Optional.of((VirtualHost) links.get()) : Optional.empty();
                SeedServices services = new SeedServices(opened, options, ports, relay, host);
                try {
                    services.start(datagrams);
                } finally {
                    stop = services::stop;
                }
                current = services;
            }

            @Override
            public Optional<Pending<Boolean>> leave() {
                return stop.get();
            }
        });
        options.peer.accept(peer);
    }

    private SeedServices services() {
        return Objects.requireNonNull(current);
    }

    private static Endpoint require(Optional<Endpoint> endpoint, SeedService service) {
        return endpoint.orElseThrow(() -> new PeerException(
                PeerException.Code.UNSUPPORTED,
                "this seed does not run the service " + service + "; enable it with SeedOptions.service"));
    }

    /** Returns the seed's peer. */
    public Peer peer() {
        return services().peer;
    }

    /** Returns the {@code IP:PORT} for {@link PeerOptions#bootstrap(String)}, which serves both groups and libp2p. */
    public String address() {
        return endpoints().getFirst().toString();
    }

    /** Returns the bootstrap address on each network interface, the most widely reachable first. */
    public List<Endpoint> endpoints() {
        return services().endpoints;
    }

    /** Returns whether a service is enabled. */
    public boolean runs(SeedService service) {
        return options.runs(service);
    }

    /** Returns the relay's addresses for all transports, with its peer id, or an empty list without a relay. */
    public List<Multiaddr> relayAddresses() {
        return services().relayAddresses;
    }

    /** Returns the {@code IP:PORT} of the STUN server. */
    public String stunAddress() {
        return require(services().stunEndpoint, SeedService.STUN).toString();
    }

    /** Returns the {@code IP:PORT} of the TURN server. */
    public String turnAddress() {
        return require(services().turnEndpoint, SeedService.TURN).toString();
    }

    /** Returns the TURN passwords by user name: those of the options, or that of the generated user, which no client is told. */
    public Map<String, String> turnUsers() {
        return services()
                .generatedPassword
                .map(password -> Map.of(SeedServices.REALM, password))
                .orElse(services().turnUsers);
    }

    /**
     * Replaces the TURN users and the shared secret, and ends the allocations of the credentials that are withdrawn. Without either, a seed
     * that has had some accepts no client, and one that issues credentials continues to.
     */
    public void replaceTurnUsers(Map<String, String> passwords, Optional<String> secret) {
        services().replaceTurnUsers(passwords, secret);
    }

    /** Returns the URL of the mailbox server. */
    public URI mailboxUrl() {
        return URI.create("ws://" + require(services().mailboxEndpoint, SeedService.MAILBOX) + "/v1");
    }

    /** Returns the {@code IP:PORT} of the transit relay. */
    public String transitAddress() {
        return require(services().transitEndpoint, SeedService.TRANSIT).toString();
    }

    /** Makes WebRTC use this seed's STUN server, and its TURN server if that has a user: {@code WebRtc.open(peer, seed::configureWebRtc)}. */
    public void configureWebRtc(WebRtcOptions client) {
        client.stun(stunAddress());
        if (runs(SeedService.TURN)) {
            turnUsers().entrySet().stream()
                    .findFirst()
                    .ifPresent(user -> client.turn(turnAddress(), user.getKey(), user.getValue()));
        }
    }

    /** Makes a file transfer use this seed instead of the public servers: {@code transfers.receive(code, seed::configureTransfer)}. */
    public void configureTransfer(TransferOptions client) {
        client.server(mailboxUrl())
                .relay(services()
                        .transitEndpoint
                        .map(at -> new TransitAddress(at.ip().toString(), at.port())));
    }

    /** Returns the circuit relay, or empty if it is disabled. */
    public Optional<RelayService> relay() {
        return services().relay;
    }

    /** Returns the DHT node, or empty if it is disabled. */
    public Optional<Dht> dht() {
        return services().dht;
    }

    /** Returns the STUN and TURN server, or empty if it is disabled. */
    public Optional<StunServer> stun() {
        return services().stun;
    }

    /** Returns the mailbox server, or empty if it is disabled. */
    public Optional<Mailboxes> mailboxes() {
        return services().mailboxes;
    }

    /** Returns the transit relay, or empty if it is disabled. */
    public Optional<TransitRelay> transit() {
        return services().transit;
    }

    /** Stops all services and closes the peer, which blocks like {@link Peer#close}. This method is idempotent. */
    @Override
    public void close() {
        peer().close();
    }
}
