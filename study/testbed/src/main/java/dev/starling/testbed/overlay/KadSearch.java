package dev.starling.testbed.overlay;

import dev.starling.core.Bytes;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtQuery;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import dev.starling.peer.World;
import dev.starling.testbed.dht.DhtProbe;
import dev.starling.testbed.dht.LookupTrace;
import dev.starling.testbed.overlay.OverlayPicture.Walk;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Tracks one Kademlia lookup from its first request to its end. It counts as successful only if it returns a real
 * address of the wanted peer, or the real provider.
 */
final class KadSearch {
    /** The number of key positions that a double can represent exactly. */
    private static final double PLACES = 0x1p53;

    /** The peer that makes a lookup. */
    record Requester(int number, Dht dht, DhtProbe probe) {}

    final int requester;
    /** The peer that is looked up, or the provider of the content. */
    final int wanted;

    private final World world;
    private final OverlayHosts hosts;
    private final DeliveryStats arrivals;
    private final PeerId id;
    private final List<Multiaddr> addresses;
    private final KadKey target;
    private final HopRecorder path;
    private final LookupTrace trace;
    /** The hop count of the last responder, which is attributed to a result. */
    private int hops = 1;

    private volatile boolean found;

    private KadSearch(
            int number,
            Requester requester,
            int wanted,
            String what,
            Bytes key,
            OverlayHosts hosts,
            World world,
            DeliveryStats arrivals) {
        this.requester = requester.number;
        trace = requester.probe.trace(key);
        this.wanted = wanted;
        this.world = world;
        this.hosts = hosts;
        this.arrivals = arrivals;
        id = hosts.peer(wanted).peerId();
        addresses = hosts.peer(wanted).addresses().stream()
                .map(Multiaddr::withoutPeerId)
                .flatMap(Optional::stream)
                .toList();
        target = KadKey.of(key);
        path = new HopRecorder(
                number, requester.number, what, place(target), world.elapsed().toNanos());
    }

    static KadSearch forPeer(
            int number, Requester requester, int wanted, OverlayHosts hosts, World world, DeliveryStats arrivals) {
        PeerId peer = hosts.peer(wanted).peerId();
        KadSearch search =
                new KadSearch(number, requester, wanted, "peer " + wanted, peer.bytes(), hosts, world, arrivals);
        search.follow(requester.dht.findAddresses(peer));
        return search;
    }

    static KadSearch forContent(
            int number,
            Requester requester,
            int provider,
            Bytes key,
            OverlayHosts hosts,
            World world,
            DeliveryStats arrivals) {
        KadSearch search =
                new KadSearch(number, requester, provider, "content of peer " + provider, key, hosts, world, arrivals);
        search.follow(requester.dht.findProviders(key, 1));
        return search;
    }

    /** Returns a key's position in the key space, from 0 to 1. */
    static double place(KadKey key) {
        return (key.first() >>> 11) / PLACES;
    }

    private void follow(DhtQuery<?> quest) {
        quest.onEvent(this::onEvent);
    }

    /** Handles a query event on the requester's event loop. */
    private void onEvent(DhtEvent event) {
        long nowNs = world.elapsed().toNanos();
        switch (event) {
            case DhtEvent.Responded(KadPeer peer, int depth) -> {
                hops = depth + 1;
                // An address from the requester's own table is found immediately, but the lookup continues.
                arrivals.lasted(path.number, nowNs - path.beganNs);
                hosts.number(peer.id())
                        .ifPresent(number ->
                                path.step(nowNs, requester, number, depth + 1, target.commonBits(KadKey.ofPeer(peer))));
            }
            case DhtEvent.Found(KadPeer peer) ->
                found(nowNs, peer.addresses().stream().anyMatch(addresses::contains));
            case DhtEvent.Provider(KadPeer provider) ->
                found(nowNs, provider.id().equals(id));
            case DhtEvent.Done(List<KadPeer> peers, int asked) -> path.ends(outcome() + ", " + asked + " queried");
            case DhtEvent.Failed(DhtEvent.Reason reason, String text) ->
                path.ends(text.replace(id.toString(), "peer " + wanted));
            case DhtEvent.Value _ -> {}
        }
    }

    private String outcome() {
        if (!found) {
            return "wrong result";
        }
        return hosts.canCommunicate(requester, wanted) ? "found" : "found its address, but cannot reach it";
    }

    private void found(long nowNs, boolean right) {
        if (right && !found) {
            arrivals.note(path.number, nowNs - path.beganNs, hops);
            found = true;
        }
    }

    boolean found() {
        return found;
    }

    LookupDetail detail() {
        List<LookupDetail.Request> requests = new ArrayList<>();
        for (LookupTrace.Request request : trace.requests()) {
            int referrer =
                    request.referrer().flatMap(peer -> hosts.number(peer.id())).orElse(requester);
            hosts.number(request.to().id())
                    .ifPresent(to -> requests.add(new LookupDetail.Request(
                            to, referrer, request.sentMs(), request.respondedMs(), numbers(request.referrals()))));
        }
        return new LookupDetail(path.number, numbers(trace.contacts()), requests);
    }

    private List<Integer> numbers(List<KadPeer> peers) {
        return peers.stream().flatMap(peer -> hosts.number(peer.id()).stream()).toList();
    }

    Walk walk() {
        return path.walk();
    }
}
