package dev.starling.internal.srp.peers;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.core.collections.ShrinkingMap;
import dev.starling.internal.srp.group.GroupId;
import dev.starling.internal.srp.group.GroupList;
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
 * The bounded table of known peers, indexed by id and endpoint, and for connected peers also by network and group.
 * Drawing random peers costs the same among ten peers as among the ten thousand of an indexed peer.
 */
public final class PeerTable {
    /**
     * The divisor that limits one network to a quarter of a full table. An attacker has many ports and ids, but few
     * networks.
     */
    static final int NETWORK_SHARE = 4;

    /** The maximum number of groups remembered for a peer without a list. */
    public static final int GROUPS_MAX = 16;

    /** The minimum capacity for the entries of all lists, which suffices for 64 neighbours with a thousand groups each. */
    private static final int LISTED_MIN = 65_536;

    /** The maximum number of peers examined in one draw. */
    private static final int TRIES_MAX = 512;

    /** The connected peers of one /24, or of one /64 for IPv6. */
    static final class Network {
        final IpAddress prefix;
        int peers;

        Network(IpAddress prefix) {
            this.prefix = prefix;
        }
    }

    /** The peers in a group. */
    private static final class Members {
        final List<KnownPeer> peers = new ArrayList<>(1);

        /** The instance of the id that the peers share, or null if only lists have named the group. */
        @Nullable
        GroupId group;
    }

    private final int max;
    /** The peers by id, oldest first. */
    private final ShrinkingMap<Bytes, KnownPeer> byId = new ShrinkingMap<>(/* byUse= */ false);

    private final ShrinkingMap<Endpoint, KnownPeer> byEndpoint = new ShrinkingMap<>(/* byUse= */ false);
    private final ShrinkingMap<IpAddress, Network> networks = new ShrinkingMap<>(/* byUse= */ false);
    /** The members by their group's tag. This map is never iterated. */
    private final Map<Long, Members> members = new HashMap<>(4);
    // Drawing reorders these lists, and nothing else depends on their order.
    private final List<KnownPeer> direct = new ArrayList<>();
    private final List<KnownPeer> indexed = new ArrayList<>();
    private int proxied;
    private int inNetworks;

    /** The number of entries in all lists of groups. */
    private int listed;

    /** The few networks that have reached their share of a full table. */
    private final List<Network> fullNetworks = new ArrayList<>();
    /** The number of directly connected peers that choose their feeders. */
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

    public Collection<KnownPeer> all() {
        return byId.values();
    }

    /** Returns the number of connected peers, whether direct or proxied. */
    public int connected() {
        return direct.size() + proxied;
    }

    /** Returns the number of directly connected peers that are not indexed. */
    public int neighbours() {
        return direct.size() - indexed.size();
    }

    /**
     * Returns the approximate number of networks among the neighbours. Each peer with a loopback or private address
     * counts as one.
     */
    int networksOfNeighbours() {
        return networks.size() + neighbours() - inNetworks;
    }

    /**
     * Returns the number of connected peers in the network of this address, which is 0 for a loopback or private
     * address.
     */
    public int inNetworkOf(IpAddress ip) {
        Network network = networks.get(ip.prefix());
        return network == null ? 0 : network.peers;
    }

    /** Returns the peer with this id, adding it if it is new. Returns null if the table is full. */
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

    /**
     * Returns the eviction candidate that has been silent longest among the peers that are neither directly connected
     * nor spared, or null.
     */
    @Nullable
    public KnownPeer idlest(Predicate<KnownPeer> spared) {
        if (direct.size() == byId.size()) {
            return null;
        }
        KnownPeer found = null;
        for (KnownPeer peer : byId.values()) {
            if (!peer.direct() && !spared.test(peer) && (found == null || peer.lastReceivedNs < found.lastReceivedNs)) {
                found = peer;
            }
        }
        return found;
    }

    /**
     * Returns the directly connected peer to evict from a full table for a peer at this address. It is the oldest peer
     * of a network that has reached its share, preferring the new peer's own network. Returns null if there is no such
     * network.
     *
     * @param spared the peers that must not be evicted
     */
    @Nullable
    public KnownPeer evictionCandidate(IpAddress newcomer, Predicate<KnownPeer> spared) {
        if (fullNetworks.isEmpty()) {
            return null;
        }
        Network own = networks.get(newcomer.prefix());
        Network fullNetwork = fullNetworks.contains(own)
                ? own
                : Collections.max(fullNetworks, Comparator.comparingInt(each -> each.peers));
        return longestKnown(peer -> peer.network == fullNetwork && !spared.test(peer));
    }

