package dev.starling.lab.membership;

import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.overlay.membership.cyclon.CyclonConfig;
import dev.starling.overlay.membership.cyclon.CyclonMachine;
import dev.starling.overlay.membership.cyclon.CyclonMessage;

/** A simulated network that runs Cyclon. */
public final class CyclonNetwork extends DatagramNetwork<CyclonMessage, CyclonMachine> {

    public CyclonNetwork(RunSeeds seeds, int peers, Links links, CyclonConfig config, FailureDetectionStats tally) {
        super(seeds, peers, links, p -> new CyclonMachine(config, p), tally);
    }

    @Override
    int[] view(int peer) {
        return machines.get(peer).known();
    }
}
