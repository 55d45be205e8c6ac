package dev.starling.study.testbed;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.JsonEvent.Name;
import dev.starling.cli.frame.Shell;
import dev.starling.internal.core.text.Texts;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.HomeFolder;
import dev.starling.peer.World;
import dev.starling.study.testbed.ScenarioReporter.Outcome;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.check.Verdict;
import dev.starling.testbed.live.ControlAnswer;
import dev.starling.testbed.observe.ObservationLog;
import dev.starling.testbed.overlay.OverlayRound;
import dev.starling.testbed.scenario.DemoScenario;
import dev.starling.testbed.scenario.DemoScenarioRun;
import dev.starling.testbed.scenario.OverlayScenario;
import dev.starling.testbed.scenario.OverlayScenarioRun;
import dev.starling.testbed.scenario.Recording;
import dev.starling.testbed.scenario.Replay;
import dev.starling.testbed.scenario.Scenario;
import dev.starling.testbed.scenario.ScenarioFile;
import dev.starling.testbed.scenario.ScenarioLibrary;
import dev.starling.testbed.scenario.ScenarioRun;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** {@code starling testbed run}, {@code replay} and {@code scenarios}. */
final class TestbedScenarios {
    private static final int FILE_BYTES_MAX = 64 << 20;

    private final Shell shell;
    private final Console console;
    private final boolean simulated;
    private final @Nullable Path record;

    TestbedScenarios(Shell shell, Console console, boolean simulated, @Nullable Path record) {
        this.shell = shell;
        this.console = console;
        this.simulated = simulated;
        this.record = record;
    }

    static int list(Console console) {
        for (String name : ScenarioLibrary.NAMES) {
            Scenario each = ScenarioFile.parse(ScenarioLibrary.text(name).orElseThrow());
            new Listed(
                            name,
                            each.about(),
                            each.simulated(),
                            each.peers(),
                            each.checks().keySet())
                    .print(console, "transport", each.transport().toString());
        }
        for (String name : ScenarioLibrary.OVERLAYS) {
            OverlayScenario each =
                    OverlayScenario.parse(ScenarioLibrary.text(name).orElseThrow());
            new Listed(
                            name,
                            each.about(),
                            each.simulated(),
                            each.peers(),
                            each.checks().keySet())
                    .print(console, "overlay", each.overlay().toString());
        }
        for (String name : ScenarioLibrary.DEMOS) {
            DemoScenario each = DemoScenario.parse(ScenarioLibrary.text(name).orElseThrow());
            new Listed(name, each.about(), /* simulated= */ true, each.peers(), each.checks())
                    .print(console, "demo", each.demo());
        }
        return ExitCode.DONE;
    }

    private record Listed(String name, String about, boolean simulated, int peers, Collection<String> checks) {
        /**
         * Prints the entry.
         *
         * @param key the JSON field for the protocol: transport, overlay or demo
         */
        void print(Console console, String key, String speaks) {
            String world = simulated ? "simulated" : "any";
            console.result(
                    () -> new ScenarioEvent(
                            name, ScenarioLibrary.title(name), about, world, Map.of(key, speaks), peers, checks),
                    () -> String.format(
                            Locale.ROOT, "%-19s %-9s %-9s %3d peers  %s", name, world, speaks, peers, about));
        }
    }

    int run(String name, @Nullable Long seed) {
        String text = scenarioText(name);
        if (OverlayScenario.is(text)) {
            if (record != null) {
                throw new CommandFailed("--record cannot be combined with " + name
                        + ", which is an overlay scenario; leave out --record");
            }
            OverlayScenario written = read(name, text, OverlayScenario::parse);
            return play(seed == null ? written : written.seed(seed));
        }
        if (DemoScenario.is(text)) {
            if (record != null) {
                throw new CommandFailed("--record cannot be combined with " + name
                        + ", which is a demonstration and repeats exactly with the same --seed; leave out --record");
            }
            DemoScenario written = read(name, text, DemoScenario::parse);
            return play(seed == null ? written : written.seed(seed));
        }
        Scenario written = read(name, text, ScenarioFile::parse);
        refuseOverwritingScenario(name);
        return play(name, seed == null ? written : written.seed(seed));
    }

