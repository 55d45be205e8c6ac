package dev.starling.internal.libp2p.kad;

import dev.starling.config.KadConfig;
import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.collections.RateTable;
import dev.starling.internal.libp2p.kad.value.Validators;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.internal.libp2p.kad.wire.KadRecord;
import dev.starling.libp2p.KadPeer;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Responds to inbound DHT requests from the routing table and the record stores. */
final class RequestHandler {
    /** Thrown if a request is rejected. The message is the reason code for counters. */
    static final class RejectedRequestException extends Exception {
        private static final long serialVersionUID = 1L;

        RejectedRequestException(String code) {
            super(code, null, false, false);
        }
    }

    /** A record that is repeated within this interval is not persisted again. */
    private static final long PERSIST_INTERVAL_NS = 3600 * 1_000_000_000L;

    static final int MULTIHASH_BYTES_MAX = 80;
    /** The request rate limit per peer. A lookup queries each peer only once. */
    private static final int REQUESTS_PER_SECOND = 50;

    private static final int REQUESTS_BURST = 500;
    private static final int CLIENTS_MAX = 4096;

    private final RoutingTable table;
    private final ValueStore values;
    private final ProviderStore providers;
    private final Validators validators;
    private final int closest;
    private final UnaryOperator<KadPeer> reachable;
    private final Predicate<IpAddress> counted;
    private final RateTable<PeerId> rates = RateTable.perSecond(REQUESTS_PER_SECOND, REQUESTS_BURST, CLIENTS_MAX);
    /** Kubo sends all its records for one node in a single run, and does not repeat those that a reset has discarded. */
    private final RateTable<PeerId> addProviderRates;

    private final long sweepIntervalNs;
    private long nextSweepNs = Long.MIN_VALUE;

    /**
     * Creates the handler.
     *
     * @param reachable removes the addresses that must not be passed on to other peers
     */
    RequestHandler(
            RoutingTable table,
            ValueStore values,
            ProviderStore providers,
            Validators validators,
            KadConfig config,
            UnaryOperator<KadPeer> reachable,
            Predicate<IpAddress> counted) {
        addProviderRates = RateTable.perSecond(
                REQUESTS_PER_SECOND, Math.max(REQUESTS_BURST, providers.perSenderMax()), CLIENTS_MAX);
        this.counted = counted;
        this.table = table;
        this.values = values;
        this.providers = providers;
        this.validators = validators;
        closest = config.bucketSize();
        sweepIntervalNs = config.refreshNs();
        this.reachable = reachable;
    }

    /** Removes the expired records. */
    void sweep(long nowNs) {
        nextSweepNs = nowNs + sweepIntervalNs;
        values.sweep(nowNs);
        providers.sweep(nowNs);
    }

    /**
     * Handles a request and returns the response, or empty if the request type has no response.
     *
     * @param self this node and its addresses
     * @param persist receives the records that should be persisted
     * @throws RejectedRequestException if the request is rejected
     */
    Optional<KadMessage> handle(
            KadInput.Asked inbound, KadPeer self, long nowNs, long epochMs, Consumer<? super Left> persist)
            throws RejectedRequestException {
        // A server that has met no other server never refreshes, but expired records must not use up its limits.
        if (nowNs > nextSweepNs) {
            sweep(nowNs);
        }
        KadMessage request = inbound.question();
        if (request.key().isEmpty()) {
            throw new RejectedRequestException("no-key");
        }
        RateTable<PeerId> budget = request.type() == KadMessage.Type.ADD_PROVIDER ? addProviderRates : rates;
        if (!budget.take(inbound.from(), 1, nowNs)) {
            throw new RejectedRequestException("too-often");
        }
        return switch (request.type()) {
            case FIND_NODE, GET_VALUE, GET_PROVIDERS -> Optional.of(readResponse(inbound, self, nowNs));
            case PUT_VALUE -> {
                if (storeValue(inbound, nowNs, nowNs, epochMs)) {
                    persist.accept(new Left(request, inbound.from(), inbound.seenAt(), epochMs));
                }
                yield Optional.of(request);
            }
            case ADD_PROVIDER -> {
                if (storeProvider(inbound, nowNs)) {
                    persist.accept(new Left(request, inbound.from(), inbound.seenAt(), epochMs));
                }
                yield Optional.empty();
            }
        };
    }

