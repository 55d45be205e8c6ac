package dev.starling.testbed.web;

import static dev.starling.testbed.web.JsonBytes.array;

import dev.starling.testbed.check.Verdict;
import dev.starling.testbed.live.ControlText;
import dev.starling.testbed.scenario.OverlayScenario;
import dev.starling.testbed.scenario.Scenario;
import dev.starling.testbed.scenario.ScenarioFile;
import dev.starling.testbed.scenario.ScenarioLibrary;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import tools.jackson.core.JsonGenerator;

/** Encodes the bundled scenarios and the results of a scenario's checks as JSON. */
final class ScenariosJson {
    private ScenariosJson() {}

    /** Encodes the bundled scenarios and the one being played, which may be the user's own. */
    static byte[] with(Optional<Scenario> played) {
        return all(played.map(one -> json -> scenario(json, one)), List.of());
    }

    /**
     * Encodes the bundled scenarios and the overlay scenario being played.
     *
     * @param done the commands that clients have executed in it
     */
    static byte[] withOverlay(Optional<OverlayScenario> played, List<String> done) {
        return all(played.map(one -> json -> scenario(json, one)), done);
    }

    private static byte[] all(Optional<Consumer<JsonGenerator>> played, List<String> done) {
        List<Scenario> scenarios = ScenarioLibrary.NAMES.stream()
                .map(name -> ScenarioFile.parse(ScenarioLibrary.text(name).orElseThrow()))
                .toList();
        List<OverlayScenario> overlays = ScenarioLibrary.OVERLAYS.stream()
                .map(name -> OverlayScenario.parse(ScenarioLibrary.text(name).orElseThrow()))
                .toList();
        return JsonBytes.object(json -> {
            array(json, "scenarios", () -> {
                scenarios.forEach(each -> scenario(json, each));
                overlays.forEach(each -> scenario(json, each));
            });
            played.ifPresent(one -> one.accept(json.writeName("played")));
            array(json, "done", () -> done.forEach(json::writeString));
        });
    }

    /** Writes an overlay scenario, whose steps have rounds instead of times. */
    private static void scenario(JsonGenerator json, OverlayScenario scenario) {
        json.writeStartObject();
        json.writeStringProperty("name", scenario.name());
        json.writeStringProperty("about", scenario.about());
        json.writeBooleanProperty("lesson", scenario.lesson());
        json.writeNumberProperty("peers", scenario.peers());
        json.writeStringProperty("overlay", scenario.overlay().toString());
        array(
                json,
                "steps",
                () -> scenario.events().forEach(event -> {
                    json.writeStartObject();
                    json.writeNumberProperty("round", event.round());
                    writeStepTexts(json, event.line(), event.say(), event.see(), event.press());
                    json.writeEndObject();
                }));
        array(json, "checks", () -> scenario.checks().keySet().forEach(json::writeString));
        json.writeEndObject();
    }

    private static void writeStepTexts(JsonGenerator json, String line, String say, String see, String press) {
        json.writeStringProperty("do", line);
        json.writeStringProperty("say", say);
        json.writeStringProperty("see", see);
        json.writeStringProperty("press", press);
    }

    private static void scenario(JsonGenerator json, Scenario scenario) {
        json.writeStartObject();
        json.writeStringProperty("name", scenario.name());
        json.writeStringProperty("about", scenario.about());
        json.writeBooleanProperty("lesson", scenario.lesson());
        json.writeNumberProperty("peers", scenario.peers());
        json.writeStringProperty("transport", scenario.transport().toString());
        array(
                json,
                "steps",
                () -> scenario.events().forEach(event -> {
                    json.writeStartObject();
                    json.writeNumberProperty("atMs", event.at().toMillis());
                    writeStepTexts(json, ControlText.format(event.control()), event.say(), event.see(), event.press());
                    json.writeStringProperty("show", event.show());
                    json.writeBooleanProperty(
                            "refused", "false".equals(event.expect().get("ok")));
                    json.writeEndObject();
                }));
        array(json, "checks", () -> scenario.checks().keySet().forEach(json::writeString));
        json.writeEndObject();
    }

    static byte[] checks(Map<String, Verdict> checks, boolean over, String caption) {
        return JsonBytes.object(json -> {
            array(
                    json,
                    "checks",
                    () -> checks.forEach(
                            (name, verdict) -> JsonBytes.row(json, name, verdict.held(), verdict.detail())));
            json.writeBooleanProperty("over", over);
            json.writeStringProperty("caption", caption);
        });
    }
}
