package dev.starling.internal.torrent.swarm;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.config.TorrentConfig;
import dev.starling.internal.core.util.FairEviction;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * Shares a torrent's connections between addresses (ADR 76). One address may use all free connections. Those beyond
 * its share do not stop the dialing or compete for upload slots, so that one host cannot isolate the torrent.
 */
final class PeerCapacity {
    /** The number of connections of one address that count like those of different addresses. */
    private static final int SHARE = 4;

    private static final long IDLE_NS = 300 * SECOND;

    private final TorrentConfig config;
    /** A view of the connected peers, the oldest first. */
    private final Collection<SwarmPeer> peers;

    private final PeerAddresses addresses;

    PeerCapacity(TorrentConfig config, Collection<SwarmPeer> peers, PeerAddresses addresses) {
        this.config = config;
        this.peers = peers;
        this.addresses = addresses;
    }

    /** Tests whether a new peer can stay only in place of another. */
    boolean isFullFor(SwarmPeer newcomer) {
        // More dials may succeed than there are slots, so some slots stay reserved for inbound connections.
        int slotsMax = config.peersMax() - (newcomer.dialed ? config.peersMax() / 4 : 0);
        return peers.size() >= slotsMax && !newcomer.webSeed;
    }

    /**
     * Returns the peer that a new one replaces, from the address that holds the most. Discovered peers go before those
     * that the user named, and idle ones before busy ones.
     */
    Optional<SwarmPeer> victimFor(SwarmPeer newcomer) {
        return FairEviction.victim(
                peers,
                one -> one.addressKey,
                newcomer.addressKey,
                Comparator.comparing((SwarmPeer one) -> addresses.isOwn(one.address()))
                        .thenComparing(PeerCapacity::hasInterest)
                        .thenComparingLong(one -> one.tradedAtNs));
    }

    /** Returns the longest-idle peer when slots are scarce, because idle peers would otherwise occupy them all. */
    Optional<SwarmPeer> idleVictim(boolean complete, long nowNs) {
        boolean crowded = peers.size() >= config.peersMax() || (!mayDial() && addresses.hasDue(complete, nowNs));
        return crowded
                ? peers.stream()
                        .filter(one -> !hasInterest(one) && nowNs - one.tradedAtNs > IDLE_NS)
                        .min(Comparator.comparingLong(one -> one.tradedAtNs))
                : Optional.empty();
    }

    private static boolean hasInterest(SwarmPeer peer) {
        return peer.interested || peer.choking.interested;
    }

    /** Tests whether more peers are dialed, which stops when half of the connection slots are in use. */
    boolean mayDial() {
        return 2 * withinShare(peers).size() < config.peersMax();
    }

    /** Tests whether a peer's connection is among the oldest of its address. */
    boolean isWithinShare(SwarmPeer peer) {
        return withinShare(peers).contains(peer);
    }

    /**
     * Returns the interested peers that compete for the upload slots in a round. The peers of a crowded address take
     * turns, and exceed its share only if slots would stay unused.
     */
    List<ChokeState> uploadCandidates() {
        List<SwarmPeer> interested =
                peers.stream().filter(one -> one.choking.interested).toList();
        List<SwarmPeer> byTurn = new ArrayList<>(interested);
        byTurn.sort(Comparator.comparingInt(one -> one.choking.lastTurn()));
        Set<SwarmPeer> chosen = withinShare(byTurn);
        for (SwarmPeer peer : byTurn) {
            // The optimistic unchoke is one more than the regular slots.
            if (chosen.size() <= config.slots()) {
                chosen.add(peer);
            }
        }
        return interested.stream()
                .filter(chosen::contains)
                .map(one -> one.choking)
                .toList();
    }

    /** Returns the first peers of each address, up to its share. */
    private static Set<SwarmPeer> withinShare(Collection<SwarmPeer> inOrder) {
        Map<String, Integer> held = new HashMap<>();
        Set<SwarmPeer> first = new HashSet<>();
        for (SwarmPeer peer : inOrder) {
            if (held.merge(peer.addressKey, 1, Integer::sum) <= SHARE) {
                first.add(peer);
            }
        }
        return first;
    }
}
