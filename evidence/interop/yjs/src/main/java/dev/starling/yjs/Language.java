package dev.starling.yjs;

import dev.starling.core.Bytes;
import dev.starling.document.Delta;
import dev.starling.document.Document;
import dev.starling.document.SharedArray;
import dev.starling.document.SharedMap;
import dev.starling.document.SharedText;
import dev.starling.document.SharedType;
import dev.starling.document.SubDocument;
import dev.starling.document.XmlElement;
import dev.starling.document.XmlFragment;
import dev.starling.document.XmlHook;
import dev.starling.internal.documents.wire.Undefined;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The operations and values in which the recorded cases are written, and the form in which a document is compared. */
final class Language {
    private Language() {}

    @SuppressWarnings("unchecked") // objects of JSON have texts as keys
    static Map<String, @Nullable Object> object(@Nullable Object json) {
        return (Map<String, @Nullable Object>) Objects.requireNonNull(json);
    }

    @SuppressWarnings("unchecked") // whatever JSON has in lists
    static List<@Nullable Object> list(@Nullable Object json) {
        return (List<@Nullable Object>) Objects.requireNonNull(json);
    }

    static String text(@Nullable Object json) {
        return (String) Objects.requireNonNull(json);
    }

    /** Reads an index or a count, and fails if it does not fit 32 bits. */
    static int number(@Nullable Object json) {
        return Math.toIntExact(wideNumber(json));
    }

    /** Reads a clock, a client ID or a time, which may need 53 bits. */
    static long wideNumber(@Nullable Object json) {
        return ((Number) Objects.requireNonNull(json)).longValue();
    }

    /** A value, of which JSON does not know all kinds. */
    static @Nullable Object value(@Nullable Object json) {
        if (json instanceof List<?> list) {
            List<@Nullable Object> all = new ArrayList<>();
            list.forEach(each -> all.add(value(each)));
            return all;
        }
        if (!(json instanceof Map<?, ?> map)) {
            return json;
        }
        if (map.containsKey("$bin")) {
            return Bytes.fromHex(text(map.get("$bin")));
        }
        if (map.containsKey("$big")) {
            return new BigInteger(text(map.get("$big")));
        }
        if (map.containsKey("$js")) {
            return switch (text(map.get("$js"))) {
                case "undefined" -> Undefined.VALUE;
                case "NaN" -> Double.NaN;
                case "Infinity" -> Double.POSITIVE_INFINITY;
                case "-Infinity" -> Double.NEGATIVE_INFINITY;
                case "-0" -> -0.0;
                default -> throw new IllegalArgumentException("no such value: " + map);
            };
        }
        if (map.containsKey("$doc")) {
            return new SubDocument(text(map.get("$doc")), map.get("opts") == null ? Map.of() : object(map.get("opts")));
        }
        if (map.containsKey("$new")) {
            return made(object(map));
        }
        Map<String, @Nullable Object> all = new LinkedHashMap<>();
        object(map).forEach((key, each) -> all.put(key, value(each)));
        return all;
    }

    private static SharedType made(Map<String, @Nullable Object> json) {
        Object given = json.get("v");
        return switch (text(json.get("$new"))) {
            case "map" -> {
                SharedMap map = new SharedMap();
                if (given != null) {
                    object(given).forEach((key, each) -> map.set(key, value(each)));
                }
                yield map;
            }
            case "array" -> {
                SharedArray array = new SharedArray();
                if (given != null) {
                    array.insert(0, list(value(given)));
                }
                yield array;
            }
            case "text" -> new SharedText(given == null ? "" : text(given));
            case "xtext" -> SharedText.ofXml(given == null ? "" : text(given));
            case "frag" -> new XmlFragment();
            case "el" -> {
                XmlElement element = new XmlElement(text(json.get("n")));
                if (json.get("a") != null) {
                    object(json.get("a")).forEach((key, each) -> element.attribute(key, value(each)));
                }
                if (json.get("c") != null) {
                    element.insert(0, types(json.get("c")));
                }
                yield element;
            }
            default -> throw new IllegalArgumentException("no such type: " + json);
        };
    }

