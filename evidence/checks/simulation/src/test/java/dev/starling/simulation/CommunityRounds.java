package dev.starling.simulation;

import static java.time.Duration.ofSeconds;

import dev.starling.peer.Peer;
import dev.starling.sim.SimulatedWorld;
import dev.starling.sim.StoppedPeer;
import dev.starling.simulation.Community.Kind;
import dev.starling.simulation.Community.Member;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * Leads a community through rounds of faults and churn. Each round has one fault, a member that leaves, and a newcomer. Two minutes after
 * the fault, all replicas must be equal and every message must arrive.
 */
final class CommunityRounds {
    private enum Fault {
        PARTITION,
        SEEDS_RESTART,
        MEMBERS_SLEEP,
        SEED_CRASH,
        OFFICE_OFFLINE
    }

    final Community community;

    private final SimulatedWorld world;
    private final List<Peer> seeds = new ArrayList<>();

    CommunityRounds(SimulatedWorld world, int size, int spacesOfEachKind) {
        this.world = world;
        community = new Community(world, size, spacesOfEachKind);
        community.seeds.forEach(seed -> seeds.add(seed.peer()));
        world.run(ofSeconds(10));
        exchange("ten seconds after the last member's start");
    }

    private void exchange(String when) {
        community.write(Kind.values());
        world.run(ofSeconds(15));
        community.assertAllArrived(when);
    }

    void run(int round, Duration faultTime) {
        Fault fault = Fault.values()[round % Fault.values().length];
        // Documents and groups promise to deliver what is written during a fault, and topics do not.
        inject(fault, faultTime, () -> community.write(Kind.DOCUMENT, Kind.GROUP));
        world.run(ofSeconds(105));
        exchange("two minutes after " + fault);

        community.replaceOneMember(/* gracefully= */ round % 2 == 0);
        world.run(ofSeconds(15));
        exchange("after a newcomer's start that followed " + fault);
    }

    private void inject(Fault fault, Duration time, Runnable meanwhile) {
        List<Member> members = community.members;
        List<StoppedPeer> absent = new ArrayList<>();
        switch (fault) {
            case PARTITION -> {
                // One seed stays with each part. The offices are not divided.
                List<Peer> part = new ArrayList<>(List.of(seeds.getFirst()));
                members.subList(0, members.size() / 2).forEach(member -> part.add(member.peer));
                world.partition(List.of(part));
            }
            case SEEDS_RESTART -> seeds.forEach(seed -> absent.add(world.leave(seed)));
            case SEED_CRASH -> absent.add(world.crash(seeds.getFirst()));
            case OFFICE_OFFLINE ->
                world.partition(List.of(members.subList(0, members.size() / 6).stream()
                        .map(member -> member.peer)
                        .toList()));
            case MEMBERS_SLEEP -> {}
        }
        meanwhile.run();
        if (fault == Fault.MEMBERS_SLEEP) {
            community.shuffled(members).subList(0, members.size() / 3).forEach(member -> member.host.suspend(time));
        }
        world.run(time);
        world.heal();
        for (int i = 0; i < absent.size(); i++) {
            seeds.set(i, world.restart(absent.get(i)));
        }
    }
}
