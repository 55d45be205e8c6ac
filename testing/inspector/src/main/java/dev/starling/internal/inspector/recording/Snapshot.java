package dev.starling.internal.inspector.recording;

import java.io.StringWriter;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import tools.jackson.core.JsonGenerator;
import tools.jackson.core.ObjectWriteContext;
import tools.jackson.core.json.JsonFactory;

/** A copy of a recording as tables of plain values, in which lanes and kinds are indexes into their own tables. */
final class Snapshot {
    private static final JsonFactory JSON = new JsonFactory();

    private final Map<String, Object> values = new LinkedHashMap<>();
    private final Map<String, List<Object[]>> tables = new LinkedHashMap<>();
    private final Map<String, Integer> laneIndexes = new HashMap<>();
    private final Map<Kind, Integer> kindIndexes = new HashMap<>();

    Snapshot(List<Lane> observed) {
        observed.stream().filter(lane -> lane.named).forEach(this::plain);
        observed.forEach(this::plain);
    }

    void put(String field, Object value) {
        values.put(field, value);
    }

    void add(String table, Collection<? extends Entry> entries) {
        entries.forEach(entry -> append(table, plainRow(entry.row())));
    }

    void dropped(String what, long count) {
        if (count > 0) {
            append("dropped", what, count);
        }
    }

    private int append(String table, Object... row) {
        List<Object[]> rows = tables.computeIfAbsent(table, name -> new ArrayList<>());
        rows.add(row);
        return rows.size() - 1;
    }

    private Object[] plainRow(Object[] row) {
        Arrays.setAll(row, i -> plain(row[i]));
        return row;
    }

    private Object plain(Object value) {
        return switch (value) {
            case Lane lane ->
                laneIndexes.computeIfAbsent(lane.name, name -> append("lanes", name, lane.peerId, lane.observed));
            case Kind kind -> kindIndexes.computeIfAbsent(kind, key -> append("kinds", kind.name(), kind.background()));
            case Object[] row -> plainRow(row);
            default -> value;
        };
    }

    /** Returns one JSON object. Empty tables are omitted. */
    String json() {
        StringWriter text = new StringWriter();
        try (JsonGenerator out = JSON.createGenerator(ObjectWriteContext.empty(), text)) {
            out.writeStartObject();
            values.forEach((field, value) -> write(out.writeName(field), value));
            tables.forEach((field, rows) -> write(out.writeName(field), rows.toArray()));
            out.writeEndObject();
        }
        return text.toString();
    }

    private static void write(JsonGenerator out, Object value) {
        switch (value) {
            case Number number -> out.writeNumber(number.longValue());
            case Boolean flag -> out.writeBoolean(flag);
            case Object[] row -> {
                out.writeStartArray();
                for (Object each : row) {
                    write(out, each);
                }
                out.writeEndArray();
            }
            default -> out.writeString(value.toString());
        }
    }
}
