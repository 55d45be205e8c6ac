package dev.starling.testbed.web;

import dev.starling.internal.http.site.EventStream;
import dev.starling.internal.http.site.WebAnswer;
import dev.starling.internal.http.site.WebRequest;
import dev.starling.testbed.check.Verdict;
import dev.starling.testbed.overlay.LookupDetail;
import dev.starling.testbed.overlay.Onlooker;
import dev.starling.testbed.overlay.OverlayPicture;
import dev.starling.testbed.overlay.OverlayRound;
import dev.starling.testbed.scenario.OverlayScenario;
import dev.starling.testbed.scenario.OverlayScenarioRun;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Connects a running overlay to its web clients: it broadcasts the current picture and forwards their commands. */
public final class OverlayStage extends Stage implements Onlooker, AutoCloseable {
    private static final int DONE_MAX = 2_000;

    private final String command;
    private final Function<String, CompletableFuture<String>> controls;
    private final Optional<OverlayScenario> scenario;
    private final List<String> done = new CopyOnWriteArrayList<>();
    private final RoundHistory history = new RoundHistory();
    private final Map<String, Verdict> undone = new ConcurrentSkipListMap<>();
    private volatile List<OverlayRound> rounds = List.of();
    private volatile List<LookupDetail> lookups = List.of();
    private volatile byte @Nullable [] latest;

    /**
     * Creates an instance without clients.
     *
     * @param command the command line that starts the run
     * @param controls executes a line in the syntax of {@link dev.starling.testbed.overlay.OverlayControl}; its future
     *     completes with a description of the effect, or fails with the reason
     * @param scenario the scenario being played, if any
     */
    public OverlayStage(
            String command, Function<String, CompletableFuture<String>> controls, Optional<OverlayScenario> scenario) {
        this.command = command;
        this.controls = controls;
        this.scenario = scenario;
    }

    @Override
    public boolean isThere() {
        readers.removeIf(EventStream::closed);
        return !readers.isEmpty() || latest == null;
    }

    @Override
    public void lookups(List<LookupDetail> details) {
        lookups = details;
    }

    @Override
    public void sees(OverlayPicture picture) {
        byte[] event = event(picture);
        latest = event;
        readers.removeIf(reader -> !reader.send(event));
    }

    @Override
    public void roundIsOver(double beganMs, OverlayPicture picture) {
        rounds = picture.rounds();
        history.add(picture.rounds().getLast().number(), OverlayJson.round(beganMs, picture, lookups));
    }

    /** Returns the completed rounds, starting at the requested one. */
    WebAnswer rounds(WebRequest request) {
        try {
            return WebAnswer.json(history.from(request.numericParameter("from", 0, Integer.MAX_VALUE, 0)));
        } catch (IllegalArgumentException e) {
            return WebAnswer.error(400, String.valueOf(e.getMessage()));
        }
    }

    private byte[] event(OverlayPicture picture) {
        return OverlayJson.event(command, scenario.map(OverlayScenario::name).orElse(""), picture, lookups);
    }

    @Override
    String page() {
        return "/overlay.html";
    }

    @Override
    Optional<WebAnswer> route(WebRequest request) {
        return (request.method() + request.path()).equals("GET/api/rounds")
                ? Optional.of(rounds(request))
                : super.route(request);
    }

    @Override
    byte[] scenarios() {
        return ScenariosJson.withOverlay(scenario(), done());
    }

    @Override
    void join(EventStream reader) {
        byte[] known = latest;
        if (known != null) {
            reader.send(known);
        }
        readers.add(reader);
    }

    Optional<OverlayScenario> scenario() {
        return scenario;
    }

    /**
     * Returns the first commands that clients have executed. A reloaded page uses them to find its position in a
     * lesson.
     */
    List<String> done() {
        return List.copyOf(done);
    }

    /** Reports that an event of the scenario could not be executed. */
    public void refused(String line, String why) {
        undone.put(line, new Verdict(false, "refused: " + why));
    }

    /**
     * Encodes the current results of the scenario's checks. For a scenario that is not a lesson, they are frozen after
     * its last round.
     */
    @Override
    byte[] checks() {
        List<OverlayRound> all = rounds;
        if (scenario.isEmpty() || all.isEmpty()) {
            return ScenariosJson.checks(Map.of(), /* over= */ false, "");
        }
        OverlayScenario played = scenario.get();
        boolean over = !played.lesson() && all.size() >= played.rounds();
        Map<String, Verdict> verdicts =
                new LinkedHashMap<>(OverlayScenarioRun.verdicts(played, over ? all.subList(0, played.rounds()) : all));
        verdicts.putAll(undone);
        return ScenariosJson.checks(verdicts, over, played.lesson() ? "" : caption(played, all.size()));
    }

    /** Returns the latest event's caption, followed by its explanation once its round has ended. */
    private static String caption(OverlayScenario played, int roundsOver) {
        return played.events().stream()
                .filter(event -> event.round() <= roundsOver + 1)
                .map(event -> (event.say() + (event.round() <= roundsOver ? " " + event.see() : "")).strip())
                .reduce("", (earlier, later) -> later.isEmpty() ? earlier : later);
    }

    @Override
    WebAnswer control(WebRequest request) {
        return execute(
                request,
                line -> controls.apply(line).thenApply(answer -> {
                    if (done.size() < DONE_MAX) {
                        done.add(line);
                    }
                    return answer;
                }));
    }

    @Override
    public void close() {
        readers.forEach(EventStream::close);
    }
}
