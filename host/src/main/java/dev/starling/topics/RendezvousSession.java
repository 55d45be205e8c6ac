package dev.starling.topics;

import static dev.starling.internal.core.util.Nanos.MINUTE;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.core.collections.TokenBucket;
import dev.starling.internal.core.retry.Backoff;
import dev.starling.internal.libp2p.rendezvous.RendezvousMessage;
import dev.starling.internal.libp2p.rendezvous.RendezvousStatus;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;

/**
 * This host's registrations and cookies at one rendezvous point, and the choice of its next requests. It has no clock and does no IO.
 *
 * <p>A lookup follows each registration, so of any two peers the later one finds the earlier one. Further lookups only help if the later
 * peer cannot dial the earlier one. Those are polls, which share one rate however many names there are.
 */
final class RendezvousSession {
    /** A Starling point serves at least 30 requests a minute. A name can need two requests. */
    private static final int POLLS_PER_MINUTE = 15;

    private static final int POLLS_BURST = 30;
    private static final Backoff AFTER_REFUSAL = Backoff.exponential(MINUTE / 2, 16 * MINUTE);
    /** After a refused lookup, which indicates a rate limit, all requests are sent at the rate of polls for this time. */
    private static final long THROTTLED_NS = 10 * MINUTE;

    private static final class Name {
        Bytes cookie = Bytes.EMPTY;
        /** The record that the point has accepted. */
        Bytes record = Bytes.EMPTY;

        long renewAtNs;
        /** The consecutive refusals of its registration, and the end of their backoff. */
        int refusals;

        long retryAtNs = Long.MIN_VALUE;
        /** Whether the point may have a registration, although its response may have been lost. */
        boolean offered;

        boolean lookedUp;
        boolean refused;
    }

    private final Map<String, Name> names = new HashMap<>();
    private final SequencedSet<String> urgent = new LinkedHashSet<>();
    private final SequencedSet<String> polls = new LinkedHashSet<>();
    private final SequencedSet<String> left = new LinkedHashSet<>();
    private final TokenBucket pollRate = new TokenBucket(POLLS_PER_MINUTE, MINUTE, POLLS_BURST);
    private long throttledUntilNs = Long.MIN_VALUE;

    /**
     * Queues what a name needs.
     *
     * @param record this host's current record, or empty if it has no address that is useful at this point
     * @param poll whether to look for new registrations if nothing else is due
     */
    void look(String name, Bytes record, boolean poll, long nowNs) {
        left.remove(name);
        boolean isNew = !names.containsKey(name);
        Name state = names.computeIfAbsent(name, first -> new Name());
        // No other peer can find a host without a record, so all its lookups matter.
        boolean due = !state.lookedUp || needsRegistration(state, record, nowNs) || (poll && record.isEmpty());
        if (due && nowNs >= throttledUntilNs) {
            urgent.add(name);
        } else if (isNew) {
            polls.addFirst(name);
        } else if (due || poll) {
            polls.add(name);
        }
    }

    private static boolean needsRegistration(Name state, Bytes record, long nowNs) {
        return !record.isEmpty()
                && nowNs >= state.retryAtNs
                && (!record.equals(state.record) || nowNs >= state.renewAtNs);
    }

    /** Makes the next poll request all registrations of a name. */
    void refresh(String name) {
        Name state = names.get(name);
        if (state != null) {
            state.cookie = Bytes.EMPTY;
            polls.addFirst(name);
        }
    }

    void leave(String name) {
        urgent.remove(name);
        polls.remove(name);
        Name state = names.remove(name);
        if (state != null && state.offered) {
            left.add(name);
        }
    }

    /** Returns whether the point has refused the latest request for a name because of a limit. */
    boolean isRefused(String name) {
        Name state = names.get(name);
        return state != null && state.refused;
    }

    long registrations() {
        return names.values().stream().filter(state -> !state.record.isEmpty()).count();
    }

    /** Returns when {@link #takeRequests} has requests. The time may be in the past. */
    long dueNs(long nowNs) {
        if (!urgent.isEmpty() || !left.isEmpty()) {
            return nowNs;
        }
        if (polls.isEmpty()) {
            return Env.NEVER;
        }
        // Waiting for several tokens lets the polls share a stream.
        return pollRate.nextNs(Math.min(polls.size(), POLLS_PER_MINUTE));
    }

    /** Removes and returns the requests that are due, for at most this number of names. */
    List<RendezvousMessage> takeRequests(int namesMax, Bytes record, long nowNs) {
        List<RendezvousMessage> requests = new ArrayList<>();
        for (int taken = 0; taken < namesMax; taken++) {
            if (!left.isEmpty()) {
                requests.add(new RendezvousMessage.Unregister(left.removeFirst()));
            } else if (!urgent.isEmpty()) {
                addRequests(urgent.removeFirst(), record, nowNs, requests);
            } else if (!polls.isEmpty() && pollRate.take(1, nowNs)) {
                addRequests(polls.removeFirst(), record, nowNs, requests);
            } else {
                break;
            }
        }
        return requests;
    }

    private void addRequests(String name, Bytes record, long nowNs, List<RendezvousMessage> requests) {
        polls.remove(name);
        Name state = names.get(name);
        if (state != null) {
            if (needsRegistration(state, record, nowNs)) {
                state.offered = true;
                requests.add(new RendezvousMessage.Register(name, record, 0));
            }
            requests.add(new RendezvousMessage.Discover(name, 0, state.cookie));
        }
    }

    void onRegistered(RendezvousMessage.Register request, RendezvousMessage.Registered response, long nowNs) {
        Name state = names.get(request.namespace());
        if (state == null) {
            return;
        }
        state.refused = response.status() == RendezvousStatus.UNAVAILABLE;
        if (response.status() == RendezvousStatus.OK) {
            state.record = request.record();
            state.refusals = 0;
            state.renewAtNs = nowNs + Math.clamp(response.seconds() / 2, 1, 86_400) * SECOND;
        } else {
            state.retryAtNs = nowNs + AFTER_REFUSAL.delayNs(++state.refusals);
        }
    }

    void onDiscovered(RendezvousMessage.Discover request, RendezvousMessage.Discovered response, long nowNs) {
        Name state = names.get(request.namespace());
        if (state == null) {
            return;
        }
        // If the cookie was cleared while this request was in flight, the next one must still start from the beginning.
        boolean continues = response.status() == RendezvousStatus.OK && state.cookie.equals(request.cookie());
        state.cookie = continues ? response.cookie() : Bytes.EMPTY;
        state.lookedUp = response.status() == RendezvousStatus.OK;
        state.refused = response.status() == RendezvousStatus.UNAVAILABLE || (state.refused && state.record.isEmpty());
        if (response.status() == RendezvousStatus.UNAVAILABLE) {
            // A Starling point also responds like this if it has evicted the registration.
            state.record = Bytes.EMPTY;
        }
        if (!state.lookedUp && response.status() != RendezvousStatus.INVALID_COOKIE) {
            throttle(nowNs);
        }
    }

    private void throttle(long nowNs) {
        throttledUntilNs = nowNs + THROTTLED_NS;
        polls.addAll(urgent);
        urgent.clear();
    }
}
