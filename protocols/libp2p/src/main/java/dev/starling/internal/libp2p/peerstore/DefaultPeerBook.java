package dev.starling.internal.libp2p.peerstore;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.PublicKey;
import dev.starling.identity.SignedEnvelope;
import dev.starling.libp2p.AddressKind;
import dev.starling.libp2p.KnownPeer;
import dev.starling.libp2p.PeerBook;
import dev.starling.libp2p.PeerRecord;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The implementation of {@link PeerBook}, with the methods through which the host records its dials and connections. */
public final class DefaultPeerBook implements PeerBook {
    /** The maximum length of a stored agent version, in characters. */
    public static final int AGENT_CHARS_MAX = 256;

    /** The maximum length of a stored protocol id, in characters. */
    public static final int PROTOCOL_CHARS_MAX = 256;

    private final PeerBookConfig config;
    private final Map<PeerId, PeerEntry> entries = new LinkedHashMap<>();
    /** The peers that were reached and are not connected now, least recently seen first. */
    private final Map<PeerId, PeerEntry> reachedPeers = new LinkedHashMap<>();
    /** The unverified peers by source network, each group with the least recently reported first. */
    private final Map<Optional<IpAddress>, Map<PeerId, PeerEntry>> unverified = new LinkedHashMap<>();

    private int unverifiedCount;
    private long weight;

    /** Creates an empty peer store. */
    public DefaultPeerBook(PeerBookConfig config) {
        this.config = config;
    }

    // ---- addresses

    @Override
    public int learned(PeerId peer, List<Multiaddr> addresses, Optional<IpAddress> reporter, long nowNs) {
        return addAddresses(peer, addresses, AddressKind.LEARNED, reporter, nowNs);
    }

    private int addAddresses(
            PeerId peer, List<Multiaddr> addresses, AddressKind kind, Optional<IpAddress> reporter, long nowNs) {
        List<Multiaddr> accepted = new ArrayList<>();
        for (Multiaddr address : addresses) {
            boolean otherPeer =
                    address.peerId().isPresent() && !address.peerId().get().equals(peer);
            if (!otherPeer && accepted.size() < config.addressesMax() && PeerBook.acceptable(address, reporter)) {
                address.withoutPeerId().ifPresent(accepted::add);
            }
        }
        if (accepted.isEmpty()) {
            return 0;
        }
        long ttlNs = kind == AddressKind.CERTIFIED
                ? config.life().certifiedNs()
                : config.life().learnedNs();
        change(peer, reporter, nowNs, entry -> {
            for (Multiaddr address : accepted) {
                PeerEntry.AddressState known = entry.stateOf(address);
                if (known == null) {
                    entry.addresses.put(address.bytes(), new PeerEntry.AddressState(kind, nowNs + ttlNs, 0));
                } else if (known.failures == 0 || kind == AddressKind.CERTIFIED) {
                    // Repeated reports do not extend the TTL of an address that has failed.
                    known.kind = kind.compareTo(known.kind) < 0 ? kind : known.kind;
                    known.untilNs = Math.max(known.untilNs, nowNs + ttlNs);
                }
            }
        });
        return accepted.size();
    }

    @Override
    public boolean certified(SignedEnvelope envelope, Optional<IpAddress> reporter, long nowNs) {
        return certified(envelope, PeerRecord.open(envelope), reporter, nowNs);
    }

