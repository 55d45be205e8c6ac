package dev.starling.internal.libp2p.rendezvous;

import static dev.starling.internal.core.util.Nanos.MINUTE;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.config.RendezvousLimits;
import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.identity.SignedEnvelope;
import dev.starling.internal.core.collections.ExpiringMap;
import dev.starling.internal.core.collections.RateTable;
import dev.starling.libp2p.PeerRecord;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SequencedSet;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The registration store of a rendezvous point. It responds to requests within the configured limits. This class is not
 * thread-safe.
 */
public final class RendezvousBook {
    /**
     * The bits of a cookie's first eight bytes that hold the registration number. The other bits identify the process
     * run.
     */
    private static final long NUMBER_MASK = (1L << 40) - 1;
    /** The burst size of one peer's new records, each of which needs a signature check. One more is allowed every two seconds. */
    private static final int RECORDS_BURST = 64;

    /** A limit that has made the point refuse a request or evict a registration. */
    public enum Shortage {
        /** The point was full, and no other peer had clearly more registrations. */
        FULL,
        /** The point was full, and has evicted a registration of the peer that had the most. */
        EVICTED,
        /** The peer had {@link RendezvousLimits#registrationsPerPeer} registrations. */
        REGISTRATIONS_OF_PEER,
        /** The peer had exceeded its rate of requests or of new records. */
        RATE
    }

    private record Key(String namespace, PeerId peer) {}

    /** A peer with registrations. They share its latest record. */
    private static final class Registrant {
        final PeerId peer;
        /** The namespaces, oldest first. */
        final SequencedSet<String> namespaces = new LinkedHashSet<>();

        /** The evicted namespaces that the peer has not learned of. They are no more than its registrations. */
        final Set<String> evicted = new HashSet<>(0);

        Bytes record = Bytes.EMPTY;
        /** The highest registration number from before the record last changed. */
        long changedAt;

        Registrant(PeerId peer) {
            this.peer = peer;
        }
    }

    private record Registration(long number, Registrant owner, long untilNs) {}

    private final RendezvousLimits limits;
    private final Consumer<Shortage> shortages;
    /** A random value that distinguishes this process run's cookies from those of other runs. */
    private final long runId;

    private final ExpiringMap<Key, Registration> registrations;
    /** The registrations of each namespace, in registration order. */
    private final Map<String, TreeMap<Long, Key>> namespaces = new HashMap<>();

    private final Map<PeerId, Registrant> registrants = new HashMap<>();
    private final TreeSet<Registrant> bySize = new TreeSet<>(
            Comparator.<Registrant>comparingInt(one -> one.namespaces.size()).thenComparing(one -> one.peer));
    private final RateTable<PeerId> requestRates;
    private final RateTable<PeerId> recordRates;
    private long number;

    /** Creates an empty store. */
    public RendezvousBook(RendezvousLimits limits, RandomGenerator random) {
        this(limits, random, shortage -> {});
    }

    /** Creates an empty store that reports the effects of its limits, inside the call of {@link #answer}. */
    public RendezvousBook(RendezvousLimits limits, RandomGenerator random, Consumer<Shortage> shortages) {
        this.limits = limits;
        this.shortages = shortages;
        runId = random.nextLong() & ~NUMBER_MASK;
        registrations = new ExpiringMap<>(limits.registrations());
        // A peer registers and looks up each namespace when it starts, and again when it has learned its addresses.
        long perMinute = Math.clamp(limits.registrationsPerPeer(), 30, 1_000_000);
        long burst = Math.clamp(8L * limits.registrationsPerPeer(), RECORDS_BURST, 8_000_000);
        requestRates = new RateTable<>(perMinute, MINUTE, burst, limits.registrations());
        recordRates = new RateTable<>(1, 2 * SECOND, RECORDS_BURST, limits.registrations());
    }

    /**
     * Handles a request and returns the response, or null for {@link RendezvousMessage.Unregister}, which has no
     * response.
     */
    public @Nullable RendezvousMessage answer(
            PeerId from, RendezvousMessage message, long nowNs, RandomGenerator random) {
        expire(nowNs);
        return switch (message) {
            case RendezvousMessage.Register register ->
                take(requestRates, from, nowNs)
                        ? register(from, register, nowNs)
                        : refused(RendezvousStatus.UNAVAILABLE);
            case RendezvousMessage.Unregister(String namespace) -> {
                remove(new Key(namespace, from), nowNs);
                yield null;
            }
            case RendezvousMessage.Discover discover ->
                take(requestRates, from, nowNs) && !takeEviction(from, discover.namespace())
                        ? discover(discover, nowNs, random)
                        : new RendezvousMessage.Discovered(RendezvousStatus.UNAVAILABLE, List.of(), Bytes.EMPTY);
            case RendezvousMessage.Registered registered -> refused(RendezvousStatus.INTERNAL_ERROR);
            case RendezvousMessage.Discovered discovered -> refused(RendezvousStatus.INTERNAL_ERROR);
        };
    }

