package dev.starling.testbed.web;

import dev.starling.internal.programs.jobs.JobSnapshot;
import dev.starling.internal.programs.work.JobMachine.Stage;
import dev.starling.programs.jobs.JobStatus;
import java.util.function.IntFunction;

/** Encodes a compute job as JSON for its web page. */
final class JobJson {
    private JobJson() {}

    /**
     * Encodes the job's state.
     *
     * @param names returns the name of a work unit
     */
    static byte[] event(String title, String invitation, JobSnapshot picture, IntFunction<String> names, boolean over) {
        JobStatus status = picture.status();
        return JsonBytes.object(json -> {
            json.writeStringProperty("type", "job");
            json.writeStringProperty("title", JsonBytes.text(title));
            json.writeStringProperty("invitation", JsonBytes.text(invitation));
            json.writeBooleanProperty("over", over);
            json.writeNumberProperty("units", status.units());
            json.writeNumberProperty("done", status.done());
            json.writeNumberProperty("givenUp", status.abandoned());
            json.writeNumberProperty("computations", status.computations());
            json.writeNumberProperty("disputes", status.disputes());
            json.writeNumberProperty("each", picture.each());
            StringBuilder stages = new StringBuilder(picture.stages().size());
            picture.stages().forEach(stage -> stages.append(letter(stage)));
            json.writeStringProperty("stages", stages.toString());
            JsonBytes.array(
                    json,
                    "held",
                    () -> picture.held()
                            .forEach(held -> JsonBytes.row(
                                    json, held.unit(), names.apply(held.unit()), held.worker(), held.seconds())));
            JsonBytes.array(
                    json,
                    "workers",
                    () -> status.workers()
                            .forEach(worker -> JsonBytes.row(
                                    json,
                                    worker.peer(),
                                    worker.connected(),
                                    worker.credit(),
                                    worker.trusted(),
                                    worker.banned())));
            JsonBytes.array(
                    json,
                    "incidents",
                    () -> picture.incidents()
                            .forEach(one -> JsonBytes.row(
                                    json,
                                    one.what().toString(),
                                    one.unit(),
                                    one.unit() < 0 ? "" : names.apply(one.unit()),
                                    one.worker())));
        });
    }

    private static char letter(Stage stage) {
        return switch (stage) {
            case WAITING -> 'w';
            case LENT -> 'l';
            case ANSWERED -> 'a';
            case DISPUTED -> 'x';
            case DONE -> 'd';
            case GIVEN_UP -> 'g';
        };
    }

    static byte[] unitDetails(JobSnapshot.UnitDetails unit, String name) {
        return JsonBytes.object(json -> {
            json.writeNumberProperty("unit", unit.unit());
            json.writeStringProperty("name", JsonBytes.text(name));
            json.writeStringProperty("stage", String.valueOf(letter(unit.stage())));
            json.writeStringProperty("problem", JsonBytes.text(unit.problem()));
            JsonBytes.array(json, "holders", () -> unit.holders().forEach(json::writeString));
            JsonBytes.array(json, "answers", () -> {
                for (JobSnapshot.WorkerResult answer : unit.answers()) {
                    JsonBytes.row(
                            json,
                            answer.worker(),
                            answer.accepted()
                                    .map(same -> same ? "accepted" : "another")
                                    .orElse("open"));
                }
            });
        });
    }
}
