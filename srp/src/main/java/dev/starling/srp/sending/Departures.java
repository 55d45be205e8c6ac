package dev.starling.srp.sending;

import dev.starling.srp.peers.KnownPeer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Own messages to one peer whose last datagram has not left yet, by the tokens of their commands. */
public final class Departures {
    private record Departure(long token, KnownPeer hop) {}

    @SuppressWarnings("ArrayAsKeyOfSetOrMap") // the very array that waits in the queue
    private final Map<byte[], Departure> waiting = new LinkedHashMap<>(0);

    /** This datagram, which is about to be sent, is a message's last. */
    public void expect(byte[] last, long token, KnownPeer hop) {
        waiting.put(last, new Departure(token, hop));
    }

    /** A datagram leaves: the message that it ends, if it does. */
    public @Nullable Long left(byte[] data) {
        Departure ended = waiting.isEmpty() ? null : waiting.remove(data);
        return ended == null ? null : ended.token();
    }

    /** Takes out those that were dropped, since nothing waits any more for the peer that they were to go to. */
    public List<Long> dropped(Predicate<KnownPeer> nothingWaits) {
        List<Long> dropped = new ArrayList<>();
        waiting.values().removeIf(each -> nothingWaits.test(each.hop()) && dropped.add(each.token()));
        return dropped;
    }
}
