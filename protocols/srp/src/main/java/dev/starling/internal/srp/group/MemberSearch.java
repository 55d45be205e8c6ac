package dev.starling.internal.srp.group;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.internal.core.collections.TokenBucket;
import dev.starling.internal.srp.timing.SrpTiming;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.SequencedMap;
import java.util.function.Consumer;
import java.util.function.Predicate;

/**
 * Schedules the JOINs for groups without a connected member (§22). A search starts with a change, such as a new group or a lost peer, and
 * ends with the first member or after a minute, so idle groups cause none. Searches stay below the rate at which peers accept JOINs.
 */
public final class MemberSearch {
    /** The delay before each request to the bootstrap peers. They outlast the time in which a restarted one regains its peers. */
    private static final long[] DELAYS_NS = {30 * MS, SrpTiming.SEARCH_RETRY_NS, 4 * SECOND, 15 * SECOND, 40 * SECOND};

    private static final int REQUESTS_PER_SECOND = 10;
    private static final int REQUESTS_AT_ONCE = 100;

    /** The delay before the one relayed JOIN, which finds members at other bootstrap peers but costs a hundred datagrams. */
    private static final long RELAYED_DELAY_NS = 3 * SECOND;

    private static final int RELAYED_AT_ONCE = 16;

    /** The groups that wait for one step of their search, in the order in which they become due. */
    private record Step(long delayNs, TokenBucket rate, SequencedMap<GroupId, Long> dueNs) {
        Step(long delayNs, TokenBucket rate) {
            this(delayNs, rate, new LinkedHashMap<>(0));
        }

        void add(GroupId group, long nowNs) {
            dueNs.putIfAbsent(group, nowNs + delayNs);
        }

        long deadlineNs() {
            return dueNs.isEmpty() ? Env.NEVER : Math.max(dueNs.firstEntry().getValue(), rate.nextNs(1));
        }

        void run(long nowNs, Predicate<GroupId> lacksMembers, Consumer<GroupId> send) {
            while (deadlineNs() <= nowNs) {
                Map.Entry<GroupId, Long> first = dueNs.pollFirstEntry();
                if (lacksMembers.test(first.getKey()) && rate.take(1, nowNs)) {
                    send.accept(first.getKey());
                }
            }
        }
    }

    private final Step[] requests = new Step[DELAYS_NS.length];
    private final Step relayed = new Step(RELAYED_DELAY_NS, TokenBucket.perSecond(1, RELAYED_AT_ONCE));

    public MemberSearch() {
        TokenBucket rate = TokenBucket.perSecond(REQUESTS_PER_SECOND, REQUESTS_AT_ONCE);
        for (int i = 0; i < requests.length; i++) {
            requests[i] = new Step(DELAYS_NS[i], rate);
        }
    }

    /**
     * Starts a search, or restarts it.
     *
     * @param far whether to search beyond the bootstrap peers too
     */
    public void start(GroupId group, boolean far, long nowNs) {
        for (int i = 1; i < requests.length; i++) {
            requests[i].dueNs().remove(group);
        }
        requests[0].add(group, nowNs);
        if (far) {
            relayed.add(group, nowNs);
        }
    }

    public long deadlineNs() {
        long next = relayed.deadlineNs();
        for (Step step : requests) {
            next = Math.min(next, step.deadlineNs());
        }
        return next;
    }

    /** Runs the steps that are due. First requests go before repeated ones. */
    public void tick(long nowNs, Predicate<GroupId> lacksMembers, Consumer<GroupId> request, Consumer<GroupId> relay) {
        for (int i = 0; i < requests.length; i++) {
            int next = i + 1;
            requests[i].run(nowNs, lacksMembers, group -> {
                request.accept(group);
                if (next < requests.length) {
                    requests[next].add(group, nowNs);
                }
            });
        }
        relayed.run(nowNs, lacksMembers, relay);
    }
}
