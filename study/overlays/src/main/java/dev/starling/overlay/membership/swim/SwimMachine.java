package dev.starling.overlay.membership.swim;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.overlay.membership.MembershipCommand;
import dev.starling.overlay.membership.MembershipEvent;
import dev.starling.overlay.membership.swim.SwimMessage.Ack;
import dev.starling.overlay.membership.swim.SwimMessage.Join;
import dev.starling.overlay.membership.swim.SwimMessage.Nack;
import dev.starling.overlay.membership.swim.SwimMessage.Ping;
import dev.starling.overlay.membership.swim.SwimMessage.PingReq;
import dev.starling.overlay.membership.swim.SwimMessage.State;
import dev.starling.overlay.membership.swim.SwimMessage.Status;
import dev.starling.overlay.membership.swim.SwimMessage.Update;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state machine of a SWIM member. The package documentation describes the protocol. */
public final class SwimMachine
        implements Machine<OverlayInput<SwimMessage, MembershipCommand>, OverlayOutput<SwimMessage, MembershipEvent>> {
    private static final int NO_PEER = MemberList.NO_PEER;
    private static final int RELAYS_MAX = 64;

    private final SwimConfig config;
    private final int self;
    private final Dissemination dissemination;
    private boolean member;
    private int contact = NO_PEER;
    private long nextPeriodNs;
    private int periods;
    private int lastSequenceNumber;
    private @Nullable Probe probe;
    private final List<IndirectProbe> relays = new ArrayList<>(0);
    /** Lifeguard's local health score; 0 is healthy. */
    private int health;

    private int rejected;

    /**
     * Creates a peer.
     *
     * @param known the number of initial members, which are the peers 0 to {@code known} − 1; any other peer must join
     *     first
     * @param firstPeriodNs the start time of the first period; in a real group each member chooses it at random
     */
    public SwimMachine(SwimConfig config, int self, int known, long firstPeriodNs) {
        this.config = config;
        this.self = self;
        member = self < known;
        dissemination = new Dissemination(config, self, known);
        nextPeriodNs = member ? firstPeriodNs : Env.NEVER;
    }

    /** Returns the number of invalid messages received. */
    public int rejected() {
        return rejected + dissemination.rejected;
    }

    /** Returns the local health score, where 0 is healthy and higher is worse. */
    public int health() {
        return health;
    }

    /** Returns whether the peer is a known member that is alive or suspected. */
    public boolean believesAlive(int peer) {
        return dissemination.members.isLive(peer);
    }

    /** Returns the number of members that are alive or suspected, including this one. */
    public int living() {
        return dissemination.members.living();
    }

    @Override
    public long deadlineNs() {
        long deadline = Math.min(nextPeriodNs, dissemination.suspicionDueNs());
        if (probe != null && !probe.acked && !probe.indirectSent && !probe.revisit) {
            deadline = Math.min(deadline, probe.timeoutNs);
        }
        for (IndirectProbe relay : relays) {
            deadline = Math.min(deadline, Math.min(relay.nackNs, relay.endNs));
        }
        return member ? deadline : Env.NEVER;
    }

    @Override
    public void handle(
            OverlayInput<SwimMessage, MembershipCommand> input,
            Env<? super OverlayOutput<SwimMessage, MembershipEvent>> env) {
        switch (input) {
            case OverlayInput.Received<SwimMessage, MembershipCommand> in -> {
                if (member) {
                    received(in.from(), in.message(), env);
                }
            }
            case OverlayInput.Command<SwimMessage, MembershipCommand> in -> {
                switch (in.command()) {
                    case MembershipCommand.Join join -> join(join.contact(), env);
                    case MembershipCommand.Leave leave -> leave(env);
                }
            }
            case OverlayInput.Tick<SwimMessage, MembershipCommand> in -> {
                if (member) {
                    tick(env);
                }
            }
            // SWIM runs on datagrams and detects failures by probing, so link changes are ignored.
            case OverlayInput.LinkUp<SwimMessage, MembershipCommand> in -> {}
            case OverlayInput.LinkDown<SwimMessage, MembershipCommand> in -> {}
        }
    }

    private void join(int through, Env<? super OverlayOutput<SwimMessage, MembershipEvent>> env) {
        if (!member) {
            member = true;
            dissemination.raiseIncarnation(env.epochMs());
            nextPeriodNs = env.nowNs() + config.periodNs();
        }
        if (through != self) {
            contact = through;
            send(through, new Join(dissemination.incarnation()), env);
        }
    }

    /** Announces the departure to a few members, which disseminate it. */
    private void leave(Env<? super OverlayOutput<SwimMessage, MembershipEvent>> env) {
        Update[] leaveUpdates = {dissemination.leaveUpdate()};
        for (int i = 0; i < Math.max(1, config.helpers()); i++) {
            int to = dissemination.members.draw(env.random(), self);
            if (to != NO_PEER) {
                send(to, new Ack(0, leaveUpdates), env);
            }
        }
        member = false;
        probe = null;
        relays.clear();
        nextPeriodNs = Env.NEVER;
    }

    private void received(int from, SwimMessage message, Env<? super OverlayOutput<SwimMessage, MembershipEvent>> env) {
        switch (message) {
            case Ping ping -> {
                if (applyUpdates(ping.updates(), env)) {
                    send(from, new Ack(ping.number(), dissemination.updatesFor(from)), env);
                }
            }
            case Ack ack -> {
                if (applyUpdates(ack.updates(), env)) {
                    onAck(from, ack.number(), env);
                }
            }
            case PingReq request -> {
                if (applyUpdates(request.updates(), env)) {
                    relay(from, request, env);
                }
            }
            case Nack nack -> {
                if (probe != null
                        && probe.number == nack.number()
                        && probe.acceptsResponseFrom(from)
                        && from != probe.target) {
                    probe.nacks++;
                }
            }
            case Join join -> {
                dissemination.apply(new Update(from, Status.ALIVE, join.incarnation(), from), env);
                send(from, new State(dissemination.all()), env);
            }
            case State state -> {
                if (from == contact && state.updates().length <= config.membersMax()) {
                    dissemination.applyAll(state.updates(), env);
                    contact = NO_PEER;
                } else {
                    rejected++;
                }
            }
        }
    }

    /**
     * Applies the updates piggybacked on a message. Returns false if there are too many, in which case the message is
     * rejected.
     */
    private boolean applyUpdates(Update[] updates, Env<? super OverlayOutput<SwimMessage, MembershipEvent>> env) {
        if (updates.length > config.updatesMax()) {
            rejected++;
            return false;
        }
        if (updates.length > 0) {
            int before = dissemination.refuted;
            dissemination.applyAll(updates, env);
            // Being suspected indicates that this member responded too slowly.
            worsenHealth(dissemination.refuted - before);
        }
        return true;
    }

    private void onAck(int from, int number, Env<? super OverlayOutput<SwimMessage, MembershipEvent>> env) {
        if (probe != null && probe.number == number && probe.acceptsResponseFrom(from)) {
            probe.acked = true;
            return;
        }
        for (int i = 0; i < relays.size(); i++) {
            IndirectProbe relay = relays.get(i);
            if (relay.number == number && relay.target == from) {
                relays.remove(i);
                send(relay.origin, new Ack(relay.originNumber, dissemination.updatesFor(relay.origin)), env);
                return;
            }
        }
    }

    private void relay(int from, PingReq request, Env<? super OverlayOutput<SwimMessage, MembershipEvent>> env) {
        if (!dissemination.members.isKnown(request.target())
                || request.target() == self
                || relays.size() == RELAYS_MAX) {
            rejected++;
            return;
        }
        int number = ++lastSequenceNumber;
        long now = env.nowNs();
        // The NACK must arrive within the origin's period, which is as long as this member's.
        long nackNs = config.lifeguard().healthMax() > 0 ? now + config.timeoutNs() * 4 / 5 : Env.NEVER;
        relays.add(
                new IndirectProbe(from, request.number(), request.target(), number, nackNs, now + config.periodNs()));
        send(request.target(), new Ping(number, dissemination.updatesFor(request.target())), env);
    }

    private void tick(Env<? super OverlayOutput<SwimMessage, MembershipEvent>> env) {
        long late = env.nowNs() - deadlineNs();
        if (late > config.timeoutNs()) {
            // This member was paused, so missed responses are no evidence against other members.
            probe = null;
            dissemination.postpone(late);
        }
        dissemination.expire(env);
        for (int i = relays.size() - 1; i >= 0; i--) {
            IndirectProbe relay = relays.get(i);
            if (relay.endNs <= env.nowNs()) {
                relays.remove(i);
            } else if (relay.nackNs <= env.nowNs()) {
                relay.nackNs = Env.NEVER;
                send(relay.origin, new Nack(relay.originNumber), env);
            }
        }
        if (nextPeriodNs <= env.nowNs()) {
            evaluateProbe(env);
            period(env);
        } else if (probe != null
                && !probe.acked
                && !probe.indirectSent
                && !probe.revisit
                && probe.timeoutNs <= env.nowNs()) {
            sendIndirectProbes(probe, env);
        }
    }

    private void sendIndirectProbes(Probe out, Env<? super OverlayOutput<SwimMessage, MembershipEvent>> env) {
        out.indirectSent = true;
        int[] helpers = new int[config.helpers()];
        int count = 0;
        for (int i = 0; i < 2 * helpers.length && count < helpers.length; i++) {
            int helper = dissemination.members.draw(env.random(), out.target);
            boolean twice = false;
            for (int j = 0; j < count; j++) {
                twice |= helpers[j] == helper;
            }
            if (helper != NO_PEER && !twice) {
                helpers[count++] = helper;
                send(helper, new PingReq(out.number, out.target, dissemination.updatesFor(helper)), env);
            }
        }
        out.helpers = Arrays.copyOf(helpers, count);
    }

    /** Evaluates the probe at the end of a period. A target that has not responded is treated as failed. */
    private void evaluateProbe(Env<? super OverlayOutput<SwimMessage, MembershipEvent>> env) {
        Probe out = probe;
        probe = null;
        if (out == null || out.revisit) {
            return;
        }
        if (out.acked) {
            health = Math.max(0, health - 1);
            return;
        }
        // A NACK from a helper shows that this member is reachable.
        int missing = out.helpers.length - out.nacks;
        worsenHealth(out.helpers.length == 0 ? 1 : Math.max(0, missing));
        dissemination.onProbeFailed(out.target, env);
    }

    private void worsenHealth(int by) {
        health = Math.min(config.lifeguard().healthMax(), health + by);
    }

    private void period(Env<? super OverlayOutput<SwimMessage, MembershipEvent>> env) {
        long now = env.nowNs();
        long stretch = health + 1L;
        nextPeriodNs = Math.max(nextPeriodNs, now - config.periodNs()) + config.periodNs() * stretch;
        periods++;
        if (contact != NO_PEER) {
            // The response to the join was lost, or the contact is dead.
            send(contact, new Join(dissemination.incarnation()), env);
        }
        MemberState dead = config.revisitPeriods() > 0 && periods % config.revisitPeriods() == 0
                ? dissemination.randomDead(env)
                : null;
        int target = dead != null
                ? dead.peer
                : config.roundRobin()
                        ? dissemination.members.next(env.random())
                        : dissemination.members.draw(env.random(), self);
        if (target == NO_PEER) {
            return;
        }
        int number = ++lastSequenceNumber;
        probe = new Probe(target, number, now + config.timeoutNs() * stretch, dead != null);
        send(target, new Ping(number, dissemination.updatesFor(target)), env);
    }

    private static void send(
            int to, SwimMessage message, Env<? super OverlayOutput<SwimMessage, MembershipEvent>> env) {
        env.out(new OverlayOutput.Send<>(to, message));
    }
}
