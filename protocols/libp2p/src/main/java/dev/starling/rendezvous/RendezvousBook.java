package dev.starling.rendezvous;

import static dev.starling.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.identify.PeerRecord;
import dev.starling.identity.SignedEnvelope;
import dev.starling.tables.ExpiringMap;
import dev.starling.tables.RateTable;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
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
    /** The burst size of one peer's requests, which are limited to one every two seconds. */
    private static final int BURST = 64;

    private record Key(String namespace, PeerId peer) {}

    private record Registration(long number, Bytes record, long untilNs) {}

    private final RendezvousLimits limits;
    /** A random value that distinguishes this process run's cookies from those of other runs. */
    private final long runId;

    private final ExpiringMap<Key, Registration> registrations;
    /** The registrations of each namespace, in registration order. */
    private final Map<String, TreeMap<Long, Key>> namespaces = new HashMap<>();

    private final Map<PeerId, Integer> ofPeers = new HashMap<>();
    private final RateTable<PeerId> rates;
    private long number;

    /** Creates an empty store. */
    public RendezvousBook(RendezvousLimits limits, RandomGenerator random) {
        this.limits = limits;
        runId = random.nextLong() & ~NUMBER_MASK;
        registrations = new ExpiringMap<>(limits.registrations());
        rates = new RateTable<>(1, 2 * SECOND, BURST, limits.registrations());
    }

    /**
     * Handles a request and returns the response, or null for {@link RendezvousMessage.Unregister}, which has no
     * response.
     */
    public @Nullable RendezvousMessage answer(
            PeerId from, RendezvousMessage message, long nowNs, RandomGenerator random) {
        expire(nowNs);
        boolean rateLimited = !rates.take(from, 1, nowNs);
        return switch (message) {
            case RendezvousMessage.Register register ->
                rateLimited ? refused(RendezvousStatus.UNAVAILABLE) : register(from, register, nowNs);
            case RendezvousMessage.Unregister(String namespace) -> {
                remove(new Key(namespace, from), nowNs);
                yield null;
            }
            case RendezvousMessage.Discover discover ->
                rateLimited
                        ? new RendezvousMessage.Discovered(RendezvousStatus.UNAVAILABLE, List.of(), Bytes.EMPTY)
                        : discover(discover, nowNs, random);
            case RendezvousMessage.Registered registered -> refused(RendezvousStatus.INTERNAL_ERROR);
            case RendezvousMessage.Discovered discovered -> refused(RendezvousStatus.INTERNAL_ERROR);
        };
    }

    private static RendezvousMessage refused(RendezvousStatus status) {
        return new RendezvousMessage.Registered(status, 0);
    }

    private RendezvousMessage register(PeerId from, RendezvousMessage.Register request, long nowNs) {
        if (request.namespace().isEmpty() || Bytes.utf8(request.namespace()).length() > limits.nameBytesMax()) {
            return refused(RendezvousStatus.INVALID_NAMESPACE);
        }
        long seconds = request.seconds() == 0 ? limits.secondsMin() : request.seconds();
        if (seconds < limits.secondsMin() || seconds > limits.secondsMax()) {
            return refused(RendezvousStatus.INVALID_TTL);
        }
        if (!isRecordOf(from, request.record())) {
            return refused(RendezvousStatus.INVALID_SIGNED_PEER_RECORD);
        }
        Key key = new Key(request.namespace(), from);
        remove(key, nowNs);
        if (registrations.size() >= limits.registrations()
                || ofPeers.getOrDefault(from, 0) >= limits.registrationsOfPeer()) {
            return refused(RendezvousStatus.UNAVAILABLE);
        }
        long untilNs = nowNs + seconds * SECOND;
        number++;
        registrations.put(key, new Registration(number, request.record(), untilNs), untilNs);
        namespaces.computeIfAbsent(request.namespace(), name -> new TreeMap<>()).put(number, key);
        ofPeers.merge(from, 1, Integer::sum);
        return new RendezvousMessage.Registered(RendezvousStatus.OK, seconds);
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
        ofPeers.computeIfPresent(key.peer, (peer, count) -> count > 1 ? count - 1 : null);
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
        int pageSize = request.most() <= 0 ? limits.answerMax() : (int) Math.min(request.most(), limits.answerMax());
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
                        key.namespace, one.record, Math.max(1, (one.untilNs - nowNs) / SECOND)));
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
