package dev.starling.seed;

import dev.starling.config.CircuitLimit;
import dev.starling.config.MailboxLimits;
import dev.starling.config.Refusal;
import dev.starling.config.RelayLimits;
import dev.starling.config.ServicePolicy;
import dev.starling.config.TurnLimits;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.core.Subnet;
import dev.starling.identity.Identity;
import dev.starling.internal.host.Addresses;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.transfer.TransitRelay;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * The configuration of a {@link Seed}. The defaults are those of {@code starling seed --all}: every service runs and is open
 * to every client. Each setter modifies and returns this object, and none blocks. This class is not thread-safe.
 */
public final class SeedOptions {
    /** The default bandwidth limit for each user of the circuit relay, TURN and the transit relay, in bytes per second. */
    public static final long USER_BYTES_PER_SECOND = 1 << 20;

    /**
     * The default limits of the circuit relay. One address may use all free capacity. A peer's circuits are streams of one connection,
     * of which it accepts 256 by default, and it needs a few for itself.
     */
    public static final RelayLimits RELAY_LIMITS = RelayLimits.DEFAULT
            .reservations(4096)
            .reservationsPerIp(4096)
            .circuits(4096)
            .circuitsPerPeer(240)
            .circuit(CircuitLimit.NONE)
            .bytesPerSecond(USER_BYTES_PER_SECOND);

    /** The default bandwidth limit for all users of one of those services together, as a multiple of the limit for each. */
    public static final int USERS_AT_FULL_RATE = 32;

    /** The default bandwidth limit for all clients of the mailbox server together, in bytes per second. */
    public static final long MAILBOX_BYTES_PER_SECOND = 4 << 20;

    private static final ServicePolicy OPEN_AND_BOUNDED =
            ServicePolicy.OPEN.totalBytesPerSecond(USERS_AT_FULL_RATE * USER_BYTES_PER_SECOND);

    /** The capacity of the mailbox's WebSocket server, which is also the default limit. */
    public static final int MAILBOX_CONNECTIONS = 2000;

    final Set<SeedService> services = EnumSet.allOf(SeedService.class);
    final Map<SeedService, Integer> ports = new EnumMap<>(SeedService.class);
    Optional<Identity> identity = Optional.empty();
    Consumer<PeerOptions> peer = options -> {};
    Optional<Endpoint> listen = Optional.empty();
    Optional<IpAddress> announced = Optional.empty();
    List<IpAddress> stunAddresses = List.of();
    Optional<IpAddress> turnAddress = Optional.empty();
    final Map<String, String> turnUsers = new LinkedHashMap<>();
    Optional<String> turnSecret = Optional.empty();
    RelayLimits relayLimits = RELAY_LIMITS;
    ServicePolicy relayPolicy = OPEN_AND_BOUNDED;
    TurnLimits turnLimits = TurnLimits.DEFAULT.bytesPerSecond(USER_BYTES_PER_SECOND);
    ServicePolicy turnPolicy = OPEN_AND_BOUNDED;
    final List<Subnet> turnPrivateNetworks = new ArrayList<>();
    MailboxLimits mailboxLimits = MailboxLimits.DEFAULT;
    int mailboxConnections = MAILBOX_CONNECTIONS;
    ServicePolicy mailboxPolicy = ServicePolicy.OPEN.totalBytesPerSecond(MAILBOX_BYTES_PER_SECOND);
    TransitRelay.Settings transit =
            TransitRelay.Settings.DEFAULT.bytesPerSecond(USER_BYTES_PER_SECOND).policy(OPEN_AND_BOUNDED);
    BooleanSupplier publishesTurnUser = () -> relayPolicy.allowed().isOpen();
    Consumer<Refusal> refusals = refusal -> log().log(System.Logger.Level.DEBUG, refusal);
    Consumer<String> warnings = text -> log().log(System.Logger.Level.WARNING, text);
    Consumer<PeerException> failures = cause -> log().log(System.Logger.Level.ERROR, cause.getMessage(), cause);
    Function<SeedService, String> portSetting = service -> "SeedOptions.port(" + service + ", …)";

    SeedOptions() {}

    private static System.Logger log() {
        return System.getLogger("dev.starling.seed");
    }

    /** Sets the seed's identity, from which the generated TURN password also derives. The default is a new one. */
    public SeedOptions identity(Identity value) {
        identity = Optional.of(value);
        return this;
    }

    /** Adds a callback that configures the seed's peer after the seed has done so, for example with a store or other seeds. */
    public SeedOptions peer(Consumer<PeerOptions> more) {
        peer = peer.andThen(more);
        return this;
    }

    /**
     * Sets the {@code IP:PORT} to listen on. The default is {@code 127.0.0.1:9001} in the real world and {@code 0.0.0.0:9001} in
     * a simulation. With port 0, all services get free ports; on a simulated host, those are the default ports. At
     * {@code 0.0.0.0}, all services except groups also accept IPv6.
     *
     * @throws PeerException with {@code BAD_ADDRESS} if the address is malformed
     */
    public SeedOptions listen(String address) {
        listen = Optional.of(Addresses.parseUdp(address));
        return this;
    }

    /**
     * Sets the public address to advertise, if a NAT forwards it to the same ports of this machine.
     *
     * @throws IllegalArgumentException if it is a wildcard address
     */
    public SeedOptions announce(IpAddress address) {
        if (address.isWildcard()) {
            throw new IllegalArgumentException("cannot announce " + address
                    + ", because clients cannot dial it; give the machine's public address");
        }
        announced = Optional.of(address);
        return this;
    }

