package dev.starling.internal.libp2p.peerstore;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.libp2p.AddressKind;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The peer store's data about one peer. Addresses, key and record are stored in binary form, which takes a quarter of
 * the memory.
 */
final class PeerEntry {
    /** The estimated memory overhead of an entry, in bytes. */
    private static final int WEIGHT = 400;

    private static final int PART_WEIGHT = 120;

    /** The minimum size limit of an entry, which fits a key, a record and an agent version of the maximum sizes. */
    static final int BYTES_MIN = 16 << 10;

    /** The source, expiry time and failure count of an address. */
    static final class AddressState {
        AddressKind kind;
        long untilNs;
        int failures;

        AddressState(AddressKind kind, long untilNs, int failures) {
            this.kind = kind;
            this.untilNs = untilNs;
            this.failures = failures;
        }
    }

    final PeerId peer;
    final Map<Bytes, AddressState> addresses = new LinkedHashMap<>();
    /** The network from which we first learned of the peer, or empty if the information is local. */
    Optional<IpAddress> source;

    Bytes key = Bytes.EMPTY;
    Bytes record = Bytes.EMPTY;
    /** The sequence number of the newest signed peer record. It is valid only if {@link #sequenced} is set. */
    long sequence;

    boolean sequenced;
    List<String> protocols = List.of();
    String agent = "";
    /** The smoothed RTT, or 0 if it has not been measured. */
    long latencyNs;

    /** The time at which the peer was last connected or reported. */
    long seenNs;

    /** Whether there is a connection to the peer. */
    boolean connected;

    boolean reached;
    private long weight;

    PeerEntry(PeerId peer, Optional<IpAddress> source, long nowNs) {
        this.peer = peer;
        this.source = source;
        seenNs = nowNs;
    }

    /** Returns whether the peer is neither connected nor has ever been reached. Such peers are evicted first. */
    boolean isUnverified() {
        return !connected && !reached;
    }

    @Nullable
    AddressState stateOf(Multiaddr address) {
        return addresses.get(address.bytes());
    }

    /** Returns whether the address has expired. */
    boolean isExpired(AddressState state, long nowNs) {
        return state.untilNs <= nowNs && !(connected && state.kind == AddressKind.CONFIRMED);
    }

    /** Drops the worst addresses until the entry is within the limits. */
    void trim(int addressesMax, int bytesMax) {
        while (addresses.size() > addressesMax || (updateWeight() > bytesMax && addresses.size() > 1)) {
            Bytes worst = addresses.entrySet().stream()
                    .max(Map.Entry.comparingByValue(byValue()))
                    .orElseThrow()
                    .getKey();
            addresses.remove(worst);
        }
    }

    /** Stores as many of the protocols as fit into half of the entry's size limit. */
    void protocols(List<String> wanted, int bytesMax) {
        List<String> retained = new ArrayList<>();
        int weight = 0;
        for (String protocol : wanted) {
            weight += weight(protocol);
            if (weight > bytesMax / 2) {
                break;
            }
            retained.add(protocol);
        }
        protocols = List.copyOf(retained);
    }

    private static int weight(String protocol) {
        return PART_WEIGHT / 2 + 2 * protocol.length();
    }

    /**
     * Returns the order of addresses from best to worst: fewest failures, then most trusted source, then latest expiry.
     */
    static Comparator<AddressState> byValue() {
        return Comparator.comparingInt((AddressState k) -> k.failures)
                .thenComparing(k -> k.kind)
                .thenComparing(
                        Comparator.comparingLong((AddressState k) -> k.untilNs).reversed());
    }

    List<Map.Entry<Bytes, AddressState>> ranked(long nowNs) {
        List<Map.Entry<Bytes, AddressState>> ranked = new ArrayList<>();
        for (Map.Entry<Bytes, AddressState> address : addresses.entrySet()) {
            if (!isExpired(address.getValue(), nowNs)) {
                ranked.add(address);
            }
        }
        ranked.sort(Map.Entry.comparingByValue(byValue()));
        return ranked;
    }

    /** Recomputes and returns the estimated memory use, in bytes. */
    long updateWeight() {
        long sum = WEIGHT + key.length() + record.length() + 2L * agent.length();
        for (Bytes address : addresses.keySet()) {
            sum += PART_WEIGHT + address.length();
        }
        for (String protocol : protocols) {
            sum += weight(protocol);
        }
        weight = sum;
        return sum;
    }

    /** Returns the last computed estimate. */
    long weight() {
        return weight;
    }
}