    /** Removes all registrations of a peer. */
    public void removePeer(PeerId peer, long nowNs) {
        expire(nowNs);
        Registrant registrant = registrants.get(peer);
        if (registrant != null) {
            List.copyOf(registrant.namespaces).forEach(namespace -> remove(new Key(namespace, peer), nowNs));
        }
    }

    /** The protocol has no message for an eviction, so the peer's next lookup of the namespace is refused instead. */
    private boolean takeEviction(PeerId peer, String namespace) {
        Registrant registrant = registrants.get(peer);
        return registrant != null && registrant.evicted.remove(namespace);
    }

    private boolean take(RateTable<PeerId> rates, PeerId from, long nowNs) {
        boolean allowed = rates.take(from, 1, nowNs);
        if (!allowed) {
            shortages.accept(Shortage.RATE);
        }
        return allowed;
    }

    private static RendezvousMessage refused(RendezvousStatus status) {
        return new RendezvousMessage.Registered(status, 0);
    }

    private RendezvousMessage register(PeerId from, RendezvousMessage.Register request, long nowNs) {
        if (request.namespace().isEmpty() || Bytes.utf8(request.namespace()).length() > limits.nameBytesMax()) {
            return refused(RendezvousStatus.INVALID_NAMESPACE);
        }
        long seconds = request.seconds() == 0 ? limits.ttlSecondsMin() : request.seconds();
        if (seconds < limits.ttlSecondsMin() || seconds > limits.ttlSecondsMax()) {
            return refused(RendezvousStatus.INVALID_TTL);
        }
        Registrant owner = Objects.requireNonNullElseGet(registrants.get(from), () -> new Registrant(from));
        boolean changed = owner.namespaces.isEmpty() || !owner.record.equals(request.record());
        if (changed && !take(recordRates, from, nowNs)) {
            return refused(RendezvousStatus.UNAVAILABLE);
        }
        if (changed && !isRecordOf(from, request.record())) {
            return refused(RendezvousStatus.INVALID_SIGNED_PEER_RECORD);
        }
        Key key = new Key(request.namespace(), from);
        Registration before = registrations.get(key, nowNs);
        if (before == null && !makeRoom(owner, nowNs)) {
            return refused(RendezvousStatus.UNAVAILABLE);
        }
        if (changed) {
            owner.record = request.record();
            owner.changedAt = number;
        }
        long untilNs = nowNs + seconds * SECOND;
        if (before != null && before.number > owner.changedAt) {
            // A renewal keeps its number, because clients with a cookie would learn nothing from it.
            registrations.put(key, new Registration(before.number, owner, untilNs), untilNs);
        } else {
            remove(key, nowNs);
            registrations.put(key, new Registration(++number, owner, untilNs), untilNs);
            namespaces.computeIfAbsent(key.namespace, name -> new TreeMap<>()).put(number, key);
            update(owner, names -> names.add(key.namespace));
            owner.evicted.remove(key.namespace);
        }
        return new RendezvousMessage.Registered(RendezvousStatus.OK, seconds);
    }

    /** Returns whether a peer may have another registration. A full point takes one from the peer that has the most. */
    private boolean makeRoom(Registrant owner, long nowNs) {
        if (owner.namespaces.size() >= limits.registrationsPerPeer()) {
            shortages.accept(Shortage.REGISTRATIONS_OF_PEER);
            return false;
        }
        if (registrations.size() < limits.registrations()) {
            return true;
        }
        Registrant largest = bySize.last();
        if (largest.namespaces.size() <= owner.namespaces.size() + 1) {
            shortages.accept(Shortage.FULL);
            return false;
        }
        String victim = largest.namespaces.getLast();
        remove(new Key(victim, largest.peer), nowNs);
        if (largest.evicted.size() < largest.namespaces.size()) {
            largest.evicted.add(victim);
        }
        shortages.accept(Shortage.EVICTED);
        return true;
    }

