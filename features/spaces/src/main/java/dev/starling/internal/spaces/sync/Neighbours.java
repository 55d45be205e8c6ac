package dev.starling.internal.spaces.sync;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.core.retry.Backoff;
import dev.starling.internal.core.util.Nanos;
import dev.starling.internal.spaces.acts.Roster;
import dev.starling.spaces.Role;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the members to call. In a small space, those are all. In a large one, they are the keepers, the next two devices that respond on the
 * ring of public keys, which connects all that are online, and one at a random place, which keeps the paths short.
 */
public final class Neighbours {
    private static final int SMALL_SPACE = 8;
    private static final int SUCCESSORS = 2;
    private static final int CALLS_MAX = 8;

    /** The pause after many failures grows by this much for each member, which bounds the traffic of a device that is alone. */
    private static final long PAUSE_PER_MEMBER_NS = 180 * Nanos.SECOND;

    /** The pause grows faster with each such number of members, because a device that is alone calls them all. */
    private static final int MEMBERS_PER_DOUBLING = 32;

    /** A session lasts this long after its device has ceased to be wanted, so that a brief change costs no new connection. */
    private static final long SURPLUS_NS = 300 * Nanos.SECOND;

    private static final class Attempts {
        boolean isKeeper;
        long surplusNs = Env.NEVER;
        int failures;
        long nextNs;
    }

    private final Bytes own;
    private final RandomGenerator random;
    /** A place among the keys. An index would lead to another device after each admission, and so to a session with every member. */
    private final Bytes shortcut;

    private final Map<Bytes, Attempts> attempts = new HashMap<>();
    private final Set<Bytes> calling = new HashSet<>();
    private long deadlineNs = Env.NEVER;
    private long surplusNs = Env.NEVER;
    private int members;

    /** The arguments of the last call of {@link #due}, unless something else has changed since. */
    private @Nullable Roster lastRoster;

    private Set<Bytes> lastLinked = Set.of();

    public Neighbours(Bytes own, RandomGenerator random) {
        this.own = own;
        this.random = random;
        shortcut = Bytes.wrap(
                ByteBuffer.allocate(Long.BYTES).putLong(random.nextLong()).array());
    }

    /**
     * Returns the devices to call now. The caller reports each result to {@link #onEnded}.
     *
     * @param linked the devices with which a session is established
     */
    public List<Bytes> due(Roster roster, Set<Bytes> linked, long nowNs) {
        // The caller asks after each change of the space, whose cost must not depend on the number of members.
        if (roster == lastRoster && linked.equals(lastLinked) && nowNs < deadlineNs) {
            return List.of();
        }
        lastRoster = roster;
        lastLinked = Set.copyOf(linked);
        List<Bytes> ring = roster.seats().stream()
                .map(Roster.Seat::device)
                .filter(device -> !device.equals(own))
                .distinct()
                .sorted()
                .toList();
        members = ring.size();
        attempts.keySet().retainAll(new HashSet<>(ring));
        Set<Bytes> wanted = new LinkedHashSet<>();
        roster.seats().stream()
                .filter(seat -> seat.role() == Role.KEEPER && !seat.device().equals(own))
                .forEach(seat -> wanted.add(seat.device()));
        wanted.forEach(keeper -> attempts.computeIfAbsent(keeper, any -> new Attempts()).isKeeper = true);
        walk(ring, own, ring.size() < SMALL_SPACE ? ring.size() : SUCCESSORS, linked, wanted);
        walk(ring, shortcut, 1, linked, wanted);

        noteSurplus(linked, wanted, nowNs);

        List<Bytes> due = new ArrayList<>();
        deadlineNs = Env.NEVER;
        for (Bytes device : wanted) {
            Attempts state = attempts.computeIfAbsent(device, any -> new Attempts());
            if (linked.contains(device) || calling.contains(device)) {
                continue;
            }
            if (state.nextNs > nowNs) {
                deadlineNs = Math.min(deadlineNs, state.nextNs);
            } else if (calling.stream().filter(other -> !linked.contains(other)).count() < CALLS_MAX) {
                calling.add(device);
                due.add(device);
            }
        }
        return due;
    }

    private void noteSurplus(Set<Bytes> linked, Set<Bytes> wanted, long nowNs) {
        linked.forEach(device -> attempts.computeIfAbsent(device, any -> new Attempts()));
        surplusNs = Env.NEVER;
        attempts.forEach((device, state) -> {
            state.surplusNs = linked.contains(device) && !wanted.contains(device)
                    ? Math.min(state.surplusNs, nowNs + SURPLUS_NS)
                    : Env.NEVER;
            surplusNs = Math.min(surplusNs, state.surplusNs);
        });
    }

    /**
     * Returns the linked devices that {@link #due} has not wanted for some minutes. The caller ends the sessions that it has begun with them.
     * Otherwise an inviter would stay connected to all its guests.
     */
    public SortedSet<Bytes> takeSurplus(long nowNs) {
        SortedSet<Bytes> surplus = new TreeSet<>();
        if (nowNs >= surplusNs) {
            surplusNs = Env.NEVER;
            attempts.forEach((device, state) -> {
                if (nowNs >= state.surplusNs) {
                    surplus.add(device);
                    state.surplusNs = nowNs + SURPLUS_NS;
                }
                surplusNs = Math.min(surplusNs, state.surplusNs);
            });
        }
        return surplus;
    }

    /** Wants the devices from a place on the ring onwards, until enough of them are linked or have not failed yet. */
    private void walk(List<Bytes> ring, Bytes place, int count, Set<Bytes> linked, Set<Bytes> wanted) {
        int first = (int)
                ring.stream().filter(device -> device.compareTo(place) < 0).count();
        int missing = count;
        for (int i = 0; i < ring.size() && missing > 0; i++) {
            Bytes device = ring.get((first + i) % ring.size());
            wanted.add(device);
            Attempts state = attempts.get(device);
            if (linked.contains(device) || state == null || state.failures == 0) {
                missing--;
            }
        }
    }

    /** Returns when {@link #due} or {@link #takeSurplus} has another result even if nothing else changes. */
    public long deadlineNs() {
        return Math.min(deadlineNs, surplusNs);
    }

    /** @param synced whether the session has got as far as exchanging everything */
    public void onEnded(Bytes device, boolean synced, long nowNs) {
        lastRoster = null;
        calling.remove(device);
        Attempts state = attempts.computeIfAbsent(device, any -> new Attempts());
        int doublings = state.isKeeper || state.failures == 0 ? 1 : 1 + members / MEMBERS_PER_DOUBLING;
        state.failures = synced ? 1 : state.failures + doublings;
        Backoff backoff = Backoff.exponential(Nanos.SECOND, Math.max(1, members) * PAUSE_PER_MEMBER_NS);
        state.nextNs = nowNs + backoff.jitteredDelayNs(state.failures, random);
    }

    /** Ends all pauses, because this device has regained its network or a user waits. */
    public void hurry() {
        lastRoster = null;
        attempts.values().forEach(state -> {
            state.nextNs = 0;
            state.failures = Math.min(state.failures, 1);
        });
    }
}
