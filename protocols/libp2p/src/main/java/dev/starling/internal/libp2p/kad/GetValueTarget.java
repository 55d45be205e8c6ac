package dev.starling.internal.libp2p.kad;

import dev.starling.core.Bytes;
import dev.starling.internal.libp2p.kad.value.Validators;
import dev.starling.internal.libp2p.kad.wire.KadMessage;
import dev.starling.internal.libp2p.kad.wire.KadRecord;
import dev.starling.libp2p.DhtEvent;
import dev.starling.libp2p.KadPeer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the best value of a key. Afterwards, the closest peers that returned no value or an older one are sent the best
 * value.
 */
final class GetValueTarget implements QueryTarget {
    private final Bytes key;
    private final int quorum;
    private final Validators validators;
    private final long epochMs;
    private final Map<KadPeer, Bytes> valuesByPeer = new LinkedHashMap<>();
    private @Nullable Bytes best;
    private int agreeing;
    /** The reason for which the last invalid value was rejected. */
    private @Nullable String rejection;

    GetValueTarget(Bytes key, int quorum, Validators validators, long epochMs) {
        this.key = key;
        this.quorum = quorum;
        this.validators = validators;
        this.epochMs = epochMs;
    }

    @Override
    public KadMessage request() {
        return KadMessage.about(KadMessage.Type.GET_VALUE, key);
    }

    @Override
    public boolean onResponse(KadPeer from, KadMessage response, Consumer<DhtEvent> events) {
        Bytes value = response.record().map(KadRecord::value).orElse(Bytes.EMPTY);
        if (Objects.equals(best, value)) {
            valuesByPeer.put(from, value);
            agreeing++;
        } else if (!value.isEmpty() && isValid(value)) {
            valuesByPeer.put(from, value);
            if (best == null || validators.isBetter(key, value, best)) {
                best = value;
                agreeing = 1;
                events.accept(new DhtEvent.Value(value));
            }
        }
        return agreeing >= quorum;
    }

    private boolean isValid(Bytes value) {
        try {
            validators.check(key, value, epochMs);
            return true;
        } catch (IllegalArgumentException invalid) {
            rejection = invalid.getMessage();
            return false;
        }
    }

    @Override
    public Optional<KadMessage> storeRequest(KadPeer peer) {
        Bytes value = best;
        return value == null || Objects.equals(valuesByPeer.get(peer), value)
                ? Optional.empty()
                : Optional.of(KadMessage.put(key, value));
    }

    @Override
    public boolean completesBeforeStore() {
        return true;
    }

    @Override
    public DhtEvent outcome(List<KadPeer> closest, List<KadPeer> storedOn, int queried) {
        if (best != null) {
            return new DhtEvent.Done(List.copyOf(valuesByPeer.keySet()), queried);
        }
        return new DhtEvent.Failed(
                DhtEvent.Reason.NOT_FOUND,
                "none of the " + queried + " queried peers has a "
                        + (rejection == null ? "value for the key" : "valid value for the key: " + rejection));
    }
}
