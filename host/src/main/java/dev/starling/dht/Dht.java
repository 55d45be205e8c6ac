package dev.starling.dht;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multihash;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.kad.KadNews;
import dev.starling.kad.KadWish;
import dev.starling.kad.value.IpnsName;
import dev.starling.kad.value.IpnsRecord;
import dev.starling.kad.wire.KadPeer;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.topics.Discovery;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.LongFunction;

/**
 * A Kademlia network, as a peer that has joined it uses it:
 *
 * <pre>{@code
 * Dht dht = Dht.on(peer);
 * dht.provide(cid.hash()).await(Duration.ofMinutes(1));
 * for (KadPeer provider : dht.providers(cid.hash()).await(Duration.ofMinutes(1))) { … }
 * }</pre>
 *
 * Peers to begin with are those that the peer is connected with: {@code PeerOptions.bootstrap}. From then on {@link Peer#open(PeerId,
 * String...)} finds whoever is in the network by the id alone. Safe to use from any thread.
 */
public final class Dht {
    /** How long a name stands for what it was given, unless it is published anew (ipns-record.md). */
    public static final Duration NAME_HOLDS = Duration.ofDays(2);

    private static final long NAME_TTL_NS = Duration.ofMinutes(5).toNanos();
    /** So many who agree on a value are believed, as in IPFS: a few may all have missed the latest. */
    private static final int AGREEING = 16;

    private static final ReentrantLock JOINING = new ReentrantLock();

    private final Membership membership;

    Dht(Membership membership) {
        this.membership = membership;
    }

    /** The network that this peer has joined; where it has joined none, it joins the public one. */
    public static Dht on(Peer peer) {
        return on(peer, Optional.empty());
    }

    /**
     * Joins a network; a peer may be in several.
     *
     * @throws PeerException with UNSUPPORTED when it is in this one already
     */
    public static Dht on(Peer peer, DhtOptions options) {
        return on(peer, Optional.of(options));
    }

    private static Dht on(Peer peer, Optional<DhtOptions> wanted) {
        ProtocolHost host = ProtocolHost.of(peer);
        JOINING.lock();
        try {
            Optional<Memberships> known = host.joined(Memberships.class);
            Memberships all = known.orElseGet(Memberships::new);
            if (known.isEmpty()) {
                host.add(all);
            }
            return new Dht(all.join(host, wanted));
        } finally {
            JOINING.unlock();
        }
    }

    // ---- peers

    /** Where a peer can be reached. */
    public Quest<KadPeer> findPeer(PeerId peer) {
        return membership.begin(new KadWish.FindPeer(peer), done -> done.peers().getFirst());
    }

    /**
     * Connects to a peer that a search has returned. Its addresses come from other nodes, so this method dials only those that the
     * network permits after DNS resolution, whereas {@link Peer#connect(List, Duration)} dials whatever it is given.
     *
     * @throws PeerException with UNREACHABLE and the result of each attempt, or with TIMEOUT
     */
    public Connection connect(KadPeer peer, Duration timeout) {
        return membership.connect(peer, timeout);
    }

    /** The members closest to a key, nearest first. */
    public Quest<List<KadPeer>> closest(Bytes key) {
        return membership.begin(new KadWish.Closest(key), KadNews.Done::peers);
    }

    // ---- content

    /**
     * Tells the network that this peer has what the hash names, and again every 22 hours until {@link #withdraw}.
     *
     * @return who keeps it in mind
     */
    public Quest<List<KadPeer>> provide(Multihash content) {
        return provide(content.bytes());
    }

    /** The same for a key that is no hash, as some networks have them. */
    public Quest<List<KadPeer>> provide(Bytes key) {
        return membership.begin(new KadWish.Provide(key), KadNews.Done::peers);
    }

    /** Says so no longer; what others keep in mind ends by itself. */
    public void withdraw(Multihash content) {
        membership.withdraw(new KadWish.Provide(content.bytes()));
    }

    /**
     * Who is said to have what the hash names, by all members around its key: false providers do not hide a true one. Each is told at
     * once ({@link KadNews.Provider}), and again where it is named at other addresses; cancel the search when one has served you.
     */
    public Quest<List<KadPeer>> providers(Multihash content) {
        return membership.begin(new KadWish.FindProviders(content.bytes()), KadNews.Done::peers);
    }

