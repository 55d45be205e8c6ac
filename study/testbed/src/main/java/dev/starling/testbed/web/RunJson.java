package dev.starling.testbed.web;

import static dev.starling.testbed.web.JsonBytes.array;
import static dev.starling.testbed.web.JsonBytes.row;

import dev.starling.testbed.run.Answer;
import dev.starling.testbed.run.Pace;
import dev.starling.testbed.run.Protocol;
import dev.starling.testbed.run.Run;
import dev.starling.testbed.run.Scenario;
import dev.starling.testbed.run.Script;
import dev.starling.testbed.run.Setup;
import dev.starling.testbed.scenario.ScenarioLibrary;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.function.IntFunction;
import tools.jackson.core.JsonGenerator;

/** Encodes what all kinds of run have in common as JSON: the run's state, scenarios, checks and the results of commands. */
final class RunJson {
    private RunJson() {}

    /** Encodes the state of a run, which may still be starting. */
    static byte[] run(Runs runs) {
        Runs.Current current = runs.current();
        Run run = current.run();
        Setup setup = run.setup();
        Script script = run.script();
        // A run that is reported as ready must have finished the steps that it skips.
        Optional<Run.Stage> starting = runs.startOf(current);
        return JsonBytes.object(json -> {
            json.writeNumberProperty("number", current.number());
            json.writeStringProperty("panel", setup.protocol().kind().name().toLowerCase(Locale.ROOT));
            json.writeStringProperty("protocol", setup.protocol().label());
            json.writeStringProperty("command", run.scenario().commandLine());
            json.writeBooleanProperty("simulated", setup.simulated());
            json.writeNumberProperty("seed", setup.seed());
            starting.ifPresent(stage -> JsonBytes.value(
                    json.writeName("starting"),
                    Answer.fieldsOf("step", stage.step(), "done", stage.done(), "of", stage.of())));
            if (setup.hasTimeCommands()) {
                Pace.State pace = run.pace();
                JsonBytes.value(
                        json.writeName("clock"), Answer.fieldsOf("paused", pace.paused(), "speed", pace.speed()));
            }
            array(json, "forms", () -> setup.forms().forEach(form -> row(json, form.syntax(), form.effect())));
            synchronized (script) {
                script(json, run.scenario(), script);
            }
        });
    }

    private static void script(JsonGenerator json, Scenario scenario, Script script) {
        if (!scenario.name().isEmpty()) {
            scenario(json.writeName("scenario"), scenario, script::captionsOf);
        }
        json.writeNumberProperty("done", script.done());
        json.writeBooleanProperty("departed", script.hasDeparted());
        array(
                json,
                "captions",
                () -> script.captions().forEach(caption -> {
                    json.writeStartArray().writeNumber(caption.at().toNanos());
                    json.writeString(caption.text()).writeEndArray();
                }));
        json.writeBooleanProperty("over", script.isOver());
        script.endedAt().ifPresent(end -> json.writeNumberProperty("endNs", end.toNanos()));
        checks(json, script);
    }

    private static void checks(JsonGenerator json, Script script) {
        array(
                json,
                "checks",
                () -> script.checks()
                        .forEach(check -> row(
                                json,
                                check.name(),
                                check.verdict().held(),
                                check.verdict().detail(),
                                check.step())));
    }

    /** Encodes the checks of a run, and the latest caption of a scenario that plays by itself. */
    static byte[] checks(Run run) {
        Script script = run.script();
        boolean plays = run.scenario().mode() == Scenario.Mode.SCRIPT;
        return JsonBytes.object(json -> {
            synchronized (script) {
                checks(json, script);
                List<Script.Caption> captions = script.captions();
                json.writeBooleanProperty("over", plays && script.isOver());
                json.writeStringProperty(
                        "caption",
                        plays && !captions.isEmpty() ? captions.getLast().text() : "");
            }
        });
    }

    /** Encodes the bundled scenarios, and the one that a run plays. */
    static byte[] scenarios(Run run) {
        Scenario played = run.scenario();
        return JsonBytes.object(json -> {
            array(
                    json,
                    "scenarios",
                    () -> ScenarioLibrary.all()
                            .forEach(each -> scenario(
                                    json, each, step -> each.steps().get(step).captions())));
            if (!played.name().isEmpty()) {
                scenario(json.writeName("played"), played, run.script()::captionsOf);
            }
            array(
                    json,
                    "done",
                    () -> played.steps().stream()
                            .limit(run.script().done())
                            .forEach(step -> json.writeString(step.line())));
        });
    }

    private static void scenario(JsonGenerator json, Scenario scenario, IntFunction<Scenario.Captions> captions) {
        Protocol protocol = scenario.setup().protocol();
        json.writeStartObject();
        json.writeStringProperty("name", scenario.name());
        json.writeStringProperty("title", ScenarioLibrary.title(scenario.name()));
        json.writeStringProperty("about", scenario.about());
        json.writeBooleanProperty("lesson", scenario.mode() == Scenario.Mode.LESSON);
        json.writeNumberProperty("peers", scenario.setup().peers());
        json.writeStringProperty(protocol.kind().key(), protocol.label());
        array(json, "steps", () -> {
            for (int i = 0; i < scenario.steps().size(); i++) {
                step(json, scenario.steps().get(i), captions.apply(i));
            }
        });
        array(json, "checks", () -> scenario.checkNames().forEach(json::writeString));
        json.writeEndObject();
    }

    private static void step(JsonGenerator json, Scenario.Step step, Scenario.Captions captions) {
        json.writeStartObject();
        json.writeNumberProperty("atMs", step.cue().time().toMillis());
        json.writeNumberProperty("round", step.cue().rounds() + 1);
        json.writeStringProperty("do", step.line());
        json.writeStringProperty("say", captions.say());
        json.writeStringProperty("see", captions.see());
        json.writeStringProperty("press", captions.press());
        json.writeStringProperty("show", captions.show());
        json.writeBooleanProperty("refused", step.expectsRefusal());
        json.writeEndObject();
    }

    static byte[] answer(Answer answer) {
        return JsonBytes.object(json -> {
            json.writeBooleanProperty("ok", answer.ok());
            json.writeStringProperty("event", answer.event());
            json.writeStringProperty("text", answer.text());
            JsonBytes.value(json.writeName("fields"), answer.fields());
        });
    }
}