    /** Changes the namespaces of a peer, on which its place in both indexes depends. */
    private void update(Registrant owner, Consumer<Set<String>> change) {
        bySize.remove(owner);
        change.accept(owner.namespaces);
        if (owner.namespaces.isEmpty()) {
            registrants.remove(owner.peer);
        } else {
            registrants.put(owner.peer, owner);
            bySize.add(owner);
        }
    }

    private static boolean isRecordOf(PeerId peer, Bytes envelope) {
        try {
            return PeerRecord.open(SignedEnvelope.of(envelope)).peerId().equals(peer);
        } catch (IllegalArgumentException invalid) {
            return false;
        }
    }

    private void remove(Key key, long nowNs) {
        Registration before = registrations.remove(key, nowNs);
        if (before != null) {
            forget(key, before);
        }
    }

    private void expire(long nowNs) {
        registrations.expire(nowNs).forEach(left -> forget(left.key(), left.value()));
    }

    private void forget(Key key, Registration before) {
        namespaces.computeIfPresent(key.namespace, (name, keys) -> {
            keys.remove(before.number);
            return keys.isEmpty() ? null : keys;
        });
        update(before.owner, names -> names.remove(key.namespace));
    }

    private RendezvousMessage discover(RendezvousMessage.Discover request, long nowNs, RandomGenerator random) {
        if (request.namespace().isEmpty()) {
            // An empty namespace requests all registrations, which this point does not disclose.
            return new RendezvousMessage.Discovered(RendezvousStatus.NOT_AUTHORIZED, List.of(), Bytes.EMPTY);
        }
        if (Bytes.utf8(request.namespace()).length() > limits.nameBytesMax()) {
            return new RendezvousMessage.Discovered(RendezvousStatus.INVALID_NAMESPACE, List.of(), Bytes.EMPTY);
        }
        if (!request.cookie().isEmpty() && !isCookieOf(request.namespace(), request.cookie())) {
            return new RendezvousMessage.Discovered(RendezvousStatus.INVALID_COOKIE, List.of(), Bytes.EMPTY);
        }
        int pageSize = request.most() <= 0
                ? limits.responsePeersMax()
                : (int) Math.min(request.most(), limits.responsePeersMax());
        long since = since(request.cookie());
        TreeMap<Long, Key> all = namespaces.getOrDefault(request.namespace(), new TreeMap<>());
        List<Map.Entry<Long, Key>> fresh =
                new ArrayList<>(all.tailMap(since, /* inclusive= */ false).entrySet());
        long cursor = number;
        if (fresh.size() > pageSize) {
            cursor = fresh.get(pageSize - 1).getKey();
            if (request.cookie().isEmpty() && request.most() <= 0) {
                // Return a random sample, or every client would start with the same few peers. A client that continues
                // with the cookie gets all registrations, page by page.
                cursor = 0;
                for (int i = 0; i < pageSize; i++) {
                    Collections.swap(fresh, i, i + random.nextInt(fresh.size() - i));
                }
            }
            fresh = fresh.subList(0, pageSize);
        }
        List<RendezvousMessage.Register> found = new ArrayList<>(fresh.size());
        for (Map.Entry<Long, Key> entry : fresh) {
            Key key = entry.getValue();
            Registration one = registrations.get(key, nowNs);
            if (one != null) {
                found.add(new RendezvousMessage.Register(
                        key.namespace, one.owner.record, Math.max(1, (one.untilNs - nowNs) / SECOND)));
            }
        }
        return new RendezvousMessage.Discovered(RendezvousStatus.OK, found, cookie(request.namespace(), cursor));
    }

    /**
     * Builds a cookie of eight bytes followed by the namespace. rust-libp2p rejects responses with any other cookie
     * format.
     */
    private Bytes cookie(String namespace, long cursor) {
        return Bytes.concat(
                Bytes.wrap(
                        ByteBuffer.allocate(Long.BYTES).putLong(runId | cursor).array()),
                Bytes.utf8(namespace));
    }

    private static boolean isCookieOf(String namespace, Bytes cookie) {
        return cookie.length() > Long.BYTES
                && cookie.slice(Long.BYTES, cookie.length()).equals(Bytes.utf8(namespace));
    }

    /** Returns the last registration number that the client has seen, or 0 for a cookie from another process run. */
    private long since(Bytes cookie) {
        if (cookie.isEmpty()) {
            return 0;
        }
        long value = ByteBuffer.wrap(cookie.backingArray()).getLong();
        return (value & ~NUMBER_MASK) == runId ? value & NUMBER_MASK : 0;
    }

    /** Returns the number of registrations. A peer counts once for each of its namespaces. */
    public int size() {
        return registrations.size();
    }
}
