package dev.starling.lab.membership;

import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.overlay.membership.MembershipCommand;
import dev.starling.overlay.membership.seeds.SeedsConfig;
import dev.starling.overlay.membership.seeds.SeedsMachine;
import dev.starling.overlay.membership.seeds.SeedsMessage;

/** A simulated network in which the first few peers are bootstrap nodes that hold the list of all members. */
public final class SeedListNetwork extends DatagramNetwork<SeedsMessage, SeedsMachine> {
    private final int seedPeers;

    public SeedListNetwork(
            RunSeeds seeds, int peers, Links links, SeedsConfig config, int seedPeers, FailureDetectionStats tally) {
        super(seeds, peers, links, p -> new SeedsMachine(config, p), tally);
        this.seedPeers = seedPeers;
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
        return machines.get(peer).known();
    }
}
