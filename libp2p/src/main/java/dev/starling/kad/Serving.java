package dev.starling.kad;

import dev.starling.core.Bytes;
import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import dev.starling.kad.value.Validators;
import dev.starling.kad.wire.KadKey;
import dev.starling.kad.wire.KadMessage;
import dev.starling.kad.wire.KadPeer;
import dev.starling.kad.wire.KadRecord;
import dev.starling.tables.RateTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;

/** Responds to inbound DHT requests from the routing table and the record stores. */
final class Serving {
    /** Thrown if a request is rejected. The message is the reason code for counters. */
    static final class Refused extends Exception {
        private static final long serialVersionUID = 1L;

        Refused(String code) {
            super(code, null, false, false);
        }
    }

    /** A record that is repeated within this interval is not persisted again. */
    private static final long WRITTEN_NS = 3600 * 1_000_000_000L;

    static final int MULTIHASH_BYTES_MAX = 80;
    /** The request rate limit per peer. A lookup queries each peer only once. */
    private static final int ASKS_PER_SECOND = 50;

    private static final int ASKS_BURST = 500;
    private static final int ASKERS_MAX = 4096;

    private final RoutingTable table;
    private final Values values;
    private final Providers providers;
    private final Validators validators;
    private final int closest;
    private final UnaryOperator<KadPeer> reachable;
    private final Predicate<IpAddress> counted;
    private final RateTable<PeerId> rates = RateTable.perSecond(ASKS_PER_SECOND, ASKS_BURST, ASKERS_MAX);
    /** Kubo sends all its records for one node in a single run, and does not repeat those that a reset has discarded. */
    private final RateTable<PeerId> addProviderRates;

    /**
     * Creates the handler.
     *
     * @param reachable removes the addresses that must not be passed on to other peers
     */
    Serving(
            RoutingTable table,
            Values values,
            Providers providers,
            Validators validators,
            int closest,
            UnaryOperator<KadPeer> reachable,
            Predicate<IpAddress> counted) {
        addProviderRates =
                RateTable.perSecond(ASKS_PER_SECOND, Math.max(ASKS_BURST, providers.perSenderMax()), ASKERS_MAX);
        this.counted = counted;
        this.table = table;
        this.values = values;
        this.providers = providers;
        this.validators = validators;
        this.closest = closest;
        this.reachable = reachable;
    }

    /**
     * Handles a request and returns the response, or empty if the request type has no response.
     *
     * @param self this node and its addresses
     * @param keeper receives the records that should be persisted
     * @throws Refused if the request is rejected
     */
    Optional<KadMessage> answer(
            KadInput.Asked asked, KadPeer self, long nowNs, long epochMs, Consumer<? super Left> keeper)
            throws Refused {
        KadMessage question = asked.question();
        if (question.key().isEmpty()) {
            throw new Refused("no-key");
        }
        RateTable<PeerId> budget = question.type() == KadMessage.Type.ADD_PROVIDER ? addProviderRates : rates;
        if (!budget.take(asked.from(), 1, nowNs)) {
            throw new Refused("too-often");
        }
        return switch (question.type()) {
            case FIND_NODE, GET_VALUE, GET_PROVIDERS -> Optional.of(found(asked, self, nowNs));
            case PUT_VALUE -> {
                if (keep(asked, nowNs, nowNs, epochMs)) {
                    keeper.accept(new Left(question, asked.from(), asked.seenAt(), epochMs));
                }
                yield Optional.of(question);
            }
            case ADD_PROVIDER -> {
                if (provide(asked, nowNs)) {
                    keeper.accept(new Left(question, asked.from(), asked.seenAt(), epochMs));
                }
                yield Optional.empty();
            }
        };
    }

    /** Restores a record from an earlier process run, if it is still valid. */
    void restore(Left left, long lifeNs, long nowNs, long epochMs) {
        // If the clock was set back, the age is zero rather than negative.
        long ageNs = Math.max(0, epochMs - left.epochMs()) * 1_000_000;
        if (ageNs < 0 || ageNs >= lifeNs) {
            return;
        }
        KadInput.Asked asked = new KadInput.Asked(0, left.from(), left.seenAt(), left.what(), Optional.empty());
        try {
            if (left.what().type() == KadMessage.Type.PUT_VALUE) {
                keep(asked, nowNs - ageNs, nowNs, epochMs);
            } else if (left.what().type() == KadMessage.Type.ADD_PROVIDER) {
                provide(asked, nowNs - ageNs);
            }
        } catch (Refused noLonger) {
            // The record is no longer valid. For example, an IPNS record may have expired.
        }
    }