    /**
     * Returns the peer that leaves a full table for one at this endpoint, or null. A peer that is not directly connected goes first, and
     * a proxied member of a joined group last among those. Next is the oldest peer of a network that exceeds its share. Finally, the oldest
     * peer leaves for a configured peer, and at an indexed peer, which exists to serve new peers, for any other.
     *
     * @param proven whether the newcomer's address is validated; otherwise it displaces neither a validated peer nor a member
     * @param rotates whether this peer is indexed
     */
    @Nullable
    public KnownPeer evictionFor(Endpoint at, boolean proven, boolean rotates, Predicate<Endpoint> isConfigured) {
        Predicate<KnownPeer> configured = peer -> isConfigured.test(peer.endpoint);
        KnownPeer leaving = idlest(configured.or(peer -> peer.groupList() != null));
        if (leaving != null || !proven) {
            return leaving;
        }
        leaving = idlest(configured);
        if (leaving == null) {
            leaving = evictionCandidate(at.ip(), configured);
        }
        if (leaving == null && (rotates || isConfigured.test(at))) {
            leaving = longestKnown(configured.negate());
        }
        return leaving;
    }

    private int networkLimit() {
        return Math.max(2, max / NETWORK_SHARE);
    }

    /** Returns the oldest directly connected peer that matches and is not indexed, or null. */
    @Nullable
    public KnownPeer longestKnown(Predicate<KnownPeer> wanted) {
        for (KnownPeer peer : byId.values()) {
            if (peer.direct() && !peer.indexed && wanted.test(peer)) {
                return peer;
            }
        }
        return null;
    }

    /** Changes a peer's endpoint and socket. */
    public void move(KnownPeer peer, Endpoint endpoint, int socket) {
        removeFrom(byEndpoint, peer.endpoint, peer);
        leaveNetwork(peer);
        peer.endpoint = endpoint;
        peer.socket = socket;
        byEndpoint.put(endpoint, peer);
        if (peer.direct()) {
            enterNetwork(peer);
        }
    }

    /** Changes a peer's connection state. */
    public void state(KnownPeer peer, KnownPeer.State state) {
        boolean before = peer.direct();
        proxied += (state == KnownPeer.State.PROXIED ? 1 : 0) - (peer.state == KnownPeer.State.PROXIED ? 1 : 0);
        peer.state = state;
        if (before == peer.direct()) {
            return;
        }
        if (before) {
            choosesFeeders(peer, false);
            removeFrom(direct, peer);
            removeFrom(indexed, peer);
            leaveNetwork(peer);
        } else {
            // The peer is validated at this endpoint, so it replaces any other peer known there.
            byEndpoint.put(peer.endpoint, peer);
            direct.add(peer);
            if (peer.indexed) {
                indexed.add(peer);
            }
            enterNetwork(peer);
        }
    }

    /** Records whether a directly connected peer chooses its feeders. */
    public void choosesFeeders(KnownPeer peer, boolean value) {
        choosing += (value ? 1 : 0) - (peer.choosesFeeders ? 1 : 0);
        peer.choosesFeeders = value;
    }

    /** Returns whether any directly connected peer relies on random forwarding instead of feeders. */
    public boolean anyWithoutFeeders() {
        return choosing < direct.size();
    }

    /** Records whether a peer is indexed. */
    public void indexed(KnownPeer peer, boolean value) {
        if (peer.indexed != value) {
            peer.indexed = value;
            if (value && peer.direct()) {
                indexed.add(peer);
            } else {
                removeFrom(indexed, peer);
            }
        }
    }

    /**
     * Adds a peer to its network. Loopback and private addresses are exempt, because many peers share them
     * legitimately, as on a test machine.
     */
    private void enterNetwork(KnownPeer peer) {
        IpAddress ip = peer.endpoint.ip();
        if (!ip.isLoopback() && !ip.isPrivate()) {
            Network network = networks.get(ip.prefix());
            if (network == null) {
                network = new Network(ip.prefix());
                networks.put(network.prefix, network);
            }
            if (++network.peers == networkLimit()) {
                fullNetworks.add(network);
            }
            inNetworks++;
            peer.network = network;
        }
    }

    private void leaveNetwork(KnownPeer peer) {
        Network network = peer.network;
        peer.network = null;
        inNetworks -= network == null ? 0 : 1;
        if (network != null && network.peers == networkLimit()) {
            fullNetworks.remove(network);
        }
        if (network != null && --network.peers == 0) {
            networks.remove(network.prefix);
            networks.shrink();
        }
    }

    /**
     * Records that a peer without a list was seen in a group or, if the subcluster id is unset, in a cluster. Returns false if its oldest
     * group had to be forgotten.
     */
    public boolean seenIn(KnownPeer peer, GroupId group, long nowNs) {
        if (group.clusterId().isZero() || byId.get(peer.id) != peer || peer.groupList != null) {
            return true;
        }
        Members known = members.computeIfAbsent(group.tag(), tag -> new Members());
        GroupId shared = known.group != null && known.group.equals(group) ? known.group : group;
        known.group = shared;
        if (peer.seenIn(shared, nowNs)) {
            known.peers.add(peer);
        }
        boolean fits = peer.groups().size() <= GROUPS_MAX;
        if (!fits) {
            removeFromGroup(peer, peer.groups().getFirst());
        }
        return fits;
    }

