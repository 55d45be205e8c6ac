package dev.starling.study.simulate;

import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.JsonEvent.Inline;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.internal.store.disk.FileProblems;
import dev.starling.internal.store.disk.OutputFile;
import dev.starling.lab.experiment.Simulation;
import dev.starling.lab.experiment.Survey;
import dev.starling.lab.simulations.Simulations;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import picocli.CommandLine.Option;

/** The command of a {@link Survey}, which prints each row as soon as it is known. */
class SurveyCommand extends SimulationCommand {
    SurveyCommand(Shell shell, Simulations.Entry entry, Simulation defaults) {
        super(shell, entry, defaults);
    }

    /** The command of a survey of two peers. Like every simulation, it accepts {@code --peers}. */
    static final class OfTwoPeers extends SurveyCommand {
        @Option(
                names = "--peers",
                paramLabel = "N",
                hidden = true,
                description = "Has no effect, because there are always two peers.")
        private int peers = 2;

        OfTwoPeers(Shell shell, Simulations.Entry entry, Simulation defaults) {
            super(shell, entry, defaults);
        }

        @Override
        boolean run(Simulation simulation, Console console, Progress progress) {
            if (peers != 2) {
                console.note("--peers " + peers + " has no effect, because this simulation always has two peers;"
                        + " for more, use 'starling simulate nat-mix'");
            }
            return super.run(simulation, console, progress);
        }
    }

    @Override
    boolean run(Simulation simulation, Console console, Progress progress) {
        return ((Survey) simulation).run(firstSeed(), runs(), new ConsoleReport(console, progress));
    }

    private record ConsoleReport(Console console, Progress progress) implements Survey.Report {
        @Override
        public void at(String step, int done, int of) {
            progress.at(step, done, of);
        }

        @Override
        public void row(String event, Record fields, String text) {
            if (console.json() || !text.isEmpty()) {
                console.result(() -> new RowEvent(event, fields), () -> text);
            }
        }

        @Override
        public void write(Path file, String content) {
            try {
                OutputFile.replace(file, content.getBytes(StandardCharsets.UTF_8));
            } catch (IOException e) {
                throw new CommandFailed("cannot write " + file + ": " + FileProblems.text(e));
            }
            console.note("wrote " + file);
        }
    }

    record RowEvent(String event, @Inline Record fields) implements JsonEvent {}
}
