package dev.starling.study.testbed;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.peer.World;
import dev.starling.testbed.JobTraces;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.check.Verdict;
import dev.starling.testbed.live.Control;
import dev.starling.testbed.live.LiveTestbed;
import dev.starling.testbed.live.Moment;
import dev.starling.testbed.live.RunPlan;
import dev.starling.testbed.observe.ObservationLog;
import dev.starling.testbed.scenario.DemoScenario;
import dev.starling.testbed.scenario.OverlayScenario;
import dev.starling.testbed.scenario.Recording;
import dev.starling.testbed.scenario.Scenario;
import dev.starling.testbed.scenario.ScenarioFile;
import dev.starling.testbed.scenario.ScenarioLibrary;
import dev.starling.testbed.scenario.ScenarioPlay;
import dev.starling.testbed.scenario.ScenarioRun;
import dev.starling.testbed.scenario.ScenarioWatch;
import dev.starling.testbed.web.DemoStage;
import dev.starling.testbed.web.JobSnapshots;
import dev.starling.testbed.web.JobSpans;
import dev.starling.testbed.web.OverlayStage;
import dev.starling.testbed.web.PageServer;
import dev.starling.testbed.web.RunInfo;
import dev.starling.testbed.web.Runs;
import dev.starling.testbed.web.Shown;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The web page of a testbed across consecutive runs. It records the current run's controls and holds the next run to
 * start.
 */
final class TestbedPage implements AutoCloseable, Runs {
    private static final long ASK_SECONDS_MAX = 2;

    private final Console console;
    private final PageAnnouncer announcer;
    private final boolean wanted;
    private final int port;
    private final List<Moment> controls = new ArrayList<>();
    private @Nullable PageUrlFile urlFile;
    private @Nullable PageServer server;
    private @Nullable Recording first;
    private @Nullable Recording current;
    private @Nullable Recording next;
    private @Nullable OverlayScenario nextOverlay;
    private @Nullable DemoScenario nextDemo;
    private @Nullable Scenario nextScenario;
    private @Nullable Scenario scenario;
    private @Nullable ScenarioWatch watch;
    private @Nullable LiveTestbed shown;
    private @Nullable ScenarioPlay play;
    /** The trace rates of the next and of the current replay, or empty for other runs. */
    private OptionalDouble nextReplayRate = OptionalDouble.empty();

    private OptionalDouble replayRate = OptionalDouble.empty();
    private double traceRate = 1;
    private boolean overflown;

    private TestbedPage(Console console, PageAnnouncer announcer, boolean wanted, int port) {
        this.console = console;
        this.announcer = announcer;
        this.wanted = wanted;
        this.port = port;
    }

    /**
     * Creates a page that opens with the first testbed.
     *
     * @param port the port, or −1 for the default or the next free one
     */
    static TestbedPage of(Console console, PageAnnouncer announcer, boolean wanted, int port) {
        return new TestbedPage(console, announcer, wanted, port);
    }

    /** Prepares for a new run, so that its scenario's checks see all observations from the start. */
    synchronized void watch(ObservationLog log) {
        scenario = nextScenario;
        nextScenario = null;
        replayRate = nextReplayRate;
        nextReplayRate = OptionalDouble.empty();
        shown = null;
        play = null;
        watch = scenario == null ? null : new ScenarioWatch(scenario, log);
    }

    /** Starts the run's scripted events, once the peers are linked. */
    synchronized void direct(LiveTestbed testbed, Recording file, World world, MainJob job, boolean started) {
        if (scenario == null || watch == null) {
            testbed.script(file.controls());
            if (!file.traceHash().isEmpty()) {
                testbed.expect(file.lasted(), file.traceHash());
            }
        } else if (!scenario.lesson()) {
            play = ScenarioPlay.begin(scenario, world, job, started, testbed, watch);
        }
    }

