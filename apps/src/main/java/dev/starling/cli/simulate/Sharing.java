package dev.starling.cli.simulate;

import dev.starling.cli.frame.BuildInfo;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.Progress;
import dev.starling.cluster.IndexedJob;
import dev.starling.testbed.lab.Crew;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * {@code starling lab manifest}, {@code share} and {@code gather}: a command's runs in the pods of a Kubernetes Job.
 *
 * @param action which of them
 * @param words the command to share, or the files to gather
 * @param out where the findings of {@code lab run all} are kept
 */
record Sharing(LabCommand lab, String action, List<String> words, int pods, Path out) {
    /** What a command has to run, and to tell. */
    private Work work(List<String> command) {
        if (command.getFirst().equals(SimulateCommand.NAME)) {
            return SimulateCommand.part(lab.shell(), command.subList(1, command.size()));
        }
        if (command.size() == 3 && command.subList(0, 2).equals(List.of("lab", "run"))) {
            return LabRun.of(command.getLast(), out, true);
        }
        throw new IllegalArgumentException(
                "the runs of 'simulate NAME' and of 'lab run CLAIM' can be shared, not these");
    }

    private PodShares shares() {
        if (words.isEmpty()) {
            throw lab.usage(action + " whose runs? Put the command behind two dashes: -- simulate gossip --runs 1000");
        }
        PodShares shares;
        try {
            shares = new PodShares(words, work(words).sweeps(), pods);
        } catch (IllegalArgumentException e) {
            throw lab.usage(String.join(" ", words) + ": " + e.getMessage());
        }
        if (pods < 1 || pods > shares.runs()) {
            throw lab.usage("--pods takes 1 to " + shares.runs() + ", as many as there are runs, not " + pods);
        }
        return shares;
    }

    /** Prints the Job. */
    void manifest(Console console, @Nullable String image) {
        if (image != null && !image.matches("\\S+")) {
            throw lab.usage("--image takes the name of a container, not \"" + image + "\"");
        }
        PodShares shares = shares();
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

    /** Does the runs of the pod that this is. */
    void share(Console console, int threads) {
        PodShares shares = shares();
        String index = lab.shell().variable("JOB_COMPLETION_INDEX");
        if (!index.matches("[0-9]{1,9}") || Integer.parseInt(index) >= pods) {
            throw lab.usage("JOB_COMPLETION_INDEX is 0 to " + (pods - 1) + ", not \"" + index
                    + "\"; Kubernetes sets it in the pods of an Indexed Job");
        }
        try (Crew crew = new Crew(threads)) {
            shares.run(console, Integer.parseInt(index), crew);
        }
    }

    /** Tells what all pods have printed. */
    int gather(Console console) {
        if (words.isEmpty()) {
            throw lab.usage("gather which files? Those with the pods' logs; - is what is typed");
        }
        GatheredShares shares = GatheredShares.read(lab.shell(), console, words);
        Work work = work(shares.command());
        shares.check(work.sweeps());
        try (Crew crew = new Crew(0)) {
            crew.hire("gathered", shares, why -> {});
            return work.tell(console, new Progress(lab.shell(), true), crew) ? ExitCode.DONE : ExitCode.FAILED;
        }
    }
}