    /**
     * Finds a limited number of providers, which is quicker. Providers that two nodes have named come first, so a single lying node cannot
     * displace the true ones. Two nodes that lie together can.
     *
     * @param enough the most providers to return
     */
    public Quest<List<KadPeer>> providers(Multihash content, int enough) {
        return providers(content.bytes(), enough);
    }

    /** The same for a key that is no hash. */
    public Quest<List<KadPeer>> providers(Bytes key, int enough) {
        return membership.begin(new KadWish.FindProviders(key, enough), KadNews.Done::peers);
    }

    /**
     * A way to find others who want the same, such as those in a topic: {@code Gossip.on(peer).discovery(dht.discovery())}. Each provides
     * the hash of the name that they have in common.
     */
    public Discovery discovery() {
        return new ProvidersOfName(membership);
    }

    // ---- values

    /**
     * Has the network keep a value, and again every 22 hours.
     *
     * @param key {@code /NAMESPACE/…}, for which there has to be a validator ({@link DhtOptions#validator})
     * @return who keeps it
     */
    public Quest<List<KadPeer>> put(Bytes key, Bytes value) {
        return membership.begin(new KadWish.Put(key, value), KadNews.Done::peers);
    }

    /** The best value that the network has for a key. */
    public Quest<Bytes> get(Bytes key) {
        List<Bytes> found = new ArrayList<>(1);
        return membership.begin(
                new KadWish.Get(key, AGREEING),
                news -> {
                    if (news instanceof KadNews.Value(Bytes value)) {
                        found.clear();
                        found.add(value);
                    }
                },
                done -> found.getFirst());
    }

    // ---- names

    /**
     * Has the peer's own name stand for a path, such as {@code /ipfs/CID}, for {@link #NAME_HOLDS}, and anew every 22 hours
     * while the peer is open.
     *
     * @return who keeps it
     */
    public Quest<List<KadPeer>> publish(String path) {
        return publish(membership.host().identity(), path);
    }

    /** The same for a name of another key. */
    public Quest<List<KadPeer>> publish(Identity name, String path) {
        return membership.begin(
                epochMs -> {
                    // The number stays this moment, so that whoever publishes later from another machine wins.
                    LongFunction<KadWish> signed = nowMs -> {
                        Instant until = Instant.ofEpochMilli(nowMs).plus(NAME_HOLDS);
                        Bytes record = new IpnsRecord(path, epochMs, until, NAME_TTL_NS).seal(name);
                        return new KadWish.Put(IpnsName.key(name.peerId()), record);
                    };
                    KadWish first = signed.apply(epochMs);
                    membership.renew(name.peerId(), signed);
                    return first;
                },
                news -> {},
                KadNews.Done::peers);
    }

    /** What a name stands for. */
    public Quest<String> resolve(PeerId name) {
        List<String> found = new ArrayList<>(1);
        return membership.begin(
                new KadWish.Get(IpnsName.key(name), AGREEING),
                news -> {
                    if (news instanceof KadNews.Value(Bytes value)) {
                        found.clear();
                        found.add(IpnsRecord.open(name, value).value());
                    }
                },
                done -> found.getFirst());
    }

    // ---- what it is like

    /**
     * How it stands.
     *
     * @param serving whether others may ask this peer
     * @param known members in the routing table
     * @param kept what others have left here
     * @param members how many the network has, estimated; 0 before that can be told
     */
    public record Status(boolean serving, int known, int kept, long members) {}

    /** As it was a moment ago. */
    public Status status() {
        return membership.status();
    }

    /** What this peer has said to other members so far: questions and answers. */
    public record Traffic(long messages, long bytes) {}

    /** Up to now. */
    public Traffic traffic() {
        return membership.traffic();
    }

    /** Waits until others can be told where this peer is reached; false when the time is over first. */
    public boolean awaitReached(Duration timeout) {
        return membership.awaitReached(timeout);
    }

    /** Waits until so many members are known; false when the time is over first. */
    public boolean awaitMembers(int count, Duration timeout) {
        return membership.awaitMembers(count, timeout);
    }
}
