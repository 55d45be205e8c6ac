package dev.starling.overlay.epidemic.antientropy;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.overlay.epidemic.Delivered;
import dev.starling.overlay.epidemic.EpidemicEvent;
import dev.starling.overlay.epidemic.Item;
import dev.starling.overlay.epidemic.Publish;
import dev.starling.overlay.epidemic.Retired;
import dev.starling.overlay.epidemic.SeenIds;
import dev.starling.overlay.epidemic.View;
import dev.starling.overlay.epidemic.antientropy.AntiEntropyConfig.Mode;
import dev.starling.overlay.epidemic.antientropy.AntiEntropyMessage.Copy;
import dev.starling.overlay.epidemic.antientropy.AntiEntropyMessage.Digest;
import dev.starling.overlay.epidemic.antientropy.AntiEntropyMessage.Want;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Iterator;

/**
 * The state machine of a peer that runs anti-entropy or bimodal multicast. The package documentation describes both.
 */
public final class AntiEntropyMachine
        implements Machine<
                OverlayInput<AntiEntropyMessage, Publish>, OverlayOutput<AntiEntropyMessage, EpidemicEvent>> {
    private static final int FRESH = -1;

    /** A stored item. */
    private static final class StoredItem {
        /** The message with which the item is forwarded. */
        final Copy copy;

        int offered = FRESH;

        StoredItem(Copy copy) {
            this.copy = copy;
        }
    }

    private final AntiEntropyConfig config;
    private final View view;
    /** The size of the group, numbered from 0, to which a published item is multicast; 0 disables the multicast. */
    private final int multicast;

    private final int self;
    /** The stored items, oldest first. */
    private final ArrayDeque<StoredItem> stored = new ArrayDeque<>(1);

    private final SeenIds seen;
    private long nextRoundNs;
    private int rejected;

    private AntiEntropyMachine(AntiEntropyConfig config, View view, int self, int multicast, long firstRoundNs) {
        this.config = config;
        this.view = view;
        this.self = self;
        this.multicast = multicast;
        seen = new SeenIds(config.seenMax());
        nextRoundNs = firstRoundNs;
    }

    /**
     * Creates a peer that runs only anti-entropy.
     *
     * @param firstRoundNs the start time of the first round; in a real network each peer chooses it at random
     */
    public static AntiEntropyMachine alone(AntiEntropyConfig config, View view, long firstRoundNs) {
        return new AntiEntropyMachine(config, view, View.NOBODY, 0, firstRoundNs);
    }

    /**
     * Creates a peer that runs bimodal multicast: it sends each item that it publishes once to all peers from 0 to
     * {@code group} − 1.
     *
     * @param firstRoundNs as in {@link #alone}
     */
    public static AntiEntropyMachine bimodal(AntiEntropyConfig config, int self, int group, long firstRoundNs) {
        return new AntiEntropyMachine(config, View.full(self, group), self, group, firstRoundNs);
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
            OverlayInput<AntiEntropyMessage, Publish> input,
            Env<? super OverlayOutput<AntiEntropyMessage, EpidemicEvent>> env) {
        switch (input) {
            case OverlayInput.Received<AntiEntropyMessage, Publish> in -> received(in.from(), in.message(), env);
            case OverlayInput.Command<AntiEntropyMessage, Publish> in ->
                publish(in.command().item(), env);
            case OverlayInput.Tick<AntiEntropyMessage, Publish> in -> {
                if (nextRoundNs <= env.nowNs()) {
                    round(env);
                }
            }
            // Partners come from the view, so link changes are ignored.
            case OverlayInput.LinkUp<AntiEntropyMessage, Publish> in -> {}
            case OverlayInput.LinkDown<AntiEntropyMessage, Publish> in -> {}
        }
    }

    private void publish(Item item, Env<? super OverlayOutput<AntiEntropyMessage, EpidemicEvent>> env) {
        if (learn(item, 0, env)) {
            Copy copy = new Copy(item, 1);
            for (int peer = 0; peer < multicast; peer++) {
                if (peer != self) {
                    env.out(new OverlayOutput.Send<>(peer, copy));
                }
            }
        }
    }

    /** Stores and delivers an item unless it was seen before, and returns whether it was new. */
    private boolean learn(Item item, int hops, Env<? super OverlayOutput<AntiEntropyMessage, EpidemicEvent>> env) {
        if (!seen.add(item.id())) {
            return false;
        }
        if (stored.size() == config.itemsMax()) {
            stored.remove();
        }
        stored.add(new StoredItem(new Copy(item, hops + 1)));
        env.out(new OverlayOutput.Notify<>(new Delivered(item, hops)));
        return true;
    }

    private void round(Env<? super OverlayOutput<AntiEntropyMessage, EpidemicEvent>> env) {
        nextRoundNs += config.periodNs() * (1 + (env.nowNs() - nextRoundNs) / config.periodNs());
        if (config.roundsOffered() != AntiEntropyConfig.FOREVER) {
            forget(env);
        }
        Mode mode = config.mode();
        if (mode == Mode.PUSH && stored.isEmpty()) {
            return;
        }
        Digest digest = new Digest(ids(), mode != Mode.PULL, mode != Mode.PUSH);
        for (int i = 0; i < config.partners(); i++) {
            int partner = view.draw(env.random());
            if (partner != View.NOBODY) {
                env.out(new OverlayOutput.Send<>(partner, digest));
            }
        }
    }

    private void forget(Env<? super OverlayOutput<AntiEntropyMessage, EpidemicEvent>> env) {
        for (Iterator<StoredItem> all = stored.iterator(); all.hasNext(); ) {
            StoredItem one = all.next();
            if (++one.offered == config.roundsOffered()) {
                all.remove();
                env.out(new OverlayOutput.Notify<>(new Retired(one.copy.item())));
            }
        }
    }

    private long[] ids() {
        long[] ids = new long[stored.size()];
        int at = 0;
        for (StoredItem one : stored) {
            ids[at++] = one.copy.item().id();
        }
        return ids;
    }

    private void received(
            int from, AntiEntropyMessage message, Env<? super OverlayOutput<AntiEntropyMessage, EpidemicEvent>> env) {
        switch (message) {
            case Digest digest -> compare(from, digest, env);
            case Want want -> {
                if (want.ids().length > config.copiesMax()) {
                    rejected++;
                } else {
                    send(from, want.ids(), true, env);
                }
            }
            case Copy copy -> {
                if (copy.hops() < 1) {
                    rejected++;
                } else {
                    learn(copy.item(), copy.hops(), env);
                }
            }
        }
    }

    private void compare(int from, Digest digest, Env<? super OverlayOutput<AntiEntropyMessage, EpidemicEvent>> env) {
        if (digest.ids().length > config.itemsMax()) {
            rejected++;
            return;
        }
        if (digest.push()) {
            long[] lacking = Arrays.stream(digest.ids())
                    .filter(id -> !seen.contains(id))
                    .limit(config.copiesMax())
                    .toArray();
            if (lacking.length > 0) {
                env.out(new OverlayOutput.Send<>(from, new Want(lacking)));
            }
        }
        if (digest.pull()) {
            send(from, digest.ids(), false, env);
        }
    }

    /**
     * Sends the stored items whose ids are in {@code ids} or, if {@code among} is false, those whose ids are not. The
     * newest go first, because most peers lack them.
     */
    private void send(
            int to, long[] ids, boolean among, Env<? super OverlayOutput<AntiEntropyMessage, EpidemicEvent>> env) {
        int left = config.copiesMax();
        for (Iterator<StoredItem> all = stored.descendingIterator(); all.hasNext() && left > 0; ) {
            Copy copy = all.next().copy;
            if (contains(ids, copy.item().id()) == among) {
                env.out(new OverlayOutput.Send<>(to, copy));
                left--;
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
}
