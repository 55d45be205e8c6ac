package dev.starling.internal.libp2p.liveness;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;
import static dev.starling.internal.libp2p.liveness.Timing.LONG_AGO;
import static dev.starling.internal.libp2p.liveness.Timing.RETRANSMISSION_NS;
import static dev.starling.internal.libp2p.liveness.Timing.SHORT_OUTAGE_NS;

import dev.starling.core.Env;
import dev.starling.internal.libp2p.liveness.DialSchedule.Pace;
import dev.starling.internal.libp2p.liveness.LivenessInput.Snapshot;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.Map;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Decides when to dial one peer. All needs share one schedule for each route, and the most pressing need sets its pace.
 *
 * <p>The host asks a relay to report the peer's return after 5 s, if the peer has advertised an address there and was not reached in a private network.
 * It assumes that a relay has limits until a reservation or a circuit shows otherwise, unless the relay is Starling.
 */
final class DialBudget {
    /** The time for which dials stay frequent after a reset of the backoff. */
    private static final long FREQUENT_NS = SHORT_OUTAGE_NS;
    /** A connection that ends sooner does not reset the backoff, so a peer that closes it at once is not dialed in a loop. */
    private static final long STABLE_NS = SHORT_OUTAGE_NS;

    private static final long URGENT_INTERVAL_NS = 3 * RETRANSMISSION_NS;
    private static final long INTERVAL_MAX_NS = 3 * Timing.BACKOFF_MAX_NS / 10;
    private static final long LIMITED_INTERVAL_NS = 3 * SHORT_OUTAGE_NS / 2;
    private static final Pace AWAIT_PACE = new Pace(SHORT_OUTAGE_NS / 2, INTERVAL_MAX_NS);

    /** Short dials overlap, because TCP and QUIC back off within each. One at a time is long, so that a slow link can complete it. */
    private static final long TIMEOUT_NS = 2 * Timing.HEARTBEAT_NS;

    private static final long LONG_TIMEOUT_NS = SHORT_OUTAGE_NS;

    /** The mean interval between searches for any absent contact: for the first search of each, and for the later ones. */
    private static final long FIRST_CONTACT_SEARCH_NS = 40 * MS;

    private static final long CONTACT_SEARCH_NS = Timing.DIAL_NS;
    /** A contact that was lost this recently is exempt from that rate. */
    private static final long RECENT_NS = 6 * SHORT_OUTAGE_NS;

    /** The limit on connections that have not been replaced. */
    private static final int CONNECTIONS_MAX = 4;

    /** Replaced connections may stay until their transport's timeout. With more than this, the swarm would close those in use. */
    private static final int ALL_CONNECTIONS_MAX = 7;

    private final Collection<PathState> paths;
    private final BooleanSupplier mayReplace;
    private final Route direct = new Route(/* relayed= */ false);
    private final Route circuits = new Route(/* relayed= */ true);
    private final DialSchedule searches = new DialSchedule();
    private final DialSchedule awaits = new DialSchedule();
    /** The needs that are not met, each with the earliest time of its first search. */
    private final Map<Need, Long> unmet = new EnumMap<>(Need.class);
    /** The needs that are met after they were not, each with the time of that change. */
    private final Map<Need, Long> met = new EnumMap<>(Need.class);

    private boolean urgent;
    private int relays;
    private int runningSearches;
    private boolean connected;
    private boolean onlyLimited;
    private long lostNs = LONG_AGO;
    private long outageNs = LONG_AGO;
    private long resetNs = LONG_AGO;
    /** A number from 0 to 1, which keeps peers from searching in step. */
    private double phase;

    private long deadlineNs;

    DialBudget(Collection<PathState> paths, BooleanSupplier mayReplace) {
        this.paths = paths;
        this.mayReplace = mayReplace;
    }

    void resetBackoff(long nowNs) {
        resetNs = nowNs;
        direct.schedule.restart();
        circuits.schedule.restart();
        searches.restart();
        unmet.replace(Need.CONTACT, nowNs);
    }

    void onSearchEnded() {
        runningSearches--;
    }

