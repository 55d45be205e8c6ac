package dev.starling.lab.simulations;

import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Parameter;
import dev.starling.lab.experiment.Parameters;
import dev.starling.lab.experiment.Simulation;
import dev.starling.lab.experiment.Syntax;
import dev.starling.lab.nat.NatChangesSurvey;
import dev.starling.lab.nat.NatMatrixSurvey;
import dev.starling.lab.nat.NatMeshExperiment;
import dev.starling.lab.nat.TraversalTargets;
import dev.starling.lab.srp.SrpClaims;
import dev.starling.lab.topics.TopicsExperiment;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.Stream;

/** The table of all simulations. A new one is a subclass of {@link Simulation} and a line here. */
public final class Simulations {
    /** The simulations, in the order in which the help lists them. */
    public static final List<Entry> ALL = List.of(
            entry("srp", SrpExperiment::new),
            entry("srp-claims", SrpClaims::new),
            entry("gossip", GossipExperiment::new),
            entry("rumor", RumorExperiment::new),
            entry("flood", FloodExperiment::new),
            entry("tree", TreeExperiment::new, "spanning-tree"),
            entry("anti-entropy", AntiEntropyExperiment::new),
            entry("bimodal", BimodalExperiment::new),
            entry("membership", MembershipExperiment::new),
            entry("gnutella", GnutellaExperiment::new),
            entry("napster", NapsterExperiment::new),
            entry("walks", WalkExperiment::new),
            entry("freeriders", SwarmExperiment::new),
            entry("reputation", ReputationExperiment::new),
            entry("volunteers", VolunteersExperiment::new),
            entry("kademlia", KademliaExperiment::new, "dht"),
            entry("anonymity", AnonymityExperiment::new),
            entry("snapshots", SnapshotExperiment::new, "chandy-lamport"),
            entry("hosts", HostsExperiment::new),
            entry("topics", TopicsExperiment::new, "gossipsub"),
            entry("documents", DocumentsExperiment::new),
            entry("nat-matrix", NatMatrixSurvey::new),
            entry("nat-mix", NatMeshExperiment::new),
            entry("nat-changes", NatChangesSurvey::new),
            entry("nat-aims", TraversalTargets::new));

    /** A line of the table. */
    public record Entry(String name, Function<Parameters, Simulation> constructor, List<String> aliases) {
        /**
         * Creates the simulation with some values, which are keyed by the names of their options.
         *
         * @throws IllegalArgumentException with a message for the user if a name or a value is invalid
         */
        public Simulation create(Map<String, String> values) {
            Simulation simulation = constructor.apply(new Parameters(name, values));
            List<String> known =
                    simulation.parameters().stream().map(Parameter::name).toList();
            for (String option : values.keySet()) {
                if (!known.contains(option)) {
                    throw new IllegalArgumentException(option + " is not an option of " + name);
                }
            }
            return simulation;
        }
    }

    private Simulations() {}

    private static Entry entry(String name, Function<Parameters, Simulation> constructor, String... aliases) {
        return new Entry(name, constructor, List.of(aliases));
    }

    /**
     * Creates an experiment from the parts of a command line, as in {@code experiment("gossip --mode pull --peers", 100)}.
     *
     * @throws IllegalArgumentException if they describe no experiment
     */
    public static Experiment experiment(Object... parts) {
        return parse(Stream.of(parts)
                .map(Syntax::text)
                .flatMap(part -> Stream.of(part.split(" ")))
                .filter(word -> !word.isEmpty())
                .toList());
    }

    /**
     * Recreates an experiment from its {@linkplain Simulation#words words}. The last value of a repeated option applies.
     *
     * @throws IllegalArgumentException if they describe no experiment
     */
    public static Experiment parse(List<String> words) {
        Map<String, String> values = new HashMap<>();
        for (int i = 1; i < words.size(); ) {
            String option = words.get(i++);
            boolean flag = i == words.size() || words.get(i).startsWith("--");
            values.put(option, flag ? "true" : words.get(i++));
        }
        for (Entry entry : ALL) {
            if (entry.name().equals(words.getFirst()) && entry.create(values) instanceof Experiment experiment) {
                return experiment;
            }
        }
        throw new IllegalArgumentException("there is no experiment \"" + words.getFirst() + "\"");
    }
}
