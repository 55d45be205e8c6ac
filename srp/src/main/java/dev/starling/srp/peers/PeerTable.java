package dev.starling.srp.peers;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.srp.group.GroupId;
import dev.starling.tables.ShrinkingMap;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The known peers, at most a fixed number: by id and by endpoint, and those that are connected also by network and group.
 * Drawing some at random costs the same among ten and among ten thousand, as an indexed peer has them.
 */
public final class PeerTable {
    /** One network may hold a quarter of a full table: an attacker has many ports and ids, but few networks. */
    static final int NETWORK_SHARE = 4;

    /** Groups remembered of one peer. */
    private static final int GROUPS_MAX = 16;
    /** How many are looked at for those that fit. */
    private static final int TRIES_MAX = 512;

    /** The connected peers of one /24 (of IPv6: /64). */
    static final class Network {
        final IpAddress prefix;
        int peers;

        Network(IpAddress prefix) {
            this.prefix = prefix;
        }
    }

    /** The peers that have shown themselves in a group; they all share its id. */
    private record Members(GroupId group, List<KnownPeer> peers) {}

    private final int max;
    /** The longest known first. */
    private final ShrinkingMap<Bytes, KnownPeer> byId = new ShrinkingMap<>(/* byUse= */ false);

    private final ShrinkingMap<Endpoint, KnownPeer> byEndpoint = new ShrinkingMap<>(/* byUse= */ false);
    private final ShrinkingMap<IpAddress, Network> networks = new ShrinkingMap<>(/* byUse= */ false);
    // Looked up, never iterated.
    private final Map<GroupId, Members> members = new HashMap<>(4);
    // Drawing changes the order of these lists; nothing else depends on it.
    private final List<KnownPeer> direct = new ArrayList<>();
    private final List<KnownPeer> indexed = new ArrayList<>();
    private int proxied;
    private int inNetworks;

    /** The networks that have their share of a full table, or more; they are few. */
    private final List<Network> crowds = new ArrayList<>();
    /** Directly connected peers that choose their feeders. */
    private int choosing;

    public PeerTable(int max) {
        this.max = max;
    }

    @Nullable
    public KnownPeer get(Bytes id) {
        return byId.get(id);
    }

    @Nullable
    public KnownPeer at(Endpoint endpoint) {
        return byEndpoint.get(endpoint);
    }

    public int size() {
        return byId.size();
    }

    public Collection<KnownPeer> all() {
        return byId.values();
    }

    /** Connected peers, direct or not. */
    public int connected() {
        return direct.size() + proxied;
    }

    /** Directly connected peers that are not indexed. */
    public int neighbours() {
        return direct.size() - indexed.size();
    }

    /** About how many networks they are in; each whose address says nothing counts as one. */
    int networksOfNeighbours() {
        return networks.size() + neighbours() - inNetworks;
    }

    /** Connected peers in the network of this address; none where addresses say nothing about who has them. */
    public int inNetworkOf(IpAddress ip) {
        Network network = networks.get(ip.prefix());
        return network == null ? 0 : network.peers;
    }

    /** The peer with this id, added if it is new; null when the table is full. */
    @Nullable
    public KnownPeer add(Bytes id, Endpoint endpoint) {
        KnownPeer known = byId.get(id);
        if (known != null) {
            return known;
        }
        if (byId.size() >= max) {
            return null;
        }
        KnownPeer peer = new KnownPeer(id, endpoint);
        byId.put(id, peer);
        if (!byEndpoint.containsKey(endpoint)) {
            byEndpoint.put(endpoint, peer);
        }
        return peer;
    }

    /** Of those that are not directly connected the longest silent one, to make room; null when there is none. */
    @Nullable
    public KnownPeer idlest() {
        if (direct.size() == byId.size()) {
            return null;
        }
        KnownPeer found = null;
        for (KnownPeer peer : byId.values()) {
            if (!peer.indexed && !peer.direct() && (found == null || peer.heardNs < found.heardNs)) {
                found = peer;
            }
        }
        return found;
    }

    /**
     * The directly connected peer that makes room in a full table for one at this address: the longest known of a network
     * that has more than its share, the newcomer's own first. Null when there is no such network.
     *
     * @param spared peers that stay
     */
    @Nullable
    public KnownPeer crowding(IpAddress newcomer, Predicate<KnownPeer> spared) {
        if (crowds.isEmpty()) {
            return null;
        }
        Network own = networks.get(newcomer.prefix());
        Network crowd =
                crowds.contains(own) ? own : Collections.max(crowds, Comparator.comparingInt(each -> each.peers));
        return longestKnown(peer -> peer.network == crowd && !spared.test(peer));
    }