    private int play(String name, Scenario scenario) {
        boolean virtual = simulated || scenario.simulated();
        if (!virtual && scenario.peers() > TestbedCommand.PEERS_MAX) {
            throw new CommandFailed("the scenario " + name + " has " + scenario.peers()
                    + " peers, but a run on real sockets can have at most " + TestbedCommand.PEERS_MAX
                    + "; add --simulated, which allows 10000");
        }
        if (!virtual) {
            OpenFileLimit.require(
                    TestbedCommand.sockets(scenario.transport(), scenario.peers(), scenario.topology()),
                    "the scenario " + name);
        }
        try (ScenarioReporter reporter = new ScenarioReporter(shell, console);
                World world = virtual ? ScenarioRun.world(scenario) : sockets();
                RecordingFile recording = RecordingFile.open(record)) {
            recording.head(Recording.head(virtual, scenario.settings(virtual), scenario.links()));
            Iterator<Scenario.Event> events = scenario.events().iterator();
            ScenarioRun.Result result = ScenarioRun.run(
                    scenario,
                    world,
                    reporter.watched(),
                    reporter::check,
                    recording,
                    step -> print(reporter, step, events.next()));
            recording.line(Recording.end(result.lasted(), result.traceHash()));
            MainJob.Summary summary = result.summary();
            return reporter.end(
                    new Outcome(
                            scenario.name(),
                            world.name(),
                            scenario.seed(),
                            result.held(),
                            result.started(),
                            result.verdicts()),
                    new RunFields(
                            result.steps().size(),
                            result.verdicts().size(),
                            summary.peers(),
                            summary.links(),
                            summary.published(),
                            summary.delivered(),
                            result.lasted().toMillis(),
                            result.traceHash()),
                    String.format(Locale.ROOT, " after %.1f s", result.lasted().toMillis() / 1000.0));
        }
    }

    private int play(OverlayScenario scenario) {
        try (ScenarioReporter reporter = new ScenarioReporter(shell, console);
                World world = simulated || scenario.simulated() ? MainJob.simulatedWorld(scenario.seed()) : sockets()) {
            if (!console.json()) {
                console.out().lineNow(OverlayFormatter.head(scenario.overlay()));
            }
            OverlayScenarioRun.Result result = OverlayScenarioRun.run(
                    scenario, world, reporter.watched(), reporter::check, new Rounds(reporter, scenario));
            return reporter.end(
                    new Outcome(
                            scenario.name(),
                            world.name(),
                            scenario.seed(),
                            result.held(),
                            result.started(),
                            result.verdicts()),
                    new OverlayFields(result.rounds().size(), result.verdicts().size()),
                    "");
        }
    }

    private int play(DemoScenario scenario) {
        try (ScenarioReporter reporter = new ScenarioReporter(shell, console)) {
            Map<String, Verdict> verdicts = DemoScenarioRun.run(scenario, step -> print(reporter, step));
            if (!console.json()) {
                // Each step has printed its result.
                verdicts.replaceAll((check, verdict) -> verdict.held() ? new Verdict(true, "") : verdict);
            }
            boolean held = verdicts.values().stream().allMatch(Verdict::held);
            return reporter.end(
                    new Outcome(scenario.name(), "simulated", scenario.seed(), held, /* started= */ true, verdicts),
                    new DemoFields(verdicts.size(), verdicts.size()),
                    "");
        }
    }

    private void print(ScenarioReporter reporter, DemoScenarioRun.Step step) {
        reporter.check();
        reporter.caption(step.say());
        Verdict verdict = step.verdict();
        if (!console.json()) {
            console.out().line("\n" + console.paint().strong("> " + step.line()));
            step.report().forEach(console.out()::line);
            console.out().line("");
        }
        reporter.result(
                () -> new DemoStepEvent(
                        step.line(),
                        step.answer().text(),
                        jsonFields(step.answer().fields()),
                        verdict.held(),
                        verdict.held() ? "" : verdict.detail(),
                        step.say(),
                        step.see()),
                () -> step.answer().text()
                        + (verdict.held() ? "" : console.paint().bad("  " + verdict.detail())));
        reporter.caption(step.see());
    }

