package dev.starling.document;

import dev.starling.internal.documents.wire.StructReader;
import dev.starling.internal.documents.wire.StructWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/** Encodes and decodes the first section of an update: the structs of each client. */
final class StructCodec {
    private static final int REFS = 0x1f;
    private static final TypeNode.Kind[] KINDS = TypeNode.Kind.values();

    private StructCodec() {}

    /** Decodes all structs. If a client occurs twice, its last list counts. */
    static Map<ClientStructs, List<Struct>> read(StructReader in, StructStore store) {
        Map<ClientStructs, List<Struct>> all = new LinkedHashMap<>();
        long clients = in.number();
        for (long i = 0; i < clients; i++) {
            long count = in.number();
            ClientStructs client = store.named(in.client());
            long clock = in.number();
            List<Struct> structs = new ArrayList<>();
            for (long j = 0; j < count; j++) {
                Struct struct = read(in, store, client, clock);
                // The values were already counted while they were read.
                in.in().weigh(struct.ownWeight());
                structs.add(struct);
                clock += struct.length;
                if (clock > Struct.CLOCK_MAX) {
                    throw new MalformedUpdate(
                            "the update exceeds the limit of " + Struct.CLOCK_MAX + " inserted elements per client");
                }
            }
            all.put(client, structs);
        }
        return all;
    }

    /** Returns the memory in bytes that the structs need which the document does not have yet. */
    static long weightOfNewStructs(Map<ClientStructs, List<Struct>> all) {
        long weight = 0;
        for (List<Struct> structs : all.values()) {
            for (Struct struct : structs) {
                weight += struct.end() > struct.client.nextClock() ? struct.weight() : 0;
            }
        }
        return weight;
    }

    private static Struct read(StructReader in, StructStore store, ClientStructs client, long clock) {
        int info = in.info();
        int ref = info & REFS;
        if (ref == GcStruct.REF) {
            return new GcStruct(client, clock, in.length());
        }
        if (ref == SkipStruct.REF) {
            return new SkipStruct(client, clock, in.number());
        }
        StructId origin =
                (info & Item.HAS_ORIGIN) == 0 ? null : new StructId(store.named(in.leftClient()), in.leftClock());
        StructId rightOrigin = (info & Item.HAS_RIGHT_ORIGIN) == 0
                ? null
                : new StructId(store.named(in.rightClient()), in.rightClock());
        ItemParent parent = null;
        String key = null;
        if (origin == null && rightOrigin == null) {
            parent = in.root()
                    ? new ItemParent.Root(in.string())
                    : new StructId(store.named(in.leftClient()), in.leftClock());
            key = (info & Item.HAS_KEY) == 0 ? null : in.string();
        }
        if (isBeyond(origin) || isBeyond(rightOrigin) || isBeyond(parent)) {
            throw new MalformedUpdate("a number in the document update is out of range");
        }
        if (isAhead(origin, client, clock) || isAhead(rightOrigin, client, clock) || isAhead(parent, client, clock)) {
            // If this were detected only during integration, it would block all other pending structs.
            throw new MalformedUpdate("an item of the document update refers to itself or to a later item");
        }
        return new Item(client, clock, origin, rightOrigin, parent, key, content(ref, in));
    }

    /** Returns whether a clock is out of range. The deltas of format 2 can add up to any number. */
    private static boolean isBeyond(@Nullable ItemParent named) {
        return named instanceof StructId id && id.clock() > Struct.CLOCK_MAX;
    }

    private static boolean isAhead(@Nullable ItemParent named, ClientStructs client, long clock) {
        return named instanceof StructId(ClientStructs of, long at) && of == client && at >= clock;
    }

    private static ItemContent content(int ref, StructReader in) {
        return switch (ref) {
            case 1 -> ItemContent.Deleted.of(in.length());
            case 2 -> {
                List<@Nullable Object> values = new ArrayList<>();
                for (long left = in.length(); left > 0; left--) {
                    values.add(in.jsonText());
                }
                yield new ItemContent.JsonRun(values.toArray(), 0, values.size());
            }
            case 3 -> new ItemContent.Binary(in.bytes());
            case 4 -> ItemContent.Text.of(in.string());
            case 5 -> new ItemContent.Embed(in.json());
            case 6 -> new ItemContent.Format(in.key(), in.json());
            case 7 -> {
                int type = in.type();
                if (type >= TypeNode.Kind.UNKNOWN.ordinal()) {
                    throw new MalformedUpdate("the update contains a shared type of the unknown kind " + type);
                }
                yield new ItemContent.Nested(new TypeNode(KINDS[type], KINDS[type].hasName() ? in.key() : ""));
            }
            case 8 -> {
                List<@Nullable Object> values = new ArrayList<>();
                for (long left = in.length(); left > 0; left--) {
                    values.add(in.any());
                }
                yield ItemContent.ValueRun.of(values);
            }
            case 9 -> new ItemContent.SubDocumentRef(new SubDocument(in.string(), options(in.any())));
            default -> throw new MalformedUpdate("the update contains content of the unknown kind " + ref);
        };
    }

    @SuppressWarnings("unchecked") // A decoded map always has string keys.
    private static Map<String, @Nullable Object> options(@Nullable Object read) {
        return read instanceof Map<?, ?> map ? (Map<String, @Nullable Object>) map : Map.of();
    }

    /** Encodes the structs from each client's {@code known} clock onwards. */
    static void write(StructWriter out, StructStore store, ToLongFunction<ClientStructs> known) {
        List<ClientStructs> changedClients = new ArrayList<>();
        for (ClientStructs client : store.writers()) {
            if (client.nextClock() > known.applyAsLong(client)) {
                changedClients.add(client);
            }
        }
        out.number(changedClients.size());
        for (ClientStructs client : changedClients) {
            write(out, client, known.applyAsLong(client), client.size());
        }
    }

    /** Encodes the structs that a transaction has added. */
    static void write(StructWriter out, Transaction transaction) {
        List<Transaction.ClockAdvance> grown = transaction.grown();
        if (grown.size() > 1) {
            grown = new ArrayList<>(grown);
            grown.sort((one, other) -> StructStore.HIGHEST_FIRST.compare(one.client, other.client));
        }
        out.number(grown.size());
        for (Transaction.ClockAdvance growth : grown) {
            write(out, growth.client, growth.before, growth.client.find(growth.client.after(transaction) - 1) + 1);
        }
    }

    private static void write(StructWriter out, ClientStructs client, long fromClock, int untilIndex) {
        int first = client.find(fromClock);
        out.number(untilIndex - first);
        out.client(client.id);
        out.number(fromClock);
        client.at(first).write(out, fromClock - client.at(first).clock);
        for (int i = first + 1; i < untilIndex; i++) {
            client.at(i).write(out, 0);
        }
    }

    /** Encodes lists of structs that are not part of a document. */
    static void write(StructWriter out, Map<ClientStructs, List<Struct>> all) {
        List<ClientStructs> clients = new ArrayList<>(all.keySet());
        clients.removeIf(client -> all.getOrDefault(client, List.of()).isEmpty());
        clients.sort(StructStore.HIGHEST_FIRST);
        out.number(clients.size());
        for (ClientStructs client : clients) {
            List<Struct> structs = all.getOrDefault(client, List.of());
            out.number(structs.size());
            out.client(client.id);
            out.number(structs.getFirst().clock);
            structs.forEach(struct -> struct.write(out, 0));
        }
    }
}
