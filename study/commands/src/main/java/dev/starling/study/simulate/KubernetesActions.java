package dev.starling.study.simulate;

import dev.starling.cli.frame.BuildInfo;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Progress;
import dev.starling.lab.cluster.IndexedJob;
import dev.starling.lab.experiment.Crew;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * {@code starling lab manifest}, {@code share} and {@code gather}, which execute a command's runs in the pods of a
 * Kubernetes Job.
 *
 * @param action the action's name
 * @param words the command to distribute, or the files to gather
 * @param out the folder for the findings of {@code lab run all}
 */
record KubernetesActions(LabCommand lab, String action, List<String> words, int pods, Path out) {
    /** Parses the command to distribute. */
    private DistributableRuns work(List<String> command) {
        if (command.getFirst().equals(SimulateCommand.NAME)) {
            return SimulateCommand.parseSimulation(lab.shell(), command.subList(1, command.size()));
        }
        if (command.size() == 3 && command.subList(0, 2).equals(List.of("lab", "run"))) {
            return LabRun.of(command.getLast(), out, true);
        }
        throw new IllegalArgumentException("only the runs of 'simulate NAME' and 'lab run CLAIM'"
                + " can be shared among Kubernetes pods; put one of these commands after --");
    }

    private PodAssignment shares() {
        if (words.isEmpty()) {
            throw lab.usage(action + " needs a command after two dashes, such as -- simulate gossip --runs 1000");
        }
        PodAssignment shares;
        try {
            shares = new PodAssignment(words, work(words).sweeps(), pods);
        } catch (IllegalArgumentException e) {
            throw lab.usage(String.join(" ", words) + ": " + e.getMessage());
        }
        if (pods < 1 || pods > shares.runs()) {
            throw lab.usage("--pods takes 1 to " + shares.runs() + " (the number of runs), not " + pods);
        }
        return shares;
    }

    /** Prints the Job's manifest. */
    void manifest(Console console, @Nullable String image) {
        if (image != null && !image.matches("\\S+")) {
            throw lab.usage(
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
    }

    /** Executes this pod's runs. */
    void share(Console console, int threads) {
        PodAssignment shares = shares();
        String index = lab.shell().variable("JOB_COMPLETION_INDEX");
        if (!index.matches("[0-9]{1,9}") || Integer.parseInt(index) >= pods) {
            throw lab.usage("JOB_COMPLETION_INDEX must be from 0 to " + (pods - 1) + ", not \"" + index
                    + "\"; Kubernetes sets it in the pods of an Indexed Job");
        }
        try (Crew crew = new Crew(threads)) {
            shares.run(console, Integer.parseInt(index), crew);
        }
    }

    /** Combines the pods' logs and prints the result. */
    int gather(Console console) {
        if (words.isEmpty()) {
            throw lab.usage("gather needs the files with the pods' logs, or - for stdin");
        }
        GatheredPodResults shares = GatheredPodResults.read(lab.shell(), console, words);
        DistributableRuns work = work(shares.command());
        shares.check(work.sweeps());
        try (Crew crew = new Crew(0)) {
            crew.hire("gathered", shares, why -> {});
            return work.runAndReport(console, new Progress(lab.shell(), true), crew) ? ExitCode.DONE : ExitCode.FAILED;
        }
    }
}
