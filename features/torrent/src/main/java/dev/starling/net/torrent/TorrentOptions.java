package dev.starling.net.torrent;

import dev.starling.config.TorrentConfig;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.hostname.HostAndPort;
import dev.starling.internal.core.text.VisibleText;
import dev.starling.internal.torrent.client.TorrentEngine;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.peer.PeerException;
import dev.starling.peer.World;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The settings of a {@link TorrentDownload} or a {@link TorrentClient}. The defaults suit a public torrent. Each setter modifies and returns this object. This class
 * is not thread-safe. The listeners run on a task of the download, one at a time, and should return soon.
 */
public final class TorrentOptions {
    private static final int DEFAULT_PORT = 6881;
    private static final int PORT_MAX = 65_535;
    private static final int BIND_ATTEMPTS_MAX = 16;
    /** The public DHT bootstrap nodes of libtorrent and Transmission. */
    private static final List<HostAndPort> PUBLIC_DHT_NODES =
            List.of(new HostAndPort("dht.libtorrent.org", 25401), new HostAndPort("dht.transmissionbt.com", 6881));

    private final List<HostAndPort> dhtNodes = new ArrayList<>();
    private IpAddress host = IpAddress.parse("0.0.0.0");
    private @Nullable Integer port;
    private TorrentConfig config = TorrentConfig.DEFAULT;
    private boolean dht = true;
    private boolean dhtReadOnly;
    private boolean bypassesProxy;

    final List<Endpoint> peers = new ArrayList<>();

    @Nullable
    String name;

    Consumer<? super Metainfo> metadataListener = metainfo -> {};
    Consumer<? super String> noticeListener = TorrentOptions::logNotice;
    BiConsumer<? super TorrentDownload, ? super Duration> stallListener = TorrentOptions::logStall;

    /** Creates options with all defaults. */
    public TorrentOptions() {}

    /** Saves the download under this name in its folder, instead of the torrent's own name. */
    public TorrentOptions saveAs(String name) {
        this.name = Objects.requireNonNull(name, "name");
        return this;
    }

    /**
     * Sets the local IP address to listen on. The default is {@code 0.0.0.0}, which includes IPv6.
     *
     * @throws IllegalArgumentException if the text is not an IP address
     */
    public TorrentOptions host(String address) {
        host = IpAddress.parse(address);
        return this;
    }

    /**
     * Sets the TCP and UDP port, or 0 for any free port. The default is 6881, or any free port if that one is taken.
     *
     * @throws IllegalArgumentException if the port is out of range
     */
    public TorrentOptions port(int port) {
        if (port < 0 || port > PORT_MAX) {
            throw new IllegalArgumentException("the port must be from 0 to 65535, not " + port);
        }
        this.port = port;
        return this;
    }

    /** Adds a peer to connect to. It may have a private address, because the application has named it. */
    public TorrentOptions peer(Endpoint peer) {
        peers.add(Objects.requireNonNull(peer, "peer"));
        return this;
    }

    /**
     * Limits the upload rate in bytes per second. The default is 0, which means no limit.
     *
     * @throws IllegalArgumentException if the rate is negative
     */
    public TorrentOptions uploadLimit(long bytesPerSecond) {
        config = config.uploadPerSecond(bytesPerSecond);
        return this;
    }

    /**
     * Sets whether peers, trackers and web seeds at private or loopback addresses are used. The default is false, because the author of a
     * torrent could otherwise direct requests to any machine of the local network.
     */
    public TorrentOptions privateAddresses(boolean allowed) {
        config = config.privateAddresses(allowed);
        return this;
    }

    /** Changes the settings of the swarm, such as the largest number of peers. The other options decide the port and the use of the DHT. */
    public TorrentOptions config(UnaryOperator<TorrentConfig> change) {
        config = Objects.requireNonNull(change.apply(config), "the changed settings");
        return this;
    }

    /** Sets whether peers are looked up in the Mainline DHT. The default is true. A private torrent never uses the DHT. */
    public TorrentOptions dht(boolean enabled) {
        dht = enabled;
        return this;
    }

