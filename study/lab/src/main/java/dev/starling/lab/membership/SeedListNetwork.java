package dev.starling.lab.membership;

import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.CrowdWatch;
import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.overlay.membership.MembershipCommand;
import dev.starling.overlay.membership.MembershipEvent;
import dev.starling.overlay.membership.seeds.SeedsConfig;
import dev.starling.overlay.membership.seeds.SeedsMachine;
import dev.starling.overlay.membership.seeds.SeedsMessage;

/** A simulated network in which the first few peers are bootstrap nodes that hold the list of all members. */
public final class SeedListNetwork extends MembershipNetwork implements CrowdWatch<SeedsMessage, MembershipEvent> {
    private final int seedPeers;
    private final SeedsMachine[] machines;
    private final Crowd<SeedsMessage, MembershipCommand, MembershipEvent> crowd;

    public SeedListNetwork(
            RunSeeds seeds, int peers, Links links, SeedsConfig config, int seedPeers, FailureDetectionStats tally) {
        super(tally);
        this.seedPeers = seedPeers;
        machines = new SeedsMachine[peers];
        crowd = new Crowd<>(
                seeds,
                peers,
                links,
                p -> {
                    machines[p] = new SeedsMachine(config, p);
                    return machines[p];
                },
                this);
    }

    @Override
    public Crowd<?, ?, ?> crowd() {
        return crowd;
    }

    @Override
    public void join(int peer, int contact) {
        if (peer < seedPeers) {
            crowd.command(peer, new MembershipCommand.Join(peer));
        }
        for (int seed = 0; seed < seedPeers; seed++) {
            crowd.command(peer, new MembershipCommand.Join(seed));
        }
    }

    @Override
    int[] view(int peer) {
        return machines[peer].known();
    }

    @Override
    public void sent(int from, int to, SeedsMessage message) {}

    @Override
    public void event(int peer, int tick, MembershipEvent event) {
        tally.event(tick, event);
    }
}
