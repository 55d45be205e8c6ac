package dev.starling.cli.ipfs;

import dev.starling.cli.frame.ByteSize;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.profile.Configuration;
import dev.starling.internal.core.text.Texts;
import dev.starling.internal.host.http.UrlText;
import dev.starling.internal.ipfs.disk.IpfsDisk;
import dev.starling.ipfs.BlockStore;
import dev.starling.node.profile.Setting;
import java.net.URI;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The options of the commands that fetch content. */
final class FetchOptions {
    private static final long STORE_BYTES = 1L << 30;

    @Mixin
    final NetworkOptions network = new NetworkOptions();

    @Option(
            names = "--delegated-router",
            paramLabel = "URL",
            converter = BaseUrl.class,
            order = 14,
            description =
                    "HTTP service to ask which peers have the content, such as https://delegated-ipfs.dev; may be repeated.")
    List<URI> routers = new ArrayList<>();

    @Option(
            names = "--gateway",
            paramLabel = "URL",
            converter = BaseUrl.class,
            order = 15,
            description =
                    "URL of an IPFS HTTP gateway to download from; may be repeated. It need not be trusted, because every block is verified.")
    List<URI> gateways = new ArrayList<>();

    @Mixin
    final LimitOptions limits = new LimitOptions();

    @Option(
            names = "--cache-size",
            paramLabel = "BYTES",
            converter = ByteSize.class,
            order = 18,
            description =
                    "Size of the cache for downloaded blocks. Default: 1GiB on disk with --state, otherwise 16MiB in memory.")
    private @Nullable Long cacheBytes;

    void check(CliCommand command) {
        if (command.configuration().providesForAllCommands("--delegated-router") && leavesConfiguredNetwork(command)) {
            routers.clear();
        }
        if (network.hasOnlyDirectPeers()) {
            network.ignoreConfiguredNetwork(command);
        }
        network.check(command);
        if (!findsProviders()
                && network.peers.isEmpty()
                && network.dht.bootstrap().isEmpty()
                && network.listen.isEmpty()
                && network.settings.state() == null) {
            throw command.usage(
                    "missing option: specify where to fetch from, with --peer MULTIADDR, --gateway URL, or --bootstrap"
                            + " MULTIADDR with a DHT node, such as /dnsaddr/bootstrap.libp2p.io for the IPFS network");
        }
    }

    /** Returns whether the user has chosen sources for this command whose CIDs the profile's router should not learn. */
    private boolean leavesConfiguredNetwork(CliCommand command) {
        Map<String, Setting> applied = command.configuration().applied();
        Setting bootstrap = applied.get("--bootstrap");
        boolean sameOrigin = bootstrap != null
                && bootstrap.table().isEmpty()
                && bootstrap.source()
                        == Objects.requireNonNull(applied.get("--delegated-router"))
                                .source();
        boolean otherDht = !sameOrigin
                && network.dht.bootstrap().stream()
                        .anyMatch(peer -> !peer.toString().startsWith(Configuration.PUBLIC_NETWORK));
        return network.noDht || network.hasOnlyDirectPeers() || otherDht;
    }

    /** Returns whether there is a source of content besides the peers that the user has named. */
    boolean findsProviders() {
        return network.usesDht() || !routers.isEmpty() || !gateways.isEmpty();
    }

    BlockStore openStore() {
        Path state = network.settings.state();
        return state == null
                ? BlockStore.inMemory(cacheBytes == null ? IpfsSession.MEMORY_CACHE_BYTES : cacheBytes)
                : IpfsDisk.store(state.resolve("ipfs"), cacheBytes == null ? STORE_BYTES : cacheBytes);
    }

    /** Parses the URL of an HTTP service. */
    static final class BaseUrl implements ITypeConverter<URI> {
        BaseUrl() {}

        @Override
        public URI convert(String text) {
            String bare = Texts.pasted(text);
            try {
                if (bare.matches("(?i)https?://[^/?#]+[^?#]*")) {
                    return UrlText.toUri(bare.replaceFirst("(/ipfs|/routing/v1)/?$", ""));
                }
            } catch (IllegalArgumentException malformed) {
                // The message below applies.
            }
            throw new TypeConversionException(
                    "\"" + UrlText.redactQuery(bare) + "\" is not a base URL such as https://example.org");
        }
    }

    /** Validates the values that are given, without requiring a source. */
    void checkValues(CliCommand command) {
        network.settings.check(command);
    }
}
