package dev.starling.yjs;

import static dev.starling.yjs.Language.list;
import static dev.starling.yjs.Language.number;
import static dev.starling.yjs.Language.object;
import static dev.starling.yjs.Language.text;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.document.SharedArray;
import dev.starling.document.SharedMap;
import dev.starling.document.SharedText;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.documents.wire.Json;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Our part of the benchmark, step by step as bench.mjs does it with Yjs. The first round is cold: compiling is a part of its time. */
final class Bench {
    private static final int FEW = 20;
    private static final int MANY = 1000;
    private static final int SMALL = 100_000;
    private static final long SCATTER = 2_654_435_761L;
    private static final double NS_PER_MS = 1e6;

    private record Copy(Document document, SharedText text, SharedArray array, SharedMap map) {
        /** Numbers of 32 bits in no order, as if they were drawn. */
        static Copy open(int number) {
            Document document = new Document(((number + 1) * SCATTER) & 0xffff_ffffL);
            return new Copy(document, document.text("text"), document.array("array"), document.map("map"));
        }

        void play(@Nullable Object edits) {
            for (Object each : list(edits)) {
                edit(list(each));
            }
        }

        private void edit(List<@Nullable Object> edit) {
            switch (number(edit.get(0))) {
                case 0 -> text.insert(number(edit.get(1)), Language.text(edit.get(2)));
                case 1 -> text.delete(number(edit.get(1)), number(edit.get(2)));
                case 2 -> array.insert(number(edit.get(1)), list(edit.get(2)));
                default -> map.set(Language.text(edit.get(1)), edit.get(2));
            }
        }

        List<Object> read() {
            return List.of(text.toString(), array.toList(), map.toPlain());
        }
    }

    private record Timed(double ms, List<Object> content) {
        static Timed of(Supplier<List<Object>> work) {
            long before = System.nanoTime();
            List<Object> content = work.get();
            return new Timed((System.nanoTime() - before) / NS_PER_MS, content);
        }
    }

    private final boolean second;
    private final Copy one;
    private final List<byte[]> updates = new ArrayList<>();
    private long sent;

    private Bench(boolean second, int number) {
        this.second = second;
        one = Copy.open(number);
    }

    /** @param arguments the format; the file with the edits and the number of rounds, or the file of one document */
    public static void main(String[] arguments) throws IOException {
        boolean second = arguments[0].equals("2");
        if (arguments.length == 2) {
            byte[] state = Files.readAllBytes(Path.of(arguments[1]));
            double ms = Timed.of(() -> load(second, state).read()).ms;
            System.out.println(Json.write(Map.of("cold", ms)));
            return;
        }
        Map<String, @Nullable Object> tests = object(Json.parse(Files.readString(Path.of(arguments[1]))));
        Map<String, byte[]> states = new LinkedHashMap<>();
        for (long round = 1; round <= Integer.parseInt(arguments[2]); round++) {
            for (String name : tests.keySet()) {
                Map<String, @Nullable Object> test = object(tests.get(name));
                String kind = text(test.get("kind"));
                Bench bench = new Bench(second, kind.equals("crowd") ? -3 : 0);
                Timed edited = bench.run(kind, test);
                byte[] state = second ? bench.one.document.encodeStateV2() : bench.one.document.encodeState();
                states.put(name, state);
                Map<String, @Nullable Object> result = new LinkedHashMap<>(Map.of("round", round, "name", name));
                result.put("edit", edited.ms);
                result.put("load", Timed.of(() -> load(second, state).read()).ms);
                result.put("sent", bench.sent);
                result.put("bytes", (long) state.length);
                byte[] content = Bytes.utf8(Json.write(edited.content)).backingArray();
                result.put("hash", Bytes.wrap(Hashes.sha256(content)).hex());
                System.out.println(Json.write(result));
            }
        }
        states.forEach(
                (name, state) -> System.out.println(Json.write(Map.of("name", name, "memory", memory(second, state)))));
    }

    private static Copy load(boolean second, byte[] state) {
        Bench bench = new Bench(second, -2);
        bench.apply(bench.one, state);
        return bench.one;
    }

    private static double memory(boolean second, byte[] state) {
        double each = memory(second, state, FEW);
        return each < SMALL ? memory(second, state, MANY) : each;
    }

    private static double memory(boolean second, byte[] state, int count) {
        List<Copy> copies = new ArrayList<>(count);
        long before = heap();
        while (copies.size() < count) {
            copies.add(load(second, state));
        }
        return (double) (heap() - before) / copies.size();
    }

    /** The serial collector leaves some dead objects where they are, unless it is asked four times. */
    private static long heap() {
        long least = Long.MAX_VALUE;
        for (int i = 0; i < 4; i++) {
            System.gc();
            least = Math.min(
                    least,
                    Runtime.getRuntime().totalMemory() - Runtime.getRuntime().freeMemory());
        }
        return least;
    }

    private void apply(Copy to, byte[] update) {
        if (second) {
            to.document.applyV2(update, this);
        } else {
            to.document.apply(update, this);
        }
    }

    private void listen(Copy to, Document.UpdateListener listener) {
        if (second) {
            to.document.onUpdateV2(listener);
        } else {
            to.document.onUpdate(listener);
        }
    }

    private void keep(byte[] update, @Nullable Object origin) {
        updates.add(update);
        sent += update.length;
    }

    private Timed run(String kind, Map<String, @Nullable Object> test) {
        List<@Nullable Object> people = list(test.get("people"));
        return switch (kind) {
            case "alone" -> alone(people.getFirst());
            case "copied" -> copied(people.getFirst());
            case "two" -> two(text(test.get("start")), people);
            default -> crowd(people);
        };
    }

    private Timed alone(@Nullable Object edits) {
        listen(one, (update, origin) -> sent += update.length);
        return Timed.of(() -> {
            one.play(edits);
            return one.read();
        });
    }

    private Timed copied(@Nullable Object edits) {
        Copy other = Copy.open(1);
        listen(one, this::keep);
        listen(other, (update, origin) -> {});
        return Timed.of(() -> {
            one.play(edits);
            updates.forEach(update -> apply(other, update));
            return other.read();
        });
    }

    private Timed two(String start, List<@Nullable Object> people) {
        Copy other = Copy.open(1);
        hand(one, other);
        hand(other, one);
        one.text.insert(0, start);
        return Timed.of(() -> {
            one.document.transact(() -> one.play(people.getFirst()));
            other.document.transact(() -> other.play(people.getLast()));
            return one.read();
        });
    }

    private void hand(Copy from, Copy to) {
        listen(from, (update, origin) -> {
            if (origin == null) {
                sent += update.length;
                apply(to, update);
            }
        });
    }

    private Timed crowd(List<@Nullable Object> people) {
        for (int i = 0; i < people.size(); i++) {
            Copy person = Copy.open(i);
            listen(person, this::keep);
            person.play(people.get(i));
        }
        listen(one, (update, origin) -> {});
        return Timed.of(() -> {
            one.document.transact(() -> updates.forEach(update -> apply(one, update)));
            return one.read();
        });
    }
}
