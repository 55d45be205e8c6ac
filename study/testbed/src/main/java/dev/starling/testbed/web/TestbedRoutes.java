package dev.starling.testbed.web;

import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.core.util.Excerpt;
import dev.starling.internal.http.site.Site;
import dev.starling.internal.http.site.WebAnswer;
import dev.starling.internal.http.site.WebRequest;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.live.PeersProtocol;
import dev.starling.testbed.overlay.OneMessage;
import dev.starling.testbed.overlay.OverlayKind;
import dev.starling.testbed.overlay.OverlayPicture;
import dev.starling.testbed.overlay.OverlaySettings;
import dev.starling.testbed.run.Answer;
import dev.starling.testbed.run.Protocol;
import dev.starling.testbed.run.Run;
import dev.starling.testbed.run.Scenario;
import dev.starling.testbed.run.Setup;
import dev.starling.testbed.scenario.Recording;
import dev.starling.testbed.scenario.ScenarioFile;
import dev.starling.testbed.scenario.ScenarioLibrary;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** The routes that all runs have, and the static files. docs/reference/testbed-api.md describes each route, also those of the panels. */
final class TestbedRoutes implements Site {
    private static final int SPREAD_PEERS = 40;
    private static final Duration WAIT_MAX = Duration.ofMinutes(5);
    private static final Duration BRIEFLY = Duration.ofMillis(100);

    /** The number of results that clients can poll. A browser opens at most six connections, so it cannot wait on one for each command. */
    private static final int POLLED_MAX = 1024;

    private final Runs runs;
    private final StaticFiles files = new StaticFiles();
    private final Map<Long, CompletableFuture<Answer>> polled =
            Collections.synchronizedMap(BoundedMap.fifo(POLLED_MAX));
    private final AtomicLong lastPolled = new AtomicLong();
    private CompletableFuture<?> lastPassed = CompletableFuture.completedFuture(true);

    TestbedRoutes(Runs runs) {
        this.runs = runs;
    }

    @Override
    public WebAnswer answer(WebRequest request) {
        boolean post = request.method().equals("POST");
        if (!request.path().startsWith("/api/")) {
            return post ? notFound() : files.file(request.path()).orElseGet(TestbedRoutes::notFound);
        }
        try {
            return post ? change(request) : read(request);
        } catch (IllegalArgumentException e) {
            return WebAnswer.error(400, String.valueOf(e.getMessage()));
        }
    }

    private static WebAnswer notFound() {
        return WebAnswer.error(404, "there is no such page");
    }

    private WebAnswer read(WebRequest request) {
        return switch (request.path()) {
            case "/api/run" -> WebAnswer.json(RunJson.run(runs));
            case "/api/events" -> new WebAnswer.Events(runs::join);
            case "/api/scenarios" ->
                WebAnswer.json(RunJson.scenarios(runs.current().run()));
            case "/api/checks" -> WebAnswer.json(RunJson.checks(runs.current().run()));
            case "/api/answer" -> poll(request.numericParameter("number", 0, Long.MAX_VALUE, 0));
            case "/api/spread" -> spread(request);
            case "/api/share" -> whenReady(shown -> await(shown.run().ask(() -> share(shown.run()))));
            default -> whenReady(shown -> shown.panel().read(request).orElseGet(TestbedRoutes::notFound));
        };
    }

    private static WebAnswer share(Run run) {
        return WebAnswer.json(JsonBytes.object(json -> {
            json.writeStringProperty("file", Recording.of(run));
            json.writeBooleanProperty("complete", run.commands().size() < Run.RECORDED_MAX);
        }));
    }

    private static WebAnswer spread(WebRequest request) {
        OverlayKind kind = OverlayKind.parse(request.query().getOrDefault("overlay", "plumtree"));
        int peers =
                (int) request.numericParameter("peers", OverlaySettings.PEERS_MIN, OneMessage.PEERS_MAX, SPREAD_PEERS);
        OverlayPicture picture =
                OneMessage.through(kind, peers, request.numericParameter("seed", 0, Long.MAX_VALUE, 1));
        return WebAnswer.json(OverlayJson.event("", "", 0, picture, List.of()));
    }

