package dev.starling.overlay.epidemic.dandelion;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.overlay.epidemic.Delivered;
import dev.starling.overlay.epidemic.Item;
import dev.starling.overlay.epidemic.Neighbours;
import dev.starling.overlay.epidemic.Publish;
import dev.starling.overlay.epidemic.flood.FloodMachine;
import dev.starling.overlay.epidemic.flood.FloodMessage;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.TreeMap;

/** The state machine of a Dandelion peer. The package documentation describes the protocol. */
public final class DandelionMachine
        implements Machine<OverlayInput<DandelionMessage, Publish>, OverlayOutput<DandelionMessage, Delivered>> {
    private static final int SELF = -1;
    private static final int RELAYS = 2;

    private record Embargo(Item item, long untilNs) {}

    private final DandelionConfig config;
    private final Neighbours neighbours;
    private final FloodMachine flood;
    /** The items that this peer forwarded on a stem and has not yet seen in a flood, in arrival order. */
    private final Map<Long, Embargo> stems = new LinkedHashMap<>();

    private final int[] relays = new int[RELAYS];
    private final Map<Integer, Integer> relayOf = new TreeMap<>();
    private long epochEndsNs = Long.MIN_VALUE;

    /**
     * Creates a peer.
     *
     * @param neighbours the peers whose links are up from the start
     */
    public DandelionMachine(DandelionConfig config, int... neighbours) {
        this.config = config;
        this.neighbours = new Neighbours(config.flood().neighboursMax(), neighbours);
        flood = new FloodMachine(config.flood(), neighbours.clone());
    }

    @Override
    public long deadlineNs() {
        return stems.isEmpty() ? Env.NEVER : stems.values().iterator().next().untilNs();
    }

    @Override
    public void handle(
            OverlayInput<DandelionMessage, Publish> input,
            Env<? super OverlayOutput<DandelionMessage, Delivered>> env) {
        switch (input) {
            case OverlayInput.Command<DandelionMessage, Publish> in ->
                forwardOnStem(SELF, in.command().item(), env);
            case OverlayInput.Received<DandelionMessage, Publish> in -> {
                switch (in.message()) {
                    case DandelionMessage.Stem m -> onStemMessage(in.from(), m.item(), env);
                    case DandelionMessage.Fluff m -> {
                        stems.remove(m.copy().item().id());
                        flood(new OverlayInput.Received<>(in.from(), m.copy()), env);
                    }
                }
            }
            case OverlayInput.LinkUp<DandelionMessage, Publish> in -> {
                neighbours.add(in.peer());
                flood(new OverlayInput.LinkUp<>(in.peer()), env);
            }
            case OverlayInput.LinkDown<DandelionMessage, Publish> in -> {
                neighbours.remove(in.peer());
                epochEndsNs = Long.MIN_VALUE;
                flood(new OverlayInput.LinkDown<>(in.peer()), env);
            }
            case OverlayInput.Tick<DandelionMessage, Publish> in -> {
                while (env.nowNs() >= deadlineNs()) {
                    Embargo first = stems.values().iterator().next();
                    fluff(first.item(), env);
                }
            }
        }
    }

    /** Handles a stem message. The stem ends with the fluff probability, or if it has looped back to this peer. */
    private void onStemMessage(int from, Item item, Env<? super OverlayOutput<DandelionMessage, Delivered>> env) {
        if (stems.containsKey(item.id()) || env.random().nextDouble() < config.fluff()) {
            fluff(item, env);
        } else {
            forwardOnStem(from, item, env);
        }
    }

    private void forwardOnStem(int from, Item item, Env<? super OverlayOutput<DandelionMessage, Delivered>> env) {
        if (neighbours.size() == 0 || stems.size() >= config.stemsMax()) {
            fluff(item, env);
            return;
        }
        stems.put(item.id(), new Embargo(item, env.nowNs() + config.failSafe().toNanos()));
        env.out(new OverlayOutput.Send<>(relay(from, env), new DandelionMessage.Stem(item)));
    }

    private int relay(int from, Env<?> env) {
        if (env.nowNs() >= epochEndsNs) {
            epochEndsNs = env.nowNs() + config.epoch().toNanos();
            relayOf.clear();
            for (int i = 0; i < RELAYS; i++) {
                relays[i] = neighbours.at(env.random().nextInt(neighbours.size()));
            }
        }
        int which = relayOf.computeIfAbsent(from, none -> env.random().nextInt(RELAYS));
        // Avoid sending the item back to its sender, which would only create a loop.
        return relays[which] == from ? relays[1 - which] : relays[which];
    }

    private void fluff(Item item, Env<? super OverlayOutput<DandelionMessage, Delivered>> env) {
        stems.remove(item.id());
        flood(new OverlayInput.Command<>(new Publish(item)), env);
    }

    private void flood(
            OverlayInput<FloodMessage, Publish> input, Env<? super OverlayOutput<DandelionMessage, Delivered>> env) {
        Env<OverlayOutput<FloodMessage, Delivered>> own = env.as(output -> {
            switch (output) {
                case OverlayOutput.Send<FloodMessage, Delivered> out ->
                    env.out(new OverlayOutput.Send<>(out.to(), new DandelionMessage.Fluff(out.message())));
                case OverlayOutput.Notify<FloodMessage, Delivered> out ->
                    env.out(new OverlayOutput.Notify<>(out.event()));
            }
        });
        flood.handle(input, own);
    }
}
