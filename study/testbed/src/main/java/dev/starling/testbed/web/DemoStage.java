package dev.starling.testbed.web;

import dev.starling.internal.http.site.EventStream;
import dev.starling.internal.http.site.WebAnswer;
import dev.starling.internal.http.site.WebRequest;
import dev.starling.testbed.check.Verdict;
import dev.starling.testbed.demo.DemoKind;
import dev.starling.testbed.demo.DemoSession;
import dev.starling.testbed.demo.Frame;
import dev.starling.testbed.live.ControlAnswer;
import dev.starling.testbed.scenario.DemoScenario;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;

/** Plays a lesson on a demonstration for web clients. One thread calls {@link #run}; the other methods are thread-safe. */
public final class DemoStage extends Stage {
    private static final int WAITING_MAX = 100;
    private static final long POLL_MS = 50;
    private static final AtomicLong RUNS = new AtomicLong();

    private record Submitted(String line, CompletableFuture<String> result) {}

    /** A step of the lesson that has been executed, with its explanation filled in. */
    private record Completed(String line, boolean ok, String see, Verdict verdict) {}

    private final DemoScenario scenario;
    private final DemoKind kind;
    /** Distinguishes this run from an earlier one of the same lesson. */
    private final long runNumber = RUNS.incrementAndGet();

    private final BlockingQueue<Submitted> submitted = new LinkedBlockingQueue<>(WAITING_MAX);
    private final List<Completed> completed = new ArrayList<>();
    private List<String> questions = List.of();
    private List<Frame> frames = List.of();
    /** The number of times that the frames have changed. */
    private long version;

    private boolean ended;

    /** Creates a stage whose network has not been built yet. */
    public DemoStage(DemoScenario scenario) {
        this.scenario = scenario;
        kind = DemoKind.parse(scenario.demo());
    }

    /** Queues a command line. The future completes with a description of its effect, or fails with the reason. */
    public synchronized CompletableFuture<String> submit(String line) {
        Submitted command = new Submitted(line, new CompletableFuture<>());
        if (ended) {
            refuse(command, "the lesson has ended");
        } else if (!submitted.offer(command)) {
            refuse(command, WAITING_MAX + " commands are waiting already; try again later");
        }
        return command.result;
    }

    private static void refuse(Submitted command, String reason) {
        command.result.completeExceptionally(new IllegalArgumentException(reason));
    }

    /** Builds the network, and executes the submitted commands until {@code stopped} returns true or throws. */
    public void run(BooleanSupplier stopped) {
        try (DemoSession session = new DemoSession(kind, scenario.seed())) {
            publish(session);
            while (!stopped.getAsBoolean()) {
                Submitted command = submitted.poll(POLL_MS, TimeUnit.MILLISECONDS);
                if (command != null) {
                    execute(session, command);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } finally {
            end();
        }
    }

    private synchronized void end() {
        ended = true;
        submitted.forEach(command -> refuse(command, "the lesson has ended"));
        submitted.clear();
    }

    private void execute(DemoSession session, Submitted command) {
        ControlAnswer answer = session.execute(command.line);
        advanceLesson(session, command.line, answer);
        publish(session);
        if (answer.ok()) {
            command.result.complete(answer.text());
        } else {
            refuse(command, answer.text());
        }
    }

    /** Completes the lesson's next step if this was its command. The user may try other commands in between. */
    private synchronized void advanceLesson(DemoSession session, String line, ControlAnswer answer) {
        if (completed.size() < scenario.events().size()) {
            DemoScenario.Event step = scenario.events().get(completed.size());
            boolean refusalExpected = "false".equals(step.expect().get("ok"));
            if (step.line().equals(line) && answer.ok() != refusalExpected) {
                completed.add(new Completed(line, answer.ok(), session.fill(step.see()), step.judge(answer)));
            }
        }
    }

    private synchronized void publish(DemoSession session) {
        questions =
                scenario.events().stream().map(step -> session.fill(step.say())).toList();
        if (!session.frames().isEmpty()) {
            frames = session.frames();
            version++;
        }
        byte[] event = event();
        readers.removeIf(reader -> !reader.send(event));
    }

    private synchronized byte[] event() {
        return JsonBytes.object(json -> {
            json.writeStringProperty("type", "demo");
            json.writeStringProperty("demo", kind.label());
            json.writeStringProperty("scenario", scenario.name());
            json.writeNumberProperty("run", runNumber);
            json.writeNumberProperty("version", version);
            JsonBytes.array(
                    json,
                    "commands",
                    () -> kind.commands().forEach(command -> JsonBytes.row(json, command.form(), command.effect())));
            JsonBytes.array(json, "say", () -> questions.forEach(json::writeString));
            JsonBytes.array(json, "see", () -> completed.forEach(step -> json.writeString(step.see)));
            JsonBytes.array(json, "done", () -> completed.forEach(step -> JsonBytes.row(json, step.line, step.ok)));
            DemoJson.frames(json, frames);
        });
    }

    @Override
    String page() {
        return "/demo.html";
    }

    @Override
    synchronized void join(EventStream reader) {
        reader.send(event());
        readers.add(reader);
    }

    @Override
    byte[] scenarios() {
        return ScenariosJson.withDemo(scenario);
    }

    @Override
    synchronized byte[] checks() {
        Map<String, Verdict> verdicts = new LinkedHashMap<>();
        List<String> names = scenario.checks();
        completed.forEach(step -> verdicts.put(names.get(verdicts.size()), step.verdict));
        return ScenariosJson.checks(verdicts, /* over= */ false, "");
    }

    @Override
    WebAnswer control(WebRequest request) {
        return execute(request, this::submit);
    }
}
