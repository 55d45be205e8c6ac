package dev.starling.yjs;

import static dev.starling.internal.documents.sync.DocumentAccess.CRDT;
import static dev.starling.yjs.Language.list;
import static dev.starling.yjs.Language.number;
import static dev.starling.yjs.Language.object;
import static dev.starling.yjs.Language.text;
import static dev.starling.yjs.Language.wideNumber;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.internal.core.crypto.PasswordSeal;
import dev.starling.internal.documents.rooms.RoomSeal;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import dev.starling.internal.documents.wire.Json;
import dev.starling.internal.documents.wire.Runs;
import dev.starling.internal.documents.wire.Values;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Does what recorded cases say, and prints what came of it by their ids, in the form that {@code yjs-check.mjs} compares. */
public final class Vectors {
    /** What one kind of case asks for; empty where there is nothing to do. */
    private interface Task {
        Optional<Map<String, @Nullable Object>> run(Map<String, @Nullable Object> given);
    }

    private static final Map<String, Task> TASKS = Map.ofEntries(
            Map.entry("lib0", given -> Optional.of(Map.of("hex", encoded(given)))),
            Map.entry("single", given -> Optional.of(single(given))),
            Map.entry("history", given -> Optional.of(History.play(given))),
            Map.entry("scenario", given -> Optional.of(History.play(given))),
            Map.entry("relpos", given -> Optional.of(Company.positions(given))),
            Map.entry("undo", given -> Optional.of(Company.undo(given))),
            Map.entry("awareness", given -> Optional.of(Company.awareness(given))),
            Map.entry("sync", Company::sync),
            Map.entry("util", given -> Optional.of(Map.of("out", hex(tool(given))))),
            Map.entry("webrtc", given -> Optional.of(sealed(given))),
            Map.entry("malformed", Vectors::malformed));

    private Vectors() {}

    /** @param arguments the file with the cases */
    public static void main(String[] arguments) throws IOException {
        if (arguments.length != 1) {
            System.err.println("usage: run FILE, in the form of yjs-vectors.json; prints results as JSON");
            System.exit(2);
        }
        Map<String, @Nullable Object> cases =
                object(Json.parse(Files.readString(Path.of(arguments[0]), StandardCharsets.UTF_8)));
        Map<String, @Nullable Object> results = new LinkedHashMap<>();
        int failed = 0;
        for (Map.Entry<String, @Nullable Object> kind : cases.entrySet()) {
            Task task = TASKS.get(kind.getKey());
            if (!(kind.getValue() instanceof List<?> all) || task == null) {
                continue;
            }
            for (Object each : all) {
                Map<String, @Nullable Object> given = object(each);
                try {
                    task.run(given).ifPresent(result -> results.put(text(given.get("id")), result));
                } catch (RuntimeException broken) {
                    failed++;
                    System.err.println(given.get("id") + ": " + broken);
                    if (System.getenv("VERBOSE") != null) {
                        broken.printStackTrace();
                    }
                }
            }
        }
        System.out.println(Json.write(results));
        System.exit(failed > 0 ? 1 : 0);
    }

    static String hex(byte[] bytes) {
        return Bytes.wrap(bytes).hex();
    }

    static byte[] unhex(@Nullable Object text) {
        return Bytes.fromHex(text(text)).toArray();
    }

    private static String encoded(Map<String, @Nullable Object> given) {
        ByteWriter out = new ByteWriter();
        Object value = Language.value(given.get("value"));
        switch (text(given.get("kind"))) {
            case "varUint" -> out.varUint(((Number) Objects.requireNonNull(value)).longValue());
            case "varInt" -> {
                if (value instanceof Double) {
                    out.varInt(0, true);
                } else {
                    out.varInt(((Number) Objects.requireNonNull(value)).longValue());
                }
            }
            case "varString" -> {
                StringBuilder units = new StringBuilder();
                list(given.get("utf16")).forEach(unit -> units.append((char) number(unit)));
                out.string(units);
            }
            case "any" -> Values.write(out, Values.of(value));
            case "stream-RleUint8" -> {
                Runs.ByteRuns runs = new Runs.ByteRuns();
                list(value).forEach(each -> runs.add(number(each)));
                out.raw(runs.end());
            }
            case "stream-UintOptRle" -> {
                Runs.NumberRuns runs = new Runs.NumberRuns();
                list(value).forEach(each -> runs.add(wideNumber(each)));
                out.raw(runs.end());
            }
            case "stream-IntDiffOptRle" -> {
                Runs.DifferenceRuns runs = new Runs.DifferenceRuns();
                list(value).forEach(each -> runs.add(wideNumber(each)));
                out.raw(runs.end());
            }
            case "stream-IncUintOptRle" -> rising(out, list(value));
            case "stream-String" -> {
                Runs.Strings runs = new Runs.Strings();
                list(value).forEach(each -> runs.add(text(each)));
                out.raw(runs.end());
            }
            default -> throw new IllegalArgumentException("no such value: " + given);
        }
        return hex(out.toBytes());
    }

