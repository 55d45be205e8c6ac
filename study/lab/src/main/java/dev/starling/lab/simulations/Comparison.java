package dev.starling.lab.simulations;

import dev.starling.core.Bytes;
import dev.starling.lab.PeerRoles;
import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Syntax;
import dev.starling.overlay.epidemic.Delivered;
import dev.starling.overlay.epidemic.Item;
import dev.starling.overlay.epidemic.Publish;
import dev.starling.overlay.epidemic.unicast.UnicastMachine;
import dev.starling.overlay.epidemic.unicast.UnicastMessage;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * Compares broadcast protocols under the same conditions. Each outcome contains {@code copiesPerPeer}, the copies sent
 * per live peer; {@code reach}, the fraction of live peers reached; and {@code steps}, the hops or rounds until the
 * last delivery. Failures are undetected. Floods and trees use random graphs of degree 6.
 */
public final class Comparison {

    private Comparison() {}

    /**
     * Returns the experiment for each protocol, by name.
     *
     * @throws IllegalArgumentException if {@code dead} is not in [0, 1)
     */
    public static Map<String, Experiment> ways(int peers, double dead) {
        String setting = "--peers " + peers + " --dead " + Syntax.text(dead);
        int living = peers - (int) (peers * dead);
        Map<String, Experiment> methods = new LinkedHashMap<>();
        methods.put("unicast to all", unicast(peers, dead));
        methods.put("flood", flood(setting, living));
        methods.put("push, 1 for ever", gossip(setting, "--mode push"));
        methods.put("push-pull, 1 for ever", gossip(setting, "--mode push-pull"));
        methods.put("infect and die, 3", gossip(setting, "--policy die --fanout 3"));
        methods.put("infect and die, 6", gossip(setting, "--policy die --fanout 6"));
        methods.put("breadth-first tree", tree(setting, "bfs", living));
        methods.put("802.1D tree", tree(setting, "stp", living));
        methods.put("RSTP tree", tree(setting, "rstp", living));
        methods.put("Plumtree", tree(setting, "plumtree", living));
        return methods;
    }

    private static Outcome outcome(long seed, double copies, double reach, double steps) {
        return new Outcome(seed)
                .with("copiesPerPeer", copies)
                .with("reach", reach)
                .with("steps", steps);
    }

    private static Experiment flood(String setting, int living) {
        Experiment flood = Simulations.experiment("flood --graph regular:6", setting);
        return seed -> {
            Outcome run = flood.run(seed);
            return outcome(seed, run.number("messages") / living, run.number("reachShare"), run.number("lastHop"));
        };
    }

    private static Experiment gossip(String setting, String variant) {
        Experiment gossip = Simulations.experiment("gossip", variant, setting);
        return seed -> {
            Outcome run = gossip.run(seed);
            return outcome(
                    seed, run.number("messagesPerPeer"), run.number("reach"), run.row("infectedByRound").length - 1);
        };
    }

    private static Experiment tree(String setting, String protocol, int living) {
        Experiment tree = Simulations.experiment("tree --graph regular:6 --protocol", protocol, setting);
        return seed -> {
            Outcome run = tree.run(seed);
            double reached = run.number("reach") * living;
            double copies = (run.number("redundancy") + 1) * (reached - 1) / living;
            return outcome(seed, copies, run.number("reach"), run.number("lastHop"));
        };
    }

    private static Experiment unicast(int peers, double dead) {
        return seed -> {
            RunSeeds seeds = new RunSeeds(seed);
            PeerRoles cast = new PeerRoles(seeds, peers, dead);
            int[] reached = new int[1];
            Crowd<UnicastMessage, Publish, Delivered> crowd =
                    new Crowd<>(seeds, peers, Links.UNIT, p -> new UnicastMachine(p, peers), (_, _, _) -> reached[0]++);
            cast.killIn(crowd);
            crowd.command(cast.source(), new Publish(new Item(1, Bytes.EMPTY)));
            crowd.run(2);
            return outcome(seed, (double) crowd.sent() / cast.living(), (double) reached[0] / cast.living(), 1);
        };
    }
}
