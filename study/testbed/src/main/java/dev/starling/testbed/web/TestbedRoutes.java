package dev.starling.testbed.web;

import dev.starling.internal.http.site.Site;
import dev.starling.internal.http.site.WebAnswer;
import dev.starling.internal.http.site.WebRequest;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.Topology;
import dev.starling.testbed.live.Control;
import dev.starling.testbed.live.ControlAnswer;
import dev.starling.testbed.live.ControlText;
import dev.starling.testbed.overlay.OneMessage;
import dev.starling.testbed.overlay.OverlayKind;
import dev.starling.testbed.overlay.OverlayPicture;
import dev.starling.testbed.overlay.OverlaySettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The HTTP routes: {@code /api/…} for data and commands, and static files for all other paths.
 *
 * <ul>
 *   <li>{@code GET /api/overview}: The run, clock, peers, links, cuts, traffic, losses and items.
 *   <li>{@code GET /api/events}: Server-sent events: the overview ({@code "type":"all"}), then the changes ({@code "type":"changes"}) up to
 *       ten times per second.
 *   <li>{@code GET /api/peer/N}: A peer's row, neighbours and counters.
 *   <li>{@code GET /api/history?from=N&most=M}: Up to 20,000 observations as rows {@code [type, timeNs, …]}, and {@code next}, the number
 *       to request next. The types are 0 sent, 1 received, 2 lost, 3 published, 4 delivered, 5 peer up, 6 peer down, 7 control done, 8
 *       control started, 9 link up and 10 link down.
 *   <li>{@code GET /api/snapshots}, {@code /api/traces?search=}, {@code /api/trace/ID}: The data of those views. A row of {@code traces}
 *       ends with a title such as {@code PING 0 → 18}.
 *   <li>{@code GET /api/spread?overlay=plumtree&peers=40&seed=1}: One simulated message through gossip, plumtree or gossipsub, in the form
 *       of an overlay's event.
 *   <li>{@code GET /api/share}: {@code {"file"}}, the recording so far.
 *   <li>{@code GET /api/scenarios}: The bundled scenarios with their steps; {@code played} is the current one, and {@code done} lists the
 *       steps that pages have run in an overlay.
 *   <li>{@code GET /api/checks}: The current scenario's checks as rows of name, state and detail. A scenario that runs by itself also has
 *       {@code over} and {@code caption}.
 *   <li>{@code POST /api/control}: Runs {@code {"command":"cut 1 2"}} and returns {@code {"ok","event","text","fields"}} when it is done.
 *   <li>{@code POST /api/begin}, {@code GET /api/answer?number=N}: The same without holding the connection. Within 0.1 s it returns the
 *       result, or {@code {"underWay":N}} for polling.
 *   <li>{@code POST /api/pace}: {@code {"speed":"0.1"}} changes the speed without an entry in the log or the recording.
 *   <li>{@code POST /api/give-up}: {@code {"command":"publish 0 hello"}} stops waiting for a running command, whose effects continue.
 *   <li>{@code POST /api/replay}: {@code {"file":"…"}} ends this run and replays a recording.
 *   <li>{@code POST /api/play}: {@code {"scenario":"split-brain"}} ends this run and plays a bundled scenario.
 *   <li>{@code POST /api/play-file}: {@code {"file":"…"}} does the same with the text of your own scenario.
 *   <li>{@code POST /api/again}: {@code {"seed":"7"}} restarts the run with another seed.
 *   <li>{@code POST /api/reset}: {@code {}} ends this run and starts one with the command's own settings.
 *   <li>{@code POST /api/switch}: {@code {"transport":"tcp"}} restarts the run over another transport.
 * </ul>
 *
 * <p>Snapshots have the message types {@code PAYMENT}, {@code MARKER} and {@code REPORT}, and their channels {@code HELLO} and {@code ACK}.
 * The page of an overlay uses {@code GET /api/events}, {@code GET /api/rounds?from=N} and {@code POST /api/control}.
 */
final class TestbedRoutes implements Site {
    private static final Pattern PEER = Pattern.compile("/api/peer/([0-9]{1,6})");
    private static final Pattern TRACE = Pattern.compile("/api/trace/([A-Za-z0-9_-]{1,64})");
    private static final int HISTORY_MAX = 20_000;
    private static final int TRACES_MAX = 200;
    private static final int SPREAD_PEERS = 40;
    private static final long CONTROL_SECONDS_MAX = 300;
    private static final long ASK_SECONDS_MAX = 10;
    private static final Duration BRIEFLY = Duration.ofMillis(100);

    private final EventFeed feed;
    private final PendingAnswers pendingAnswers = new PendingAnswers();
    private final StaticFiles files = new StaticFiles();

    TestbedRoutes(EventFeed feed) {
        this.feed = feed;
    }

