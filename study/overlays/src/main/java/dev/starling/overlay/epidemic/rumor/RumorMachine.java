package dev.starling.overlay.epidemic.rumor;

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
import dev.starling.overlay.epidemic.rumor.RumorConfig.Variant;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The state machine of a site that runs rumor mongering. The package documentation describes the protocol. */
public final class RumorMachine
        implements Machine<OverlayInput<RumorMessage, Publish>, OverlayOutput<RumorMessage, EpidemicEvent>> {
    private static final RumorMessage.Ask ASK = new RumorMessage.Ask();

    private enum State {
        /** The rumor arrived in this cycle and becomes hot in the next. */
        FRESH,
        HOT,
        REMOVED
    }

    /** A stored rumor with its state. */
    private static final class StoredRumor {
        final Item item;
        final int hops;
        State state = State.FRESH;
        int countedContacts;
        /** Whether any feedback arrived in this cycle. {@link #needed} records whether any of it was positive. */
        boolean hasFeedback;

        boolean needed;

        StoredRumor(Item item, int hops) {
            this.item = item;
            this.hops = hops;
        }
    }

    private final RumorConfig config;
    private final View view;
    private final long firstCycleNs;
    private long nextCycleNs;
    /** The stored rumors in arrival order. */
    private final List<StoredRumor> known = new ArrayList<>(1);

    /**
     * Creates a site without rumors.
     *
     * @param firstCycleNs the start time of the first cycle
     */
    public RumorMachine(RumorConfig config, View view, long firstCycleNs) {
        this.config = config;
        this.view = view;
        this.firstCycleNs = firstCycleNs;
        nextCycleNs = config.variant() == Variant.PULL ? firstCycleNs : Env.NEVER;
    }

    @Override
    public long deadlineNs() {
        return nextCycleNs;
    }

    @Override
    public void handle(
            OverlayInput<RumorMessage, Publish> input, Env<? super OverlayOutput<RumorMessage, EpidemicEvent>> env) {
        switch (input) {
            case OverlayInput.Received<RumorMessage, Publish> in -> received(in.from(), in.message(), env);
            case OverlayInput.Command<RumorMessage, Publish> in ->
                learn(in.command().item(), 0, env);
            case OverlayInput.Tick<RumorMessage, Publish> in -> cycle(env);
            case OverlayInput.LinkUp<RumorMessage, Publish> in -> {}
            case OverlayInput.LinkDown<RumorMessage, Publish> in -> {}
        }
    }

    private void received(int from, RumorMessage message, Env<? super OverlayOutput<RumorMessage, EpidemicEvent>> env) {
        switch (message) {
            case RumorMessage.Rumor rumor -> {
                if (rumor.hops() < 1) {
                    return;
                }
                boolean needed = learn(rumor.item(), rumor.hops(), env)
                        || (config.counter() && arrivedInThisCycle(rumor.item()));
                if (config.feedback()) {
                    send(from, new RumorMessage.Verdict(rumor.item().id(), needed), env);
                }
            }
            case RumorMessage.Verdict verdict -> onFeedback(verdict, env);
            case RumorMessage.Ask ask -> sendHotRumors(from, env);
        }
    }

    /** Stores and delivers a rumor unless it is already known, and returns whether it was new. */
    private boolean learn(Item item, int hops, Env<? super OverlayOutput<RumorMessage, EpidemicEvent>> env) {
        if (find(item.id()) != null) {
            return false;
        }
        if (known.size() == config.rumorsMax()) {
            known.removeFirst();
        }
        known.add(new StoredRumor(item, hops));
        if (nextCycleNs == Env.NEVER) {
            nextCycleNs = cycleFrom(env.nowNs());
        }
        env.out(new OverlayOutput.Notify<>(new Delivered(item, hops)));
        return true;
    }

    private boolean arrivedInThisCycle(Item item) {
        StoredRumor stored = find(item.id());
        return stored != null && stored.state == State.FRESH && stored.hops > 0;
    }

    private @Nullable StoredRumor find(long id) {
        for (int i = known.size() - 1; i >= 0; i--) {
            if (known.get(i).item.id() == id) {
                return known.get(i);
            }
        }
        return null;
    }

    private long cycleFrom(long ns) {
        long cycles = Math.max(0, Math.ceilDiv(ns - firstCycleNs, config.periodNs()));
        return firstCycleNs + cycles * config.periodNs();
    }

    private void cycle(Env<? super OverlayOutput<RumorMessage, EpidemicEvent>> env) {
        if (env.nowNs() < nextCycleNs) {
            return;
        }
        boolean hot = false;
        for (StoredRumor one : known) {
            closeCycle(one, env);
            if (one.state == State.FRESH) {
                one.state = State.HOT;
            }
            hot |= one.state == State.HOT;
        }
        if (config.variant() == Variant.PULL) {
            send(view.draw(env.random()), ASK, env);
        } else if (hot) {
            sendHotRumors(view.draw(env.random()), env);
        }
        boolean active = config.variant() == Variant.PULL || hot;
        nextCycleNs = active ? cycleFrom(env.nowNs() + 1) : Env.NEVER;
    }

    /** Evaluates and clears the feedback of the past cycle. Only pull with feedback and a counter uses the result. */
    private void closeCycle(StoredRumor one, Env<? super OverlayOutput<RumorMessage, EpidemicEvent>> env) {
        if (one.state == State.HOT && one.hasFeedback && !one.needed && countsCycles()) {
            countContact(one, env);
        }
        one.hasFeedback = false;
        one.needed = false;
    }

    private boolean countsCycles() {
        return config.variant() == Variant.PULL && config.feedback() && config.counter();
    }

    /** Sends all hot rumors to a site. */
    private void sendHotRumors(int to, Env<? super OverlayOutput<RumorMessage, EpidemicEvent>> env) {
        for (StoredRumor one : known) {
            if (one.state == State.HOT) {
                send(to, new RumorMessage.Rumor(one.item, one.hops + 1), env);
                if (!config.feedback()) {
                    countContact(one, env);
                }
            }
        }
    }

    private void onFeedback(RumorMessage.Verdict verdict, Env<? super OverlayOutput<RumorMessage, EpidemicEvent>> env) {
        StoredRumor one = find(verdict.id());
        if (one == null || one.state != State.HOT || !config.feedback()) {
            return;
        }
        one.hasFeedback = true;
        one.needed |= verdict.needed();
        if (verdict.needed()) {
            one.countedContacts = 0;
        } else if (!countsCycles()) {
            countContact(one, env);
        }
    }

    /**
     * Counts a contact, or a cycle of contacts, towards losing interest, and retires the rumor if the counter or coin
     * decides so.
     */
    private void countContact(StoredRumor one, Env<? super OverlayOutput<RumorMessage, EpidemicEvent>> env) {
        one.countedContacts++;
        boolean over = config.counter()
                ? one.countedContacts >= config.k()
                : env.random().nextInt(config.k()) == 0;
        if (over) {
            one.state = State.REMOVED;
            env.out(new OverlayOutput.Notify<>(new Retired(one.item)));
        }
    }

    private static void send(
            int to, RumorMessage message, Env<? super OverlayOutput<RumorMessage, EpidemicEvent>> env) {
        if (to != View.NOBODY) {
            env.out(new OverlayOutput.Send<>(to, message));
        }
    }
}
