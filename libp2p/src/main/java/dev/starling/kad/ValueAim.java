package dev.starling.kad;

import dev.starling.core.Bytes;
import dev.starling.kad.value.Validators;
import dev.starling.kad.wire.KadMessage;
import dev.starling.kad.wire.KadPeer;
import dev.starling.kad.wire.KadRecord;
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
final class ValueAim implements Aim {
    private final Bytes key;
    private final int enough;
    private final Validators validators;
    private final long epochMs;
    private final Map<KadPeer, Bytes> has = new LinkedHashMap<>();
    private @Nullable Bytes best;
    private int agreeing;

    ValueAim(Bytes key, int enough, Validators validators, long epochMs) {
        this.key = key;
        this.enough = enough;
        this.validators = validators;
        this.epochMs = epochMs;
    }

    @Override
    public KadMessage question() {
        return KadMessage.about(KadMessage.Type.GET_VALUE, key);
    }

    @Override
    public boolean heard(KadPeer from, KadMessage answer, Consumer<KadNews> tell) {
        Bytes value = answer.record().map(KadRecord::value).orElse(Bytes.EMPTY);
        if (Objects.equals(best, value)) {
            has.put(from, value);
            agreeing++;
        } else if (!value.isEmpty() && isValid(value)) {
            has.put(from, value);
            if (best == null || validators.isBetter(key, value, best)) {
                best = value;
                agreeing = 1;
                tell.accept(new KadNews.Value(value));
            }
        }
        return agreeing >= enough;
    }

    private boolean isValid(Bytes value) {
        try {
            validators.check(key, value, epochMs);
            return true;
        } catch (IllegalArgumentException made) {
            return false;
        }
    }

    @Override
    public Optional<KadMessage> leaves(KadPeer with) {
        Bytes value = best;
        return value == null || Objects.equals(has.get(with), value)
                ? Optional.empty()
                : Optional.of(KadMessage.put(key, value));
    }

    @Override
    public boolean isKnownBefore() {
        return true;
    }

    @Override
    public KadNews outcome(List<KadPeer> closest, List<KadPeer> taken, int asked) {
        return best == null
                ? new KadNews.Failed(
                        KadNews.Reason.NOT_FOUND, "none of the " + asked + " queried peers has a value for the key")
                : new KadNews.Done(List.copyOf(has.keySet()), asked);
    }
}
