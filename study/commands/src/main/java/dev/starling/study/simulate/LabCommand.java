package dev.starling.study.simulate;

import dev.starling.cli.frame.ActionHelp;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.FractionConverter;
import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Shell;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.lab.experiment.Catalogue;
import dev.starling.lab.experiment.Claim;
import dev.starling.lab.experiment.Comparison;
import dev.starling.lab.experiment.Crew;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Series;
import dev.starling.lab.experiment.Summary;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling lab}. */
@Command(
        header = "Test published claims about peer-to-peer networks in the simulator.",
        description = {
            "list shows the claims, with their sources and the tolerances that were fixed in advance. run tests one claim"
                    + " or all, and reports whether each holds.",
            "",
            "run all stores one CSV file per claim in --out and skips claims that already have one, so it can be resumed."
                    + " It then writes report.html (with plots of measured against claimed values), claims.md and findings.jsonl."
                    + " The results are the same on every machine and with any number of threads.",
            "",
            "compare shows broadcast methods side by side: the copies per live peer, the fraction of live peers reached,"
                    + " and the hops or rounds needed, with a fraction --dead of undetected dead peers.",
            "",
            "member offers this machine to 'lab run --cluster' and 'simulate --cluster'. manifest prints a Kubernetes Job for a"
                    + " command's runs, share executes one pod's runs, and gather combines the pods' logs."
        },
        footer = {
            "  starling lab list",
            "  starling lab run infect-and-die",
            "  starling lab run demers-table-3 --json",
            "  starling lab run all --out lab-results",
            "  starling lab compare --peers 10000 --dead 0.3",
            "  starling lab member --listen 192.0.2.7:5701",
            "  starling lab run all --cluster 192.0.2.7:5701",
            "  starling lab manifest --pods 20 -- simulate gossip --peers 100000 --runs 1000",
            "  starling lab share --pods 20 -- simulate gossip --peers 100000 --runs 1000",
            "  starling lab gather shares.jsonl"
        })
public final class LabCommand extends CliCommand {
    private static final List<ActionHelp> HELP = List.of(
            new ActionHelp(
                    "list",
                    "",
                    "List the claims, with their sources and the tolerances stated before any run.",
                    Set.of()),
            new ActionHelp(
                    "run",
                    "CLAIM|all",
                    "Test one claim or all, and report whether each holds. all resumes an interrupted run,"
                            + " and writes report.html, claims.md and findings.jsonl to --out.",
                    Set.of("--out", "--fresh", "--threads", "--cluster")),
            new ActionHelp(
                    "compare",
                    "",
                    "Compare broadcast methods: the copies per live peer, the fraction of live"
                            + " peers reached, and the hops or rounds needed.",
                    Set.of("--peers", "--dead", "--runs", "--threads")),
            new ActionHelp(
                    "member",
                    "",
                    "Offer this machine to 'lab run --cluster' and 'simulate --cluster' until Ctrl-C. There is no"
                            + " authentication, so listen only on a trusted network.",
                    Set.of("--listen", "--cluster", "--threads")),
            new ActionHelp(
                    "manifest",
                    "-- COMMAND",
                    "Print a Kubernetes Job that distributes the runs of 'simulate NAME' or 'lab run' to pods.",
                    Set.of("--pods", "--image")),
            new ActionHelp(
                    "share",
                    "-- COMMAND",
                    "Execute the runs of one pod, whose number is in JOB_COMPLETION_INDEX, and print them for 'lab gather'.",
                    Set.of("--pods", "--threads")),
            new ActionHelp(
                    "gather",
                    "FILE|FOLDER|- ...",
                    "Combine the logs of a Job's pods, and print the result as the original command would.",
                    Set.of("--out")));

    private static final Set<String> SHARING = Set.of("manifest", "share", "gather");
    private static final int PORT = 5701;

    @Parameters(
            index = "0",
            arity = "0..1",
            paramLabel = "ACTION",
            description =
                    "What to do: list (show the claims), run (test them), compare (measure broadcast methods), member (join a cluster as a worker), or for Kubernetes manifest (print a Job), share (execute one pod's runs) or gather (combine the results).")
    private String action = "";