    private static List<SharedType> types(@Nullable Object json) {
        List<SharedType> all = new ArrayList<>();
        for (Object each : list(value(json))) {
            all.add((SharedType) Objects.requireNonNull(each));
        }
        return all;
    }

    /** The first letter of a root's name is its kind. */
    static SharedType root(Document document, String name) {
        return switch (name.charAt(0)) {
            case 't' -> document.text(name);
            case 'm' -> document.map(name);
            case 'a' -> document.array(name);
            case 'x' -> document.xml(name);
            case 'e' -> document.element(name);
            case 'y' -> document.xmlText(name);
            default -> throw new IllegalArgumentException("no kind of root: " + name);
        };
    }

    static SharedType at(Document document, List<@Nullable Object> path) {
        SharedType type = root(document, text(path.getFirst()));
        for (Object step : path.subList(1, path.size())) {
            Object next = switch (type) {
                case SharedMap map -> map.get(text(step));
                case SharedArray array -> array.get(number(step));
                case XmlElement element
                when step instanceof String key -> element.attributes().get(key);
                case XmlFragment fragment -> fragment.children().get(number(step));
                case SharedText text -> text.attributes().get(text(step));
                case XmlHook hook -> hook.toPlain().get(text(step));
            };
            type = (SharedType) Objects.requireNonNull(next);
        }
        return type;
    }

    static void run(Document document, List<@Nullable Object> operation) {
        SharedType at = at(document, list(operation.get(1)));
        List<@Nullable Object> rest = operation.subList(2, operation.size());
        switch (text(operation.getFirst())) {
            case "ti" -> {
                if (rest.size() > 2) {
                    ((SharedText) at).insert(number(rest.get(0)), text(rest.get(1)), object(value(rest.get(2))));
                } else {
                    ((SharedText) at).insert(number(rest.get(0)), text(rest.get(1)));
                }
            }
            case "te" -> {
                Map<String, @Nullable Object> formats = rest.size() > 2 ? object(value(rest.get(2))) : Map.of();
                ((SharedText) at).embed(number(rest.get(0)), Objects.requireNonNull(value(rest.get(1))), formats);
            }
            case "td" -> ((SharedText) at).delete(number(rest.get(0)), number(rest.get(1)));
            case "tf" -> ((SharedText) at).format(number(rest.get(0)), number(rest.get(1)), object(value(rest.get(2))));
            case "tD" -> ((SharedText) at).apply(steps(rest.getFirst()));
            case "ms" -> ((SharedMap) at).set(text(rest.get(0)), value(rest.get(1)));
            case "md" -> ((SharedMap) at).delete(text(rest.getFirst()));
            case "mc" -> ((SharedMap) at).clear();
            case "ai" -> {
                if (at instanceof SharedArray array) {
                    array.insert(number(rest.get(0)), list(value(rest.get(1))));
                } else {
                    ((XmlFragment) at).insert(number(rest.get(0)), types(rest.get(1)));
                }
            }
            case "ap" -> ((SharedArray) at).push(list(value(rest.getFirst())).toArray());
            case "ad" -> {
                if (at instanceof SharedArray array) {
                    array.delete(number(rest.get(0)), number(rest.get(1)));
                } else {
                    ((XmlFragment) at).delete(number(rest.get(0)), number(rest.get(1)));
                }
            }
            case "xs" -> {
                if (at instanceof SharedText text) {
                    text.attribute(text(rest.get(0)), value(rest.get(1)));
                } else {
                    ((XmlElement) at).attribute(text(rest.get(0)), value(rest.get(1)));
                }
            }
            case "xr" -> {
                if (at instanceof SharedText text) {
                    text.removeAttribute(text(rest.getFirst()));
                } else {
                    ((XmlElement) at).removeAttribute(text(rest.getFirst()));
                }
            }
            default -> throw new IllegalArgumentException("no such operation: " + operation);
        }
    }

