package dev.starling.lab.membership;

import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.CrowdWatch;
import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.overlay.membership.MembershipCommand;
import dev.starling.overlay.membership.MembershipEvent;
import dev.starling.overlay.membership.cyclon.CyclonConfig;
import dev.starling.overlay.membership.cyclon.CyclonMachine;
import dev.starling.overlay.membership.cyclon.CyclonMessage;

/** A simulated network that runs Cyclon over datagrams, where only a missing response reveals that a peer is dead. */
public final class CyclonNetwork extends MembershipNetwork implements CrowdWatch<CyclonMessage, MembershipEvent> {
    private final CyclonMachine[] machines;
    private final Crowd<CyclonMessage, MembershipCommand, MembershipEvent> crowd;

    public CyclonNetwork(RunSeeds seeds, int peers, Links links, CyclonConfig config, FailureDetectionStats tally) {
        super(tally);
        machines = new CyclonMachine[peers];
        crowd = new Crowd<>(
                seeds,
                peers,
                links,
                p -> {
                    machines[p] = new CyclonMachine(config, p);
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
        crowd.command(peer, new MembershipCommand.Join(contact));
    }

    @Override
    int[] view(int peer) {
        return machines[peer].known();
    }

    @Override
    public void sent(int from, int to, CyclonMessage message) {}

    @Override
    public void event(int peer, int tick, MembershipEvent event) {
        tally.event(tick, event);
    }
}
