package dev.starling.internal.libp2p.liveness;

import static dev.starling.internal.libp2p.liveness.Timing.LONG_AGO;
import static dev.starling.internal.libp2p.liveness.Timing.RETRANSMISSION_NS;

import dev.starling.core.Env;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * Finds the connections that the peer no longer has. Each round probes all connections, and each response states how many the peer has.
 * If that many have responded, the others have ended at the peer.
 */
final class Census {
    private final Collection<PathState> paths;
    private final List<PathState> asked = new ArrayList<>(0);
    private final List<PathState> awaited = new ArrayList<>(0);
    /** The connections that the peer had certainly admitted when the round began, and that have not responded in it. */
    private final List<PathState> missing = new ArrayList<>(0);

    private int responses;
    private int connectionsMax;
    private boolean peerHasLostOne;
    private boolean inconsistent;
    private boolean requested;
    private long beganNs = LONG_AGO;
    private long intervalNs;

    Census(Collection<PathState> paths) {
        this.paths = paths;
    }

    /** Makes a round due, because a connection has fallen silent or the peer has lost one. */
    void request() {
        requested |= paths.size() > 1;
    }

    void onProbed(PathState state, LivenessInput.Probed result) {
        if (!awaited.remove(state) || !result.answered()) {
            return;
        }
        responses++;
        inconsistent |= !missing.remove(state) || (responses > 1 && result.connections() != connectionsMax);
        connectionsMax = Math.max(connectionsMax, result.connections());
        peerHasLostOne |= result.lostOne();
        // Several responses add up only if all their connections existed when the peer first counted, and agree.
        if (responses >= connectionsMax && (responses == 1 || !inconsistent)) {
            missing.forEach(one -> one.onUnknownToPeer(
                    peerHasLostOne ? Evidence.RESET : Evidence.RESTART, state.path.probeTimeoutNs()));
        }
    }

    /** Sends the probes that are due, and returns the time of the next round. */
    long advance(Env<? super LivenessOutput> env) {
        awaited.removeIf(state -> !paths.contains(state));
        asked.retainAll(paths);
        missing.retainAll(paths);
        if (!requested && paths.stream().noneMatch(state -> state.verdict.isSilent())) {
            if (awaited.isEmpty()) {
                asked.clear();
                missing.clear();
            }
            return Env.NEVER;
        }
        List<PathState> usable = paths.stream().filter(PathState::isUsable).toList();
        if (usable.isEmpty()) {
            return Env.NEVER;
        }
        // A connection that is being probed joins when that probe has its response, which may be out of date.
        List<PathState> ready = usable.stream().filter(state -> !state.probing).toList();
        boolean running = awaited.stream().anyMatch(PathState::isUsable);
        if (!running && !ready.isEmpty()) {
            boolean changed = requested || !asked.containsAll(ready);
            if (!changed && env.nowNs() < beganNs + intervalNs) {
                return beganNs + intervalNs;
            }
            begin(changed ? 2 * RETRANSMISSION_NS : Math.min(2 * intervalNs, Timing.KEEP_ALIVE_NS), env.nowNs());
        }
        for (PathState state : ready) {
            if (!asked.contains(state)) {
                asked.add(state);
                awaited.add(state);
                state.probeNow(env);
            }
        }
        return Env.NEVER;
    }

    private void begin(long nextIntervalNs, long nowNs) {
        requested = false;
        beganNs = nowNs;
        intervalNs = nextIntervalNs;
        responses = 0;
        connectionsMax = 0;
        peerHasLostOne = false;
        inconsistent = false;
        asked.clear();
        awaited.clear();
        missing.clear();
        paths.stream().filter(state -> state.path.identified()).forEach(missing::add);
    }
}
