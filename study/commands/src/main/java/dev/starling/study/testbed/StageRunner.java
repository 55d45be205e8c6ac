package dev.starling.study.testbed;

import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.StopSignal;
import dev.starling.peer.World;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.overlay.LiveOverlay;
import dev.starling.testbed.overlay.OverlayJob;
import dev.starling.testbed.scenario.DemoScenario;
import dev.starling.testbed.scenario.OverlayScenario;
import dev.starling.testbed.web.DemoStage;
import dev.starling.testbed.web.OverlayStage;
import java.util.List;
import java.util.Optional;

/** Runs the overlay scenarios and demonstrations that are chosen on the testbed's page, each until another run is chosen. */
final class StageRunner {
    private final Console console;
    private final StopSignal stop;
    private final Progress progress;

    StageRunner(Console console, StopSignal stop, Progress progress) {
        this.console = console;
        this.stop = stop;
        this.progress = progress;
    }

    /** Runs what the page has requested, until it requests a testbed or the user quits. Returns whether anything ran. */
    boolean runRequested(TestbedPage page, TestbedConsole typed) {
        for (boolean ran = false; ; ran = true) {
            Optional<OverlayScenario> overlay = page.nextOverlay();
            overlay.ifPresent(scenario -> run(scenario, page, typed));
            Optional<DemoScenario> demo = page.nextDemo();
            demo.ifPresent(scenario -> run(scenario, page, typed));
            if (overlay.isEmpty() && demo.isEmpty()) {
                return ran;
            }
        }
    }

    private void run(DemoScenario scenario, TestbedPage page, TestbedConsole typed) {
        DemoStage stage = new DemoStage(scenario);
        page.show(stage);
        typed.redirectTo(stage::submit);
        console.note(scenario.name() + ": " + scenario.about());
        stage.run(() -> {
            stop.check();
            return typed.isOver() || page.wantsNext();
        });
    }

    private void run(OverlayScenario scenario, TestbedPage page, TestbedConsole typed) {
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
    }

    private static List<String> lines(OverlayScenario scenario, int round) {
        return scenario.events().stream()
                .filter(event -> event.round() == round)
                .map(OverlayScenario.Event::line)
                .toList();
    }
}
