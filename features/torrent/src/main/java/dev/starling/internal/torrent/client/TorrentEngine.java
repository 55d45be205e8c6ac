package dev.starling.internal.torrent.client;

import dev.starling.config.TorrentConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.http.UrlText;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.listen.DualStackListener;
import dev.starling.internal.host.runner.HostLookup;
import dev.starling.internal.host.runner.ProxyBypass;
import dev.starling.internal.host.runner.RunnerLimitLog;
import dev.starling.internal.host.runner.TimedDial;
import dev.starling.internal.host.spi.InternalWorld;
import dev.starling.internal.torrent.metainfo.Magnet;
import dev.starling.internal.torrent.metainfo.Metainfo;
import dev.starling.internal.torrent.wire.WireHandshake;
import dev.starling.net.torrent.TorrentSource;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.World;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.transfer.Store;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A BitTorrent client that downloads and seeds any number of torrents on one port, over TCP and uTP. Thread-safe. */
public final class TorrentEngine implements AutoCloseable {
    /** The peer id prefix that identifies the client (BEP 20). */
    private static final String PROGRAM = "-SG0100-";

    private static final int PEER_ID_BYTES = 20;
    private static final Duration DNS_RETRY_DELAY = Duration.ofSeconds(30);
    private static final Duration FILES_CLOSE_TIMEOUT = Duration.ofSeconds(5);

    private final World world;
    private final TorrentConfig config;
    private final LinkDriver links;
    private final ByteBudget backlogs;
    private final IpAddress from;
    private final Endpoint listening;
    private final SplittableRandom random;
    private final Bytes peerId;
    private final TrackerClient trackers;
    private final Map<Bytes, Torrent> torrents = new ConcurrentHashMap<>();
    private final DatagramPort port;
    private final Pending<Boolean> closed;
    private final RunnerLimitLog peerLimitLog;
    private volatile Consumer<? super String> noticeListener =
            notice -> System.getLogger("dev.starling.torrent").log(System.Logger.Level.INFO, notice);

    private TorrentEngine(World world, Multiaddr listen, TorrentConfig config) {
        this.world = world;
        closed = world.pending();
        peerLimitLog = PeerLimitReport.newLog(world, config.peersMax(), this::notice);
        // A secret that is unpredictable on the real network and reproducible in a simulation.
        byte[] secret = Hashes.sha256(world.newIdentity().peerId().bytes().toArray());
        random = new SplittableRandom(ByteBuffer.wrap(secret).getLong());
        peerId = Bytes.concat(Bytes.utf8(PROGRAM), Bytes.of(secret, 8, PEER_ID_BYTES - PROGRAM.length()));
        from = own(listen);
        links = InternalWorld.of(world).newLinkDriver();
        backlogs = links.budgets().get(HeapBudgets.Use.BACKLOGS);
        try {
            DualStackListener tcp = DualStackListener.open(
                    listen, at -> links.listen(at, link -> PeerLink.accepted(link, backlogs, new InboundHandshake())));
            listening = tcp.addresses().getFirst().endpoint().orElseThrow();
            this.config = config.port(listening.port());
            port = new DatagramPort(
                    world,
                    tcp.udpEndpoint(),
                    config.dht(),
                    config.privateAddresses(),
                    links.hostLoop(),
                    link -> PeerLink.accepted(link, backlogs, new InboundHandshake()),
                    this::found);
            trackers = new TrackerClient(world, links, from, random.nextInt(), config.privateAddresses());
        } catch (PeerException e) {
            links.close();
            throw e;
        }
    }

