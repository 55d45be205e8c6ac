package dev.starling.cli.testbed;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.frame.Stop;
import dev.starling.peer.World;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.overlay.OverlayRound;
import dev.starling.testbed.scenario.OverlayScenario;
import dev.starling.testbed.scenario.OverlayScenarioRun;
import dev.starling.testbed.scenario.ScenarioLibrary;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** {@code starling testbed run} and {@code scenarios}, for scenarios of overlays. */
final class OverlayScenarios {
    private final Shell shell;
    private final Console console;
    private final boolean simulated;

    OverlayScenarios(Shell shell, Console console, boolean simulated) {
        this.shell = shell;
        this.console = console;
        this.simulated = simulated;
    }

    static void list(Console console) {
        for (String name : ScenarioLibrary.OVERLAYS) {
            OverlayScenario scenario =
                    OverlayScenario.parse(ScenarioLibrary.text(name).orElseThrow());
            console.result(
                    () -> JsonLine.event("scenario")
                            .with("name", name)
                            .with("about", scenario.about())
                            .with("world", scenario.simulated() ? "simulated" : "any")
                            .with("overlay", scenario.overlay().toString())
                            .with("peers", scenario.peers())
                            .with("checks", scenario.checks().keySet()),
                    () -> String.format(
                            Locale.ROOT,
                            "%-19s %-9s %3d peers  %s",
                            name,
                            scenario.overlay(),
                            scenario.peers(),
                            scenario.about()));
        }
    }

    int run(String name, String text, @Nullable Long seed) {
        OverlayScenario written;
        try {
            written = OverlayScenario.parse(text);
        } catch (IllegalArgumentException e) {
            throw new CommandFailed("the scenario " + name + ": " + e.getMessage());
        }
        OverlayScenario scenario = seed == null ? written : written.seed(seed);
        Stop stop = new Stop();
        shell.worlds().signalsTo(stop);
        Progress progress = new Progress(shell, console.json());
        try (World world = simulated || scenario.simulated()
                ? MainJob.simulatedWorld(scenario.seed())
                : shell.worlds().open(console::note)) {
            progress.clear();
            if (!console.json()) {
                console.result(() -> JsonLine.event("head"), () -> OverlayLines.head(scenario.overlay()));
            }
            OverlayScenarioRun.Result result = OverlayScenarioRun.run(
                    scenario,
                    world,
                    TestbedScenarios.watched(progress, stop),
                    stop::check,
                    new Teller(progress, scenario));
            progress.clear();
            result.verdicts().forEach((check, verdict) -> TestbedScenarios.tell(console, check, verdict));
            tell(scenario, result, world.name());
            return result.held() ? ExitCode.DONE : ExitCode.FAILED;
        } finally {
            progress.clear();
        }
    }

    private void tell(OverlayScenario scenario, OverlayScenarioRun.Result result, String world) {
        console.result(
                () -> JsonLine.event("summary")
                        .with("scenario", scenario.name())
                        .with("world", world)
                        .with("seed", scenario.seed())
                        .with("held", result.held())
                        .with("started", result.started())
                        .with("rounds", result.rounds().size())
                        .with("checks", result.verdicts().size()),
                () -> String.format(
                        Locale.ROOT,
                        "%s, %s world: %s%s",
                        scenario.name(),
                        world,
                        result.held()
                                ? console.paint().good("all held")
                                : console.paint().bad("not all held"),
                        result.started() ? "" : "; not all peers were ready and linked in time"));
    }

    /** A line for each thing that happens. */
    private final class Teller implements OverlayScenarioRun.Listener {
        private final Progress progress;
        private final OverlayScenario scenario;
        /** What the round that follows is to show. */
        private String seen = "";

        Teller(Progress progress, OverlayScenario scenario) {
            this.progress = progress;
            this.scenario = scenario;
        }

        @Override
        public void happened(OverlayScenario.Event event, String what) {
            progress.clear();
            TestbedScenarios.word(console, event.say());
            console.result(
                    () -> JsonLine.event("happened")
                            .with("do", event.line())
                            .with("what", what)
                            .with("say", event.say())
                            .with("see", event.see()),
                    () -> what);
            seen = event.see();
        }

        @Override
        public void round(OverlayRound round) {
            progress.clear();
            console.result(() -> OverlayLines.json(round), () -> OverlayLines.text(scenario.overlay(), round));
            TestbedScenarios.word(console, seen);
            seen = "";
        }
    }
}
