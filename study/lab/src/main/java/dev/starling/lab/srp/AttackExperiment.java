package dev.starling.lab.srp;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.identity.Identity;
import dev.starling.internal.srp.SrpCommand;
import dev.starling.internal.srp.SrpEvent;
import dev.starling.internal.srp.SrpMachine;
import dev.starling.internal.srp.SrpState;
import dev.starling.sim.NatKind;
import dev.starling.sim.Rule;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures delivery under attack. Honest peers and attackers join together, and then the honest ones publish. The
 * bootstrap nodes are honest.
 */
final class AttackExperiment {
    private static final int MESSAGES = 5;
    private static final int APART_S = 2;
    private static final int IN_TIME_S = 5;
    private static final int SETTLING_S = 15;
    private static final int SYBILS_AN_ADDRESS = 16;
    private static final int GREED = 200;

    /** An unused address that attackers report as other peers' observed address. */
    static final Endpoint BYSTANDER = new Endpoint(IpAddress.parse("45.0.0.1"), 9000);

    /**
     * The results of a run.
     *
     * @param delivered the fraction of deliveries among honest subscribers that occurred within 5 s
     * @param harms the total of duplicate or forged deliveries, IDs that attackers hold at their owners' neighbours at
     *     the end, and peers that accepted a false address
     * @param amplification the bytes sent to a bystander per byte forged with its address
     */
    record Result(double delivered, long harms, double amplification) {}

    private final Attack attack;
    private final SimulatedSrpNetwork network;
    private final List<SimulatedSrpPeer> honest = new ArrayList<>();
    private final Map<SimulatedSrpPeer, AttackerBehaviour> attackers = new LinkedHashMap<>();
    private long misled;
    private long forgedBytes;
    private long reflectedBytes;

    private AttackExperiment(Attack attack, long seed) {
        this.attack = attack;
        network = new SimulatedSrpNetwork(seed, SrpConfig.DEFAULT);
    }

    /**
     * Executes one run.
     *
     * @param share the fraction of all peers that are attackers
     */
    static Result run(Attack attack, int honestPeers, double share, long seed) {
        return new AttackExperiment(attack, seed).run(honestPeers, (int) Math.round(honestPeers * share / (1 - share)));
    }

    private Result run(int honestPeers, int hostilePeers) {
        SimulatedSrpPeer bystander =
                network.createPeer(Identity.generate(network.random), SrpConfig.DEFAULT, NatKind.OPEN, null);
        bystander.behaviour = (machine, input, env) -> {};
        bystander.open();
        Endpoint victim = bystander.local();
        network.simulator.add(passing -> {
            reflectedBytes += passing.to().ip().equals(victim.ip()) ? passing.data().length : 0;
            return Rule.Verdict.PASS;
        });
        for (int i = 0; i < honestPeers; i++) {
            addHonest();
            while (attackers.size() < hostilePeers * (i + 1) / honestPeers) {
                addHostile();
            }
            network.simulator.run(Duration.ofMillis(100));
        }
        network.run(SETTLING_S);
        if (attack == Attack.TAKEOVER) {
            attackers.keySet().forEach(this::claimAnId);
        } else if (attack == Attack.SPOOFING) {
            forgeFromNowOn(victim);
        }
        network.run(SETTLING_S);
        List<SpreadExperiment.Sent> sent = new ArrayList<>();
        for (int i = 0; i < MESSAGES; i++) {
            sent.add(SpreadExperiment.Sent.by(network, network.pickRandom(honest)));
            network.run(APART_S);
        }
        network.run(IN_TIME_S);
        double delivered = sent.stream()
                .flatMap(message -> message.delaysS(honest, network.nowNs()).stream())
                .mapToInt(delay -> delay <= IN_TIME_S ? 1 : 0)
                .average()
                .orElse(0);
        return new Result(delivered, harms(sent), forgedBytes == 0 ? 0 : reflectedBytes / (double) forgedBytes);
    }

    private void addHonest() {
        SimulatedSrpPeer resident = network.add(SimulatedSrpNetwork.SUBSCRIBERS);
        resident.watcher = event -> misled += event instanceof SrpEvent.Ready ready
                        && ready.publicEndpoint().ip().equals(BYSTANDER.ip())
                ? 1
                : 0;
        honest.add(resident);
    }

    private void addHostile() {
        boolean shares = attack == Attack.SYBILS && attackers.size() % SYBILS_AN_ADDRESS != 0;
        SimulatedSrpPeer beside = shares ? List.copyOf(attackers.keySet()).getLast() : null;
        SrpConfig greedy = SrpConfig.DEFAULT.limits(SrpConfig.DEFAULT.limits().degree(GREED, GREED));
        SimulatedSrpPeer resident = network.createPeer(Identity.generate(network.random), greedy, NatKind.OPEN, beside);
        AttackerBehaviour hostile = new AttackerBehaviour(attack, resident);
        resident.behaviour = hostile;
        attackers.put(network.start(resident, SrpState.EMPTY, SimulatedSrpNetwork.SUBSCRIBERS), hostile);
    }

    /** Makes an attacker contact all honest peers again under the ID of one of them. */
    private void claimAnId(SimulatedSrpPeer attacker) {
        attackers.computeIfPresent(attacker, (key, hostile) -> {
            hostile.claimed = network.pickRandom(honest).identity.srpId();
            return hostile;
        });
        for (SimulatedSrpPeer each : honest) {
            if (each.observedAddress != null) {
                attacker.command(new SrpCommand.AddBootstrap(each.observedAddress));
            }
        }
    }

    /**
     * Periodically replays overheard datagrams to honest peers, once with the original source address and once with a
     * bystander's.
     */
    private void forgeFromNowOn(Endpoint bystander) {
        network.simulator.at(network.nowNs() + SECOND / 4, () -> {
            for (AttackerBehaviour hostile : attackers.values()) {
                if (!hostile.overheard.isEmpty()) {
                    DatagramInput.Received<SrpCommand> copy = network.pickRandom(hostile.overheard);
                    network.pickRandom(honest)
                            .feed(new DatagramInput.Received<>(SrpMachine.MAIN, copy.from(), copy.data()));
                    network.pickRandom(honest)
                            .feed(new DatagramInput.Received<>(SrpMachine.MAIN, bystander, copy.data()));
                    forgedBytes += copy.data().length;
                }
            }
            forgeFromNowOn(bystander);
        });
    }

    private long harms(List<SpreadExperiment.Sent> sent) {
        List<Bytes> published = sent.stream().map(SpreadExperiment.Sent::id).toList();
        long harms = misled;
        for (SimulatedSrpPeer each : honest) {
            harms += each.deliveredTwice
                    + each.delivered.keySet().stream()
                            .filter(id -> !published.contains(id))
                            .count();
            for (SimulatedSrpPeer neighbour : honest) {
                harms += isTakenOver(each, neighbour) ? 1 : 0;
            }
        }
        return harms;
    }

    /** Returns whether the owner is connected to a neighbour that maps the owner's ID to an attacker. */
    private boolean isTakenOver(SimulatedSrpPeer owner, SimulatedSrpPeer neighbour) {
        boolean connected = owner.machine
                .link(neighbour.identity.srpId())
                .filter(link -> link.path() == SrpEvent.Path.DIRECT && owner.machine.isProven(link.peerId()))
                .isPresent();
        return connected
                && neighbour
                        .machine
                        .link(owner.identity.srpId())
                        .filter(link -> attackers.keySet().stream()
                                .anyMatch(attacker -> attacker.local().equals(link.endpoint())))
                        .isPresent();
    }
}