    /** Restores a record from an earlier process run, if it is still valid. */
    void restore(Left stored, long lifeNs, long nowNs, long epochMs) {
        // If the clock was set back, the age is zero rather than negative.
        long ageNs = Math.max(0, epochMs - stored.epochMs()) * 1_000_000;
        if (ageNs < 0 || ageNs >= lifeNs) {
            return;
        }
        KadInput.Asked inbound = new KadInput.Asked(0, stored.from(), stored.seenAt(), stored.what(), Optional.empty());
        try {
            if (stored.what().type() == KadMessage.Type.PUT_VALUE) {
                storeValue(inbound, nowNs - ageNs, nowNs, epochMs);
            } else if (stored.what().type() == KadMessage.Type.ADD_PROVIDER) {
                storeProvider(inbound, nowNs - ageNs);
            }
        } catch (RejectedRequestException invalid) {
            // The record is no longer valid. For example, an IPNS record may have expired.
        }
    }

    /** Builds the response to a read request from local data. */
    KadMessage readResponse(KadInput.Asked inbound, KadPeer self, long nowNs) {
        KadMessage request = inbound.question();
        Bytes key = request.key();
        List<KadPeer> closer = new ArrayList<>(closest + 2);
        if (key.equals(self.id().bytes()) && !inbound.from().equals(self.id())) {
            closer.add(self);
        }
        inbound.named()
                .map(reachable)
                .filter(peer -> !peer.addresses().isEmpty())
                .ifPresent(closer::add);
        int special = closer.size();
        for (KadPeer peer : table.closest(KadKey.of(key), closest)) {
            if (!peer.is(inbound.from())
                    && (special == 0 || !closer.subList(0, special).contains(peer))) {
                closer.add(peer);
            }
        }
        return switch (request.type()) {
            case GET_VALUE -> new KadMessage(request.type(), key, values.get(key, nowNs), closer, List.of());
            case GET_PROVIDERS ->
                new KadMessage(request.type(), key, Optional.empty(), closer, providers.of(key, nowNs));
            case FIND_NODE, PUT_VALUE, ADD_PROVIDER ->
                new KadMessage(request.type(), key, Optional.empty(), closer, List.of());
        };
    }

    /**
     * Stores a value.
     *
     * @param sinceNs the time at which the value was received
     * @return whether the value needs to be persisted
     */
    private boolean storeValue(KadInput.Asked inbound, long sinceNs, long nowNs, long epochMs)
            throws RejectedRequestException {
        Optional<KadRecord> record = inbound.question().record();
        if (record.isEmpty() || !record.get().key().equals(inbound.question().key())) {
            throw new RejectedRequestException("no-record");
        }
        Bytes key = record.get().key();
        Bytes value = record.get().value();
        try {
            validators.check(key, value, epochMs);
        } catch (IllegalArgumentException invalid) {
            throw new RejectedRequestException("invalid-value");
        }
        Optional<Bytes> existing = validValue(key, nowNs, epochMs);
        if (existing.isPresent() && !existing.get().equals(value) && !validators.isBetter(key, value, existing.get())) {
            throw new RejectedRequestException("older-value");
        }
        boolean repeated = existing.isPresent()
                && existing.get().equals(value)
                && values.isStoredAfter(key, sinceNs - PERSIST_INTERVAL_NS);
        long receivedMs = epochMs - (nowNs - sinceNs) / 1_000_000;
        KadRecord fresh =
                new KadRecord(key, value, Instant.ofEpochMilli(receivedMs).toString());
        if (!values.put(fresh, inbound.from(), sinceNs)) {
            throw new RejectedRequestException("no-room");
        }
        return !repeated;
    }

    /** Returns the stored value if it is still valid. An expired value must not block a new one. */
    Optional<Bytes> validValue(Bytes key, long nowNs, long epochMs) {
        Optional<Bytes> existing = values.get(key, nowNs).map(KadRecord::value);
        try {
            existing.ifPresent(value -> validators.check(key, value, epochMs));
            return existing;
        } catch (IllegalArgumentException expired) {
            return Optional.empty();
        }
    }

    /** Stores a provider record, and returns whether it needs to be persisted. A peer may announce only itself. */
    private boolean storeProvider(KadInput.Asked inbound, long nowNs) throws RejectedRequestException {
        if (inbound.question().key().length() > MULTIHASH_BYTES_MAX) {
            throw new RejectedRequestException("no-multihash");
        }
        Optional<KadPeer> provider = inbound.question().providers().stream()
                .filter(peer -> peer.id().equals(inbound.from()))
                .findFirst();
        if (provider.isEmpty()) {
            throw new RejectedRequestException("not-the-provider");
        }
        Optional<IpAddress> network = inbound.seenAt().filter(counted).map(IpAddress::prefix);
        boolean repeated =
                providers.isStoredAfter(inbound.question().key(), inbound.from(), nowNs - PERSIST_INTERVAL_NS);
        if (!providers.add(inbound.question().key(), reachable.apply(provider.get()), network, nowNs)) {
            throw new RejectedRequestException("no-room");
        }
        return !repeated;
    }
}
