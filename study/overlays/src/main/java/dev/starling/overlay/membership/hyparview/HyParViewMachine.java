package dev.starling.overlay.membership.hyparview;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.overlay.epidemic.View;
import dev.starling.overlay.membership.MembershipCommand;
import dev.starling.overlay.membership.MembershipEvent;
import dev.starling.overlay.membership.hyparview.HyParViewMessage.Disconnect;
import dev.starling.overlay.membership.hyparview.HyParViewMessage.ForwardJoin;
import dev.starling.overlay.membership.hyparview.HyParViewMessage.Join;
import dev.starling.overlay.membership.hyparview.HyParViewMessage.KeepAlive;
import dev.starling.overlay.membership.hyparview.HyParViewMessage.Neighbor;
import dev.starling.overlay.membership.hyparview.HyParViewMessage.NeighborReply;
import dev.starling.overlay.membership.hyparview.HyParViewMessage.Shuffle;
import dev.starling.overlay.membership.hyparview.HyParViewMessage.ShuffleReply;
import java.util.Arrays;

/** The state machine of a HyParView peer. The package documentation describes the protocol. */
public final class HyParViewMachine
        implements Machine<
                OverlayInput<HyParViewMessage, MembershipCommand>, OverlayOutput<HyParViewMessage, MembershipEvent>> {
    private static final int NO_PEER = ActiveView.NO_PEER;
    private static final int[] NOTHING = {};
    private static final KeepAlive KEEP_ALIVE = new KeepAlive();
    private static final NeighborReply ACCEPTED = new NeighborReply(true);
    private static final NeighborReply REFUSED = new NeighborReply(false);
    private static final Disconnect DROPPED = new Disconnect(false);
    private static final Disconnect LEAVING = new Disconnect(true);

    private final HyParViewConfig config;
    private final int self;
    private final int[] contacts;
    private final ActiveView active;
    private final PassiveView passive;
    private boolean member;
    /** The peer to which a JOIN or NEIGHBOR request is pending. The request times out at {@link #requestDeadlineNs}. */
    private int awaited = NO_PEER;

    private boolean joining;
    private long requestDeadlineNs = Env.NEVER;
    private long nextPeriodNs = Env.NEVER;
    private long nextRefreshNs = Env.NEVER;
    /** The peers that the last SHUFFLE offered. They are evicted first when the reply arrives. */
    private int[] offered = NOTHING;

    private int rejected;

    /**
     * Creates a peer that has not joined yet.
     *
     * @param contacts the bootstrap nodes, which are likely to be members whenever a contact is needed
     */
    public HyParViewMachine(HyParViewConfig config, int self, int... contacts) {
        this.config = config;
        this.self = self;
        this.contacts = contacts;
        active = new ActiveView(config.activeMax());
        passive = new PassiveView(config.passiveMax());
    }

    /** Returns the number of invalid messages received. */
    public int rejected() {
        return rejected;
    }

    /** Returns a copy of the active view. */
    public int[] active() {
        int[] peers = new int[active.size()];
        Arrays.setAll(peers, active::at);
        return peers;
    }

    /** Returns a copy of the passive view. */
    public int[] passive() {
        int[] peers = new int[passive.size()];
        Arrays.setAll(peers, passive::at);
        return peers;
    }

    /** Returns a live view from which random active peers can be drawn. */
    public View view() {
        return random -> active.draw(random, NO_PEER, NO_PEER);
    }

    @Override
    public long deadlineNs() {
        return Math.min(requestDeadlineNs, Math.min(nextPeriodNs, nextRefreshNs));
    }

    @Override
    public void handle(
            OverlayInput<HyParViewMessage, MembershipCommand> input,
            Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        switch (input) {
            case OverlayInput.Received<HyParViewMessage, MembershipCommand> in -> {
                if (member) {
                    active.resetSilence(in.from());
                    received(in.from(), in.message(), env);
                } else {
                    decline(in.from(), in.message(), env);
                }
            }
            case OverlayInput.Command<HyParViewMessage, MembershipCommand> in -> {
                switch (in.command()) {
                    case MembershipCommand.Join join -> join(join.contact(), env);
                    case MembershipCommand.Leave leave -> leave(env);
                }
            }
            case OverlayInput.Tick<HyParViewMessage, MembershipCommand> in -> tick(env);
            case OverlayInput.LinkDown<HyParViewMessage, MembershipCommand> in -> onLinkFailure(in.peer(), env);
            // The protocol creates its own links, so this input is ignored.
            case OverlayInput.LinkUp<HyParViewMessage, MembershipCommand> in -> {}
        }
    }

    private void join(int contact, Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        if (!member) {
            member = true;
            nextPeriodNs = env.nowNs() + 1 + env.random().nextLong(config.periodNs());
            scheduleRefresh(env);
        }
        if (contact != self) {
            sendRequest(contact, new Join(), true, env);
        }
    }

    private void leave(Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        while (active.size() > 0) {
            int peer = active.at(0);
            send(peer, LEAVING, env);
            active.remove(peer);
            env.out(new OverlayOutput.Notify<>(new MembershipEvent.Down(peer, false)));
        }
        member = false;
        nextPeriodNs = Env.NEVER;
        nextRefreshNs = Env.NEVER;
        clearPendingRequest();
    }

    /** Handles a message that arrives while this peer is not a member. */
    private void decline(
            int from, HyParViewMessage message, Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        switch (message) {
            case Neighbor neighbor -> send(from, REFUSED, env);
            case NeighborReply reply when reply.accepted() -> send(from, LEAVING, env);
            case KeepAlive alive -> send(from, LEAVING, env);
            case NeighborReply reply -> {}
            case Join join -> {}
            case ForwardJoin join -> {}
            case Disconnect disconnect -> {}
            case Shuffle shuffle -> {}
            case ShuffleReply reply -> {}
        }
    }

    private void received(
            int from, HyParViewMessage message, Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        switch (message) {
            case Join join -> onJoin(from, env);
            case ForwardJoin join -> forward(from, join, env);
            case Neighbor neighbor -> {
                boolean accepted = neighbor.high() || active.contains(from) || !active.full();
                if (accepted) {
                    link(from, env);
                }
                send(from, accepted ? ACCEPTED : REFUSED, env);
            }
            case NeighborReply reply -> onNeighborReply(from, reply.accepted(), env);
            case Disconnect disconnect -> onDisconnect(from, disconnect.leaving(), env);
            case Shuffle shuffle -> shuffle(from, shuffle, env);
            case ShuffleReply reply -> {
                if (reply.peers().length > config.shuffleMax()) {
                    rejected++;
                } else {
                    addAllPassive(reply.peers(), offered, env);
                    offered = NOTHING;
                }
            }
            case KeepAlive alive -> {
                // While the reply to a request is in flight, the remote peer has the link and this peer does not yet.
                if (!active.contains(from) && from != awaited) {
                    send(from, DROPPED, env);
                }
            }
        }
    }

    private void onJoin(int from, Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        link(from, env);
        send(from, ACCEPTED, env);
        ForwardJoin walk = new ForwardJoin(from, config.activeWalk());
        for (int i = 0; i < active.size(); i++) {
            if (active.at(i) != from) {
                send(active.at(i), walk, env);
            }
        }
    }

    private void forward(
            int from, ForwardJoin join, Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        if (join.ttl() < 0 || join.ttl() > config.activeWalk() || join.peer() < 0) {
            rejected++;
            return;
        }
        int peer = join.peer();
        if (peer == self) {
            return;
        }
        int next = join.ttl() == 0 ? NO_PEER : active.draw(env.random(), from, peer);
        if (next == NO_PEER) {
            if (!active.contains(peer)) {
                link(peer, env);
                send(peer, new Neighbor(true), env);
            }
            return;
        }
        if (join.ttl() == config.passiveWalk()) {
            addPassive(peer, NOTHING, env);
        }
        send(next, new ForwardJoin(peer, join.ttl() - 1), env);
    }

    private void onNeighborReply(
            int from, boolean accepted, Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        boolean asked = from == awaited;
        boolean joinAnswered = asked && joining;
        if (asked) {
            clearPendingRequest();
        }
        if (!accepted) {
            if (asked) {
                passive.recordRefusal(from);
            }
            unlink(from, false, env);
            replace(env);
        } else if (!active.contains(from)) {
            // The reply may be late, or the slot may have been filled in the meantime.
            if (asked && (joinAnswered || !active.full())) {
                link(from, env);
            } else {
                send(from, DROPPED, env);
            }
            replace(env);
        }
    }

    private void onDisconnect(
            int from, boolean leaving, Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        if (from == awaited) {
            clearPendingRequest();
        }
        boolean linked = unlink(from, false, env);
        if (leaving) {
            passive.remove(from);
        } else if (linked) {
            addPassive(from, NOTHING, env);
            passive.recordRefusal(from);
        }
        if (linked && config.replaceDisconnected()) {
            replace(env);
        }
    }

    private void onLinkFailure(int peer, Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        passive.remove(peer);
        if (peer == awaited) {
            clearPendingRequest();
        }
        unlink(peer, true, env);
        replace(env);
    }

    /** Adds a peer to the active view. If the view is full, a random neighbour is dropped first. */
    private void link(int peer, Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        if (active.contains(peer) || peer == self) {
            return;
        }
        if (active.full()) {
            int dropped = active.draw(env.random(), NO_PEER, NO_PEER);
            send(dropped, DROPPED, env);
            unlink(dropped, false, env);
            addPassive(dropped, NOTHING, env);
        }
        passive.remove(peer);
        active.add(peer);
        env.out(new OverlayOutput.Notify<>(new MembershipEvent.Up(peer)));
    }

    private boolean unlink(
            int peer, boolean failed, Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        boolean linked = active.remove(peer);
        if (linked) {
            env.out(new OverlayOutput.Notify<>(new MembershipEvent.Down(peer, failed)));
        }
        return linked;
    }

    /** Adds a peer to the passive view. */
    private void addPassive(
            int peer, int[] evictFirst, Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        if (peer != self && peer >= 0 && !active.contains(peer)) {
            passive.add(peer, evictFirst, env.random());
        }
    }

    private void addAllPassive(
            int[] peers, int[] evictFirst, Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        for (int peer : peers) {
            addPassive(peer, evictFirst, env);
        }
    }

    /**
     * Sends NEIGHBOR to a passive peer if an active slot is free. A peer without neighbours or candidates joins again
     * through a contact.
     */
    private void replace(Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        if (!member || active.full() || awaited != NO_PEER) {
            return;
        }
        int candidate = passive.candidate(env.random());
        if (candidate != NO_PEER) {
            sendRequest(candidate, new Neighbor(active.size() == 0), false, env);
        } else if (active.size() == 0) {
            int contact = contact(env);
            if (contact != NO_PEER) {
                sendRequest(contact, new Join(), true, env);
            }
        }
    }

    private void sendRequest(
            int peer,
            HyParViewMessage request,
            boolean join,
            Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        awaited = peer;
        joining = join;
        requestDeadlineNs = env.nowNs() + config.answerNs();
        send(peer, request, env);
    }

    private void clearPendingRequest() {
        awaited = NO_PEER;
        joining = false;
        requestDeadlineNs = Env.NEVER;
    }

    /** Returns a random contact, or {@link #NO_PEER} if there are no contacts or the draw yields this peer. */
    private int contact(Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        if (contacts.length == 0) {
            return NO_PEER;
        }
        int drawn = contacts[env.random().nextInt(contacts.length)];
        return drawn == self ? NO_PEER : drawn;
    }

    private void tick(Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        if (requestDeadlineNs <= env.nowNs()) {
            passive.remove(awaited);
            clearPendingRequest();
            replace(env);
        }
        if (nextPeriodNs <= env.nowNs()) {
            nextPeriodNs = env.nowNs() + config.periodNs();
            period(env);
        }
        if (nextRefreshNs <= env.nowNs()) {
            scheduleRefresh(env);
            refresh(env);
        }
    }

    /** Asks a contact to find a new neighbour, as if this peer were joining again. */
    private void refresh(Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        int contact = contact(env);
        if (contact != NO_PEER) {
            send(contact, new ForwardJoin(self, config.activeWalk()), env);
        }
    }

    /** Schedules the next refresh with jitter, so that the contacts are not asked by all peers at once. */
    private void scheduleRefresh(Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        if (config.refreshNs() != HyParViewConfig.NEVER) {
            nextRefreshNs =
                    env.nowNs() + config.refreshNs() / 2 + 1 + env.random().nextLong(config.refreshNs());
        }
    }

    private void period(Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        if (config.silentPeriodsMax() > 0) {
            active.age();
            int silent = active.silentFor(config.silentPeriodsMax());
            while (silent != NO_PEER) {
                unlink(silent, true, env);
                passive.remove(silent);
                silent = active.silentFor(config.silentPeriodsMax());
            }
            for (int i = 0; i < active.size(); i++) {
                send(active.at(i), KEEP_ALIVE, env);
            }
        }
        if (config.replaceDisconnected() || active.size() == 0) {
            if (!active.full() && awaited == NO_PEER && passive.candidate(env.random()) == NO_PEER) {
                refresh(env);
            }
            passive.clearRefusals();
            replace(env);
        }
        int to = active.draw(env.random(), NO_PEER, NO_PEER);
        if (to != NO_PEER) {
            offered = sample(to, env);
            send(to, new Shuffle(self, config.activeWalk() - 1, offered), env);
        }
    }

    /** Returns the peers to offer in a SHUFFLE: this peer and samples of the active and passive views. */
    private int[] sample(int except, Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        int[] peers = new int[config.shuffleMax()];
        peers[0] = self;
        int at = 1;
        int left = Math.min(config.shuffleActive(), active.size() - 1);
        int others = active.size() - 1;
        for (int i = 0; i < active.size() && left > 0; i++) {
            if (active.at(i) != except && env.random().nextInt(others--) < left) {
                peers[at++] = active.at(i);
                left--;
            }
        }
        return Arrays.copyOf(peers, passive.sample(config.shufflePassive(), peers, at, env.random()));
    }

    private void shuffle(int from, Shuffle shuffle, Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        if (shuffle.peers().length > config.shuffleMax()
                || shuffle.ttl() < 0
                || shuffle.ttl() >= config.activeWalk()
                || shuffle.origin() < 0) {
            rejected++;
            return;
        }
        int next = shuffle.ttl() == 0 ? NO_PEER : active.draw(env.random(), from, shuffle.origin());
        if (next != NO_PEER) {
            send(next, new Shuffle(shuffle.origin(), shuffle.ttl() - 1, shuffle.peers()), env);
        } else if (shuffle.origin() != self) {
            int[] answer = new int[shuffle.peers().length];
            answer = Arrays.copyOf(answer, passive.sample(answer.length, answer, 0, env.random()));
            send(shuffle.origin(), new ShuffleReply(answer), env);
            addAllPassive(shuffle.peers(), answer, env);
        }
    }

    private static void send(
            int to, HyParViewMessage message, Env<? super OverlayOutput<HyParViewMessage, MembershipEvent>> env) {
        env.out(new OverlayOutput.Send<>(to, message));
    }
}