    /** Sets whether the DHT node only sends queries, and answers none (BEP 43). The default is false. */
    public TorrentOptions dhtReadOnly(boolean readOnly) {
        dhtReadOnly = readOnly;
        return this;
    }

    /**
     * Adds a node through which the DHT is joined. Without one, the public nodes of libtorrent and Transmission are used.
     *
     * @throws IllegalArgumentException if the text is not {@code HOST:PORT}
     */
    public TorrentOptions dhtBootstrap(String hostAndPort) {
        dhtNodes.add(HostAndPort.parse(hostAndPort));
        return this;
    }

    /** Sets a listener for the torrent's name and files. For a magnet link, it is called when a peer has sent them. */
    TorrentOptions onMetadata(Consumer<? super Metainfo> listener) {
        metadataListener = Objects.requireNonNull(listener, "listener");
        return this;
    }

    /**
     * Sets a listener for human-readable notices, such as a changed file name, a failed tracker or a banned peer. They may quote untrusted
     * text. By default, they are logged to the system logger {@code dev.starling.torrent}.
     */
    public TorrentOptions onNotice(Consumer<? super String> listener) {
        noticeListener = Objects.requireNonNull(listener, "listener");
        return this;
    }

    /**
     * Sets a listener that is called with the idle time when no data has arrived for ten seconds. The download keeps trying. While the stall
     * lasts, the listener is called again at most once a minute, and only if the {@linkplain TorrentDownload#sources status of a source}
     * has changed. By default, a warning is logged.
     */
    public TorrentOptions onStall(BiConsumer<? super TorrentDownload, ? super Duration> listener) {
        stallListener = Objects.requireNonNull(listener, "listener");
        return this;
    }

    boolean allowsPrivateAddresses() {
        return config.privateAddresses();
    }

    /**
     * Opens a client with the address, limits and DHT settings of these options, for example to seed. It returns when the port is bound.
     *
     * @throws PeerException with {@code CANNOT_BIND} if the port is not available, or {@code UNSUPPORTED} if the client would
     *     {@linkplain #bypassProxy bypass a SOCKS proxy}
     */
    TorrentEngine openEngine(World world) {
        TorrentEngine client = listen(world).onNotice(noticeListener);
        if (dhtReadOnly) {
            client.makeDhtReadOnly();
        }
        for (HostAndPort node : dhtNodes.isEmpty() ? PUBLIC_DHT_NODES : dhtNodes) {
            client.addDhtBootstrap(node.host(), node.port());
        }
        return client;
    }

    /**
     * Sets whether the client runs although the environment names a SOCKS proxy. By default it refuses, because peers, UDP trackers and the DHT
     * are contacted directly, and learn this machine's address.
     */
    public TorrentOptions bypassProxy(boolean value) {
        bypassesProxy = value;
        return this;
    }

    private TorrentEngine listen(World world) {
        if (port != null && port != 0) {
            return listen(world, port);
        }
        // The system chooses a free TCP port, but the UDP port with that number may be taken.
        for (int attempt = 1; ; attempt++) {
            try {
                return listen(world, port == null && attempt == 1 ? DEFAULT_PORT : 0);
            } catch (PeerException e) {
                if (e.code() != PeerException.Code.CANNOT_BIND || attempt == BIND_ATTEMPTS_MAX) {
                    throw e;
                }
            }
        }
    }

    private TorrentEngine listen(World world, int at) {
        Multiaddr listen = Multiaddr.of(new Endpoint(host, at), "tcp");
        TorrentConfig chosen = config.dht(dht);
        return bypassesProxy
                ? TorrentEngine.openBypassingProxy(world, listen, chosen)
                : TorrentEngine.open(world, listen, chosen);
    }

    private static void logNotice(String notice) {
        log(System.Logger.Level.INFO, notice);
    }

    private static void logStall(TorrentDownload download, Duration idle) {
        log(
                System.Logger.Level.WARNING,
                download + " has received no data for " + idle.toSeconds() + " s and keeps trying; "
                        + download.sources().stream()
                                .map(TorrentSource::describe)
                                .collect(Collectors.joining("; ")));
    }

    private static void log(System.Logger.Level level, String message) {
        System.getLogger("dev.starling.torrent").log(level, VisibleText.inline(message));
    }
}
