package dev.starling.study.testbed;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.Shell;
import dev.starling.internal.core.text.Texts;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.HomeFolder;
import dev.starling.testbed.run.Protocol;
import dev.starling.testbed.run.Scenario;
import dev.starling.testbed.run.Setup;
import dev.starling.testbed.scenario.Recording;
import dev.starling.testbed.scenario.ScenarioFile;
import dev.starling.testbed.scenario.ScenarioLibrary;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** {@code starling testbed run}, {@code replay} and {@code scenarios}. */
final class TestbedScenarios {
    private static final int FILE_BYTES_MAX = 64 << 20;

    private final Shell shell;
    private final Console console;

    TestbedScenarios(Shell shell, Console console) {
        this.shell = shell;
        this.console = console;
    }

    static int list(Console console) {
        for (Scenario each : ScenarioLibrary.all()) {
            Protocol protocol = each.setup().protocol();
            String world = each.setup().simulated() ? "simulated" : "any";
            int peers = each.setup().peers();
            console.result(
                    () -> new ScenarioEvent(
                            each.name(),
                            ScenarioLibrary.title(each.name()),
                            each.about(),
                            world,
                            Map.of(protocol.kind().key(), protocol.label()),
                            peers,
                            each.checkNames()),
                    () -> String.format(
                            Locale.ROOT,
                            "%-19s %-9s %-9s %3d peers  %s",
                            each.name(),
                            world,
                            protocol.label(),
                            peers,
                            each.about()));
        }
        return ExitCode.DONE;
    }

    int run(String name, boolean simulated, @Nullable Long seed, @Nullable Path record) {
        Scenario scenario = ScenarioLibrary.named(name).orElseGet(() -> scenarioFile(name));
        refuseOverwritingScenario(name, record);
        Setup setup = seed == null ? scenario.setup() : scenario.setup().withSeed(seed);
        return new TestbedRunner(shell, console, record, new TraceOptions())
                .runToEnd(scenario.withSetup(simulated ? setup.inSimulator() : setup));
    }

    /** Refuses to record into the scenario's own file, which would destroy it. */
    private void refuseOverwritingScenario(String name, @Nullable Path record) {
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

    private Scenario scenarioFile(String name) {
        if (!name.contains("/") && !name.contains(".") && !Files.exists(shell.path(name))) {
            throw new CommandFailed("there is no scenario and no file \"" + name
                    + "\"; starling testbed scenarios lists the built-in ones");
        }
        try {
            return ScenarioFile.parse(file(name));
        } catch (IllegalArgumentException e) {
            throw new CommandFailed("the scenario " + name + ": " + e.getMessage());
        }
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

    int replay(String name) {
        List<String> lines = file(name).lines().toList();
        if (!lines.isEmpty() && !lines.getFirst().stripLeading().startsWith("{")) {
            throw new CommandFailed(
                    name + " is not a recording made with --record; to play a scenario, use 'starling testbed run'");
        }
        List<String> whole = Recording.whole(lines);
        Scenario replay;
        try {
            replay = Recording.parse(whole);
        } catch (IllegalArgumentException e) {
            throw new CommandFailed(name + ": " + e.getMessage());
        }
        if (whole.size() < lines.size()) {
            console.note("the last line of " + name + " is truncated; replaying the lines before it");
        }
        console.note("replaying " + replay.steps().size() + " commands to " + replay.commandLine());
        return new TestbedRunner(shell, console, null, new TraceOptions()).runToEnd(replay);
    }

    record ScenarioEvent(
            String name,
            String title,
            String about,
            String world,
            @Inline Map<String, String> protocol,
            int peers,
            List<String> checks)
            implements JsonEvent {}
}
