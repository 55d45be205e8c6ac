package dev.starling.cli.testbed;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.StopSignal;
import dev.starling.peer.World;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.overlay.LiveOverlay;
import dev.starling.testbed.overlay.OverlayJob;
import dev.starling.testbed.scenario.OverlayScenario;
import dev.starling.testbed.web.OverlayStage;
import java.util.List;
import java.util.Optional;

/** Runs an overlay scenario that was chosen on the testbed's page, until another run is chosen. */
final class OverlayScenarioRunner {
    private final Console console;
    private final StopSignal stop;
    private final Progress progress;

    OverlayScenarioRunner(Console console, StopSignal stop, Progress progress) {
        this.console = console;
        this.stop = stop;
        this.progress = progress;
    }

    int run(OverlayScenario scenario, TestbedPage page, TestbedConsole typed) {
        try (World world = MainJob.simulatedWorld(scenario.seed())) {
            LiveOverlay live = new LiveOverlay(world);
            OverlayStage stage =
                    new OverlayStage("starling testbed run " + scenario.name(), live::ask, Optional.of(scenario));
            try (OverlayJob job =
                    new OverlayJob(world, scenario.settings(true), ScenarioReporter.watched(progress, stop), () -> {
                        stop.check();
                        live.keepPace();
                    })) {
                job.show(stage);
                page.show(stage);
                typed.redirectTo(live::ask);
                if (!job.start()) {
                    stage.refused("the start", "not all peers were ready and linked");
                }
                progress.clear();
                console.note(scenario.name() + ": " + scenario.about());
                live.run(
                        job,
                        round -> scenario.lesson() ? List.of() : lines(scenario, round),
                        (line, why) -> {
                            console.note(line + " failed: " + why.getMessage());
                            stage.refused(line, String.valueOf(why.getMessage()));
                        },
                        () -> typed.isOver() || page.wantsNext());
            }
        }
        return ExitCode.DONE;
    }

    private static List<String> lines(OverlayScenario scenario, int round) {
        return scenario.events().stream()
                .filter(event -> event.round() == round)
                .map(OverlayScenario.Event::line)
                .toList();
    }
}
