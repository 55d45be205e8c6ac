package dev.starling.testbed.dht;

import dev.starling.core.Bytes;
import dev.starling.internal.libp2p.kad.KadOutput;
import dev.starling.libp2p.KadPeer;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;

/** The requests of one Kademlia lookup and the referrals in their responses. This class is thread-safe. */
public final class LookupTrace {
    private static final int REQUESTS_MAX = 256;

    /**
     * One request. Times count from the start of the lookup.
     *
     * @param referrer the peer that first named the queried peer, or empty if it came from the requester's routing table
     * @param hops 1 for a peer from the routing table, and one more for each referral
     * @param respondedMs the time of the response, or NaN if there has been none
     * @param referrals the peers that the response named
     */
    public record Request(
            KadPeer to,
            Optional<KadPeer> referrer,
            int hops,
            double sentMs,
            double respondedMs,
            List<KadPeer> referrals) {
        public boolean hasResponse() {
            return !Double.isNaN(respondedMs);
        }
    }

    private final Bytes key;
    private final long beganNs;
    private final Map<Long, Request> requests = new LinkedHashMap<>();
    /** For each peer that the routing table lacked, the request whose response first named it. */
    private final Map<KadPeer, Request> referredBy = new HashMap<>();

    private List<KadPeer> contacts = List.of();

    LookupTrace(Bytes key, long beganNs) {
        this.key = key;
        this.beganNs = beganNs;
    }

    synchronized void requested(KadOutput.Ask request, Supplier<List<KadPeer>> routingTable, long nowNs) {
        if (!request.question().key().equals(key) || requests.size() >= REQUESTS_MAX) {
            return;
        }
        if (requests.isEmpty()) {
            contacts = List.copyOf(routingTable.get());
        }
        Optional<Request> source = Optional.ofNullable(referredBy.get(request.to()));
        int hops = source.map(Request::hops).orElse(0) + 1;
        requests.put(
                request.number(),
                new Request(request.to(), source.map(Request::to), hops, sinceStartMs(nowNs), Double.NaN, List.of()));
    }

    synchronized void responded(long number, List<KadPeer> referrals, long nowNs) {
        Request sent = requests.get(number);
        if (sent == null) {
            return;
        }
        requests.put(
                number,
                new Request(
                        sent.to, sent.referrer, sent.hops, sent.sentMs, sinceStartMs(nowNs), List.copyOf(referrals)));
        referrals.stream().filter(peer -> !contacts.contains(peer)).forEach(peer -> referredBy.putIfAbsent(peer, sent));
    }

    private double sinceStartMs(long nowNs) {
        return (nowNs - beganNs) / 1e6;
    }

    /** Returns the requester's routing table at the time of the first request. */
    public synchronized List<KadPeer> contacts() {
        return contacts;
    }

    /** Returns the requests in the order in which they were sent. */
    public synchronized List<Request> requests() {
        return List.copyOf(requests.values());
    }
}
