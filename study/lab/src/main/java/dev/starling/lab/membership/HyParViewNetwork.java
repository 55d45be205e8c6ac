package dev.starling.lab.membership;

import dev.starling.core.Bytes;
import dev.starling.lab.crowd.Crowd;
import dev.starling.lab.crowd.CrowdWatch;
import dev.starling.lab.crowd.Links;
import dev.starling.lab.crowd.RunSeeds;
import dev.starling.overlay.epidemic.Delivered;
import dev.starling.overlay.epidemic.Item;
import dev.starling.overlay.membership.MembershipCommand;
import dev.starling.overlay.membership.MembershipEvent;
import dev.starling.overlay.membership.hyparview.HyParViewConfig;
import java.util.function.IntFunction;

/** A simulated network that runs HyParView over links that can report their failure. */
public final class HyParViewNetwork extends MembershipNetwork implements CrowdWatch<MembershipFrame, Object> {
    private final HyParViewPeer[] machines;
    private final Crowd<MembershipFrame, ExperimentCommand, Object> crowd;
    private long item;
    private int reached;

    public HyParViewNetwork(
            RunSeeds seeds,
            int peers,
            Links links,
            HyParViewConfig config,
            IntFunction<int[]> contacts,
            FailureDetectionStats tally) {
        super(tally);
        machines = new HyParViewPeer[peers];
        crowd = new Crowd<>(
                seeds,
                peers,
                links,
                p -> {
                    machines[p] = new HyParViewPeer(config, p, contacts.apply(p));
                    return machines[p];
                },
                this);
        crowd.linksTell(config.silentPeriodsMax() == 0);
    }

    @Override
    public Crowd<MembershipFrame, ExperimentCommand, Object> crowd() {
        return crowd;
    }

    @Override
    public void join(int peer, int contact) {
        crowd.command(peer, new ExperimentCommand.Member(new MembershipCommand.Join(contact)));
    }

    @Override
    int[] view(int peer) {
        return machines[peer].overlay.active();
    }

    @Override
    public double flood(int source, int ticks) {
        item++;
        reached = 0;
        crowd.command(source, new ExperimentCommand.Spread(new Item(item, Bytes.EMPTY)));
        crowd.run(crowd.tick() + ticks);
        return reached;
    }

    @Override
    public void event(int peer, int tick, Object event) {
        if (event instanceof MembershipEvent change) {
            tally.event(tick, change);
        } else if (event instanceof Delivered delivered && delivered.item().id() == item) {
            reached++;
        }
    }
}
