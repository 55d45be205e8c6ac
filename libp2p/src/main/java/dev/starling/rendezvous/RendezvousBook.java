package dev.starling.rendezvous;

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
    private static final long SECOND = 1_000_000_000L;
    /**
     * The bits of a cookie's first eight bytes that hold the registration number. The other bits identify the process
     * run.
     */
    private static final long NUMBER_MASK = (1L << 40) - 1;
    /** The burst size of one peer's requests, which are limited to one every two seconds. */
    private static final int BURST = 64;

    private record Key(String namespace, PeerId peer) {}

    private record Kept(long number, Bytes record, long untilNs) {}

    private final RendezvousLimits limits;
    /** A random value that distinguishes this process run's cookies from those of other runs. */
    private final long life;

    private final ExpiringMap<Key, Kept> kept;
    /** The registrations of each namespace, in registration order. */
    private final Map<String, TreeMap<Long, Key>> names = new HashMap<>();

    private final Map<PeerId, Integer> ofPeers = new HashMap<>();
    private final RateTable<PeerId> rates;
    private long number;

    /** Creates an empty store. */
    public RendezvousBook(RendezvousLimits limits, RandomGenerator random) {
        this.limits = limits;
        life = random.nextLong() & ~NUMBER_MASK;
        kept = new ExpiringMap<>(limits.registrations());
        rates = new RateTable<>(1, 2 * SECOND, BURST, limits.registrations());
    }

    /**
     * Handles a request and returns the response, or null for {@link RendezvousMessage.Unregister}, which has no
     * response.
     */
    public @Nullable RendezvousMessage answer(
            PeerId from, RendezvousMessage message, long nowNs, RandomGenerator random) {
        expire(nowNs);
        boolean tooOften = !rates.take(from, 1, nowNs);
        return switch (message) {
            case RendezvousMessage.Register register ->
                tooOften ? refused(RendezvousStatus.UNAVAILABLE) : register(from, register, nowNs);
            case RendezvousMessage.Unregister(String namespace) -> {
                remove(new Key(namespace, from), nowNs);
                yield null;
            }
            case RendezvousMessage.Discover discover ->
                tooOften
                        ? new RendezvousMessage.Discovered(RendezvousStatus.UNAVAILABLE, List.of(), Bytes.EMPTY)
                        : discover(discover, nowNs, random);
            case RendezvousMessage.Registered registered -> refused(RendezvousStatus.INTERNAL_ERROR);
            case RendezvousMessage.Discovered discovered -> refused(RendezvousStatus.INTERNAL_ERROR);
        };
    }

    private static RendezvousMessage refused(RendezvousStatus status) {
        return new RendezvousMessage.Registered(status, 0);
    }

    private RendezvousMessage register(PeerId from, RendezvousMessage.Register asked, long nowNs) {
        if (asked.namespace().isEmpty() || Bytes.utf8(asked.namespace()).length() > limits.nameBytesMax()) {
            return refused(RendezvousStatus.INVALID_NAMESPACE);
        }
        long seconds = asked.seconds() == 0 ? limits.secondsMin() : asked.seconds();
        if (seconds < limits.secondsMin() || seconds > limits.secondsMax()) {
            return refused(RendezvousStatus.INVALID_TTL);
        }
        if (!isRecordOf(from, asked.record())) {
            return refused(RendezvousStatus.INVALID_SIGNED_PEER_RECORD);
        }
        Key key = new Key(asked.namespace(), from);
        remove(key, nowNs);
        if (kept.size() >= limits.registrations() || ofPeers.getOrDefault(from, 0) >= limits.registrationsOfPeer()) {
            return refused(RendezvousStatus.UNAVAILABLE);
        }
        long untilNs = nowNs + seconds * SECOND;
        number++;
        kept.put(key, new Kept(number, asked.record(), untilNs), untilNs);
        names.computeIfAbsent(asked.namespace(), name -> new TreeMap<>()).put(number, key);
        ofPeers.merge(from, 1, Integer::sum);
        return new RendezvousMessage.Registered(RendezvousStatus.OK, seconds);
    }

    private static boolean isRecordOf(PeerId peer, Bytes envelope) {
        try {
            return PeerRecord.open(SignedEnvelope.of(envelope)).peerId().equals(peer);
        } catch (IllegalArgumentException none) {
            return false;
        }
    }

    private void remove(Key key, long nowNs) {
        Kept before = kept.remove(key, nowNs);
        if (before != null) {
            forget(key, before);
        }
    }

    private void expire(long nowNs) {
        kept.expire(nowNs).forEach(left -> forget(left.key(), left.value()));
    }

    private void forget(Key key, Kept before) {
        names.computeIfPresent(key.namespace, (name, keys) -> {
            keys.remove(before.number);
            return keys.isEmpty() ? null : keys;
        });
        ofPeers.computeIfPresent(key.peer, (peer, count) -> count > 1 ? count - 1 : null);
    }

    private RendezvousMessage discover(RendezvousMessage.Discover asked, long nowNs, RandomGenerator random) {
        if (asked.namespace().isEmpty()) {
            // An empty namespace requests all registrations, which this point does not disclose.
            return new RendezvousMessage.Discovered(RendezvousStatus.NOT_AUTHORIZED, List.of(), Bytes.EMPTY);
        }
        if (Bytes.utf8(asked.namespace()).length() > limits.nameBytesMax()) {
            return new RendezvousMessage.Discovered(RendezvousStatus.INVALID_NAMESPACE, List.of(), Bytes.EMPTY);
        }
        if (!asked.cookie().isEmpty() && !isCookieOf(asked.namespace(), asked.cookie())) {
            return new RendezvousMessage.Discovered(RendezvousStatus.INVALID_COOKIE, List.of(), Bytes.EMPTY);
        }
        int most = asked.most() <= 0 ? limits.answerMax() : (int) Math.min(asked.most(), limits.answerMax());
        long since = since(asked.cookie());
        TreeMap<Long, Key> all = names.getOrDefault(asked.namespace(), new TreeMap<>());
        List<Map.Entry<Long, Key>> fresh =
                new ArrayList<>(all.tailMap(since, /* inclusive= */ false).entrySet());
        long told = number;
        if (fresh.size() > most) {
            told = fresh.get(most - 1).getKey();
            if (asked.cookie().isEmpty() && asked.most() <= 0) {
                // Return a random sample, or every client would start with the same few peers. A client that continues
                // with the cookie gets all registrations, page by page.
                told = 0;
                for (int i = 0; i < most; i++) {
                    Collections.swap(fresh, i, i + random.nextInt(fresh.size() - i));
                }
            }
            fresh = fresh.subList(0, most);
        }
        List<RendezvousMessage.Register> found = new ArrayList<>(fresh.size());
        for (Map.Entry<Long, Key> entry : fresh) {
            Key key = entry.getValue();
            Kept one = kept.get(key, nowNs);
            if (one != null) {
                found.add(new RendezvousMessage.Register(
                        key.namespace, one.record, Math.max(1, (one.untilNs - nowNs) / SECOND)));
            }
        }
        return new RendezvousMessage.Discovered(RendezvousStatus.OK, found, cookie(asked.namespace(), told));
    }

    /**
     * Builds a cookie of eight bytes followed by the namespace. rust-libp2p rejects responses with any other cookie
     * format.
     */
    private Bytes cookie(String namespace, long told) {
        return Bytes.concat(
                Bytes.wrap(ByteBuffer.allocate(Long.BYTES).putLong(life | told).array()), Bytes.utf8(namespace));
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
        long said = ByteBuffer.wrap(cookie.shared()).getLong();
        return (said & ~NUMBER_MASK) == life ? said & NUMBER_MASK : 0;
    }

    /** Returns the number of registrations. A peer counts once for each of its namespaces. */
    public int size() {
        return kept.size();
    }
}