    /** Returns the trace sampling rate for the next run: that of its recording or scenario, otherwise {@code asked}. */
    synchronized double traceRate(double asked) {
        traceRate = replayRate.orElse(scenario == null ? asked : 1);
        return traceRate;
    }

    /** Returns whether this run has neither a recording nor a scenario. */
    synchronized boolean isFresh() {
        return scenario == null && replayRate.isEmpty();
    }

    /** Marks the start of a run, to which all further controls belong. */
    synchronized void begins(Recording file) {
        if (first == null) {
            first = file;
        }
        current = file;
        controls.clear();
        overflown = false;
    }

    /** Shows a running testbed that was started from this recording. */
    void show(LiveTestbed testbed, Recording file, JobTraces traces) {
        synchronized (this) {
            shown = testbed;
        }
        if (!wanted) {
            return;
        }
        testbed.watched();
        RunInfo info = new RunInfo(
                file.simulated() ? "simulated" : "real",
                file.seed(),
                file.peers(),
                file.topology().toString(),
                file.transport().toString(),
                file.plan().command());
        Shown page = new Shown(
                testbed, info, new JobSnapshots(testbed), new JobSpans(traces.store(), traces.beginningNs()), this);
        if (server != null) {
            server.show(page);
            return;
        }
        try {
            PageServer opened = port < 0 ? PageServer.open(page) : PageServer.open("localhost", port, page);
            server = opened;
            publishUrl(opened);
        } catch (IOException e) {
            console.note("cannot serve the web page: " + e.getMessage()
                    + "; choose another with --port, or --port 0 for any free port");
        }
    }

    private void publishUrl(PageServer opened) {
        urlFile = PageUrlFile.write(opened.url());
        if (port < 0 && opened.port() != PageServer.PORT) {
            console.note("port " + PageServer.PORT + " is taken, so the page is at " + opened.port());
        }
        announcer.served(opened.url(), opened::newLaunchUrl);
    }

    /** Shows an overlay instead of a testbed. */
    void show(OverlayStage stage) {
        if (server != null) {
            server.show(stage);
        }
    }

    /** Shows a demonstration instead of a testbed. */
    void show(DemoStage stage) {
        if (server != null) {
            server.show(stage);
        }
    }

    /** Returns and clears the demonstration to run next. */
    synchronized Optional<DemoScenario> nextDemo() {
        Optional<DemoScenario> wantedNext = Optional.ofNullable(nextDemo);
        nextDemo = null;
        return wantedNext;
    }

    /** Returns and clears the overlay scenario to run next. */
    synchronized Optional<OverlayScenario> nextOverlay() {
        Optional<OverlayScenario> wantedNext = Optional.ofNullable(nextOverlay);
        nextOverlay = null;
        return wantedNext;
    }

    /** Records the start of a control. */
    synchronized void record(Duration time, Control control) {
        if (controls.size() < RunPlan.CONTROLS_MAX) {
            controls.add(new Moment(time, control));
        } else if (!overflown) {
            overflown = true;
            console.note("a link that the page shares contains only the first " + RunPlan.CONTROLS_MAX
                    + " commands of a run");
        }
    }

    /** Returns whether another run has been requested. */
    synchronized boolean wantsNext() {
        return next != null || nextOverlay != null || nextDemo != null;
    }

    /** Returns and clears the next run. */
    synchronized Optional<Recording> next() {
        Optional<Recording> wantedNext = Optional.ofNullable(next);
        next = null;
        return wantedNext;
    }

    @Override
    public synchronized Optional<String> file() {
        return Optional.ofNullable(current).map(this::recording);
    }

    /** Returns the run in the format of {@code --record}, which {@code testbed replay} accepts. */
    private String recording(Recording file) {
        return Recording.withTraceRate(
                Recording.text(file.simulated(), file.settings(), file.links(), controls), traceRate);
    }

