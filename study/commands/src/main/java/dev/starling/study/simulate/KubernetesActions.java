package dev.starling.study.simulate;

import dev.starling.cli.frame.BuildInfo;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.lab.cluster.IndexedJob;
import dev.starling.lab.experiment.Crew;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling lab manifest}, {@code share} and {@code gather}, which execute a command's runs in the pods of a Kubernetes Job. */
final class KubernetesActions {
    private KubernetesActions() {}

    /** Parses the command to distribute. */
    private static DistributableRuns work(Shell shell, List<String> command, LabCommand.Results results) {
        if (command.getFirst().equals(SimulateCommand.NAME)) {
            return SimulateCommand.parseSimulation(shell, command.subList(1, command.size()));
        }
        if (command.size() == 3 && command.subList(0, 2).equals(List.of("lab", "run"))) {
            return LabRun.of(command.getLast(), results.folder, true);
        }
        throw new IllegalArgumentException("only the runs of 'simulate NAME' and 'lab run CLAIM'"
                + " can be shared among Kubernetes pods; put one of these commands after --");
    }

    /** An action that divides a command's runs among the pods. */
    abstract static class PodAction extends CliCommand {
        @Parameters(arity = "0..*", paramLabel = "COMMAND", description = "The command to distribute, after --.")
        private List<String> words = List.of();

        @Option(
                names = "--pods",
                paramLabel = "N",
                description = "Number of Kubernetes pods that divide the runs among them. Default: ${DEFAULT-VALUE}.")
        int pods = 10;

        PodAction(Shell shell) {
            super(shell);
        }

        final PodAssignment shares() {
            if (words.isEmpty()) {
                throw usage(
                        commandName() + " needs a command after two dashes, such as -- simulate gossip --runs 1000");
            }
            PodAssignment shares;
            try {
                shares = new PodAssignment(
                        words, work(shell(), words, new LabCommand.Results()).sweeps(), pods);
            } catch (IllegalArgumentException e) {
                throw usage(String.join(" ", words) + ": " + e.getMessage());
            }
            if (pods < 1 || pods > shares.runs()) {
                throw usage("--pods takes 1 to " + shares.runs() + " (the number of runs), not " + pods);
            }
            return shares;
        }
    }

    @Command(
            header = "Print a Kubernetes Job that distributes the runs of 'simulate NAME' or 'lab run' to pods.",
            footer = {"  starling lab manifest --pods 20 -- simulate gossip --peers 100000 --runs 1000"})
    static final class Manifest extends PodAction {
        @Option(
                names = "--image",
                paramLabel = "NAME",
                description =
                        "The container image of Starling that the pods run; build it from dist/container in the source tree. Default: starling:VERSION.")
        private @Nullable String image;

        Manifest(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            if (image != null && !image.matches("\\S+")) {
                throw usage(
                        "--image takes the name of a container image, such as starling:0.1.0, not \"" + image + "\"");
            }
            PodAssignment shares = shares();
            List<String> arguments = new ArrayList<>(List.of("lab", "share", "--pods", String.valueOf(pods), "--"));
            arguments.addAll(shares.command());
            String container =
                    image == null ? "starling:" + BuildInfo.load().version().toLowerCase(Locale.ROOT) : image;
            String named = shares.command().stream()
                    .takeWhile(word -> !word.startsWith("-"))
                    .limit(3)
                    .collect(Collectors.joining(" "));
            console.out()
                    .lineNow(new IndexedJob("starling " + named, container, pods, arguments)
                            .yaml()
                            .stripTrailing());
            return ExitCode.DONE;
        }
    }

    @Command(
            header = "Execute the runs of one pod, and print them for 'lab gather'.",
            description = "The pod's number is in JOB_COMPLETION_INDEX.",
            footer = {"  starling lab share --pods 20 -- simulate gossip --peers 100000 --runs 1000"})
    static final class Share extends PodAction {
        @Mixin
        private final LabCommand.Threads threads = new LabCommand.Threads();

        Share(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            PodAssignment shares = shares();
            String index = shell().variable("JOB_COMPLETION_INDEX");
            if (!index.matches("[0-9]{1,9}") || Integer.parseInt(index) >= pods) {
                throw usage("JOB_COMPLETION_INDEX must be from 0 to " + (pods - 1) + ", not \"" + index
                        + "\"; Kubernetes sets it in the pods of an Indexed Job");
            }
            return LabCommand.withCrew(() -> {
                try (Crew crew = new Crew(threads.count)) {
                    shares.run(console, Integer.parseInt(index), crew);
                    return ExitCode.DONE;
                }
            });
        }
    }

    @Command(
            header = "Combine the logs of a Job's pods, and print the result as the original command would.",
            footer = {"  starling lab gather shares.jsonl"})
    static final class Gather extends CliCommand {
        @Parameters(
                arity = "0..*",
                paramLabel = "FILE",
                description = "A pod's log file, a folder of them, or - for stdin.")
        private List<String> words = List.of();

        @Mixin
        private final LabCommand.Results results = new LabCommand.Results();

        Gather(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            if (words.isEmpty()) {
                throw usage("gather needs the files with the pods' logs, or - for stdin");
            }
            GatheredPodResults shares = GatheredPodResults.read(shell(), console, words);
            DistributableRuns work = work(shell(), shares.command(), results);
            shares.check(work.sweeps());
            return LabCommand.withCrew(() -> {
                try (Crew crew = new Crew(0)) {
                    crew.hire("gathered", shares, why -> {});
                    return work.runAndReport(console, new Progress(shell(), true), crew)
                            ? ExitCode.DONE
                            : ExitCode.FAILED;
                }
            });
        }
    }
}