    private static Map<String, Object> jsonFields(Map<String, Object> fields) {
        Map<String, Object> sorted = new TreeMap<>(fields);
        sorted.replaceAll((_, value) -> switch (value) {
            case Boolean truth -> truth;
            case Number number -> number.longValue();
            default -> value.toString();
        });
        return sorted;
    }

    private World sockets() {
        return shell.worlds().open(console::note);
    }

    /** Prints one line for each event and round of an overlay. */
    private static final class Rounds implements OverlayScenarioRun.Listener {
        private final ScenarioReporter reporter;
        private final OverlayScenario scenario;
        /** The caption to print after the next round. */
        private String seen = "";

        Rounds(ScenarioReporter reporter, OverlayScenario scenario) {
            this.reporter = reporter;
            this.scenario = scenario;
        }

        @Override
        public void happened(OverlayScenario.Event event, String what) {
            reporter.caption(event.say());
            reporter.result(() -> new HappenedEvent(event.line(), what, event.say(), event.see()), () -> what);
            seen = event.see();
        }

        @Override
        public void round(OverlayRound round) {
            reporter.result(() -> OverlayFormatter.json(round), () -> OverlayFormatter.text(scenario.overlay(), round));
            reporter.caption(seen);
            seen = "";
        }
    }

    /** Refuses to record into the scenario's own file, which would destroy it. */
    private void refuseOverwritingScenario(String name) {
        try {
            if (record != null
                    && Files.exists(record)
                    && Files.isSameFile(record, HomeFolder.expand(name, shell.environment()))) {
                throw new CommandFailed(
                        "--record " + record + " is the scenario itself, which would be lost; name another file");
            }
        } catch (IOException | InvalidPathException builtIn) {
            // A built-in scenario has no file.
        }
    }

    private String scenarioText(String name) {
        return ScenarioLibrary.text(name).orElseGet(() -> scenario(name));
    }

    private static <T> T read(String name, String text, Function<String, T> parser) {
        try {
            return parser.apply(text);
        } catch (IllegalArgumentException e) {
            throw new CommandFailed("the scenario " + name + ": " + e.getMessage());
        }
    }

    private String scenario(String name) {
        if (!name.contains("/") && !name.contains(".") && !Files.exists(shell.path(name))) {
            throw new CommandFailed("there is no scenario and no file \"" + name
                    + "\"; starling testbed scenarios lists the built-in ones");
        }
        return file(name);
    }

    private String file(String name) {
        // A pipe has no size, so the read is limited instead.
        try (InputStream in = Files.newInputStream(shell.path(name))) {
            byte[] bytes = in.readNBytes(FILE_BYTES_MAX + 1);
            if (bytes.length > FILE_BYTES_MAX) {
                throw new CommandFailed(name + " has more than " + (FILE_BYTES_MAX >> 20)
                        + " MiB, which is too large for a scenario or a recording; check that it is the right file");
            }
            return Texts.decode(bytes);
        } catch (IllegalArgumentException e) {
            throw new CommandFailed(name + " cannot be read: " + e.getMessage());
        } catch (IOException e) {
            throw new CommandFailed("cannot read " + name + ": " + FileProblems.text(e));
        }
    }

    private void print(ScenarioReporter reporter, ScenarioRun.Step step, Scenario.Event event) {
        reporter.caption(event.say());
        reporter.result(
                () -> new StepEvent(
                        step.at().toMillis(),
                        step.command(),
                        step.answer().text(),
                        step.met(),
                        step.unmet(),
                        event.say(),
                        event.see()),
                () -> String.format(
                        Locale.ROOT,
                        "%8.3f s  %-36s %s%s",
                        step.at().toMillis() / 1000.0,
                        step.command(),
                        step.answer().text(),
                        step.met() ? "" : console.paint().bad("  " + step.unmet())));
        reporter.caption(event.see());
    }

