package dev.starling.testbed.web;

import static dev.starling.testbed.web.JsonBytes.array;
import static dev.starling.testbed.web.JsonBytes.row;

import dev.starling.testbed.demo.Frame;
import dev.starling.testbed.demo.Scene;
import java.util.List;
import java.util.Locale;
import tools.jackson.core.JsonGenerator;

/** Encodes the frames of a demonstration as JSON for the web UI, with arrays instead of objects for long lists. */
final class DemoJson {
    private DemoJson() {}

    static void frames(JsonGenerator json, List<Frame> frames) {
        array(json, "frames", () -> frames.forEach(frame -> frame(json, frame)));
    }

    static void legend(JsonGenerator json, List<Scene.Key> keys) {
        array(json, "legend", () -> keys.forEach(key -> row(json, name(key.tone()), name(key.shape()), key.text())));
    }

    private static void frame(JsonGenerator json, Frame frame) {
        Scene scene = frame.scene();
        json.writeStartObject();
        json.writeNumberProperty("timeMs", frame.timeMs());
        json.writeStringProperty("text", frame.text());
        array(
                json,
                "packets",
                () -> frame.packets().forEach(packet -> row(json, packet.path(), packet.label(), packet.dropped())));
        array(
                json,
                "nodes",
                () -> scene.nodes()
                        .forEach(node -> row(
                                json, node.id(), node.label(), node.detail(), name(node.shape()), name(node.tone()))));
        array(json, "links", () -> scene.links().forEach(link -> row(json, link.path(), name(link.tone()))));
        array(json, "groups", () -> scene.groups().forEach(group -> row(json, group.label(), group.nodes())));
        array(json, "tables", () -> scene.tables().forEach(table -> table(json, table)));
        json.writeEndObject();
    }

    private static void table(JsonGenerator json, Scene.Table table) {
        json.writeStartObject();
        json.writeStringProperty("title", table.title());
        json.writeStringProperty("empty", table.empty());
        array(json, "columns", () -> table.columns().forEach(json::writeString));
        array(json, "rows", () -> table.rows().forEach(line -> row(json, line.cells(), name(line.tone()))));
        json.writeEndObject();
    }

    private static String name(Enum<?> constant) {
        return constant.name().toLowerCase(Locale.ROOT);
    }
}
