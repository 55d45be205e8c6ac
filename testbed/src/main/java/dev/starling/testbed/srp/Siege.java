package dev.starling.testbed.srp;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.identity.Identity;
import dev.starling.sim.NatKind;
import dev.starling.sim.Rule;
import dev.starling.srp.SrpCommand;
import dev.starling.srp.SrpConfig;
import dev.starling.srp.SrpEvent;
import dev.starling.srp.SrpMachine;
import dev.starling.srp.SrpState;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Measures delivery under attack. Honest peers and attackers join together, and then the honest ones publish. The
 * bootstrap nodes are honest.
 */
final class Siege {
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
    private final Town town;
    private final List<Resident> honest = new ArrayList<>();
    private final Map<Resident, Hostile> attackers = new LinkedHashMap<>();
    private long misled;
    private long forgedBytes;
    private long reflectedBytes;

    private Siege(Attack attack, long seed) {
        this.attack = attack;
        town = new Town(seed, SrpConfig.DEFAULT);
    }

    /**
     * Executes one run.
     *
     * @param share the fraction of all peers that are attackers
     */
    static Result run(Attack attack, int honestPeers, double share, long seed) {
        return new Siege(attack, seed).run(honestPeers, (int) Math.round(honestPeers * share / (1 - share)));
    }

    private Result run(int honestPeers, int hostilePeers) {
        Resident bystander = town.resident(Identity.generate(town.random), SrpConfig.DEFAULT, NatKind.OPEN, null);
        bystander.conduct = (machine, input, env) -> {};
        bystander.open();
        Endpoint victim = bystander.local();
        town.simulator.add(passing -> {
            reflectedBytes += passing.to().ip().equals(victim.ip()) ? passing.data().length : 0;
            return Rule.Verdict.PASS;
        });
        for (int i = 0; i < honestPeers; i++) {
            addHonest();
            while (attackers.size() < hostilePeers * (i + 1) / honestPeers) {
                addHostile();
            }
            town.simulator.run(Duration.ofMillis(100));
        }
        town.run(SETTLING_S);
        if (attack == Attack.TAKEOVER) {
            attackers.keySet().forEach(this::claimAnId);
        } else if (attack == Attack.SPOOFING) {
            forgeFromNowOn(victim);
        }
        town.run(SETTLING_S);
        List<Spread.Sent> sent = new ArrayList<>();
        for (int i = 0; i < MESSAGES; i++) {
            sent.add(Spread.Sent.by(town, town.any(honest)));
            town.run(APART_S);
        }
        town.run(IN_TIME_S);
        double delivered = sent.stream()
                .flatMap(message -> message.delaysS(honest, town.nowNs()).stream())
                .mapToInt(delay -> delay <= IN_TIME_S ? 1 : 0)
                .average()
                .orElse(0);
        return new Result(delivered, harms(sent), forgedBytes == 0 ? 0 : reflectedBytes / (double) forgedBytes);
    }

    private void addHonest() {
        Resident resident = town.add(Town.SUBSCRIBERS);
        resident.watcher = event -> misled += event instanceof SrpEvent.Ready ready
                        && ready.publicEndpoint().ip().equals(BYSTANDER.ip())
                ? 1
                : 0;
        honest.add(resident);
    }

    private void addHostile() {
        boolean shares = attack == Attack.SYBILS && attackers.size() % SYBILS_AN_ADDRESS != 0;
        Resident beside = shares ? List.copyOf(attackers.keySet()).getLast() : null;
        SrpConfig greedy = SrpConfig.DEFAULT.limits(SrpConfig.DEFAULT.limits().degree(GREED, GREED));
        Resident resident = town.resident(Identity.generate(town.random), greedy, NatKind.OPEN, beside);
        Hostile hostile = new Hostile(attack, resident);
        resident.conduct = hostile;
        attackers.put(town.start(resident, SrpState.EMPTY, Town.SUBSCRIBERS), hostile);
    }

    /** Makes an attacker contact all honest peers again under the ID of one of them. */
    private void claimAnId(Resident attacker) {
        attackers.computeIfPresent(attacker, (key, hostile) -> {
            hostile.claimed = town.any(honest).identity.srpId();
            return hostile;
        });
        for (Resident each : honest) {
            if (each.seenAt != null) {
                attacker.command(new SrpCommand.AddBootstrap(each.seenAt));
            }
        }
    }

    /**
     * Periodically replays overheard datagrams to honest peers, once with the original source address and once with a
     * bystander's.
     */
    private void forgeFromNowOn(Endpoint bystander) {
        town.simulator.at(town.nowNs() + Town.SECOND / 4, () -> {
            for (Hostile hostile : attackers.values()) {
                if (!hostile.overheard.isEmpty()) {
                    DatagramInput.Received<SrpCommand> copy = town.any(hostile.overheard);
                    town.any(honest).give(new DatagramInput.Received<>(SrpMachine.MAIN, copy.from(), copy.data()));
                    town.any(honest).give(new DatagramInput.Received<>(SrpMachine.MAIN, bystander, copy.data()));
                    forgedBytes += copy.data().length;
                }
            }
            forgeFromNowOn(bystander);
        });
    }

    private long harms(List<Spread.Sent> sent) {
        List<Bytes> published = sent.stream().map(Spread.Sent::id).toList();
        long harms = misled;
        for (Resident each : honest) {
            harms += each.deliveredTwice
                    + each.delivered.keySet().stream()
                            .filter(id -> !published.contains(id))
                            .count();
            for (Resident neighbour : honest) {
                harms += isTakenOver(each, neighbour) ? 1 : 0;
            }
        }
        return harms;
    }

    /** Returns whether the owner is connected to a neighbour that maps the owner's ID to an attacker. */
    private boolean isTakenOver(Resident owner, Resident neighbour) {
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