    /** Returns the requested listen address, which may be the wildcard. */
    private static IpAddress own(Multiaddr listen) {
        return listen.endpoint()
                .map(Endpoint::ip)
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.BAD_ADDRESS,
                        listen + " has no IP address; listen on an address such as 0.0.0.0:6881"));
    }

    /**
     * Opens a client and binds its TCP and UDP port.
     *
     * @param listen the address, such as {@code /ip4/0.0.0.0/tcp/6881}; this wildcard includes IPv6
     * @throws PeerException with CANNOT_BIND if the port is not available, or UNSUPPORTED if the environment names a SOCKS proxy
     */
    public static TorrentEngine open(World world, Multiaddr listen, TorrentConfig config) {
        ProxyBypass.refuse(world, "torrent");
        return openBypassingProxy(world, listen, config);
    }

    /**
     * Opens a client like {@link #open}, even if the environment names a SOCKS proxy. Peers, UDP trackers and the DHT are contacted directly,
     * and learn this machine's address.
     */
    public static TorrentEngine openBypassingProxy(World world, Multiaddr listen, TorrentConfig config) {
        return new TorrentEngine(world, listen, config);
    }

    /**
     * Sets a listener for human-readable notices, such as that a torrent has reached its connection limit. It runs on a task of the
     * world. By default, they are logged to the system logger {@code dev.starling.torrent}.
     */
    public TorrentEngine onNotice(Consumer<? super String> listener) {
        noticeListener = Objects.requireNonNull(listener, "listener");
        return this;
    }

    private void notice(String notice) {
        world.spawn("reports a notice of a torrent", () -> noticeListener.accept(notice));
    }

    /** Returns the address on which the client listens. */
    public Endpoint listenAddress() {
        return listening;
    }

    /**
     * Starts to download or seed a torrent, without blocking. If the client already has it, that instance is returned.
     *
     * @param opens creates the files or opens the existing ones; it runs on a handler's thread
     */
    public Torrent add(Metainfo torrent, Function<Metainfo, Store.Part> opens) {
        Torrent made = add(torrent.infoHash(), opens, known -> new BitSet(), torrent.trackers());
        // The announce reports the bytes left, which are known only after the check.
        made.whenInitialCheckDone().onValue(valid -> trackers.begin(made));
        made.describe(torrent);
        return made;
    }

    /** Starts to download a magnet link, whose metadata is fetched from peers. It does not block. */
    public Torrent add(Magnet magnet, Function<Metainfo, Store.Part> opens) {
        return add(magnet, List.of(), known -> new BitSet(), opens);
    }

    /**
     * Joins the swarm of a magnet link with the link's further parameters ({@link Magnet#parameter}).
     *
     * @param webSeeds the URLs of servers that have the files ({@code ws})
     * @param unwanted returns the pieces that are not downloaded ({@code so}); it must not block
     */
    public Torrent add(
            Magnet magnet,
            List<String> webSeeds,
            Function<Metainfo, BitSet> unwanted,
            Function<Metainfo, Store.Part> opens) {
        Torrent made = add(
                magnet.infoHash(),
                opens,
                unwanted,
                magnet.trackers().stream().map(List::of).toList());
        made.addWebSeeds(webSeeds);
        trackers.begin(made);
        // The link's author named these peers, not the user, so the address filter applies.
        made.addPeers(magnet.peers(), false);
        if (config.dht()) {
            port.seek(magnet.infoHash(), 0);
        }
        return made;
    }

    private Torrent add(
            Bytes infoHash,
            Function<Metainfo, Store.Part> opens,
            Function<Metainfo, BitSet> unwanted,
            List<List<String>> named) {
        Torrent made = new Torrent(
                world, config, infoHash, peerId, random.split(), opens, unwanted, dials, trackers::completed);
        Torrent before = torrents.putIfAbsent(infoHash, made);
        if (before != null) {
            made.close();
            return before;
        }
        trackers.register(made, infoHash, peerId, config.port(), named);
        if (config.dht()) {
            // Only the metadata shows whether a torrent is private and must stay out of the DHT.
            made.whenMetadataKnown().onValue(known -> {
                if (known.secret()) {
                    port.forget(infoHash);
                } else {
                    port.seek(infoHash, config.port());
                }
            });
        }
        return made;
    }

    /** Returns whether a torrent has been added, even if it is now closed. */
    public boolean contains(Bytes infoHash) {
        return torrents.containsKey(infoHash);
    }

    /** Returns the latest human-readable error of each failing tracker, by URL. */
    public Map<String, String> trackerProblems() {
        return trackers.problems();
    }

    /**
     * Returns the latest status of each source of a torrent: trackers, the DHT, web seeds and peers. It does not block.
     */
    public List<TorrentSource> sources(Torrent torrent) {
        List<TorrentSource> all = new ArrayList<>(trackers.sources(torrent));
        boolean used = config.dht() && !torrent.metainfo().map(Metainfo::secret).orElse(false);
        all.add(new TorrentSource(
                "DHT", "", used ? dhtNodes() + " nodes answered the last search" : "not used", false));
        all.addAll(torrent.sources());
        return all;
    }

    private WireHandshake handshake(Bytes infoHash) {
        return new WireHandshake(infoHash, peerId, true, true, config.dht());
    }

    private final Torrent.ClientServices dials = new Torrent.ClientServices() {
        @Override
        public void dial(Torrent torrent, Endpoint at) {
            TorrentEngine.this.dial(torrent, at);
        }

        @Override
        public void node(Endpoint at) {
            addDhtBootstrap(List.of(at));
        }

        @Override
        public byte[] fetch(String address, long begin, int bytes) {
            return links.fetch(trackers.request(UrlText.toUri(address), bytes).withRange(begin, bytes));
        }

        @Override
        public RunnerLimitLog peerLimitLog() {
            return peerLimitLog;
        }
    };

    private void found(Bytes infoHash, List<Endpoint> peers) {
        Torrent torrent = torrents.get(infoHash);
        if (torrent != null) {
            torrent.addPeers(peers, false);
        }
    }

    /** Adds bootstrap nodes for the DHT. It has no effect unless the configuration enables the DHT. */
    public void addDhtBootstrap(List<Endpoint> nodes) {
        if (config.dht()) {
            port.addNodes(nodes);
        }
    }

    /**
     * Adds a bootstrap node for the DHT by its host name or IP address, without blocking. A failed lookup is repeated while no node has
     * responded, because the network may not be up yet. It has no effect unless the configuration enables the DHT.
     */
    public void addDhtBootstrap(String host, int port) {
        if (config.dht()) {
            world.spawn("looks up " + host, () -> resolveDhtNode(host, port));
        }
    }

    private void resolveDhtNode(String host, int nodePort) {
        try {
            while (!closed.isDone() && !Thread.currentThread().isInterrupted() && dhtNodes() == 0) {
                List<Endpoint> nodes = HostLookup.start(world, links, host, nodePort)
                        .await(HostLookup.TIMEOUT)
                        .orElse(List.of());
                if (!nodes.isEmpty()) {
                    addDhtBootstrap(nodes);
                    return;
                }
                closed.await(DNS_RETRY_DELAY);
            }
        } catch (PeerException e) {
            if (e.code() != PeerException.Code.INTERRUPTED && e.code() != PeerException.Code.CLOSED) {
                throw e;
            }
        }
    }

    /**
     * Makes the DHT node read-only: it still queries, but does not respond and is not added to routing tables (BEP 43).
     */
    public void makeDhtReadOnly() {
        port.setReadOnly();
    }

    /** Returns the number of DHT nodes that responded to the last lookup. */
    public int dhtNodes() {
        return port.answers();
    }

    private void dial(Torrent torrent, Endpoint at) {
        Bytes infoHash = torrents.entrySet().stream()
                .filter(one -> one.getValue() == torrent)
                .map(Map.Entry::getKey)
                .findFirst()
                .orElse(Bytes.EMPTY);
        if (infoHash.isEmpty() || torrent.isClosed()) {
            torrent.notReached(at);
            return;
        }
        new DialRace(
                        port,
                        at,
                        link -> dialed(link, torrent, at, infoHash, DialMethod.UTP),
                        () -> torrent.notReached(at))
                .start(links, from, link -> dialed(link, torrent, at, infoHash, DialMethod.PLAIN));
    }

    /** The ways to connect to a peer. They are tried in order while the peer does not respond. */
    private enum DialMethod {
        PLAIN,
        /** TCP with MSE, which some clients require. */
        ENCRYPTED,
        /** uTP, which passes some NATs that block TCP. */
        UTP
    }

    private void dial(Torrent torrent, Endpoint at, Bytes infoHash, DialMethod method) {
        if (method == DialMethod.UTP) {
            port.dial(
                    at, link -> dialed(link, torrent, at, infoHash, method), (code, reason) -> torrent.notReached(at));
        } else {
            TimedDial.begin(
                    links,
                    from,
                    at,
                    link -> dialed(link, torrent, at, infoHash, method),
                    (code, reason) -> dial(torrent, at, infoHash, DialMethod.UTP));
        }
    }

    private LinkHandler dialed(Link link, Torrent torrent, Endpoint at, Bytes infoHash, DialMethod method) {
        PeerLink.Owner owner = new PeerLink.Owner() {
            @Override
            public @Nullable WireHandshake onHandshake(PeerLink from, WireHandshake theirs) {
                return null;
            }

            @Override
            public PeerLink.Swarm linked(PeerLink made, WireHandshake theirs) {
                return torrent.linked(made, at, true, theirs);
            }

            @Override
            public Collection<Bytes> infoHashes() {
                return List.of();
            }

            @Override
            public void failed(PeerLink gone) {
                if (method == DialMethod.UTP || gone.hasReceived()) {
                    torrent.notReached(at);
                } else {
                    dial(torrent, at, infoHash, DialMethod.values()[method.ordinal() + 1]);
                }
            }
        };
        return PeerLink.dialed(link, backlogs, owner, handshake(infoHash), method != DialMethod.PLAIN);
    }

    /** The owner of an inbound connection during its handshake. */
    private final class InboundHandshake implements PeerLink.Owner {
        private @Nullable Torrent wanted;

        @Override
        public @Nullable WireHandshake onHandshake(PeerLink link, WireHandshake theirs) {
            wanted = torrents.get(theirs.infoHash());
            return wanted == null || wanted.isClosed() ? null : handshake(theirs.infoHash());
        }

        @Override
        public PeerLink.Swarm linked(PeerLink link, WireHandshake theirs) {
            Torrent torrent = wanted;
            if (torrent == null) {
                throw new IllegalArgumentException("no torrent");
            }
            Endpoint at = link.link().remoteAddress().endpoint().orElseThrow();
            return torrent.linked(link, at, false, theirs);
        }

        @Override
        public Collection<Bytes> infoHashes() {
            return List.copyOf(torrents.keySet());
        }

        @Override
        public void failed(PeerLink link) {}
    }

    /**
     * Sends "stopped" to the trackers, waiting up to two seconds, and closes all torrents and the port. It then waits up to five seconds
     * for the queued writes, so that another client can open the same files.
     */
    @Override
    public void close() {
        closed.complete(true);
        // An interrupted thread closes too, for example in a cancelled task.
        boolean interrupted = Thread.interrupted();
        try {
            closeAll();
        } finally {
            if (interrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    private void closeAll() {
        try {
            trackers.close();
        } finally {
            torrents.values().forEach(Torrent::close);
            port.close();
            links.close();
        }
        Duration deadline = world.elapsed().plus(FILES_CLOSE_TIMEOUT);
        for (Torrent torrent : torrents.values()) {
            Duration left = deadline.minus(world.elapsed());
            if (left.isPositive()) {
                torrent.whenFilesClosed().await(left);
            }
        }
    }
}