    /** Builds the response to a read request from local data. */
    KadMessage found(KadInput.Asked asked, KadPeer self, long nowNs) {
        KadMessage question = asked.question();
        Bytes key = question.key();
        List<KadPeer> closer = new ArrayList<>(closest + 2);
        if (key.equals(self.id().bytes()) && !asked.from().equals(self.id())) {
            closer.add(self);
        }
        asked.named().map(reachable).filter(peer -> !peer.addresses().isEmpty()).ifPresent(closer::add);
        int special = closer.size();
        for (KadPeer peer : table.closest(KadKey.of(key), closest)) {
            if (!peer.is(asked.from())
                    && (special == 0 || !closer.subList(0, special).contains(peer))) {
                closer.add(peer);
            }
        }
        return switch (question.type()) {
            case GET_VALUE -> new KadMessage(question.type(), key, values.get(key, nowNs), closer, List.of());
            case GET_PROVIDERS ->
                new KadMessage(question.type(), key, Optional.empty(), closer, providers.of(key, nowNs));
            case FIND_NODE, PUT_VALUE, ADD_PROVIDER ->
                new KadMessage(question.type(), key, Optional.empty(), closer, List.of());
        };
    }

    /**
     * Stores a value.
     *
     * @param sinceNs the time at which the value was received
     * @return whether the value needs to be persisted
     */
    private boolean keep(KadInput.Asked asked, long sinceNs, long nowNs, long epochMs) throws Refused {
        Optional<KadRecord> record = asked.question().record();
        if (record.isEmpty() || !record.get().key().equals(asked.question().key())) {
            throw new Refused("no-record");
        }
        Bytes key = record.get().key();
        Bytes value = record.get().value();
        try {
            validators.check(key, value, epochMs);
        } catch (IllegalArgumentException invalid) {
            throw new Refused("invalid-value");
        }
        Optional<Bytes> held = held(key, nowNs, epochMs);
        if (held.isPresent() && !held.get().equals(value) && !validators.isBetter(key, value, held.get())) {
            throw new Refused("older-value");
        }
        boolean again = held.isPresent() && held.get().equals(value) && values.isSince(key, sinceNs - WRITTEN_NS);
        long receivedMs = epochMs - (nowNs - sinceNs) / 1_000_000;
        KadRecord fresh =
                new KadRecord(key, value, Instant.ofEpochMilli(receivedMs).toString());
        if (!values.put(fresh, asked.from(), sinceNs)) {
            throw new Refused("no-room");
        }
        return !again;
    }

    /** Returns the stored value if it is still valid. An expired value must not block a new one. */
    Optional<Bytes> held(Bytes key, long nowNs, long epochMs) {
        Optional<Bytes> held = values.get(key, nowNs).map(KadRecord::value);
        try {
            held.ifPresent(value -> validators.check(key, value, epochMs));
            return held;
        } catch (IllegalArgumentException runOut) {
            return Optional.empty();
        }
    }

    /** Stores a provider record, and returns whether it needs to be persisted. A peer may announce only itself. */
    private boolean provide(KadInput.Asked asked, long nowNs) throws Refused {
        if (asked.question().key().length() > MULTIHASH_BYTES_MAX) {
            throw new Refused("no-multihash");
        }
        Optional<KadPeer> provider = asked.question().providers().stream()
                .filter(peer -> peer.id().equals(asked.from()))
                .findFirst();
        if (provider.isEmpty()) {
            throw new Refused("not-the-provider");
        }
        Optional<IpAddress> network = asked.seenAt().filter(counted).map(IpAddress::prefix);
        boolean again = providers.isSince(asked.question().key(), asked.from(), nowNs - WRITTEN_NS);
        if (!providers.add(asked.question().key(), reachable.apply(provider.get()), network, nowNs)) {
            throw new Refused("no-room");
        }
        return !again;
    }
}