    private int crowdSize() {
        return Math.max(2, max / NETWORK_SHARE);
    }

    /** The longest known of the directly connected peers that fit and are not indexed. */
    @Nullable
    public KnownPeer longestKnown(Predicate<KnownPeer> wanted) {
        for (KnownPeer peer : byId.values()) {
            if (peer.direct() && !peer.indexed && wanted.test(peer)) {
                return peer;
            }
        }
        return null;
    }

    /** Notes that the peer is now at another endpoint. */
    public void move(KnownPeer peer, Endpoint endpoint, int socket) {
        takeOut(byEndpoint, peer.endpoint, peer);
        leaveNetwork(peer);
        peer.endpoint = endpoint;
        peer.socket = socket;
        byEndpoint.put(endpoint, peer);
        if (peer.direct()) {
            enterNetwork(peer);
        }
    }

    /** Notes how the peer is reached. */
    public void state(KnownPeer peer, KnownPeer.State state) {
        boolean before = peer.direct();
        proxied += (state == KnownPeer.State.PROXIED ? 1 : 0) - (peer.state == KnownPeer.State.PROXIED ? 1 : 0);
        peer.state = state;
        if (before == peer.direct()) {
            return;
        }
        if (before) {
            choosesFeeders(peer, false);
            takeOut(direct, peer);
            takeOut(indexed, peer);
            leaveNetwork(peer);
        } else {
            // Proven there: whatever else was known at this endpoint is gone.
            byEndpoint.put(peer.endpoint, peer);
            direct.add(peer);
            if (peer.indexed) {
                indexed.add(peer);
            }
            enterNetwork(peer);
        }
    }

    /** Notes whether a directly connected peer chooses its feeders. */
    public void choosesFeeders(KnownPeer peer, boolean value) {
        choosing += (value ? 1 : 0) - (peer.choosesFeeders ? 1 : 0);
        peer.choosesFeeders = value;
    }

    /** Whether any directly connected peer takes its packets from whoever draws it. */
    public boolean anyUnchoosing() {
        return choosing < direct.size();
    }

    /** Notes whether it is a publicly reachable peer without a cluster. */
    public void indexed(KnownPeer peer, boolean value) {
        if (peer.indexed != value) {
            peer.indexed = value;
            if (value && peer.direct()) {
                indexed.add(peer);
            } else {
                takeOut(indexed, peer);
            }
        }
    }

    /** Many peers share a loopback or private address, as on a test machine: that is no crowd. */
    private void enterNetwork(KnownPeer peer) {
        IpAddress ip = peer.endpoint.ip();
        if (!ip.isLoopback() && !ip.isPrivate()) {
            Network network = networks.get(ip.prefix());
            if (network == null) {
                network = new Network(ip.prefix());
                networks.put(network.prefix, network);
            }
            if (++network.peers == crowdSize()) {
                crowds.add(network);
            }
            inNetworks++;
            peer.network = network;
        }
    }

    private void leaveNetwork(KnownPeer peer) {
        Network network = peer.network;
        peer.network = null;
        inNetworks -= network == null ? 0 : 1;
        if (network != null && network.peers == crowdSize()) {
            crowds.remove(network);
        }
        if (network != null && --network.peers == 0) {
            networks.remove(network.prefix);
            networks.shrink();
        }
    }

    /** Notes that the peer has shown itself in a group, or, where there is no subcluster, in a cluster. */
    public void seenIn(KnownPeer peer, GroupId group, long nowNs) {
        if (group.clusterId().isZero() || byId.get(peer.id) != peer) {
            return;
        }
        Members known = members.computeIfAbsent(group, id -> new Members(id, new ArrayList<>(1)));
        if (peer.seenIn(known.group(), nowNs)) {
            known.peers().add(peer);
            if (peer.groups().size() > GROUPS_MAX) {
                goneFrom(peer, peer.groups().getFirst());
            }
        }
    }

    /** Notes that the peer is no longer in a group. */
    public void goneFrom(KnownPeer peer, GroupId group) {
        Members known = members.get(group);
        if (peer.goneFrom(group) && known != null) {
            takeOut(known.peers(), peer);
            if (known.peers().isEmpty()) {
                members.remove(group);
            }
        }
    }

    /** How many peers have shown themselves in a group. */
    public int countIn(GroupId group) {
        Members known = members.get(group);
        return known == null ? 0 : known.peers().size();
    }