    /** Records that a peer without a list has left a group. */
    public void removeFromGroup(KnownPeer peer, GroupId group) {
        if (peer.removeGroup(group)) {
            removeMember(peer, group.tag());
        }
    }

    private void removeMember(KnownPeer peer, long tag) {
        Members known = members.get(tag);
        if (known != null) {
            removeFrom(known.peers, peer);
            if (known.peers.isEmpty()) {
                members.remove(tag);
            }
        }
    }

    /** Returns the maximum number of entries in all lists of groups. */
    public int listedMax() {
        return Math.clamp((long) GROUPS_MAX * max, LISTED_MIN, Integer.MAX_VALUE);
    }

    /** Replaces all that is known about a peer's groups with a list. Returns false if the longest lists had to be shortened for it. */
    public boolean setGroupList(KnownPeer peer, GroupList list) {
        if (byId.get(peer.id) != peer) {
            return true;
        }
        peer.groups().forEach(group -> removeFromGroup(peer, group));
        replaceList(peer, list);
        boolean fits = listed <= listedMax();
        while (listed > listedMax()) {
            KnownPeer longest = Collections.max(
                    byId.values(), Comparator.comparingInt(each -> listOf(each).size()));
            replaceList(longest, listOf(longest).first(listOf(longest).size() / 2));
        }
        return fits;
    }

    /** Forgets a peer's list of groups, if it has one. */
    public void removeGroupList(KnownPeer peer) {
        replaceList(peer, GroupList.EMPTY);
        peer.groupList = null;
        peer.groupListDigest = GroupList.NO_DIGEST;
    }

    private static GroupList listOf(KnownPeer peer) {
        return peer.groupList == null ? GroupList.EMPTY : peer.groupList;
    }

    private void replaceList(KnownPeer peer, GroupList list) {
        GroupList before = listOf(peer);
        before.tags().filter(tag -> !list.contains(tag)).forEach(tag -> removeMember(peer, tag));
        list.tags()
                .filter(tag -> !before.contains(tag))
                .forEach(tag -> members.computeIfAbsent(tag, unused -> new Members())
                        .peers
                        .add(peer));
        listed += list.size() - before.size();
        peer.groupList = list;
    }

    /** Returns the number of peers that have been seen in a group or list it. */
    public int countIn(GroupId group) {
        Members known = members.get(group.tag());
        return known == null ? 0 : known.peers.size();
    }

    public void remove(KnownPeer peer) {
        state(peer, KnownPeer.State.KNOWN);
        peer.groups().forEach(group -> removeFromGroup(peer, group));
        removeGroupList(peer);
        removeFrom(byId, peer.id, peer);
        removeFrom(byEndpoint, peer.endpoint, peer);
    }

    private static <K> void removeFrom(ShrinkingMap<K, KnownPeer> table, K key, KnownPeer peer) {
        if (table.get(key) == peer) {
            table.remove(key);
            table.shrink();
        }
    }

    private static void removeFrom(List<KnownPeer> list, KnownPeer peer) {
        int at = list.indexOf(peer);
        if (at >= 0) {
            KnownPeer last = list.removeLast();
            if (at < list.size()) {
                list.set(at, last);
            }
        }
    }

    /** Returns whether any directly connected peer matches. */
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

    /** Returns the sorted ids of the connected peers that match. */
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
     * Returns random directly connected peers that match. One of them is drawn uniformly by network, regardless of each
     * network's size, so that an attacker that fills the table from one network cannot take all draws.
     */
    public List<KnownPeer> draw(int count, RandomGenerator random, Predicate<KnownPeer> wanted) {
        List<KnownPeer> drawn = new ArrayList<>(count + 1);
        boolean drawnByNetwork = count == 0;
        for (int i = 0; i < Math.min(direct.size(), TRIES_MAX) && (drawn.size() < count || !drawnByNetwork); i++) {
            Collections.swap(direct, i, i + random.nextInt(direct.size() - i));
            KnownPeer peer = direct.get(i);
            if (!wanted.test(peer)) {
                continue;
            }
            Network network = peer.network;
            if (!drawnByNetwork && (network == null || network.peers == 1 || random.nextInt(network.peers) == 0)) {
                drawnByNetwork = true;
                drawn.addFirst(peer);
            } else if (drawn.size() < count) {
                drawn.add(peer);
            }
        }
        return drawn.size() > count ? drawn.subList(0, count) : drawn;
    }

    /** Returns random connected indexed peers that match. */
    public List<KnownPeer> drawIndexed(int count, RandomGenerator random, Predicate<KnownPeer> wanted) {
        return draw(indexed, count, random, wanted);
    }

    /** Returns random peers that match and have been seen in a group. */
    public List<KnownPeer> drawFrom(GroupId group, int count, RandomGenerator random, Predicate<KnownPeer> wanted) {
        Members known = members.get(group.tag());
        return known == null ? new ArrayList<>() : draw(known.peers, count, random, wanted);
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
