package dev.starling.ipfs;

import dev.starling.dht.Dht;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.http.UrlText;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.internal.ipfs.exchange.Routing;
import dev.starling.peer.Peer;
import dev.starling.peer.World;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The options of {@link Ipfs#on(Peer, IpfsOptions)}. Instances are immutable and thread-safe, and each method returns a changed copy. */
public final class IpfsOptions {
    private static final long MEMORY_BYTES = 64 << 20;

    private @Nullable BlockStore store;
    private boolean usesDht = true;
    private @Nullable Dht dht;
    private Supplier<@Nullable LinkDriver> http = () -> null;
    private List<URI> routers = List.of();
    private List<URI> gateways = List.of();
    private DagLimits limits = DagLimits.DEFAULT;
    private Duration timeout = Duration.ofMinutes(1);
    private Consumer<String> warnings = warning -> {};

    private IpfsOptions() {}

    /** Returns the defaults: 64 MiB of blocks in memory, the DHT of {@link Dht#on(Peer)}, the default limits, and a timeout of a minute. */
    public static IpfsOptions defaults() {
        return new IpfsOptions();
    }

    private IpfsOptions with(Consumer<IpfsOptions> change) {
        IpfsOptions copy = new IpfsOptions();
        copy.store = store;
        copy.usesDht = usesDht;
        copy.dht = dht;
        copy.http = http;
        copy.routers = routers;
        copy.gateways = gateways;
        copy.limits = limits;
        copy.timeout = timeout;
        copy.warnings = warnings;
        change.accept(copy);
        return copy;
    }

    /** Sets the store for cached and pinned blocks. It serves one peer, and the caller closes it after that peer. */
    public IpfsOptions store(BlockStore value) {
        return with(copy -> copy.store = value);
    }

    /** Sets the DHT in which content is announced and looked up. */
    public IpfsOptions dht(Dht value) {
        return with(copy -> {
            copy.usesDht = true;
            copy.dht = value;
        });
    }

    /** Turns the DHT off. Content is then neither announced nor looked up there, and IPNS names cannot be resolved. */
    public IpfsOptions withoutDht() {
        return with(copy -> copy.usesDht = false);
    }

    /**
     * Adds HTTP services, which learn the CIDs that this peer asks for. They need not be trusted, because every block is verified.
     *
     * @param world the peer's world, which provides the HTTP client; a simulated world has none
     * @param delegatedRouters the base URLs of servers that name providers, such as {@code https://delegated-ipfs.dev}
     * @param trustlessGateways the base URLs of servers that send blocks, such as {@code https://trustless-gateway.link}
     * @throws IllegalArgumentException if a URL is not an HTTP or HTTPS URL with a host and without a query
     */
    public IpfsOptions http(World world, List<URI> delegatedRouters, List<URI> trustlessGateways) {
        return httpThrough(() -> InternalWorld.of(world).newLinkDriver(), delegatedRouters, trustlessGateways);
    }

    IpfsOptions httpThrough(
            Supplier<@Nullable LinkDriver> client, List<URI> delegatedRouters, List<URI> trustlessGateways) {
        delegatedRouters.forEach(IpfsOptions::checkUrl);
        trustlessGateways.forEach(IpfsOptions::checkUrl);
        return with(copy -> {
            copy.http = client;
            copy.routers = List.copyOf(delegatedRouters);
            copy.gateways = List.copyOf(trustlessGateways);
        });
    }

    private static void checkUrl(URI url) {
        if (!String.valueOf(url.getScheme()).matches("(?i)https?")
                || url.getRawAuthority() == null
                || url.getRawQuery() != null) {
            throw new IllegalArgumentException(
                    UrlText.redactQuery(url.toString()) + " is not a base URL such as https://example.org");
        }
    }

    /** Sets the limits for untrusted content. */
    public IpfsOptions limits(DagLimits value) {
        return with(copy -> copy.limits = value);
    }

    /**
     * Sets how long an operation waits for its next block, or for an IPNS record. There is no limit on its total time.
     *
     * @throws IllegalArgumentException if the time is not positive
     */
    public IpfsOptions timeout(Duration value) {
        if (!value.isPositive()) {
            throw new IllegalArgumentException("the timeout must be positive, but it is " + value);
        }
        return with(copy -> copy.timeout = value);
    }

    /**
     * Sets a listener for problems that fail no call, such as a served file that has changed. It may be called on several threads, none of
     * which is an event loop. The problems are counted in any case.
     */
    public IpfsOptions onWarning(Consumer<String> listener) {
        return with(copy -> copy.warnings = listener);
    }

    BlockStore openStore(HeapBudgets budgets) {
        return store == null
                ? BlockStore.inMemory(Math.min(MEMORY_BYTES, budgets.limitBytes(HeapBudgets.Use.BLOCK_CACHE)))
                : store;
    }

    Routing routing(Peer peer) {
        return new Routing(!usesDht ? null : dht == null ? Dht.on(peer) : dht, http.get(), routers, gateways, timeout);
    }

    DagLimits dagLimits() {
        return limits;
    }

    Duration blockTimeout() {
        return timeout;
    }

    Consumer<String> warnings() {
        return warnings;
    }
}