    /** Starts the attempts that are due, and returns the time of the next one. */
    long advance(Snapshot snapshot, Env<? super LivenessOutput> env) {
        boolean polled = !Collections.disjoint(Need.POLLING, unmet.keySet());
        updateNeeds(snapshot, polled, env);
        if (polled && Collections.disjoint(Need.POLLING, unmet.keySet())) {
            env.out(new LivenessOutput.Cancel());
        }
        deadlineNs = Env.NEVER;
        for (Need need : unmet.keySet()) {
            if (need.searchMinNs > 0 && (need == Need.REPLACEMENT || !any(PathState::isUsable))) {
                search(need, snapshot, env);
            }
            if (Need.POLLING.contains(need)) {
                poll(need, snapshot, env);
            }
        }
        return deadlineNs;
    }

    private void updateNeeds(Snapshot snapshot, boolean polled, Env<?> env) {
        long nowNs = env.nowNs();
        lostNs = connected ? nowNs : lostNs;
        connected = any(state -> state.path.open());
        onlyLimited = connected ? !any(state -> state.path.open() && !state.path.limited()) : onlyLimited;
        met.remove(Need.REPLACEMENT);
        for (Need need : Need.values()) {
            if ((need != Need.REPLACEMENT && !snapshot.needs().contains(need)) || isMet(need)) {
                if (unmet.remove(need) != null) {
                    met.put(need, nowNs);
                }
            } else if (!unmet.containsKey(need)) {
                onUnmet(need, env);
            }
        }
        // A relay that responds again shows that the network has returned.
        if ((polled && snapshot.routes().relays() > relays && !snapshot.routes().awaited())
                || (snapshot.urgent() && !urgent)) {
            resetBackoff(nowNs);
            awaits.restart();
        }
        relays = snapshot.routes().relays();
        urgent = snapshot.urgent();
    }

    private boolean isMet(Need need) {
        return switch (need) {
            case REPLACEMENT -> !any(state -> state.path.open() && state.verdict == Verdict.SILENT);
            case RESERVATION, CONTACT -> connected;
            case OPENED_STREAM -> any(state -> state.isUsable() && !state.path.limited());
            case DATAGRAMS, ACCEPTED_STREAM, RELAY -> any(PathState::isUsable);
        };
    }

    private void onUnmet(Need need, Env<?> env) {
        long nowNs = env.nowNs();
        phase = env.random().nextDouble();
        // A public relay ends its circuits after two minutes, and must not be asked for a new one each time.
        long delayNs = need == Need.CONTACT && onlyLimited ? need.searchMaxNs : need.searchDelayNs;
        unmet.put(need, Math.max(nowNs, lostNs + (long) (delayNs * (1 + phase) / 2)));
        if (nowNs - met.getOrDefault(need, LONG_AGO) >= STABLE_NS) {
            searches.restart();
            if (Need.POLLING.contains(need)) {
                outageNs = nowNs;
                awaits.restart();
                resetBackoff(nowNs);
            }
        }
    }

    private void search(Need need, Snapshot snapshot, Env<? super LivenessOutput> env) {
        long nowNs = env.nowNs();
        long earliestNs = Objects.requireNonNull(unmet.get(need));
        Pace pace = new Pace(need.searchMinNs, need.searchMaxNs);
        if (need == Need.CONTACT && nowNs - lostNs > RECENT_NS) {
            long others = Math.max(0, snapshot.absentContacts() - 1);
            earliestNs += (long) (phase * others * FIRST_CONTACT_SEARCH_NS);
            pace = atLeast(pace, others * CONTACT_SEARCH_NS);
        } else if (Need.POLLING.contains(need)) {
            pace = backedOff(pace, snapshot, nowNs);
        }
        // A search asks the relays too, so it takes the turn of a circuit, but leaves most turns to them.
        boolean takesTurn = snapshot.routes().limitedRelays() && need != Need.REPLACEMENT;
        if (takesTurn) {
            pace = atLeast(pace, 3 * LIMITED_INTERVAL_NS);
            earliestNs = Math.max(earliestNs, circuits.schedule.dueNs(limitedPace(nowNs)));
        }
        long current = paths.stream().filter(state -> !state.wasReplaced).count();
        boolean full = connected
                ? runningSearches > 1
                        || current + runningSearches >= CONNECTIONS_MAX
                        || paths.size() + runningSearches >= ALL_CONNECTIONS_MAX
                : runningSearches > 0;
        if (full
                || !reachOrSchedule(Math.max(earliestNs, searches.dueNs(pace)), nowNs)
                || (connected && !mayReplace.getAsBoolean())) {
            return;
        }
        if (takesTurn) {
            circuits.schedule.attempted(limitedPace(nowNs), nowNs, env.random());
        }
        searches.attempted(pace, nowNs, env.random());
        runningSearches++;
        env.out(new LivenessOutput.Search(connected));
    }