    @Override
    public WebAnswer answer(WebRequest request) {
        Optional<Stage> stage = feed.stage();
        if (!request.path().startsWith("/api/")) {
            String path = stage.isPresent() && request.path().equals("/")
                    ? stage.get().page()
                    : request.path();
            return request.method().equals("GET") ? file(path) : notFound();
        }
        try {
            return stage.flatMap(shown -> shown.route(request))
                    .orElseGet(() -> request.method().equals("POST") ? change(request) : read(request));
        } catch (IllegalArgumentException e) {
            return WebAnswer.error(400, String.valueOf(e.getMessage()));
        }
    }

    private WebAnswer file(String path) {
        return files.file(path).orElseGet(TestbedRoutes::notFound);
    }

    private static WebAnswer notFound() {
        return WebAnswer.error(404, "there is no such page");
    }

    private WebAnswer read(WebRequest request) {
        Shown shown = feed.shown();
        return switch (request.path()) {
            case "/api/events" -> new WebAnswer.Events(feed::join);
            case "/api/overview" -> WebAnswer.json(feed.fullState());
            case "/api/history" ->
                WebAnswer.json(HistoryJson.of(
                        shown.testbed().log(), request.numericParameter("from", 0, Long.MAX_VALUE, 0), (int)
                                request.numericParameter("most", 1, HISTORY_MAX, HISTORY_MAX)));
            case "/api/scenarios" ->
                WebAnswer.json(ScenariosJson.with(shown.runs().scenario()));
            case "/api/checks" -> checks(shown.runs());
            case "/api/answer" -> answerOf(request.numericParameter("number", 0, Long.MAX_VALUE, 0));
            case "/api/snapshots" ->
                WebAnswer.json(SourcesJson.snapshots(shown.snapshots().snapshots()));
            case "/api/traces" ->
                WebAnswer.json(SourcesJson.traces(
                        traces(feed.trees(), shown, request.query().getOrDefault("search", "")), shown.traces()));
            case "/api/spread" -> WebAnswer.json(OverlayJson.event("", "", spread(request)));
            case "/api/share" ->
                shown.runs()
                        .file()
                        .map(TestbedRoutes::share)
                        .orElseGet(() -> WebAnswer.error(404, "this run is not recorded"));
            default -> readOne(shown, request.path());
        };
    }

    private WebAnswer readOne(Shown shown, String path) {
        Matcher peer = PEER.matcher(path);
        if (peer.matches()) {
            return peer(shown, Integer.parseInt(peer.group(1)));
        }
        Matcher trace = TRACE.matcher(path);
        if (trace.matches()) {
            String id = trace.group(1);
            return shown.traces()
                    .spans(id)
                    .or(() -> feed.trees().spans(id))
                    .map(spans -> WebAnswer.json(SourcesJson.spans(id, spans)))
                    .orElseGet(() -> WebAnswer.error(404, "there is no trace " + id + " any more"));
        }
        return notFound();
    }

    /**
     * Returns the recent publications, filled up with other traces. Pings are frequent and would otherwise crowd them
     * out.
     */
    static List<TraceSource.Trace> traces(TraceSource messages, Shown shown, String search) {
        List<TraceSource.Trace> all = new ArrayList<>(messages.traces(search, TRACES_MAX / 2));
        all.addAll(shown.traces().traces(search, TRACES_MAX - all.size()));
        all.sort((one, other) -> Long.compare(other.startNs(), one.startNs()));
        return all;
    }

    private static OverlayPicture spread(WebRequest request) {
        OverlayKind kind = OverlayKind.parse(request.query().getOrDefault("overlay", "plumtree"));
        int peers =
                (int) request.numericParameter("peers", OverlaySettings.PEERS_MIN, OneMessage.PEERS_MAX, SPREAD_PEERS);
        return OneMessage.through(kind, peers, request.numericParameter("seed", 0, Long.MAX_VALUE, 1));
    }

    private static WebAnswer share(String file) {
        return WebAnswer.json(JsonBytes.object(json -> json.writeStringProperty("file", file)));
    }

    private static WebAnswer peer(Shown shown, int number) {
        record Peer(MainJob.Row row, Map<String, Long> counters, List<Integer> neighbours) {}
        CompletableFuture<Optional<Peer>> asked = shown.testbed().ask(job -> {
            if (!job.numbers().contains(number)) {
                return Optional.empty();
            }
            List<Integer> neighbours = new ArrayList<>();
            for (Topology.Edge link : shown.testbed().overview().links()) {
                if (link.low() == number || link.high() == number) {
                    neighbours.add(link.low() == number ? link.high() : link.low());
                }
            }
            return Optional.of(new Peer(job.row(number), job.counters(number), neighbours));
        });
        return within(asked, ASK_SECONDS_MAX)
                .<WebAnswer>map(answer -> answer.<WebAnswer>map(peer ->
                                WebAnswer.json(SourcesJson.peer(peer.row(), peer.counters(), peer.neighbours())))
                        .orElseGet(() -> WebAnswer.error(404, "there is no peer " + number)))
                .orElseGet(() -> WebAnswer.error(503, "the testbed is busy; try again"));
    }

