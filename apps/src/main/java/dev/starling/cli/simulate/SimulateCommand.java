package dev.starling.cli.simulate;

import dev.starling.cli.frame.CliCommand;
import dev.starling.cli.frame.Commands;
import dev.starling.cli.frame.Console;
import dev.starling.cli.frame.Shell;
import java.util.ArrayList;
import java.util.List;
import picocli.CommandLine;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;
import picocli.CommandLine.Model.PositionalParamSpec;
import picocli.CommandLine.Parameters;

/** {@code starling simulate}: its simulations are commands of their own. */
@Command(
        header = "Measure a protocol in the simulated world.",
        synopsisSubcommandLabel = "NAME",
        description = {
            "Each simulation takes --peers, --runs, --seed and options of its own, which its --help explains.",
            "",
            "Prints a line a run, one run a seed, then a summary: means under the names of the runs' numbers, and by those names"
                    + " within sd, min, p50, p90, p99 and max. The same options and seed give the same numbers in every"
                    + " process and on any number of threads; topology, roles, loss and each peer draw from streams of their own."
        },
        footer = {
            "  starling simulate gossip --help      the options of one, and more examples",
            "  starling simulate srp --peers 128 --seeds 5 --nat-hard 0.3 --subscribers 0.5 --loss 0.01"
        })
public final class SimulateCommand extends CliCommand {
    static final String NAME = "simulate";

    /** The simulations. A new one is one line here. */
    private static final Commands SIMULATIONS = new Commands(List.of(
            new Commands.Entry("srp", SrpSimulation::new),
            new Commands.Entry("srp-claims", SrpClaimsSimulation::new),
            new Commands.Entry("gossip", GossipSimulation::new),
            new Commands.Entry("rumor", RumorSimulation::new),
            new Commands.Entry("flood", FloodSimulation::new),
            new Commands.Entry("tree", TreeSimulation::new),
            new Commands.Entry("anti-entropy", AntiEntropySimulation::new),
            new Commands.Entry("bimodal", BimodalSimulation::new),
            new Commands.Entry("membership", MembershipSimulation::new),
            new Commands.Entry("gnutella", GnutellaSimulation::new),
            new Commands.Entry("napster", NapsterSimulation::new),
            new Commands.Entry("walks", WalksSimulation::new),
            new Commands.Entry("freeriders", FreeRidersSimulation::new),
            new Commands.Entry("reputation", ReputationSimulation::new),
            new Commands.Entry("volunteers", VolunteersSimulation::new),
            new Commands.Entry("kademlia", KademliaSimulation::new),
            new Commands.Entry("anonymity", AnonymitySimulation::new),
            new Commands.Entry("snapshots", SnapshotSimulation::new),
            new Commands.Entry("hosts", HostsSimulation::new),
            new Commands.Entry("topics", TopicsSimulation::new),
            new Commands.Entry("documents", DocumentsSimulation::new),
            new Commands.Entry("nat-matrix", NatMatrixSimulation::new),
            new Commands.Entry("nat-mix", NatMixSimulation::new),
            new Commands.Entry("nat-changes", NatChangesSimulation::new),
            new Commands.Entry("nat-aims", NatAimsSimulation::new)));

    @Parameters(index = "0", arity = "0..1", paramLabel = "NAME", description = "What to simulate.")
    private String name = "";

    public SimulateCommand(Shell shell) {
        super(shell);
    }

    @Override
    public Commands parts() {
        return SIMULATIONS;
    }

    /** With {@code --version 0.6} as {@code --gnutella 0.6}: alone it asks for Starling's own version. */
    @Override
    public List<String> respelled(List<String> arguments) {
        List<String> all = new ArrayList<>(arguments);
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).startsWith("--version=")
                    || (all.get(i).equals("--version")
                            && i + 1 < all.size()
                            && all.get(i + 1).matches("[0-9].*"))) {
                all.set(i, all.get(i).replace("--version", "--gnutella"));
            }
        }
        return all;
    }

    /**
     * A simulation whose runs others can do, from its name and its options.
     *
     * @throws IllegalArgumentException where there is none
     * @throws CommandLine.ParameterException where the options are not its own
     */
    static ExperimentSimulation part(Shell shell, List<String> words) {
        SimulateCommand whole = new SimulateCommand(shell);
        Commands.Entry entry = words.isEmpty() ? null : SIMULATIONS.find(words.getFirst());
        if (entry == null) {
            throw new IllegalArgumentException(
                    "name one right behind it; there are " + String.join(", ", SIMULATIONS.names()));
        }
        if (!(entry.make().apply(shell) instanceof ExperimentSimulation simulation)) {
            throw new IllegalArgumentException("this one runs on one machine only");
        }
        new CommandLine(simulation)
                .setCommandName("starling " + NAME + " " + entry.name())
                .setCaseInsensitiveEnumValuesAllowed(true)
                .setExpandAtFiles(false)
                .parseArgs(whole.respelled(words.subList(1, words.size())).toArray(String[]::new));
        return simulation;
    }

    /** Runs only where no simulation was named. */
    @Override
    public int run(Console console) {
        throw usage(
                name.isEmpty()
                        ? "which simulation? There are " + String.join(", ", SIMULATIONS.names())
                        : "there is no simulation \"" + name + "\"" + SIMULATIONS.insteadOf(name));
    }

    /** The simulations' options are in their own help. */
    @Override
    public void narrow(CommandSpec whole) {
        for (OptionSpec option : List.copyOf(whole.options())) {
            if (!isCommon(option)) {
                whole.remove(option);
            }
        }
        for (PositionalParamSpec argument : List.copyOf(whole.positionalParameters())) {
            whole.remove(argument);
        }
        whole.usageMessage().customSynopsis(whole.qualifiedName() + " NAME [OPTIONS]");
        whole.usageMessage().commandListHeading("%n@|bold Simulations:|@%n");
    }
}
