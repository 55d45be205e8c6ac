package dev.starling.study.simulate;

import dev.starling.cli.frame.ActionsCommand;
import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.CommandFailed;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.ExitCode;
import dev.starling.cli.frame.FractionConverter;
import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.Progress;
import dev.starling.cli.frame.Range;
import dev.starling.cli.frame.Shell;
import dev.starling.cli.profile.OptionTraits;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.lab.experiment.Catalogue;
import dev.starling.lab.experiment.Claim;
import dev.starling.lab.experiment.Crew;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Series;
import dev.starling.lab.experiment.Summary;
import dev.starling.lab.simulations.Comparison;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code starling lab}. */
@Command(
        header = "Test published claims about peer-to-peer networks in the simulator.",
        synopsisSubcommandLabel = "ACTION",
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
public final class LabCommand extends ActionsCommand {
    public LabCommand(Shell shell) {
        super(
                shell,
                new Commands(List.of(
                        new Commands.Entry("list", ListClaims::new),
                        new Commands.Entry("run", Run::new),
                        new Commands.Entry("compare", Compare::new),
                        new Commands.Entry("member", Member::new),
                        new Commands.Entry("manifest", KubernetesActions.Manifest::new),
                        new Commands.Entry("share", KubernetesActions.Share::new),
                        new Commands.Entry("gather", KubernetesActions.Gather::new))),
                "missing action: specify list, run, compare, member, manifest, share or gather");
    }

    /** The option of the actions that execute runs. */
    static final class Threads {
        @Range(min = 1, max = 64)
        @Option(
                names = "--threads",
                paramLabel = "N",
                description =
                        "Number of simulation runs to execute in parallel, from 1 to 64. Default: the number of processors.")
        int count = Runtime.getRuntime().availableProcessors();
    }

    /** The option of the actions that write a report. */
    static final class Results {
        @Option(
                names = "--out",
                paramLabel = "FOLDER",
                description =
                        "Folder for each claim's results and the report of 'lab run all'. Default: ${DEFAULT-VALUE}.")
        Path folder = Path.of("lab-results");
    }

    /** Runs an action that hands work to a {@link Crew}, and returns its exit code. */
    static int withCrew(IntSupplier action) {
        try {
            return action.getAsInt();
        } catch (Crew.Refused e) {
            throw new CommandFailed(String.valueOf(e.getMessage()));
        }
    }

    @Command(
            header = "List the claims, with their sources and the tolerances stated before any run.",
            footer = {"  starling lab list"})
    static final class ListClaims extends CliCommand {
        ListClaims(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            Catalogue.CLAIMS.forEach(claim -> list(console, claim));
            return ExitCode.DONE;
        }

        private static void list(Console console, Claim claim) {
            console.result(
                    () -> new ClaimEvent(
                            claim.name(),
                            claim.says(),
                            claim.source(),
                            claim.form(),
                            claim.setting(),
                            claim.tolerance(),
                            claim.points().size(),
                            1),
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
    }

    @Command(
            header = "Test one claim or all, and report whether each holds.",
            description =
                    "all resumes an interrupted run, and writes report.html, claims.md and findings.jsonl to --out.",
            footer = {
                "  starling lab run infect-and-die",
                "  starling lab run demers-table-3 --json",
                "  starling lab run all --out lab-results",
                "  starling lab run all --cluster 192.0.2.7:5701"
            })
    static final class Run extends CliCommand {
        @Parameters(
                index = "0",
                arity = "0..1",
                paramLabel = "CLAIM",
                description = "A claim's name from 'lab list', or all.")
        private String name = "";

        @Mixin
        private final Results results = new Results();

        @Option(
                names = "--fresh",
                description = "For 'lab run all': also repeat the claims that already have results in --out.")
        private boolean fresh;

        @Mixin
        private final Threads threads = new Threads();

        @Option(
                names = "--cluster",
                paramLabel = "HOST:PORT",
                converter = ClusterAddress.Converter.class,
                description =
                        "Spread the simulations over the workers that run 'starling lab member'; give the address of any of them.")
        private List<ClusterAddress> cluster = List.of();

        Run(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            DistributableRuns work = claims();
            Progress progress = new Progress(shell(), true);
            return withCrew(() -> {
                try (WorkerPool machines = WorkerPool.of(shell(), console, progress, threads.count, cluster)) {
                    work.runAndReport(console, progress, machines.crew());
                    return ExitCode.DONE;
                }
            });
        }

        private LabRun claims() {
            if (name.isEmpty()) {
                throw usage(
                        "missing claim: specify all, or a name from starling lab list, as in 'starling lab run all'");
            }
            try {
                return LabRun.of(name, results.folder, fresh);
            } catch (IllegalArgumentException e) {
                throw usage(String.valueOf(e.getMessage()));
            }
        }
    }

    @Command(
            header = "Compare broadcast methods.",
            description =
                    "Shows the copies per live peer, the fraction of live peers reached, and the hops or rounds needed.",
            footer = {"  starling lab compare --peers 10000 --dead 0.3"})
    static final class Compare extends CliCommand {
        @Range(min = 8)
        @Option(
                names = "--peers",
                paramLabel = "N",
                description = "Number of simulated peers. Default: ${DEFAULT-VALUE}.")
        private int peers = 1000;

        @Option(
                names = "--dead",
                paramLabel = "SHARE",
                converter = FractionConverter.class,
                description =
                        "Fraction of the peers (0 to below 1) that are down without the others knowing. Default: ${DEFAULT-VALUE}.")
        private double dead;

        @Range(min = 1, max = 10_000)
        @Option(
                names = "--runs",
                paramLabel = "N",
                description = "Number of simulation runs, with the random seeds 1 to N. Default: ${DEFAULT-VALUE}.")
        private int runs = 5;

        @Mixin
        private final Threads threads = new Threads();

        Compare(Shell shell) {
            super(shell);
        }

        @Override
        public void checkValues() {
            comparedMethods();
        }

        private Map<String, Experiment> comparedMethods() {
            try {
                return Comparison.ways(peers, dead);
            } catch (IllegalArgumentException e) {
                throw usage(String.valueOf(e.getMessage()));
            }
        }

        @Override
        public int run(Console console) {
            Map<String, Experiment> methods = comparedMethods();
            Progress progress = new Progress(shell(), true);
            methods.forEach((method, experiment) -> {
                progress.at(method, 0, 1);
                List<Outcome> outcomes = new ArrayList<>();
                Series.run(experiment, 1, runs, threads.count, outcomes::add);
                Summary summary = new Summary(outcomes);
                console.result(
                        () -> new WayEvent(
                                method, summary.mean("copiesPerPeer"), summary.mean("reach"), summary.mean("steps")),
                        () -> String.format(
                                Locale.ROOT,
                                "%-26s %6.2f copies per peer, reaches %7.3f %% in %.1f hops or rounds",
                                methodName(method),
                                summary.mean("copiesPerPeer"),
                                100 * summary.mean("reach"),
                                summary.mean("steps")));
            });
            return ExitCode.DONE;
        }

        /** Returns the human-readable form of the name that a broadcast method has in JSON. */
        private static String methodName(String method) {
            return method.replace(", 1 for ever", " gossip, fanout 1")
                    .replace("infect and die, ", "infect and die, fanout ");
        }
    }

    @Command(
            header = "Offer this machine to 'lab run --cluster' and 'simulate --cluster' until Ctrl-C.",
            description = "There is no authentication, so listen only on a trusted network.",
            footer = {"  starling lab member --listen 192.0.2.7:5701"})
    static final class Member extends CliCommand {
        private static final int PORT = 5701;

        @Option(
                names = "--listen",
                paramLabel = "HOST:PORT",
                converter = ClusterAddress.Converter.class,
                description =
                        "The address at which the cluster's other machines reach this one. Default: 127.0.0.1:5701.")
        private @Nullable ClusterAddress listen;

        @OptionTraits({})
        @Option(
                names = "--cluster",
                paramLabel = "HOST:PORT",
                converter = ClusterAddress.Converter.class,
                description = "Join the cluster that has a member at this address.")
        private List<ClusterAddress> cluster = List.of();

        @Mixin
        private final Threads threads = new Threads();

        Member(Shell shell) {
            super(shell);
        }

        @Override
        public int run(Console console) {
            Endpoint at = listen == null ? new Endpoint(IpAddress.LOOPBACK, PORT) : listen.endpoint(shell().worlds());
            if (at.ip().isWildcard()) {
                throw usage(
                        "--listen must be the specific address at which other members reach this machine, not " + at);
            }
            List<Endpoint> others = cluster.stream()
                    .map(address -> address.endpoint(shell().worlds()))
                    .toList();
            return withCrew(() -> {
                LabMember.run(shell(), console, at, others, threads.count);
                return ExitCode.DONE;
            });
        }
    }

    record ClaimEvent(
            String name,
            String says,
            String source,
            String form,
            String setting,
            String tolerance,
            int points,
            int seedsFrom)
            implements JsonEvent {}

    record WayEvent(String way, double copiesPerPeer, double reach, double steps) implements JsonEvent {}
}