    @Override
    public boolean certified(SignedEnvelope envelope, PeerRecord record, Optional<IpAddress> reporter, long nowNs) {
        PeerEntry before = entries.get(record.peerId());
        if (before != null && before.sequenced && Long.compareUnsigned(record.sequence(), before.sequence) <= 0) {
            return false;
        }
        addAddresses(record.peerId(), record.addresses(), AddressKind.CERTIFIED, reporter, nowNs);
        PeerEntry entry = entries.get(record.peerId());
        if (entry == null) {
            return true;
        }
        change(record.peerId(), reporter, nowNs, changed -> {
            changed.sequenced = true;
            changed.sequence = record.sequence();
            // For unverified peers only the addresses are stored, because an attacker can generate any number of keys
            // and records.
            changed.record = changed.isUnverified() ? Bytes.EMPTY : envelope.encoded();
            changed.addresses
                    .entrySet()
                    .removeIf(address -> address.getValue().kind == AddressKind.CERTIFIED
                            && record.addresses().stream()
                                    .noneMatch(listed -> listed.withoutPeerId()
                                            .map(Multiaddr::bytes)
                                            .equals(Optional.of(address.getKey()))));
        });
        return true;
    }

    /** Records a successful dial. */
    public void reached(PeerId peer, Multiaddr address, long nowNs) {
        Optional<Multiaddr> bare = address.withoutPeerId();
        change(peer, Optional.empty(), nowNs, entry -> {
            entry.reached = true;
            bare.ifPresent(known -> entry.addresses.put(
                    known.bytes(),
                    new PeerEntry.AddressState(
                            AddressKind.CONFIRMED, nowNs + config.life().confirmedNs(), 0)));
        });
    }

    /** Records a failed dial. */
    public void failed(PeerId peer, Multiaddr address, long nowNs) {
        PeerEntry entry = entries.get(peer);
        PeerEntry.AddressState known = entry == null
                ? null
                : address.withoutPeerId().map(entry::stateOf).orElse(null);
        if (known == null) {
            return;
        }
        known.failures++;
        boolean confirmed = known.kind == AddressKind.CONFIRMED;
        if (known.failures >= (confirmed ? config.failuresMax() * config.failuresMax() : config.failuresMax())) {
            forget(peer, address);
        } else if (!confirmed) {
            known.untilNs = Math.min(known.untilNs, nowNs + config.life().failedNs());
        }
    }

    /** Removes an address, for example because it leads to a different peer. */
    public void forget(PeerId peer, Multiaddr address) {
        PeerEntry entry = entries.get(peer);
        if (entry != null) {
            address.withoutPeerId().ifPresent(bare -> entry.addresses.remove(bare.bytes()));
            reweigh(entry);
            if (entry.isUnverified() && entry.addresses.isEmpty()) {
                remove(entry);
            }
        }
    }

    @Override
    public List<Multiaddr> addresses(PeerId peer, long nowNs) {
        PeerEntry entry = entries.get(peer);
        return entry == null
                ? List.of()
                : entry.ranked(nowNs).stream()
                        .map(address -> Multiaddr.of(address.getKey()))
                        .toList();
    }

    @Override
    public boolean confirmed(PeerId peer, Multiaddr address) {
        PeerEntry entry = entries.get(peer);
        PeerEntry.AddressState known = entry == null ? null : entry.stateOf(address);
        return known != null && known.kind == AddressKind.CONFIRMED;
    }

    // ---- peer metadata

    /**
     * Records that the peer is connected.
     *
     * @param from the peer's observed IP address
     */
    public void connected(PeerId peer, Optional<IpAddress> from, long nowNs) {
        change(peer, from, nowNs, entry -> entry.connected = true);
    }

    /** Records that the peer's last connection has closed. */
    public void disconnected(PeerId peer, long nowNs) {
        PeerEntry entry = entries.get(peer);
        if (entry == null || !entry.connected) {
            return;
        }
        change(peer, entry.source, nowNs, left -> {
            left.connected = false;
            for (PeerEntry.AddressState known : left.addresses.values()) {
                if (known.kind == AddressKind.CONFIRMED && known.failures == 0) {
                    known.untilNs = nowNs + config.life().confirmedNs();
                }
            }
            left.record = left.isUnverified() ? Bytes.EMPTY : left.record;
        });
    }

    /**
     * Stores a peer's verified public key. The call is ignored for peers that are neither connected nor were ever
     * reached.
     */
    public void key(PeerId peer, PublicKey key, long nowNs) {
        update(peer, nowNs, entry -> entry.key = key.encoded());
    }

