package dev.starling.lab.simulations;

import dev.starling.internal.core.overlay.OverlayInput;
import dev.starling.lab.crowd.Crowd;
import dev.starling.overlay.swarming.SwarmingCommand;
import dev.starling.overlay.swarming.SwarmingEvent;
import dev.starling.overlay.swarming.SwarmingMessage;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeSet;

/** A simulated tracker that links each peer that joins the swarm, or has lost a neighbour, to random other peers. */
final class SwarmTracker {
    private static final int TRIES_MAX = 10;

    private final Crowd<SwarmingMessage, SwarmingCommand, SwarmingEvent> crowd;
    private final SplittableRandom random;
    private final int degree;
    private final int neighboursMax;
    private final List<Integer> online = new ArrayList<>();
    private final List<Set<Integer>> links = new ArrayList<>();

    /**
     * Creates a tracker.
     *
     * @param degree the mean number of neighbours per peer; a peer opens half of these links itself
     */
    SwarmTracker(
            Crowd<SwarmingMessage, SwarmingCommand, SwarmingEvent> crowd,
            SplittableRandom random,
            int degree,
            int neighboursMax) {
        this.crowd = crowd;
        this.random = random;
        this.degree = degree;
        this.neighboursMax = neighboursMax;
        for (int peer = 0; peer < crowd.size(); peer++) {
            links.add(new TreeSet<>());
        }
    }

    void join(int peer) {
        crowd.command(peer, new SwarmingCommand());
        for (int i = 0; i < Math.max(1, degree / 2); i++) {
            link(peer);
        }
        online.add(peer);
    }

    void leave(int peer) {
        crowd.kill(peer);
        online.remove(Integer.valueOf(peer));
        for (int neighbour : links.get(peer)) {
            links.get(neighbour).remove(peer);
            crowd.feed(neighbour, new OverlayInput.LinkDown<>(peer));
        }
        for (int neighbour : links.get(peer)) {
            if (links.get(neighbour).size() < degree) {
                link(neighbour);
            }
        }
        links.get(peer).clear();
    }

    private void link(int peer) {
        for (int tries = 0; tries < TRIES_MAX && !online.isEmpty(); tries++) {
            int other = online.get(random.nextInt(online.size()));
            if (other != peer
                    && links.get(other).size() < neighboursMax
                    && links.get(peer).add(other)) {
                links.get(other).add(peer);
                crowd.feed(peer, new OverlayInput.LinkUp<>(other));
                crowd.feed(other, new OverlayInput.LinkUp<>(peer));
                return;
            }
        }
    }
}