    private static List<Delta> steps(@Nullable Object json) {
        List<Delta> steps = new ArrayList<>();
        for (Object each : list(json)) {
            Map<String, @Nullable Object> step = object(each);
            Map<String, @Nullable Object> formats =
                    step.get("attributes") == null ? Map.of() : object(value(step.get("attributes")));
            if (step.containsKey("insert")) {
                steps.add(new Delta.Insert(value(step.get("insert")), formats));
            } else if (step.containsKey("retain")) {
                steps.add(new Delta.Retain(number(step.get("retain")), formats));
            } else {
                steps.add(new Delta.Delete(number(step.get("delete"))));
            }
        }
        return steps;
    }

    static void transact(Document document, @Nullable Object operations) {
        document.transact(() -> list(operations).forEach(operation -> run(document, list(operation))));
    }

    /** The same as {@link #value}, back. */
    static @Nullable Object json(@Nullable Object value) {
        return switch (value) {
            case Undefined undefined -> Map.of("$js", "undefined");
            case BigInteger big -> Map.of("$big", big.toString());
            case Bytes bytes -> Map.of("$bin", bytes.hex());
            case SubDocument document -> Map.of("$doc", document.guid());
            case SharedType type -> dump(type);
            case Double number
            when number == 0 || !Double.isFinite(number) ->
                Map.of("$js", number == 0 ? "-0" : number.isNaN() ? "NaN" : number > 0 ? "Infinity" : "-Infinity");
            case List<?> list -> {
                List<@Nullable Object> all = new ArrayList<>();
                list.forEach(each -> all.add(json(each)));
                yield all;
            }
            case Map<?, ?> map -> {
                Map<String, @Nullable Object> all = new LinkedHashMap<>();
                object(map).forEach((key, each) -> all.put(key, json(each)));
                yield all;
            }
            case null, default -> value;
        };
    }

    private static Map<String, @Nullable Object> sorted(Map<String, @Nullable Object> all) {
        return new TreeMap<>(object(json(all)));
    }

    static Map<String, @Nullable Object> dump(SharedType type) {
        Map<String, @Nullable Object> out = new LinkedHashMap<>();
        switch (type) {
            case SharedText text -> {
                out.put("$t", text.isXml() ? "xtext" : "text");
                List<@Nullable Object> runs = new ArrayList<>();
                for (Delta each : text.toDelta()) {
                    Delta.Insert insert = (Delta.Insert) each;
                    Map<String, @Nullable Object> run = new LinkedHashMap<>();
                    run.put("insert", json(insert.value()));
                    if (!insert.attributes().isEmpty()) {
                        run.put("attributes", sorted(insert.attributes()));
                    }
                    runs.add(run);
                }
                out.put("d", runs);
                if (!text.attributes().isEmpty()) {
                    out.put("a", sorted(text.attributes()));
                }
            }
            case XmlElement element -> {
                out.put("$t", "el");
                out.put("n", element.name());
                out.put("a", sorted(element.attributes()));
                out.put("c", json(element.children()));
            }
            case XmlFragment fragment -> {
                out.put("$t", "frag");
                out.put("c", json(fragment.children()));
            }
            case SharedArray array -> {
                out.put("$t", "array");
                out.put("v", json(array.toList()));
            }
            case SharedMap map -> {
                out.put("$t", "map");
                out.put("v", sorted(map.toMap()));
            }
            case XmlHook hook -> out.put("$t", "unknown");
        }
        return out;
    }

    static Map<String, @Nullable Object> dump(Document document, @Nullable Object roots) {
        Map<String, @Nullable Object> out = new LinkedHashMap<>();
        list(roots).forEach(name -> out.put(text(name), dump(root(document, text(name)))));
        return out;
    }
}
