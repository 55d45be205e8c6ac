package dev.starling.document;

import dev.starling.document.MalformedUpdate.DocumentFull;
import dev.starling.internal.documents.sync.Digest;
import dev.starling.internal.documents.sync.IdRanges;
import dev.starling.internal.documents.wire.ByteReader;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.IdentityHashMap;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** All structs of a document, by client. */
final class StructStore {
    static final Comparator<ClientStructs> HIGHEST_FIRST = (one, other) -> Long.compare(other.id, one.id);

    private static final int REPLICA_WEIGHT = 80;

    /** An open-addressing hash table by client id. A map entry would need as much memory as a client's single edit. */
    private @Nullable ClientStructs[] replicas = new ClientStructs[4];

    private int count;
    /** An odd multiplier that differs between replicas, so that a remote peer cannot choose colliding ids. */
    private final long hashMultiplier;

    /** The id of the item that replaced each restored item. */
    private final IdentityHashMap<Item, StructId> redone = new IdentityHashMap<>(0);

    private final Deque<ClientStructs> advanced = new ArrayDeque<>(1);

    // The fields of the digest, which each change updates in constant time.
    private long writtenSum;
    private long deletedSum;
    private long units;

    private long weight;
    long weightMax = ByteReader.WEIGHT_MAX;

    StructStore(long seed) {
        hashMultiplier = (seed + 1) * 0x9e37_79b9_7f4a_7c15L | 1;
    }

    /** Returns the approximate memory use in bytes. */
    long weight() {
        return weight;
    }

    void addWeight(long more) {
        weight += more;
    }

    /** Queues a client that has new structs, so that only what waits for it needs to be examined. */
    void advanced(ClientStructs client) {
        if (!client.queued) {
            client.queued = true;
            advanced.add(client);
        }
    }

    @Nullable
    ClientStructs nextAdvanced() {
        ClientStructs client = advanced.poll();
        if (client != null) {
            client.queued = false;
        }
        return client;
    }

    void addWritten(Struct struct) {
        writtenSum += IdRanges.fingerprintOf(struct.client.id, struct.clock, struct.end());
        units += struct.length;
    }

    void addDeleted(Struct struct) {
        deletedSum += IdRanges.fingerprintOf(struct.client.id, struct.clock, struct.end());
        units += struct.length;
    }

    /** Reverts the accounts for a struct that has been rolled back. */
    void remove(Struct struct) {
        weight -= struct.weight();
        writtenSum -= IdRanges.fingerprintOf(struct.client.id, struct.clock, struct.end());
        units -= struct.length;
        if (struct.isDeleted()) {
            removeDeleted(struct);
        }
    }

    void removeDeleted(Struct struct) {
        deletedSum -= IdRanges.fingerprintOf(struct.client.id, struct.clock, struct.end());
        units -= struct.length;
    }

    Digest digest() {
        return new Digest(writtenSum, deletedSum, units);
    }

    private int slot(long client) {
        int at = (int) ((client * hashMultiplier) >>> (Long.SIZE - Integer.numberOfTrailingZeros(replicas.length)));
        for (ClientStructs other = replicas[at]; other != null && other.id != client; other = replicas[at]) {
            at = (at + 1) & (replicas.length - 1);
        }
        return at;
    }

    @Nullable
    ClientStructs known(long client) {
        return replicas[slot(client)];
    }

    ClientStructs of(long client) {
        ClientStructs replica = known(client);
        if (replica == null) {
            replica = new ClientStructs(client);
            replicas[slot(client)] = replica;
            weight += REPLICA_WEIGHT;
            if (++count > replicas.length / 2) {
                @Nullable ClientStructs[] before = replicas;
                replicas = new ClientStructs[2 * before.length];
                for (ClientStructs each : before) {
                    if (each != null) {
                        replicas[slot(each.id)] = each;
                    }
                }
            }
        }
        return replica;
    }

    /**
     * Returns the entry for a client that an update mentions. New ids count against the memory limit, even if they
     * bring no content.
     */
    ClientStructs named(long client) {
        ClientStructs replica = known(client);
        if (replica == null && weight + REPLICA_WEIGHT > weightMax) {
            throw new DocumentFull(weightMax);
        }
        return replica == null ? of(client) : replica;
    }

    IdentityHashMap<Item, StructId> redone() {
        return redone;
    }

    /** Returns the clients that have structs, with the highest id first, as updates order them. */
    List<ClientStructs> writers() {
        List<ClientStructs> writers = new ArrayList<>(count);
        for (ClientStructs replica : replicas) {
            if (replica != null && replica.size() > 0) {
                writers.add(replica);
            }
        }
        writers.sort(HIGHEST_FIRST);
        return writers;
    }

    private static int find(ClientStructs replica, long clock) {
        if (clock >= replica.nextClock()) {
            throw new MalformedUpdate("a struct refers to itself or to a later struct");
        }
        return replica.find(clock);
    }

    Struct at(ClientStructs replica, long clock) {
        return replica.at(find(replica, clock));
    }

    /** Returns the struct that ends at this clock, splitting an item if necessary. */
    Struct endingAt(ClientStructs replica, long clock, Transaction transaction) {
        int index = find(replica, clock);
        Struct struct = replica.at(index);
        if (struct instanceof Item item && clock != struct.end() - 1) {
            replica.insert(index + 1, item.split(transaction, clock + 1 - item.clock));
        }
        return struct;
    }

    /** Returns the struct that starts at this clock, splitting an item if necessary. */
    Struct beginningAt(ClientStructs replica, long clock, Transaction transaction) {
        int index = find(replica, clock);
        Struct struct = replica.at(index);
        if (struct instanceof Item item && struct.clock < clock) {
            Item rest = item.split(transaction, clock - item.clock);
            replica.insert(index + 1, rest);
            return rest;
        }
        return struct;
    }

    /** A struct and an offset in it: the current location of a unit that an undo may have restored. */
    record Found(Struct struct, long unit) {}

    Found followRedone(ClientStructs replica, long clock) {
        Struct struct = at(replica, clock);
        long unit = clock - struct.clock;
        while (struct instanceof Item item && item.isRedone()) {
            StructId again = item.redone();
            struct = at(again.client(), again.clock() + unit);
            unit = again.clock() + unit - struct.clock;
        }
        return new Found(struct, unit);
    }

    /** Splits an item at an offset, and returns the second part. */
    static Item splitItem(Item item, long at, Transaction transaction) {
        Item rest = item.split(transaction, at);
        item.client.insert(item.client.find(item.clock) + 1, rest);
        return rest;
    }
}