    /**
     * Stores a peer's protocols and agent version, truncated to the limits. The call is ignored for peers that are
     * neither connected nor were ever reached.
     */
    public void identified(PeerId peer, List<String> protocols, Optional<String> agent, long nowNs) {
        List<String> retained = protocols.stream()
                .filter(protocol -> protocol.length() <= PROTOCOL_CHARS_MAX)
                .distinct()
                .limit(config.protocolsMax())
                .toList();
        update(peer, nowNs, entry -> {
            entry.protocols(retained, config.peerBytesMax());
            agent.ifPresent(
                    name -> entry.agent = name.length() <= AGENT_CHARS_MAX ? name : name.substring(0, AGENT_CHARS_MAX));
        });
    }

    /** Adds an RTT sample, which is smoothed with a weight of 1/8 as in TCP (RFC 6298). */
    public void latency(PeerId peer, long rttNs, long nowNs) {
        if (rttNs > 0) {
            update(
                    peer,
                    nowNs,
                    entry -> entry.latencyNs =
                            entry.latencyNs == 0 ? rttNs : entry.latencyNs + (rttNs - entry.latencyNs) / 8);
        }
    }

    @Override
    public OptionalLong latencyNs(PeerId peer) {
        PeerEntry entry = entries.get(peer);
        return entry == null || entry.latencyNs == 0 ? OptionalLong.empty() : OptionalLong.of(entry.latencyNs);
    }

    @Override
    public Optional<KnownPeer> peer(PeerId peer, long nowNs) {
        return Optional.ofNullable(entries.get(peer)).map(entry -> view(entry, nowNs));
    }

    private static KnownPeer view(PeerEntry entry, long nowNs) {
        return new KnownPeer(
                entry.peer,
                entry.ranked(nowNs).stream()
                        .map(address -> new KnownPeer.Address(
                                Multiaddr.of(address.getKey()),
                                address.getValue().kind,
                                address.getValue().untilNs,
                                address.getValue().failures))
                        .toList(),
                entry.key.isEmpty() ? Optional.empty() : Optional.of(PublicKey.of(entry.key)),
                entry.protocols,
                entry.agent,
                entry.record.isEmpty() ? Optional.empty() : Optional.of(SignedEnvelope.of(entry.record)),
                entry.latencyNs == 0 ? OptionalLong.empty() : OptionalLong.of(entry.latencyNs),
                entry.connected);
    }

    @Override
    public List<PeerId> peers() {
        return List.copyOf(entries.keySet());
    }

    /** Returns the number of peers in the store. */
    public int size() {
        return entries.size();
    }

    /** Returns the estimated memory use of the store, in bytes. */
    public long bytes() {
        return weight;
    }

    // ---- limits

    private void update(PeerId peer, long nowNs, Consumer<PeerEntry> change) {
        PeerEntry entry = entries.get(peer);
        if (entry != null && !entry.isUnverified()) {
            change(peer, entry.source, nowNs, change);
        }
    }

    /** Changes or creates an entry, and then enforces the limits. */
    private void change(PeerId peer, Optional<IpAddress> reporter, long nowNs, Consumer<PeerEntry> change) {
        PeerEntry entry = entries.get(peer);
        if (entry == null) {
            entry = new PeerEntry(peer, reporter.map(DefaultPeerBook::sourceNetwork), nowNs);
        } else {
            index(entry, false);
        }
        change.accept(entry);
        entry.seenNs = nowNs;
        insert(entry);
    }

    /** Inserts an entry and enforces the limits. An unverified peer without addresses is dropped instead. */
    private void insert(PeerEntry entry) {
        if (entry.isUnverified() && entry.addresses.isEmpty()) {
            entries.remove(entry.peer);
            return;
        }
        entry.trim(entry.isUnverified() ? config.strangerAddressesMax() : config.addressesMax(), config.peerBytesMax());
        index(entry, true);
        enforceLimits();
    }

