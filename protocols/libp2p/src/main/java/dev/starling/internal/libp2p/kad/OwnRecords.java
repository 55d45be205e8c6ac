package dev.starling.internal.libp2p.kad;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The records that this node has published, each with the time at which it is due to be republished. */
final class OwnRecords {
    /** @param atNs {@link Env#NEVER} while the republication is queued */
    record Published(KadWish command, long atNs) {}

    private final Map<Bytes, Published> byKey = new LinkedHashMap<>();

    /** Returns the key of the record that a command publishes, or empty bytes if it publishes nothing. */
    static Bytes keyOf(KadWish command) {
        return switch (command) {
            case KadWish.Provide(Bytes multihash) -> multihash;
            case KadWish.Put(Bytes key, Bytes value) -> key;
            case KadWish.FindPeer unused -> Bytes.EMPTY;
            case KadWish.FindProviders unused -> Bytes.EMPTY;
            case KadWish.Get unused -> Bytes.EMPTY;
            case KadWish.Closest unused -> Bytes.EMPTY;
        };
    }

    void put(KadWish command, long atNs) {
        byKey.put(keyOf(command), new Published(command, atNs));
    }

    void remove(KadWish command) {
        byKey.remove(keyOf(command));
    }

    boolean isEmpty() {
        return byKey.isEmpty();
    }

    List<Published> all() {
        return List.copyOf(byKey.values());
    }

    /** Returns whether a command has been neither withdrawn nor replaced. */
    boolean contains(KadWish command) {
        Published present = byKey.get(keyOf(command));
        return present != null && present.command.equals(command);
    }

    /** Runs a republication ahead of time, unless the record has changed, and does not postpone the regular one. */
    void republishEarly(Published record, Runnable republish) {
        Bytes key = keyOf(record.command);
        if (record.equals(byKey.get(key))) {
            republish.run();
            byKey.computeIfPresent(key, (same, next) -> next.atNs < record.atNs ? next : record);
        }
    }
}
