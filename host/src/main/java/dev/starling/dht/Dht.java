package dev.starling.dht;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multihash;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.libp2p.kad.KadWish;
import dev.starling.internal.libp2p.kad.value.IpnsName;
import dev.starling.internal.libp2p.kad.value.IpnsRecord;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.topics.Discovery;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;

/**
 * A peer's handle to a Kademlia distributed hash table (DHT).
 *
 * <pre>{@code
 * Dht dht = Dht.on(peer);
 * dht.startProviding(cid.hash()).await(Duration.ofMinutes(1));
 * List<KadPeer> providers = dht.findProviders(cid.hash()).await(Duration.ofMinutes(1));
 * }</pre>
 *
 * <p>The routing table is filled from the peer's connections, so open the peer with
 * {@link dev.starling.peer.PeerOptions#bootstrap(String) bootstrap peers}. After the peer has joined,
 * {@link Peer#open(PeerId, String...)} and {@link Peer#connect(PeerId, Duration)} look up unknown peers in the DHT
 * automatically. The peer remains in the DHT until it is closed. {@link Peer#close} waits briefly for queries that store a record.
 *
 * <p>Methods that return a {@link DhtQuery} start a query and do not block. If the routing table is empty, a query waits
 * up to 10 seconds for a first node. A query can fail with a {@link PeerException} that has one of these codes:
 *
 * <ul>
 *   <li>{@code UNREACHABLE}: no other DHT node is known or responds.
 *   <li>{@code NOT_FOUND}: no queried node knows the peer, provider, value or name.
 *   <li>{@code BUSY}: no node accepted the record.
 *   <li>{@code UNSUPPORTED}: the key or value is invalid.
 *   <li>{@code CLOSED}: the query was cancelled or the peer was closed.
 * </ul>
 *
 * <p>This class is thread-safe.
 */
public final class Dht {
    /** The validity period of an IPNS record that {@link #publishName(String)} creates (ipns-record.md). */
    public static final Duration NAME_LIFETIME = Duration.ofDays(2);

    /**
     * A value lookup ends when this many nodes agree, as in IPFS. A smaller set might all have missed the latest
     * update.
     */
    static final int QUORUM = 16;

    private static final ReentrantLock JOIN_LOCK = new ReentrantLock();

    private final DhtService service;

    Dht(DhtService service) {
        this.service = service;
    }

    /**
     * Returns the first DHT that the peer has joined, or joins the public IPFS DHT if it has not joined any. This
     * method does not wait for other nodes; see {@link #awaitRoutingTableSize}.
     */
    public static Dht on(Peer peer) {
        return on(peer, Optional.empty());
    }

    /**
     * Joins the DHT that the options describe, without waiting for other nodes. A peer can join several DHTs with
     * different protocol ids.
     *
     * @throws PeerException with {@code UNSUPPORTED} if the peer has already joined a DHT with one of these protocol
     *     ids
     */
    public static Dht on(Peer peer, DhtOptions options) {
        return on(peer, Optional.of(options));
    }

    private static Dht on(Peer peer, Optional<DhtOptions> wanted) {
        ProtocolHost host = ProtocolHost.of(peer);
        JOIN_LOCK.lock();
        try {
            Optional<DhtRegistry> known = host.findProtocol(DhtRegistry.class);
            DhtRegistry all = known.orElseGet(DhtRegistry::new);
            if (known.isEmpty()) {
                host.add(all);
            }
            return new Dht(all.join(host, wanted));
        } finally {
            JOIN_LOCK.unlock();
        }
    }

    // ---- peers

    /** Starts a lookup of a peer's addresses. The query fails with {@code NOT_FOUND} if no node knows the peer. */
    public DhtQuery<KadPeer> findAddresses(PeerId peer) {
        return service.begin(new KadWish.FindPeer(peer), done -> done.peers().getFirst());
    }

    /**
     * Connects to a peer that a query has returned, and blocks until the connection is established. The peer's
     * addresses come from other nodes, so this method dials only those that this DHT permits after DNS resolution,
     * whereas {@link Peer#connect(List, Duration)} dials whatever it is given. If they fail or do not respond within
     * 500 ms, the peer is also looked up, because records outlive addresses.
     *
     * @throws PeerException with {@code UNREACHABLE} and the result of each attempt, or with {@code TIMEOUT}
     */
    public Connection connect(KadPeer peer, Duration timeout) {
        return service.connect(peer, timeout);
    }

    /** Connects like {@link #connect}, without blocking. Cancelling the result ends the dials and the lookup. */
    public Pending<Connection> connectAsync(KadPeer peer, Duration timeout) {
        return service.connectAsync(peer, timeout);
    }

    /** Starts a lookup of the DHT nodes closest to a key. The result lists the nearest node first. */
    public DhtQuery<List<KadPeer>> findClosestPeers(Bytes key) {
        return service.begin(new KadWish.Closest(key), DhtEvent.Done::peers);
    }

    // ---- content

    /**
     * Announces that this peer provides the content with the given hash. The provider record is republished every 22
     * hours by default, until {@link #stopProviding} is called. The DHT does not store or serve the content itself.
     *
     * @return a query whose result lists the nodes that store the record
     */
    public DhtQuery<List<KadPeer>> startProviding(Multihash content) {
        return startProviding(content.bytes());
    }

    /** Announces this peer as a provider like {@link #startProviding(Multihash)}, for DHTs whose keys are not multihashes. */
    public DhtQuery<List<KadPeer>> startProviding(Bytes key) {
        return RecordBacklog.track(service.host(), service.begin(new KadWish.Provide(key), DhtEvent.Done::peers));
    }

    /**
     * Stops republishing the provider record for some content, without blocking. Records on other nodes remain until
     * they expire.
     */
    public void stopProviding(Multihash content) {
        service.withdraw(new KadWish.Provide(content.bytes()));
    }