    @Parameters(
            index = "1",
            arity = "0..1",
            paramLabel = "NAME",
            description = "For run: a claim's name from 'lab list', or all. For gather: a pod's"
                    + " log file. For manifest and share: the command to distribute, after --.")
    private String name = "";

    @Parameters(
            index = "2..*",
            arity = "0..*",
            paramLabel = "MORE",
            description = "For gather: further log files. For manifest and share: the command's arguments.")
    private List<String> more = List.of();

    @Option(
            names = "--out",
            paramLabel = "FOLDER",
            description =
                    "For 'lab run all': folder for each claim's results and the report. Default: ${DEFAULT-VALUE}.")
    private Path out = Path.of("lab-results");

    @Option(
            names = "--fresh",
            description = "For 'lab run all': also repeat the claims that already have results in --out.")
    private boolean fresh;

    @Option(
            names = "--threads",
            paramLabel = "N",
            description =
                    "Number of simulation runs to execute in parallel, from 1 to 64. Default: the number of processors.")
    private int threads = Runtime.getRuntime().availableProcessors();

    @Option(
            names = "--cluster",
            paramLabel = "HOST:PORT",
            converter = ClusterAddress.Converter.class,
            description =
                    "Address of any machine in a cluster of workers that run 'starling lab member'. The action run spreads its simulations over that cluster; the action member joins it.")
    private List<ClusterAddress> cluster = List.of();

    @Option(
            names = "--listen",
            paramLabel = "HOST:PORT",
            converter = ClusterAddress.Converter.class,
            description =
                    "For the action member: the address at which the cluster's other machines reach this one. Default: 127.0.0.1:5701.")
    private @Nullable ClusterAddress listen;

    @Option(
            names = "--pods",
            paramLabel = "N",
            description = "For 'lab manifest' and 'lab share': number of Kubernetes pods that"
                    + " divide the runs among them. Default: ${DEFAULT-VALUE}.")
    private int pods = 10;

    @Option(
            names = "--image",
            paramLabel = "NAME",
            description =
                    "For 'lab manifest': the container image of Starling that the pods run; build it from dist/container in the source tree. Default: starling:VERSION.")
    private @Nullable String image;

    @Option(
            names = "--peers",
            paramLabel = "N",
            description = "For 'lab compare': number of simulated peers. Default: ${DEFAULT-VALUE}.")
    private int peers = 1000;

    @Option(
            names = "--dead",
            paramLabel = "SHARE",
            converter = FractionConverter.class,
            description = "For 'lab compare': fraction of the peers (0 to below 1) that are"
                    + " down without the others knowing. Default: ${DEFAULT-VALUE}.")
    private double dead;

    @Option(
            names = "--runs",
            paramLabel = "N",
            description =
                    "For 'lab compare': number of simulation runs, with the random seeds 1 to N. Default: ${DEFAULT-VALUE}.")
    private int runs = 5;

    public LabCommand(Shell shell) {
        super(shell);
    }

    @Override
    public void narrowHelp(CommandSpec whole) {
        ActionHelp.narrow(whole, action, HELP);
    }

    @Override
    public void checkValues() {
        checkThreads();
        comparedMethods();
    }

    private void checkThreads() {
        if (threads < 1 || threads > 64) {
            throw usage("--threads takes 1 to 64, not " + threads);
        }
    }

