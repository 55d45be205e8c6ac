package dev.starling.filesharing.gnutella.walk;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.filesharing.gnutella.walk.WalkConfig.Method;
import dev.starling.filesharing.gnutella.walk.WalkMessage.Check;
import dev.starling.filesharing.gnutella.walk.WalkMessage.Checked;
import dev.starling.filesharing.gnutella.walk.WalkMessage.Here;
import dev.starling.filesharing.gnutella.walk.WalkMessage.Spread;
import dev.starling.filesharing.gnutella.walk.WalkMessage.Step;
import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.internal.core.overlay.OverlayOutput;
import dev.starling.overlay.epidemic.Neighbours;
import dev.starling.overlay.epidemic.SeenIds;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state machine of a peer that starts and forwards searches. The package documentation describes the strategies.
 */
public final class WalkMachine
        implements Machine<OverlayInput<WalkMessage, Seek>, OverlayOutput<WalkMessage, WalkEvent>> {
    private static final int NO_PEER = -1;
    /** The maximum number of walkers that wait here for a response from their origin. Further walkers are dropped. */
    private static final int WAITING_MAX = 4096;

    private record PausedWalker(Step step, int from) {}

    private final WalkConfig config;
    private final int self;
    private final Surroundings surroundings;
    private final Neighbours neighbours;
    private @Nullable Map<Long, PausedWalker> waiting;
    private @Nullable Map<Long, SeenIds> walkedTo;
    private final SeenIds seen;
    /** The search that this peer started last. {@link #found} records whether it has a result. */
    private @Nullable Seek seek;

    private boolean found;
    private int ring;
    private long nextRingNs = Env.NEVER;

    /**
     * Creates a peer.
     *
     * @param neighbours the peers whose links are up from the start
     */
    public WalkMachine(WalkConfig config, int self, Surroundings surroundings, int... neighbours) {
        this.config = config;
        this.self = self;
        this.surroundings = surroundings;
        this.neighbours = new Neighbours(config.neighboursMax(), neighbours);
        seen = new SeenIds(config.seenMax());
    }

    @Override
    public long deadlineNs() {
        return nextRingNs;
    }

    @Override
    public void handle(OverlayInput<WalkMessage, Seek> input, Env<? super OverlayOutput<WalkMessage, WalkEvent>> env) {
        switch (input) {
            case OverlayInput.Received<WalkMessage, Seek> in -> received(in.from(), in.message(), env);
            case OverlayInput.Command<WalkMessage, Seek> in -> begin(in.command(), env);
            case OverlayInput.LinkUp<WalkMessage, Seek> in -> neighbours.add(in.peer());
            case OverlayInput.LinkDown<WalkMessage, Seek> in -> neighbours.remove(in.peer());
            case OverlayInput.Tick<WalkMessage, Seek> in -> {
                if (env.nowNs() >= nextRingNs) {
                    nextRing(env);
                }
            }
        }
    }

    private void begin(Seek command, Env<? super OverlayOutput<WalkMessage, WalkEvent>> env) {
        seek = command;
        found = false;
        int holder = surroundings.holder(command.key());
        if (holder != NO_PEER) {
            found(command.search(), holder, holder == self ? 0 : 1, env);
            return;
        }
        switch (config.method()) {
            case WALK -> {
                for (int i = 0; i < config.walkers() && neighbours.size() > 0; i++) {
                    forwardWalker(new Step(command.search(), self, command.key(), i, 0), NO_PEER, env);
                }
            }
            case FLOOD -> spread(new Spread(command.search(), self, command.key(), 0, config.ttl(), 0), NO_PEER, env);
            case RING -> {
                ring = 0;
                nextRing(env);
            }
        }
    }

    private void nextRing(Env<? super OverlayOutput<WalkMessage, WalkEvent>> env) {
        nextRingNs = Env.NEVER;
        Seek current = seek;
        if (current == null || found) {
            return;
        }
        ring++;
        if (ring > config.ttl()) {
            env.out(new OverlayOutput.Notify<>(new WalkEvent.GaveUp(current.search())));
            return;
        }
        nextRingNs = env.nowNs() + (ring + 1) * config.ringWait().toNanos();
        spread(new Spread(current.search(), self, current.key(), ring, ring, 0), NO_PEER, env);
    }

    private void received(int from, WalkMessage message, Env<? super OverlayOutput<WalkMessage, WalkEvent>> env) {
        switch (message) {
            case Step m -> onStep(from, m, env);
            case Check m -> {
                boolean wanted = seek != null && seek.search() == m.search() && !found;
                env.out(new OverlayOutput.Send<>(from, new Checked(m.search(), m.walker(), wanted)));
            }
            case Checked m -> onChecked(m, env);
            case Spread m -> onSpread(from, m, env);
            case Here m -> {
                if (seek != null && seek.search() == m.search()) {
                    found(m.search(), m.holder(), m.steps(), env);
                }
            }
        }
    }

    private void found(long search, int holder, int steps, Env<? super OverlayOutput<WalkMessage, WalkEvent>> env) {
        if (!found) {
            found = true;
            nextRingNs = Env.NEVER;
            env.out(new OverlayOutput.Notify<>(new WalkEvent.Found(search, holder, steps)));
        }
    }

    private void onStep(int from, Step step, Env<? super OverlayOutput<WalkMessage, WalkEvent>> env) {
        env.out(new OverlayOutput.Notify<>(new WalkEvent.Asked(step.search())));
        int holder = surroundings.holder(step.key());
        if (holder != NO_PEER) {
            env.out(new OverlayOutput.Send<>(step.origin(), new Here(step.search(), holder, step.steps())));
        } else if (step.steps() >= config.ttl()) {
            return;
        } else if (step.steps() % config.checkEvery() == 0) {
            if (waiting == null) {
                waiting = new LinkedHashMap<>();
            }
            if (waiting.size() < WAITING_MAX) {
                waiting.put(id(step.search(), step.walker()), new PausedWalker(step, from));
                env.out(new OverlayOutput.Send<>(step.origin(), new Check(step.search(), step.walker())));
            }
        } else {
            forwardWalker(step, from, env);
        }
    }

    private void onChecked(Checked answer, Env<? super OverlayOutput<WalkMessage, WalkEvent>> env) {
        PausedWalker walker = waiting == null ? null : waiting.remove(id(answer.search(), answer.walker()));
        if (walker != null && answer.wanted()) {
            forwardWalker(walker.step(), walker.from(), env);
        }
    }

    /**
     * Forwards a walker to a random neighbour or, if walks are biased, to the highest-capacity neighbour to which this
     * peer has not yet sent the search.
     */
    private void forwardWalker(Step step, int from, Env<? super OverlayOutput<WalkMessage, WalkEvent>> env) {
        if (neighbours.size() == 0) {
            return;
        }
        int to = surroundings.biased() ? highestCapacityNeighbour(step.search(), env) : randomNeighbour(from, env);
        env.out(new OverlayOutput.Send<>(
                to, new Step(step.search(), step.origin(), step.key(), step.walker(), step.steps() + 1)));
    }

    /** Returns a random neighbour, avoiding the previous hop if there is another. */
    private int randomNeighbour(int from, Env<?> env) {
        int to = neighbours.at(env.random().nextInt(neighbours.size()));
        while (to == from && neighbours.size() > 1) {
            to = neighbours.at(env.random().nextInt(neighbours.size()));
        }
        return to;
    }

    private int highestCapacityNeighbour(long search, Env<?> env) {
        if (walkedTo == null) {
            walkedTo = new LinkedHashMap<>();
        }
        if (walkedTo.size() > config.seenMax()) {
            walkedTo.remove(walkedTo.keySet().iterator().next());
        }
        SeenIds visited = walkedTo.computeIfAbsent(search, none -> new SeenIds(neighbours.size()));
        int best = NO_PEER;
        for (int i = 0; i < neighbours.size(); i++) {
            int peer = neighbours.at(i);
            if (!visited.contains(peer)
                    && (best == NO_PEER || surroundings.capacity(peer) > surroundings.capacity(best))) {
                best = peer;
            }
        }
        if (best == NO_PEER) {
            best = neighbours.at(env.random().nextInt(neighbours.size()));
        }
        visited.add(best);
        return best;
    }

    private void onSpread(int from, Spread copy, Env<? super OverlayOutput<WalkMessage, WalkEvent>> env) {
        if (copy.ttl() < 1 || copy.origin() == self || !seen.add(id(copy.search(), copy.ring()))) {
            return;
        }
        // Each ring is reported, because a later ring revisits the peers of the earlier ones.
        env.out(new OverlayOutput.Notify<>(new WalkEvent.Asked(copy.search())));
        int holder = surroundings.holder(copy.key());
        if (holder != NO_PEER) {
            env.out(new OverlayOutput.Send<>(copy.origin(), new Here(copy.search(), holder, copy.hops())));
        }
        int ttl = Math.min(copy.ttl(), config.method() == Method.WALK ? 0 : config.ttl()) - 1;
        if (ttl > 0) {
            spread(new Spread(copy.search(), copy.origin(), copy.key(), copy.ring(), ttl, copy.hops()), from, env);
        }
    }

    private void spread(Spread copy, int except, Env<? super OverlayOutput<WalkMessage, WalkEvent>> env) {
        Spread sent = new Spread(copy.search(), copy.origin(), copy.key(), copy.ring(), copy.ttl(), copy.hops() + 1);
        for (int i = 0; i < neighbours.size(); i++) {
            int peer = neighbours.at(i);
            if (peer != except) {
                env.out(new OverlayOutput.Send<>(peer, sent));
            }
        }
    }

    private static long id(long search, int part) {
        return search * 0x9e3779b97f4a7c15L + part;
    }
}