    public void remove(KnownPeer peer) {
        state(peer, KnownPeer.State.KNOWN);
        peer.groups().forEach(group -> goneFrom(peer, group));
        takeOut(byId, peer.id, peer);
        takeOut(byEndpoint, peer.endpoint, peer);
    }

    private static <K> void takeOut(ShrinkingMap<K, KnownPeer> table, K key, KnownPeer peer) {
        if (table.get(key) == peer) {
            table.remove(key);
            table.shrink();
        }
    }

    private static void takeOut(List<KnownPeer> list, KnownPeer peer) {
        int at = list.indexOf(peer);
        if (at >= 0) {
            KnownPeer last = list.removeLast();
            if (at < list.size()) {
                list.set(at, last);
            }
        }
    }

    /** Whether any directly connected peer fits. */
    public boolean anyDirect(Predicate<KnownPeer> wanted) {
        for (KnownPeer peer : direct) {
            if (wanted.test(peer)) {
                return true;
            }
        }
        return false;
    }

    public List<KnownPeer> where(Predicate<KnownPeer> wanted) {
        List<KnownPeer> found = new ArrayList<>();
        for (KnownPeer peer : byId.values()) {
            if (wanted.test(peer)) {
                found.add(peer);
            }
        }
        return found;
    }

    /** The ids of the connected peers that fit, sorted. */
    public List<Bytes> ids(Predicate<KnownPeer> wanted) {
        List<Bytes> ids = new ArrayList<>();
        where(peer -> peer.connected() && wanted.test(peer)).forEach(peer -> ids.add(peer.id));
        Collections.sort(ids);
        return ids;
    }

    public int count(Predicate<KnownPeer> wanted) {
        int count = 0;
        for (KnownPeer peer : byId.values()) {
            if (wanted.test(peer)) {
                count++;
            }
        }
        return count;
    }

    /**
     * Some of the directly connected peers that fit, at random. One of them is drawn by network, each with the same chance
     * however many peers it has: a peer that fills the table from one network is not all that others get.
     */
    public List<KnownPeer> draw(int count, RandomGenerator random, Predicate<KnownPeer> wanted) {
        List<KnownPeer> drawn = new ArrayList<>(count + 1);
        boolean apart = count == 0;
        for (int i = 0; i < Math.min(direct.size(), TRIES_MAX) && (drawn.size() < count || !apart); i++) {
            Collections.swap(direct, i, i + random.nextInt(direct.size() - i));
            KnownPeer peer = direct.get(i);
            if (!wanted.test(peer)) {
                continue;
            }
            Network network = peer.network;
            if (!apart && (network == null || network.peers == 1 || random.nextInt(network.peers) == 0)) {
                apart = true;
                drawn.addFirst(peer);
            } else if (drawn.size() < count) {
                drawn.add(peer);
            }
        }
        return drawn.size() > count ? drawn.subList(0, count) : drawn;
    }

    /** Some of the connected indexed peers that fit, at random. */
    public List<KnownPeer> drawIndexed(int count, RandomGenerator random, Predicate<KnownPeer> wanted) {
        return draw(indexed, count, random, wanted);
    }

    /** Some of those that fit and have shown themselves in a group, at random. */
    public List<KnownPeer> drawFrom(GroupId group, int count, RandomGenerator random, Predicate<KnownPeer> wanted) {
        Members known = members.get(group);
        return known == null ? new ArrayList<>() : draw(known.peers(), count, random, wanted);
    }

    private static List<KnownPeer> draw(
            List<KnownPeer> from, int count, RandomGenerator random, Predicate<KnownPeer> wanted) {
        List<KnownPeer> drawn = new ArrayList<>(count);
        for (int i = 0; i < Math.min(from.size(), TRIES_MAX) && drawn.size() < count; i++) {
            Collections.swap(from, i, i + random.nextInt(from.size() - i));
            if (wanted.test(from.get(i))) {
                drawn.add(from.get(i));
            }
        }
        return drawn;
    }

    /** Moves a uniform sample of {@code count} elements to the front of {@code peers} and cuts off the rest. */
    public static List<KnownPeer> sample(List<KnownPeer> peers, int count, RandomGenerator random) {
        int taken = Math.min(count, peers.size());
        for (int i = 0; i < taken; i++) {
            Collections.swap(peers, i, i + random.nextInt(peers.size() - i));
        }
        return peers.subList(0, taken);
    }
}