    private Map<String, Experiment> comparedMethods() {
        if (runs < 1 || runs > 10_000) {
            throw usage("--runs must be from 1 to 10000, not " + runs);
        }
        try {
            return Comparison.ways(peers, dead);
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    @Override
    public int run(Console console) {
        checkThreads();
        if (!more.isEmpty() && !SHARING.contains(action)) {
            throw usage("unexpected argument \"" + more.getFirst()
                    + "\"; only manifest, share and gather take more than one argument after the action");
        }
        try {
            return act(console);
        } catch (Crew.Refused e) {
            throw new CommandFailed(String.valueOf(e.getMessage()));
        }
    }

    private int act(Console console) {
        switch (action) {
            case "list" -> {
                if (!name.isEmpty()) {
                    throw usage("'lab list' takes no argument, but was given \"" + name + "\"");
                }
                Catalogue.CLAIMS.forEach(claim -> list(console, claim));
            }
            case "run" -> {
                if (name.isEmpty()) {
                    throw usage(
                            "missing claim: specify all, or a name from starling lab list, as in 'starling lab run all'");
                }
                runAndReport(console, claims());
            }
            case "compare" -> compare(console);
            case "member" -> member(console);
            case "manifest" -> sharing().manifest(console, image);
            case "share" -> sharing().share(console, threads);
            case "gather" -> {
                return sharing().gather(console);
            }
            case "" -> throw usage("missing action: specify list, run, compare, member, manifest, share or gather");
            default ->
                throw usage("there is no action \"" + action
                        + "\"; choose one of list, run, compare, member, manifest, share, gather");
        }
        return ExitCode.DONE;
    }

    private static void list(Console console, Claim claim) {
        console.result(
                () -> JsonLine.event("claim")
                        .with("name", claim.name())
                        .with("says", claim.says())
                        .with("source", claim.source())
                        .with("form", claim.form())
                        .with("setting", claim.setting())
                        .with("tolerance", claim.tolerance())
                        .with("points", claim.points().size())
                        .with("seedsFrom", 1),
                () -> LabRun.withSymbols(
                                claim,
                                String.format(
                                        Locale.ROOT,
                                        "%-20s %s\n  source:    %s\n  setting:   %s\n  tolerance: %s",
                                        claim.name(),
                                        claim.says(),
                                        claim.source(),
                                        claim.setting(),
                                        claim.tolerance()))
                        + "\n");
    }

    private void compare(Console console) {
        if (!name.isEmpty()) {
            throw usage("'lab compare' takes no argument, but was given \"" + name + "\"");
        }
        Map<String, Experiment> methods = comparedMethods();
        Progress progress = new Progress(shell(), true);
        methods.forEach((method, experiment) -> {
            progress.at(method, 0, 1);
            List<Outcome> outcomes = new ArrayList<>();
            Series.run(experiment, 1, runs, threads, outcomes::add);
            Summary summary = new Summary(outcomes);
            console.result(
                    () -> JsonLine.event("way")
                            .with("way", method)
                            .with("copiesPerPeer", summary.mean("copiesPerPeer"))
                            .with("reach", summary.mean("reach"))
                            .with("steps", summary.mean("steps")),
                    () -> String.format(
                            Locale.ROOT,
                            "%-26s %6.2f copies per peer, reaches %7.3f %% in %.1f hops or rounds",
                            methodName(method),
                            summary.mean("copiesPerPeer"),
                            100 * summary.mean("reach"),
                            summary.mean("steps")));
        });
    }

    /** Returns the human-readable form of the name that a broadcast method has in JSON. */
    private static String methodName(String method) {
        return method.replace(", 1 for ever", " gossip, fanout 1")
                .replace("infect and die, ", "infect and die, fanout ");
    }

    private KubernetesActions sharing() {
        List<String> words = new ArrayList<>(name.isEmpty() ? List.of() : List.of(name));
        words.addAll(more);
        return new KubernetesActions(this, action, words, pods, out);
    }

    private LabRun claims() {
        try {
            return LabRun.of(name, out, fresh);
        } catch (IllegalArgumentException e) {
            throw usage(String.valueOf(e.getMessage()));
        }
    }

    private void runAndReport(Console console, DistributableRuns work) {
        Progress progress = new Progress(shell(), true);
        try (WorkerPool machines = WorkerPool.of(shell(), console, progress, threads, cluster)) {
            work.runAndReport(console, progress, machines.crew());
        }
    }

    private void member(Console console) {
        if (!name.isEmpty()) {
            throw usage("'lab member' takes no argument, but was given \"" + name + "\"");
        }
        Endpoint at = listen == null ? new Endpoint(IpAddress.LOOPBACK, PORT) : listen.endpoint(shell().worlds());
        if (at.ip().isWildcard()) {
            throw usage("--listen must be the specific address at which other members reach this machine, not " + at);
        }
        List<Endpoint> others = cluster.stream()
                .map(address -> address.endpoint(shell().worlds()))
                .toList();
        LabMember.run(shell(), console, at, others, threads);
    }
}