    static IpAddress sourceNetwork(IpAddress ip) {
        return ip.v4() ? ip.prefix() : new IpAddress(ip.high() & -1L << 32, 0, false);
    }

    /** Adds an entry to its eviction list and to the total size, or removes it from them. */
    void index(PeerEntry entry, boolean add) {
        if (add) {
            entries.put(entry.peer, entry);
            weight += entry.updateWeight();
        } else {
            weight -= entry.weight();
        }
        if (entry.isUnverified()) {
            Map<PeerId, PeerEntry> group = unverified.computeIfAbsent(entry.source, source -> new LinkedHashMap<>());
            if (add) {
                unverifiedCount += group.put(entry.peer, entry) == null ? 1 : 0;
            } else {
                unverifiedCount -= group.remove(entry.peer) == null ? 0 : 1;
                if (group.isEmpty()) {
                    unverified.remove(entry.source);
                }
            }
        } else if (!entry.connected) {
            if (add) {
                reachedPeers.put(entry.peer, entry);
            } else {
                reachedPeers.remove(entry.peer);
            }
        }
    }

    private void reweigh(PeerEntry entry) {
        weight -= entry.weight();
        weight += entry.updateWeight();
    }

    void remove(PeerEntry entry) {
        index(entry, false);
        entries.remove(entry.peer);
    }

    void enforceLimits() {
        while (unverifiedCount > config.strangersMax()
                || ((entries.size() > config.peersMax() || weight > config.bytesMax())
                        && (unverifiedCount > 0 || !reachedPeers.isEmpty()))) {
            PeerEntry victim = oldestOfLargestSource();
            remove(victim == null ? reachedPeers.values().iterator().next() : victim);
        }
    }

    private @Nullable PeerEntry oldestOfLargestSource() {
        Map<PeerId, PeerEntry> largest = null;
        for (Map<PeerId, PeerEntry> group : unverified.values()) {
            if (largest == null || group.size() > largest.size()) {
                largest = group;
            }
        }
        return largest == null ? null : largest.values().iterator().next();
    }

    /** Removes expired addresses and peers. The owner should call this periodically. */
    public void sweep(long nowNs) {
        for (PeerEntry entry : List.copyOf(entries.values())) {
            if (entry.addresses.values().removeIf(known -> entry.isExpired(known, nowNs))) {
                reweigh(entry);
            }
            boolean expired = entry.isUnverified()
                    ? entry.addresses.isEmpty()
                    : nowNs - entry.seenNs > config.life().peerNs();
            if (expired && !entry.connected) {
                remove(entry);
            }
        }
    }

    // ---- persistence

    /**
     * Returns a snapshot for persistence. It contains as many peers as fit, with reached and recent peers first.
     *
     * @param epochMs the wall-clock time, from which the next process run computes its downtime
     * @param bytesMax the maximum size of the snapshot
     */
    public Bytes snapshot(long nowNs, long epochMs, int bytesMax) {
        return PeerStoreCodec.encode(this, nowNs, epochMs, bytesMax);
    }

    /**
     * Adds the unexpired contents of a snapshot, within the limits.
     *
     * @throws IllegalArgumentException if the snapshot is invalid, in which case nothing is added
     */
    public void restore(Bytes snapshot, long nowNs, long epochMs) {
        for (PeerEntry entry : PeerStoreCodec.decode(snapshot, config, nowNs, epochMs)) {
            if (!entries.containsKey(entry.peer)) {
                insert(entry);
            }
        }
    }

    /** Returns all entries, most valuable first. */
    List<PeerEntry> byPriority() {
        List<PeerEntry> all = new ArrayList<>();
        entries.values().stream().filter(entry -> entry.connected).forEach(all::add);
        all.addAll(new ArrayList<>(reachedPeers.values()).reversed());
        for (Map<PeerId, PeerEntry> group : unverified.values()) {
            all.addAll(new ArrayList<>(group.values()).reversed());
        }
        return all;
    }
}