    /** Runs of numbers that rise by one, which no update of Yjs has. */
    private static void rising(ByteWriter out, List<@Nullable Object> values) {
        for (int i = 0; i < values.size(); ) {
            int run = 1;
            while (i + run < values.size() && wideNumber(values.get(i + run)) == wideNumber(values.get(i)) + run) {
                run++;
            }
            out.varInt(wideNumber(values.get(i)), run > 1);
            if (run > 1) {
                out.varUint(run - 2);
            }
            i += run;
        }
    }

    static List<@Nullable Object> vector(Document document) {
        ByteReader in = new ByteReader(document.stateVector());
        List<@Nullable Object> all = new ArrayList<>();
        for (int left = in.count(); left > 0; left--) {
            all.add(List.of(in.varUint(), in.varUint()));
        }
        return all;
    }

    static Document opened(Map<String, @Nullable Object> given, long client, boolean collecting) {
        Document document = new Document(client, collecting);
        list(given.get("roots")).forEach(name -> Language.root(document, text(name)));
        return document;
    }

    private static Map<String, @Nullable Object> single(Map<String, @Nullable Object> given) {
        boolean collecting =
                !(given.get("opts") instanceof Map<?, ?> options) || !Boolean.FALSE.equals(options.get("gc"));
        Document document =
                opened(given, ((Number) Objects.requireNonNull(given.get("client"))).longValue(), collecting);
        List<String> updates = new ArrayList<>();
        document.onUpdate((update, origin) -> updates.add(hex(update)));
        List<Object> steps = new ArrayList<>();
        for (Object operations : list(given.get("steps"))) {
            int before = updates.size();
            Language.transact(document, operations);
            steps.add(List.copyOf(updates.subList(before, updates.size())));
        }
        Map<String, @Nullable Object> out = new LinkedHashMap<>();
        out.put("u", steps);
        out.put("state", hex(document.encodeState()));
        out.put("state2", hex(document.encodeStateV2()));
        out.put("sv", vector(document));
        out.put("dump", Language.dump(document, given.get("roots")));
        return out;
    }

    private static Map<String, @Nullable Object> sealed(Map<String, @Nullable Object> given) {
        String password = text(given.get("password"));
        String room = text(given.get("room"));
        byte[] sealed = new RoomSeal(password, room).seal(Language.value(given.get("message")), unhex(given.get("iv")));
        return Map.of("key", new PasswordSeal(password, room).key().hex(), "sealed", hex(sealed));
    }

    private static byte[] tool(Map<String, @Nullable Object> given) {
        List<@Nullable Object> in = list(given.get("in"));
        return switch (text(given.get("tool"))) {
            case "mergeUpdates" -> CRDT.merge(all(in.getFirst()));
            case "mergeUpdatesV2" -> CRDT.mergeV2(all(in.getFirst()));
            case "diffUpdate" -> CRDT.difference(unhex(in.get(0)), unhex(in.get(1)));
            case "encodeStateVectorFromUpdate" -> CRDT.stateVector(unhex(in.getFirst()));
            case "convertUpdateFormatV1ToV2" -> CRDT.toFormat2(unhex(in.getFirst()));
            case "convertUpdateFormatV2ToV1" -> CRDT.toFormat1(unhex(in.getFirst()));
            case "snapshot", "snapshotV2" -> {
                Document document = new Document(0, false);
                document.apply(unhex(in.getFirst()));
                yield text(given.get("tool")).equals("snapshot") ? CRDT.snapshot(document) : CRDT.snapshotV2(document);
            }
            default -> throw new IllegalArgumentException("no such tool: " + given.get("tool"));
        };
    }

    private static List<byte[]> all(@Nullable Object updates) {
        return list(updates).stream().map(Vectors::unhex).toList();
    }

    private static Optional<Map<String, @Nullable Object>> malformed(Map<String, @Nullable Object> given) {
        if (given.get("frame") != null || given.get("awareness") != null) {
            return Optional.empty();
        }
        Document document = opened(given, 99, true);
        list(given.get("before")).forEach(update -> document.apply(unhex(update)));
        boolean second = Boolean.TRUE.equals(given.get("v2"));
        Map<String, @Nullable Object> out = new LinkedHashMap<>();
        out.put("error", fails(() -> {
            if (second) {
                document.applyV2(unhex(given.get("hex")), null);
            } else {
                document.apply(unhex(given.get("hex")));
            }
        }));
        out.put("dump", Language.dump(document, given.get("roots")));
        out.put(
                "error2",
                fails(() -> document.apply(unhex(object(given.get("thenGood")).get("hex")))));
        out.put("dump2", Language.dump(document, given.get("roots")));
        return Optional.of(out);
    }

    private static boolean fails(Runnable task) {
        try {
            task.run();
            return false;
        } catch (RuntimeException expected) {
            return true;
        }
    }
}
