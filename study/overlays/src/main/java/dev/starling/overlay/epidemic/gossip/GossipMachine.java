package dev.starling.overlay.epidemic.gossip;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.overlay.epidemic.Delivered;
import dev.starling.overlay.epidemic.EpidemicEvent;
import dev.starling.overlay.epidemic.Item;
import dev.starling.overlay.epidemic.Publish;
import dev.starling.overlay.epidemic.Retired;
import dev.starling.overlay.epidemic.View;
import org.jspecify.annotations.Nullable;

/** The state machine of a peer that runs round-based gossip. The package documentation describes the protocol. */
public final class GossipMachine
        implements Machine<OverlayInput<GossipMessage, Publish>, OverlayOutput<GossipMessage, EpidemicEvent>> {
    private static final GossipMessage.Pull EMPTY_PULL = new GossipMessage.Pull(new long[0]);
    private static final int FRESH = -1;

    /** A stored item, as a node of a singly linked list. */
    private static final class StoredItem {
        final long id;
        /**
         * The message with which the item is pushed. It is created once, because allocation dominates the cost of a
         * round.
         */
        final GossipMessage.Push push;
        /** The item that arrived before this one. */
        @Nullable
        StoredItem before;
        /** The number of rounds in which the item will still be forwarded, or {@link #FRESH} before its first round. */
        int roundsLeft = FRESH;

        StoredItem(Item item, int hops, @Nullable StoredItem before) {
            id = item.id();
            push = new GossipMessage.Push(item, hops + 1);
            this.before = before;
        }
    }

    private final GossipConfig config;
    private final View view;
    private final long firstRoundNs;
    private long nextRoundNs;
    /** The most recent item, which is the head of the list. */
    private @Nullable StoredItem newest;
    /**
     * The id of {@link #newest}. Most messages carry that item, so this field detects most duplicates without a pointer
     * dereference.
     */
    private long newestId;

    private int size;
    private int rejected;
    private GossipMessage.Pull pullRequest = EMPTY_PULL;

    /**
     * Creates a peer without items.
     *
     * @param firstRoundNs the start time of the first round; in a real network each peer chooses it at random
     */
    public GossipMachine(GossipConfig config, View view, long firstRoundNs) {
        this.config = config;
        this.view = view;
        this.firstRoundNs = firstRoundNs;
        nextRoundNs = config.mode().pulls() ? firstRoundNs : Env.NEVER;
    }

    /** Returns the number of invalid messages received. */
    public int rejected() {
        return rejected;
    }

    @Override
    public long deadlineNs() {
        return nextRoundNs;
    }

    @Override
    public void handle(
            OverlayInput<GossipMessage, Publish> input, Env<? super OverlayOutput<GossipMessage, EpidemicEvent>> env) {
        switch (input) {
            case OverlayInput.Received<GossipMessage, Publish> in -> received(in.from(), in.message(), env);
            case OverlayInput.Command<GossipMessage, Publish> in ->
                learn(in.command().item(), 0, env);
            case OverlayInput.Tick<GossipMessage, Publish> in -> round(env);
            // Partners come from the view, so link changes are ignored.
            case OverlayInput.LinkUp<GossipMessage, Publish> in -> {}
            case OverlayInput.LinkDown<GossipMessage, Publish> in -> {}
        }
    }

    private void received(
            int from, GossipMessage message, Env<? super OverlayOutput<GossipMessage, EpidemicEvent>> env) {
        switch (message) {
            case GossipMessage.Push push -> onItem(push.item(), push.hops(), env);
            case GossipMessage.Reply reply -> onItem(reply.item(), reply.hops(), env);
            case GossipMessage.Pull pull -> onPull(from, pull.known(), env);
        }
    }

    private void onItem(Item item, int hops, Env<? super OverlayOutput<GossipMessage, EpidemicEvent>> env) {
        if (hops < 1) {
            rejected++;
        } else {
            learn(item, hops, env);
        }
    }

    private void learn(Item item, int hops, Env<? super OverlayOutput<GossipMessage, EpidemicEvent>> env) {
        if (newest != null && item.id() == newestId) {
            return;
        }
        StoredItem last = null;
        for (StoredItem one = newest; one != null; one = one.before) {
            if (one.id == item.id()) {
                return;
            }
            if (one.before != null) {
                last = one;
            }
        }
        newest = new StoredItem(item, hops, newest);
        newestId = item.id();
        if (size == config.itemsMax()) {
            // Evict the oldest item.
            (last == null ? newest : last).before = null;
        } else {
            size++;
        }
        if (config.mode().pulls()) {
            pullRequest = new GossipMessage.Pull(ids());
        }
        if (nextRoundNs == Env.NEVER) {
            nextRoundNs = roundFrom(env.nowNs());
        }
        env.out(new OverlayOutput.Notify<>(new Delivered(item, hops)));
    }

    private long[] ids() {
        long[] ids = new long[size];
        int at = 0;
        for (StoredItem one = newest; one != null; one = one.before) {
            ids[at++] = one.id;
        }
        return ids;
    }

    /** Returns the start time of the first round that begins at or after {@code ns}. */
    private long roundFrom(long ns) {
        long rounds = Math.max(0, Math.ceilDiv(ns - firstRoundNs, config.periodNs()));
        return firstRoundNs + rounds * config.periodNs();
    }

    private void round(Env<? super OverlayOutput<GossipMessage, EpidemicEvent>> env) {
        if (env.nowNs() < nextRoundNs) {
            return;
        }
        boolean hot = age(env);
        for (int i = 0; i < config.fanout(); i++) {
            if (hot && config.mode().pushes()) {
                push(env);
            }
            if (config.mode().pulls()) {
                send(view.draw(env.random()), pullRequest, env);
            }
        }
        boolean active = hot || config.mode().pulls();
        nextRoundNs = active ? roundFrom(env.nowNs() + 1) : Env.NEVER;
    }

    /**
     * Advances all items by one round: fresh items become hot, and items that have been hot long enough are retired.
     * Returns whether any item is hot.
     */
    private boolean age(Env<? super OverlayOutput<GossipMessage, EpidemicEvent>> env) {
        boolean hot = false;
        for (StoredItem one = newest; one != null; one = one.before) {
            if (one.roundsLeft == FRESH) {
                one.roundsLeft = config.roundsHot();
            } else if (one.roundsLeft > 0 && one.roundsLeft != GossipConfig.FOREVER && --one.roundsLeft == 0) {
                env.out(new OverlayOutput.Notify<>(new Retired(one.push.item())));
            }
            hot |= one.roundsLeft > 0;
        }
        return hot;
    }

    /** Sends all hot items to one random partner. */
    private void push(Env<? super OverlayOutput<GossipMessage, EpidemicEvent>> env) {
        int partner = view.draw(env.random());
        for (StoredItem one = newest; one != null; one = one.before) {
            if (one.roundsLeft > 0) {
                send(partner, one.push, env);
            }
        }
    }

    private void onPull(int from, long[] known, Env<? super OverlayOutput<GossipMessage, EpidemicEvent>> env) {
        if (known.length > config.idsMax()) {
            rejected++;
            return;
        }
        for (StoredItem one = newest; one != null; one = one.before) {
            if (one.roundsLeft > 0 && !contains(known, one.id)) {
                send(from, new GossipMessage.Reply(one.push.item(), one.push.hops()), env);
            }
        }
    }

    private static boolean contains(long[] ids, long id) {
        for (long one : ids) {
            if (one == id) {
                return true;
            }
        }
        return false;
    }

    private static void send(
            int to, GossipMessage message, Env<? super OverlayOutput<GossipMessage, EpidemicEvent>> env) {
        if (to != View.NOBODY) {
            env.out(new OverlayOutput.Send<>(to, message));
        }
    }
}