    private void poll(Need need, Snapshot snapshot, Env<? super LivenessOutput> env) {
        long nowNs = env.nowNs();
        long intervalNs = nowNs - resetNs < FREQUENT_NS ? need.pollNs : Math.max(need.pollNs, URGENT_INTERVAL_NS);
        Pace usual = backedOff(new Pace(intervalNs, intervalNs), snapshot, nowNs);
        Pace limited = backedOff(limitedPace(nowNs), snapshot, nowNs);
        if (need != Need.ACCEPTED_STREAM) {
            direct.dial(snapshot.routes().limitedPeer() ? limited : usual, env);
        }
        // A limited circuit serves only for hole punching, for which one is enough.
        if (relays == 0 || any(PathState::isUsable)) {
            return;
        }
        if (need == Need.ACCEPTED_STREAM) {
            if (reachOrSchedule(outageNs + FREQUENT_NS, nowNs)) {
                circuits.dial(new Pace(limited.minNs(), INTERVAL_MAX_NS), env);
            }
            return;
        }
        circuits.dial(snapshot.routes().limitedRelays() ? limited : usual, env);
        if (!snapshot.routes().awaited()
                && reachOrSchedule(Math.max(resetNs + AWAIT_PACE.minNs(), awaits.dueNs(AWAIT_PACE)), nowNs)) {
            awaits.attempted(AWAIT_PACE, nowNs, env.random());
            env.out(new LivenessOutput.AwaitReturn());
        }
    }

    /** Lets a pace grow, unless success is likely, or is urgent and cannot be learned in another way. */
    private Pace backedOff(Pace pace, Snapshot snapshot, long nowNs) {
        if (snapshot.routes().awaited()) {
            return new Pace(pace.minNs(), Timing.BACKOFF_MAX_NS);
        }
        return urgent || nowNs - resetNs < FREQUENT_NS ? pace : new Pace(pace.minNs(), INTERVAL_MAX_NS);
    }

    /** Returns the fastest pace for a public service. It changes in whole seconds, so that a deadline does not keep moving. */
    private Pace limitedPace(long nowNs) {
        long intervalNs = Math.clamp((nowNs - outageNs) / (3 * SECOND) * SECOND, SECOND, LIMITED_INTERVAL_NS);
        return new Pace(intervalNs, intervalNs);
    }

    private static Pace atLeast(Pace pace, long minNs) {
        return new Pace(Math.max(pace.minNs(), minNs), Math.max(pace.maxNs(), 2 * minNs));
    }

    /** Returns whether a time has come, and otherwise makes the machine wake up for it. */
    private boolean reachOrSchedule(long dueNs, long nowNs) {
        deadlineNs = dueNs > nowNs ? Math.min(deadlineNs, dueNs) : deadlineNs;
        return dueNs <= nowNs;
    }

    private boolean any(Predicate<PathState> condition) {
        for (PathState state : paths) {
            if (condition.test(state)) {
                return true;
            }
        }
        return false;
    }

    private final class Route {
        final DialSchedule schedule = new DialSchedule();
        private final boolean relayed;
        private long longDialNs = LONG_AGO;

        Route(boolean relayed) {
            this.relayed = relayed;
        }

        void dial(Pace pace, Env<? super LivenessOutput> env) {
            long nowNs = env.nowNs();
            while (reachOrSchedule(schedule.dueNs(pace), nowNs)) {
                boolean isLong = nowNs - outageNs >= TIMEOUT_NS && nowNs - longDialNs >= LONG_TIMEOUT_NS;
                longDialNs = isLong ? nowNs : longDialNs;
                schedule.attempted(pace, nowNs, env.random());
                env.out(new LivenessOutput.Dial(relayed, isLong ? LONG_TIMEOUT_NS : TIMEOUT_NS));
            }
        }
    }
}