    private WebAnswer change(WebRequest request) {
        UnaryOperator<String> field = name -> JsonBytes.field(request.body(), name);
        Scenario current = runs.current().run().script().asRead();
        return switch (request.path()) {
            case "/api/control" -> command(Run::now, field.apply("command"));
            case "/api/give-up" -> command(Run::giveUp, field.apply("command"));
            case "/api/pace" -> command(Run::setSpeed, field.apply("speed"));
            case "/api/begin" -> {
                long number = lastPolled.incrementAndGet();
                polled.put(number, inOrder(Run::now, field.apply("command")));
                yield poll(number);
            }
            case "/api/replay" ->
                start(Recording.parse(
                        Recording.whole(field.apply("file").lines().toList())));
            case "/api/play" -> play(bundled(field.apply("scenario")));
            case "/api/play-file" -> play(ScenarioFile.parse(field.apply("file")));
            case "/api/reset" -> start(runs.first());
            case "/api/again" -> start(Scenario.test(current.setup().withSeed(seed(field.apply("seed")))));
            case "/api/switch" -> start(switched(current.setup(), MainJob.Transport.parse(field.apply("transport"))));
            case "/api/rewind" ->
                await(runs.request(current, stepOf(current, field.apply("step")))
                        .thenApply(_ -> accepted()));
            default -> notFound();
        };
    }

    private static Scenario bundled(String name) {
        return ScenarioLibrary.named(name)
                .orElseThrow(() -> new IllegalArgumentException(
                        "there is no scenario " + Excerpt.quote(name) + "; starling testbed scenarios lists them"));
    }

    private static long seed(String text) {
        if (!text.matches("-?[0-9]{1,18}")) {
            throw new IllegalArgumentException(
                    "the seed must be a whole number of at most 18 digits, not " + Excerpt.quote(text));
        }
        return Long.parseLong(text);
    }

    private static int stepOf(Scenario scenario, String text) {
        int most = scenario.name().isEmpty() ? 0 : scenario.steps().size();
        if (!text.matches("[0-9]{1,5}") || Integer.parseInt(text) > most) {
            throw new IllegalArgumentException("the step must be from 0 to " + most + ", not " + Excerpt.quote(text));
        }
        return Integer.parseInt(text);
    }

    private static Scenario switched(Setup setup, MainJob.Transport transport) {
        Protocol protocol = setup.protocol() instanceof PeersProtocol peers
                ? peers.withTransport(transport)
                : PeersProtocol.forTest(transport, PeersProtocol.topologyFor(setup.peers()), setup.peers());
        return Scenario.test(setup.withProtocol(protocol));
    }

    /** Starts a scenario in the simulator, where the viewer can stop time and go back. */
    private WebAnswer play(Scenario scenario) {
        return start(scenario.withSetup(scenario.setup().inSimulator()));
    }

    private WebAnswer start(Scenario scenario) {
        var _ = runs.request(scenario, 0);
        return accepted();
    }

    private static WebAnswer accepted() {
        return WebAnswer.json(JsonBytes.object(json -> json.writeBooleanProperty("ok", true)));
    }

    private WebAnswer command(BiFunction<Run, String, CompletableFuture<Answer>> command, String text) {
        return await(inOrder(command, text).thenApply(answer -> WebAnswer.json(RunJson.answer(answer))));
    }

    /** Passes a command to the run once that is ready, and after those that have arrived before it. */
    private synchronized CompletableFuture<Answer> inOrder(
            BiFunction<Run, String, CompletableFuture<Answer>> command, String text) {
        CompletableFuture<Runs.Shown> shown = runs.current().shown();
        CompletableFuture<CompletableFuture<Answer>> passed = lastPassed
                .thenCompose(_ -> shown)
                .handle((ready, _) -> ready == null
                        ? CompletableFuture.completedFuture(Answer.refused(Runs.ENDED_EARLY))
                        : command.apply(ready.run(), text));
        lastPassed = passed;
        return passed.thenCompose(answer -> answer);
    }

    private WebAnswer poll(long number) {
        CompletableFuture<Answer> answer = polled.get(number);
        if (answer == null) {
            return WebAnswer.error(404, "there is no command " + number + " any more");
        }
        byte[] underWay = JsonBytes.object(json -> json.writeNumberProperty("underWay", number));
        return WebAnswer.json(answer.thenApply(RunJson::answer)
                .completeOnTimeout(underWay, BRIEFLY.toMillis(), TimeUnit.MILLISECONDS)
                .join());
    }

    private WebAnswer whenReady(Function<Runs.Shown, WebAnswer> respond) {
        return await(runs.current().shown(), respond);
    }

    /** Waits for a response that the run gives. */
    static WebAnswer await(CompletableFuture<WebAnswer> response) {
        return await(response, same -> same);
    }

    private static <T> WebAnswer await(CompletableFuture<T> future, Function<T, WebAnswer> respond) {
        try {
            return respond.apply(future.get(WAIT_MAX.toSeconds(), TimeUnit.SECONDS));
        } catch (TimeoutException e) {
            return WebAnswer.error(
                    504, "not done within " + WAIT_MAX.toSeconds() + " s; the run may be starting or paused");
        } catch (ExecutionException e) {
            return WebAnswer.error(
                    503,
                    String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return WebAnswer.error(503, "the testbed has ended");
        }
    }
}