    private WebAnswer change(WebRequest request) {
        Shown shown = feed.shown();
        return switch (request.path()) {
            case "/api/control" -> {
                String command = JsonBytes.field(request.body(), "command");
                yield within(shown.testbed().now(command), CONTROL_SECONDS_MAX)
                        .map(TestbedRoutes::answered)
                        .orElseGet(() -> WebAnswer.error(
                                504,
                                "not done within " + CONTROL_SECONDS_MAX
                                        + " s; a paused testbed runs the command after resume"));
            }
            case "/api/begin" ->
                answerOf(pendingAnswers.add(shown.testbed().now(JsonBytes.field(request.body(), "command"))));
            case "/api/pace" -> pace(shown, JsonBytes.field(request.body(), "speed"));
            case "/api/give-up" -> answered(shown.testbed().giveUp(JsonBytes.field(request.body(), "command")));
            case "/api/replay" -> begun(shown.runs().replay(JsonBytes.field(request.body(), "file")));
            case "/api/play" -> begun(shown.runs().play(JsonBytes.field(request.body(), "scenario")));
            case "/api/play-file" -> begun(shown.runs().playFile(JsonBytes.field(request.body(), "file")));
            case "/api/reset" -> begun(shown.runs().reset());
            case "/api/switch" ->
                begun(shown.runs().switchTo(MainJob.Transport.parse(JsonBytes.field(request.body(), "transport"))));
            case "/api/again" -> {
                String seed = JsonBytes.field(request.body(), "seed");
                yield seed.matches("-?[0-9]{1,18}")
                        ? begun(shown.runs().again(Long.parseLong(seed)))
                        : WebAnswer.error(400, "the seed must be a whole number of at most 18 digits, not " + seed);
            }
            default -> notFound();
        };
    }

    private WebAnswer answerOf(long number) {
        return pendingAnswers
                .of(number)
                .map(answer -> within(answer, BRIEFLY)
                        .map(TestbedRoutes::answered)
                        .orElseGet(() ->
                                WebAnswer.json(JsonBytes.object(json -> json.writeNumberProperty("underWay", number)))))
                .orElseGet(() -> WebAnswer.error(404, "there is no command " + number + " any more"));
    }

    private static WebAnswer checks(Runs runs) {
        // Read this first, so that a finished scenario is reported with its final checks.
        boolean over = runs.isOver();
        return WebAnswer.json(ScenariosJson.checks(runs.checks(), over, runs.caption()));
    }

    /** Sets the speed for the UI's animations. A speed that the user requests is sent as a command instead. */
    private static WebAnswer pace(Shown shown, String speed) {
        return ControlText.parse("speed " + speed) instanceof Control.Speed(double factor)
                ? within(shown.testbed().pace(factor), ASK_SECONDS_MAX)
                        .map(TestbedRoutes::answered)
                        .orElseGet(() -> WebAnswer.error(503, "the testbed is busy; try again"))
                : WebAnswer.error(400, "invalid speed: " + speed + "; expected a positive number or max");
    }

    private static WebAnswer begun(Optional<String> whyNot) {
        return whyNot.map(why -> WebAnswer.error(400, why))
                .orElseGet(() -> WebAnswer.json(JsonBytes.object(json -> json.writeBooleanProperty("ok", true))));
    }

    private static WebAnswer answered(ControlAnswer answer) {
        return WebAnswer.json(JsonBytes.object(json -> {
            json.writeBooleanProperty("ok", answer.ok());
            json.writeStringProperty("event", answer.event());
            json.writeStringProperty("text", answer.text());
            JsonBytes.object(
                    json,
                    "fields",
                    () -> answer.fields().forEach((name, value) -> {
                        json.writeName(name);
                        JsonBytes.value(json, value);
                    }));
        }));
    }

    private static <T> Optional<T> within(CompletableFuture<T> future, long seconds) {
        return within(future, Duration.ofSeconds(seconds));
    }

    private static <T> Optional<T> within(CompletableFuture<T> future, Duration time) {
        try {
            return Optional.of(future.get(time.toMillis(), TimeUnit.MILLISECONDS));
        } catch (TimeoutException e) {
            return Optional.empty();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return Optional.empty();
        } catch (ExecutionException e) {
            throw new IllegalStateException(e.getCause());
        }
    }
}