    int replay(String name) {
        Recording recording;
        double traceRate;
        try {
            List<String> lines = file(name).lines().toList();
            if (!lines.isEmpty() && !lines.getFirst().stripLeading().startsWith("{")) {
                throw new CommandFailed(name
                        + " is not a recording made with --record; to play a scenario, use 'starling testbed run'");
            }
            List<String> whole = Recording.whole(lines);
            recording = Recording.parse(whole);
            traceRate = Recording.traceRate(whole);
            if (whole.size() < lines.size()) {
                console.note("the last line of " + name + " is truncated; replaying the lines before it");
            }
        } catch (IllegalArgumentException e) {
            throw new CommandFailed(name + ": " + e.getMessage());
        }
        console.note(recording.toString());
        try (ScenarioReporter reporter = new ScenarioReporter(shell, console);
                World world =
                        recording.simulated() ? ScenarioRun.world(recording.seed(), recording.links()) : sockets()) {
            Replay.Result result = Replay.run(
                    recording,
                    traceRate,
                    world,
                    new ObservationLog(1),
                    reporter.watched(),
                    reporter::check,
                    (line, answer) -> print(reporter, line, answer));
            return print(reporter, recording, result);
        }
    }

    private static void print(ScenarioReporter reporter, String line, ControlAnswer answer) {
        reporter.result(
                () -> new ReplayStepEvent(line, answer.ok(), answer.text()),
                () -> String.format(Locale.ROOT, "%-36s %s", line, answer.text()));
    }

    /**
     * Prints the replay's summary. A simulated replay must be exact if the recording is complete; a real one cannot be.
     */
    private int print(ScenarioReporter reporter, Recording recording, Replay.Result result) {
        boolean comparable = recording.simulated() && !recording.traceHash().isEmpty();
        reporter.result(
                () -> new SummaryEvent(
                        recording.simulated() ? "simulated" : "real",
                        result.exact(),
                        result.traceHash(),
                        result.lasted().toMillis(),
                        result.summary().peers(),
                        result.summary().delivered()),
                () -> comparable
                        ? result.exact()
                                ? console.paint().good("exactly the same") + ": " + result.traceHash()
                                : console.paint().bad("not the same") + ": " + result.traceHash()
                                        + ", but the recording has "
                                        + recording.traceHash()
                                        + "; only the version that recorded a run reproduces its datagrams"
                        : "done; there is nothing to compare it with: "
                                + (recording.simulated()
                                        ? "the recording has no end"
                                        : "runs on real sockets are not deterministic"));
        return !comparable || result.exact() ? ExitCode.DONE : ExitCode.FAILED;
    }

    record HappenedEvent(@Name("do") String command, String what, String say, String see) implements JsonEvent {}

    record SummaryEvent(String world, boolean exact, String traceHash, long lastedMs, int peers, int delivered)
            implements JsonEvent {}

    record ScenarioEvent(
            String name,
            String title,
            String about,
            String world,
            @Inline Map<String, String> protocol,
            int peers,
            Collection<String> checks)
            implements JsonEvent {}

    record StepEvent(
            long atMs, @Name("do") String command, String answer, boolean met, String unmet, String say, String see)
            implements JsonEvent {}

    @Name("step")
    record DemoStepEvent(
            @Name("do") String command,
            String answer,
            Map<String, Object> fields,
            boolean met,
            String unmet,
            String say,
            String see)
            implements JsonEvent {}

    @Name("step")
    record ReplayStepEvent(@Name("do") String command, boolean ok, String answer) implements JsonEvent {}

    record RunFields(
            int steps,
            int checks,
            int peers,
            int links,
            int published,
            int delivered,
            long lastedMs,
            String traceHash) {}

    record OverlayFields(int rounds, int checks) {}

    record DemoFields(int steps, int checks) {}
}