    /**
     * Starts a lookup of all providers of some content. It queries all nodes near the key, so false provider records
     * cannot hide a real one. {@link DhtQuery#onEvent} reports each provider immediately as a {@link DhtEvent.Provider}, and
     * again if other addresses are found for it. Cancel the query once a provider has served you. The query fails with
     * {@code NOT_FOUND} if it finds no provider.
     */
    public DhtQuery<List<KadPeer>> findProviders(Multihash content) {
        return service.begin(new KadWish.FindProviders(content.bytes()), DhtEvent.Done::peers);
    }

    /**
     * Starts a lookup of a limited number of providers, which finishes sooner. Providers that two nodes have named come
     * first, so a single lying node cannot displace the true ones. Two nodes that lie together can.
     *
     * @param limit the maximum number of providers to return
     */
    public DhtQuery<List<KadPeer>> findProviders(Multihash content, int limit) {
        return findProviders(content.bytes(), limit);
    }

    /**
     * Looks up providers like {@link #findProviders(Multihash, int)}, for DHTs whose keys are not multihashes.
     *
     * @param limit the maximum number of providers to return
     */
    public DhtQuery<List<KadPeer>> findProviders(Bytes key, int limit) {
        return service.begin(new KadWish.FindProviders(key, limit), DhtEvent.Done::peers);
    }

    /**
     * Returns a source of topic peers that uses this DHT: {@code Gossip.on(peer).discovery(dht.topicDiscovery())}. Each peer
     * in a topic announces itself as a provider of the hash of the topic's discovery name, and looks up the other
     * providers.
     */
    public Discovery topicDiscovery() {
        return new DhtDiscovery(service);
    }

    // ---- values

    /**
     * Stores a value in the DHT, and republishes it every 22 hours by default while the peer is open.
     *
     * @param key a key of the form {@code /NAMESPACE/…}, whose namespace must have a
     *     {@linkplain DhtOptions#validator validator}
     * @return a query whose result lists the nodes that store the value
     */
    public DhtQuery<List<KadPeer>> putValue(Bytes key, Bytes value) {
        return RecordBacklog.track(service.host(), service.begin(new KadWish.Put(key, value), DhtEvent.Done::peers));
    }

    /**
     * Starts a lookup of the value for a key. If nodes have different values, the namespace's validator selects the
     * best. The query fails with {@code NOT_FOUND} if no node has a valid value.
     */
    public DhtQuery<Bytes> getValue(Bytes key) {
        List<Bytes> found = new ArrayList<>(1);
        return service.begin(
                new KadWish.Get(key, QUORUM),
                event -> {
                    if (event instanceof DhtEvent.Value(Bytes value)) {
                        found.clear();
                        found.add(value);
                    }
                },
                done -> found.getFirst());
    }

    // ---- names

    /**
     * Publishes an IPNS record that maps this peer's id to a path, such as {@code /ipfs/CID}. The record is valid for
     * {@link #NAME_LIFETIME}, and is renewed every 22 hours by default while the peer is open.
     *
     * @return a query whose result lists the nodes that store the record
     */
    public DhtQuery<List<KadPeer>> publishName(String path) {
        return publishName(service.host().identity(), path);
    }

    /**
     * Publishes an IPNS record like {@link #publishName(String)}, but signs it with another key. The IPNS name is
     * {@code name.peerId()}.
     */
    public DhtQuery<List<KadPeer>> publishName(Identity name, String path) {
        return RecordBacklog.track(
                service.host(),
                service.begin(new NamePublication(service, name, path), event -> {}, DhtEvent.Done::peers));
    }

    /**
     * Starts a lookup of the path to which an IPNS name points. The query fails with {@code NOT_FOUND} if no node has a
     * valid record.
     */
    public DhtQuery<String> resolveName(PeerId name) {
        List<String> found = new ArrayList<>(1);
        return service.begin(
                new KadWish.Get(IpnsName.key(name), QUORUM),
                event -> {
                    if (event instanceof DhtEvent.Value(Bytes value)) {
                        found.clear();
                        found.add(IpnsRecord.open(name, value).value());
                    }
                },
                done -> found.getFirst());
    }

    // ---- status

    /**
     * An immutable snapshot of this node's DHT state.
     *
     * @param serving whether this node is in server mode and answers the requests of other nodes
     * @param routingTableSize the number of nodes in the routing table
     * @param storedRecords the number of values and provider records stored on this node
     * @param estimatedNetworkSize the estimated number of nodes in the DHT, or 0 if there is no estimate yet
     */
    public record Status(boolean serving, int routingTableSize, int storedRecords, long estimatedNetworkSize) {}

    /** Returns a recent status without blocking. It may be up to 10 seconds old. */
    public Status status() {
        return service.status();
    }

    /**
     * An immutable snapshot of the DHT traffic that this node has sent.
     *
     * @param messages the number of requests and responses
     * @param bytes their total size, including length prefixes
     */
    public record Traffic(long messages, long bytes) {}

    /** Returns the traffic sent since this peer joined the DHT, without blocking. */
    public Traffic traffic() {
        return service.traffic();
    }

    /**
     * Blocks until this peer has at least one address that it can advertise in the DHT. Call this before
     * {@link #startProviding(Multihash)} so that the record contains an address.
     *
     * @return false if the timeout elapses first
     */
    public boolean awaitAdvertisableAddress(Duration timeout) {
        return service.awaitAddresses(timeout);
    }

    /**
     * Blocks until the routing table contains at least {@code count} nodes.
     *
     * @return false if the timeout elapses first
     */
    public boolean awaitRoutingTableSize(int count, Duration timeout) {
        return service.awaitNodes(count, timeout);
    }
}
