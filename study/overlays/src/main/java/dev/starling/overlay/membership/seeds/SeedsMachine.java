package dev.starling.overlay.membership.seeds;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.overlay.epidemic.Neighbours;
import dev.starling.overlay.membership.MembershipCommand;
import dev.starling.overlay.membership.MembershipEvent;
import dev.starling.overlay.membership.seeds.SeedsMessage.Members;
import dev.starling.overlay.membership.seeds.SeedsMessage.Register;
import dev.starling.overlay.membership.seeds.SeedsMessage.Unregister;
import java.util.Arrays;

/**
 * The state machine of a seed, or of a peer that discovers members through seeds. A peer that joins with itself as the
 * contact becomes a seed. The package documentation describes the protocol.
 */
public final class SeedsMachine
        implements Machine<
                OverlayInput<SeedsMessage, MembershipCommand>, OverlayOutput<SeedsMessage, MembershipEvent>> {
    private static final int[] NO_PEERS = {};

    private final SeedsConfig config;
    private final int self;
    private final Neighbours seeds;
    private final LeaseTable list;
    private boolean seed;
    /** The current view, sorted by peer number. */
    private int[] view = NO_PEERS;

    private long nextPeriodNs = Env.NEVER;
    private int rejected;

    /** Creates a peer with an empty view. */
    public SeedsMachine(SeedsConfig config, int self) {
        this.config = config;
        this.self = self;
        seeds = new Neighbours(config.seedsMax());
        list = new LeaseTable(config.listMax());
    }

    /** Returns the number of invalid messages received. */
    public int rejected() {
        return rejected;
    }

    /** Returns a copy of the view. A seed's view is a sample of its registered members. */
    public int[] known() {
        return view.clone();
    }

    @Override
    public long deadlineNs() {
        return nextPeriodNs;
    }

    @Override
    public void handle(
            OverlayInput<SeedsMessage, MembershipCommand> input,
            Env<? super OverlayOutput<SeedsMessage, MembershipEvent>> env) {
        switch (input) {
            case OverlayInput.Received<SeedsMessage, MembershipCommand> in -> received(in.from(), in.message(), env);
            case OverlayInput.Command<SeedsMessage, MembershipCommand> in -> {
                switch (in.command()) {
                    case MembershipCommand.Join join -> join(join.contact(), env);
                    case MembershipCommand.Leave leave -> leave(env);
                }
            }
            case OverlayInput.Tick<SeedsMessage, MembershipCommand> in -> {
                if (nextPeriodNs <= env.nowNs()) {
                    period(env);
                }
            }
            // Leases detect failures, so link changes are ignored.
            case OverlayInput.LinkUp<SeedsMessage, MembershipCommand> in -> {}
            case OverlayInput.LinkDown<SeedsMessage, MembershipCommand> in -> {}
        }
    }

    private void join(int contact, Env<? super OverlayOutput<SeedsMessage, MembershipEvent>> env) {
        if (contact == self) {
            seed = true;
        } else if (seeds.add(contact)) {
            env.out(new OverlayOutput.Send<>(contact, new Register()));
        }
        if (nextPeriodNs == Env.NEVER) {
            nextPeriodNs = env.nowNs() + 1 + env.random().nextLong(config.periodNs());
        }
    }

    private void leave(Env<? super OverlayOutput<SeedsMessage, MembershipEvent>> env) {
        while (seeds.size() > 0) {
            env.out(new OverlayOutput.Send<>(seeds.at(0), new Unregister()));
            seeds.remove(seeds.at(0));
        }
        replaceView(NO_PEERS, env);
        seed = false;
        nextPeriodNs = Env.NEVER;
    }

    private void period(Env<? super OverlayOutput<SeedsMessage, MembershipEvent>> env) {
        nextPeriodNs = env.nowNs() + config.periodNs();
        for (int i = 0; i < seeds.size(); i++) {
            env.out(new OverlayOutput.Send<>(seeds.at(i), new Register()));
        }
        if (seed) {
            list.expire(env.nowNs());
            replaceView(list.sample(config.viewMax(), self, env.random()), env);
        }
    }

    private void received(
            int from, SeedsMessage message, Env<? super OverlayOutput<SeedsMessage, MembershipEvent>> env) {
        switch (message) {
            case Register register -> {
                if (!seed) {
                    rejected++;
                    return;
                }
                list.expire(env.nowNs());
                list.renew(from, env.nowNs() + config.leaseNs());
                env.out(new OverlayOutput.Send<>(from, new Members(list.sample(config.viewMax(), from, env.random()))));
            }
            case Unregister unregister -> list.end(from);
            case Members members -> {
                if (!seeds.contains(from) || members.peers().length > config.viewMax()) {
                    rejected++;
                } else {
                    replaceView(members.peers(), env);
                }
            }
        }
    }

    /** Replaces the view and emits an event for each peer that was removed or added. */
    private void replaceView(int[] peers, Env<? super OverlayOutput<SeedsMessage, MembershipEvent>> env) {
        int[] next = Arrays.stream(peers)
                .filter(peer -> peer >= 0 && peer != self)
                .sorted()
                .distinct()
                .toArray();
        int[] before = view;
        view = next;
        for (int peer : before) {
            if (Arrays.binarySearch(next, peer) < 0) {
                env.out(new OverlayOutput.Notify<>(new MembershipEvent.Down(peer, false)));
            }
        }
        for (int peer : next) {
            if (Arrays.binarySearch(before, peer) < 0) {
                env.out(new OverlayOutput.Notify<>(new MembershipEvent.Up(peer)));
            }
        }
    }
}