    @Override
    public synchronized Optional<String> replay(String file) {
        try {
            List<String> lines = Recording.whole(file.lines().toList());
            Recording parsed = Recording.parse(lines);
            double rate = Recording.traceRate(lines);
            schedule(parsed);
            nextReplayRate = OptionalDouble.of(rate);
            return Optional.empty();
        } catch (IllegalArgumentException | CommandFailed e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    /** Schedules a run. An invalid one is rejected here, before the current run is ended. */
    private void schedule(Recording file) {
        file.settings();
        if (file.simulated()) {
            ScenarioRun.world(file.seed(), file.links()).close();
        } else if (file.peers() > TestbedCommand.PEERS_MAX) {
            throw new IllegalArgumentException("a run on real sockets has at most " + TestbedCommand.PEERS_MAX
                    + " peers, not " + file.peers() + "; start the testbed with --simulated for more");
        } else {
            OpenFileLimit.require(
                    TestbedCommand.sockets(file.transport(), file.peers(), file.topology()),
                    "a testbed of " + file.peers() + " peers");
        }
        setNext(file);
    }

    private void setNext(Recording file) {
        next = file;
        nextScenario = null;
        nextReplayRate = OptionalDouble.empty();
    }

    @Override
    public Optional<String> play(String name) {
        return ScenarioLibrary.text(name)
                .map(this::playFile)
                .orElseGet(() ->
                        Optional.of("there is no scenario \"" + name + "\"; starling testbed scenarios lists them"));
    }

    @Override
    public synchronized Optional<String> playFile(String text) {
        try {
            if (OverlayScenario.is(text)) {
                OverlayScenario overlay = OverlayScenario.parse(text);
                // Reject an invalid scenario before the current run is ended.
                overlay.settings(true);
                nextOverlay = overlay;
            } else if (DemoScenario.is(text)) {
                nextDemo = DemoScenario.parse(text);
            } else {
                Scenario wantedScenario = ScenarioFile.parse(text);
                schedule(Recording.beginning(wantedScenario));
                nextScenario = wantedScenario;
            }
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public synchronized Optional<Scenario> scenario() {
        return Optional.ofNullable(scenario);
    }

    @Override
    public Map<String, Verdict> checks() {
        ScenarioWatch asked;
        LiveTestbed testbed;
        synchronized (this) {
            asked = watch;
            testbed = shown;
        }
        Optional<Map<String, Verdict>> last = play().flatMap(ScenarioPlay::verdicts);
        if (last.isPresent()) {
            return last.get();
        }
        if (asked == null || testbed == null) {
            return Map.of();
        }
        Duration now = Duration.ofNanos(testbed.overview().timeNs());
        // A run that is ending no longer responds.
        return testbed.ask(job -> asked.verdicts(now, job))
                .completeOnTimeout(Map.of(), ASK_SECONDS_MAX, TimeUnit.SECONDS)
                .join();
    }

    private synchronized Optional<ScenarioPlay> play() {
        return Optional.ofNullable(play);
    }

    @Override
    public boolean isOver() {
        return play().flatMap(ScenarioPlay::verdicts).isPresent();
    }

    @Override
    public String caption() {
        return play().map(ScenarioPlay::caption).orElse("");
    }

    @Override
    public synchronized Optional<String> again(long seed) {
        setNext(Objects.requireNonNull(current, "asked before a run was shown").from(seed));
        return Optional.empty();
    }

    @Override
    public synchronized Optional<String> reset() {
        setNext(Objects.requireNonNull(first, "asked before a run was shown"));
        return Optional.empty();
    }

    @Override
    public synchronized Optional<String> switchTo(MainJob.Transport transport) {
        try {
            schedule(Objects.requireNonNull(current, "asked before a run was shown")
                    .withTransport(transport));
            return Optional.empty();
        } catch (IllegalArgumentException | CommandFailed e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public void close() {
        if (urlFile != null) {
            urlFile.close();
        }
        if (server != null) {
            server.close();
        }
    }
}