    /** Enables or disables a service. */
    public SeedOptions service(SeedService service, boolean enabled) {
        if (enabled) {
            services.add(service);
        } else {
            services.remove(service);
        }
        return this;
    }

    /**
     * Sets the port of a service, or 0 for any free port.
     *
     * @throws IllegalArgumentException if the port is out of range, or the service has no port of its own
     */
    public SeedOptions port(SeedService service, int port) {
        if (service == SeedService.RELAY || service == SeedService.DHT || service == SeedService.TURN) {
            throw new IllegalArgumentException(service + " has no port of its own; "
                    + (service == SeedService.TURN ? "set that of STUN" : "call listen") + " instead");
        }
        int max = service == SeedService.STUN ? SeedPorts.MAX - 1 : SeedPorts.MAX;
        if (port < 0 || port > max) {
            throw new IllegalArgumentException(
                    "the port of " + service + " must be from 0 to " + max + ", not " + port);
        }
        ports.put(service, port);
        return this;
    }

    /**
     * Sets the local addresses of the STUN server instead of the seed's. With two, clients can also test their NAT's filtering.
     *
     * @throws IllegalArgumentException if there are more than two, or two of different IP families
     */
    public SeedOptions stunAddresses(List<IpAddress> addresses) {
        if (addresses.size() > 2) {
            throw new IllegalArgumentException("a STUN server has at most two addresses, not " + addresses);
        }
        if (addresses.stream().map(IpAddress::v4).distinct().count() > 1) {
            throw new IllegalArgumentException(
                    "a STUN server answers a client from both addresses, so they must be of one IP family, unlike "
                            + addresses);
        }
        stunAddresses = List.copyOf(addresses);
        return this;
    }

    /** Sets the public address of the TURN server. The default is the announced address, or else that of the STUN server. */
    public SeedOptions turnAddress(IpAddress address) {
        turnAddress = Optional.of(address);
        return this;
    }

    /** Lets every TURN client exchange datagrams with the machines of a private network. By default, the seed relays into none. */
    public SeedOptions turnPrivateNetwork(Subnet network) {
        turnPrivateNetworks.add(network);
        return this;
    }

    /** Adds a TURN user. A seed without users and without a {@linkplain #turnSecret secret} generates one user. */
    public SeedOptions turnUser(String name, String password) {
        turnUsers.put(name, password);
        return this;
    }

    /** Accepts the time-limited TURN credentials that a web server derives from this shared secret. */
    public SeedOptions turnSecret(String secret) {
        turnSecret = Optional.of(secret);
        return this;
    }

    /**
     * Decides whether a seed without TURN users issues credentials for 12 hours to each peer that asks, and accepts those that it has
     * issued. By default it does, unless these options give the relay an allow-list. The condition runs on any thread.
     */
    public SeedOptions publishTurnUser(BooleanSupplier condition) {
        publishesTurnUser = Objects.requireNonNull(condition, "condition");
        return this;
    }

    /** Sets the limits and the allow-list of the circuit relay. */
    public SeedOptions relay(RelayLimits limits, ServicePolicy policy) {
        relayLimits = limits;
        relayPolicy = policy;
        return this;
    }

    /** Sets the limits and the allow-list of the TURN server. */
    public SeedOptions turn(TurnLimits limits, ServicePolicy policy) {
        turnLimits = limits;
        turnPolicy = policy;
        return this;
    }

    /**
     * Sets the limits, the maximum number of clients and the allow-list of the mailbox server.
     *
     * @throws IllegalArgumentException if the number of clients is not from 1 to {@link #MAILBOX_CONNECTIONS}
     */
    public SeedOptions mailbox(MailboxLimits limits, int connections, ServicePolicy policy) {
        if (connections < 1 || connections > MAILBOX_CONNECTIONS) {
            throw new IllegalArgumentException(
                    "the mailbox server can have from 1 to " + MAILBOX_CONNECTIONS + " clients, not " + connections);
        }
        mailboxLimits = limits;
        mailboxConnections = connections;
        mailboxPolicy = policy;
        return this;
    }

    /** Sets the limits and the allow-list of the transit relay. */
    public SeedOptions transit(TransitRelay.Settings settings) {
        transit = settings;
        return this;
    }

    /** Passes each refused client to a listener instead of logging it. The listener runs on any thread and must not block. */
    public SeedOptions onRefusal(Consumer<Refusal> listener) {
        refusals = Objects.requireNonNull(listener, "listener");
        return this;
    }

    /** Reports each optional listener that cannot be bound to a callback instead of the log, on the starting thread. */
    public SeedOptions onWarning(Consumer<String> listener) {
        warnings = Objects.requireNonNull(listener, "listener");
        return this;
    }

    /** Reports a service that ends unexpectedly to a listener instead of the log. It runs on any thread and must not block. */
    public SeedOptions onFailure(Consumer<PeerException> listener) {
        failures = Objects.requireNonNull(listener, "listener");
        return this;
    }

    boolean runs(SeedService service) {
        return services.contains(service)
                && switch (service) {
                    case QUIC, WEBRTC, DHT -> services.contains(SeedService.RELAY);
                    case TURN -> services.contains(SeedService.STUN);
                    case RELAY, STUN, MAILBOX, TRANSIT -> true;
                };
    }
}
