package dev.starling.internal.groups;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.crypto.ClusterKeys;
import dev.starling.internal.host.problems.Problem;
import dev.starling.internal.host.problems.ProblemLog;
import dev.starling.internal.host.problems.WarningQuota;
import dev.starling.internal.srp.SrpCommand;
import dev.starling.internal.srp.SrpEvent;
import dev.starling.internal.srp.SrpLimit;
import dev.starling.internal.srp.SrpMachine;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.ObjLongConsumer;

/**
 * A machine decorator that logs reached limits, silent bootstrap peers and groups without members. The protocol has no event for a member that leaves, so
 * this class inspects the machine after an input, at most once a second. It has a deadline of its own only while a line is pending.
 */
final class SrpProblems implements Machine<DatagramInput<SrpCommand>, DatagramOutput<SrpEvent>> {
    private static final long BOOTSTRAP_GRACE_NS = 10 * SECOND;
    private static final long GROUP_GRACE_NS = 30 * SECOND;
    private static final int NAMED_PEERS_MAX = 4;
    private static final int GROUP_DIGITS = 8;

    /** The number of groups that may be inspected per second. */
    private static final int GROUPS_PER_SECOND = 100;

    /** The time for which a full peer table counts as the reason why a group has no members. */
    private static final long TABLE_FULL_NS = 600 * SECOND;

    private final Machine<DatagramInput<SrpCommand>, DatagramOutput<SrpEvent>> inner;
    private final SrpMachine srp;
    private final ProblemLog log;
    private final BooleanSupplier usesLibp2p;
    private final ObjLongConsumer<DatagramInput<SrpCommand>> handled;
    private final AtomicLong overflows;
    private final Set<Endpoint> bootstrap = new LinkedHashSet<>();
    private final Problem bootstrapProblem;
    private final WarningQuota groupWarnings;
    private final Map<ClusterKeys, Problem> groups = new LinkedHashMap<>();
    private long nextInspectionNs;
    private long lineDueNs = Env.NEVER;
    private long tableFullUntilNs = Long.MIN_VALUE;
    private boolean tableFull;

    /**
     * @param inner the machine to drive, which is or wraps {@code srp}
     * @param usesLibp2p tests whether the application uses libp2p; if it also has no group, it does not need this protocol
     * @param handled called after each input of the machine, with its time
     * @param overflows counts the messages that full subscriptions have dropped, until they are logged
     */
    SrpProblems(
            Machine<DatagramInput<SrpCommand>, DatagramOutput<SrpEvent>> inner,
            SrpMachine srp,
            ProblemLog log,
            BooleanSupplier usesLibp2p,
            ObjLongConsumer<DatagramInput<SrpCommand>> handled,
            AtomicLong overflows) {
        this.overflows = overflows;
        this.handled = handled;
        this.inner = inner;
        this.srp = srp;
        this.log = log;
        groupWarnings = new WarningQuota(log, "groups without peers");
        this.usesLibp2p = usesLibp2p;
        bootstrapProblem = new Problem(
                log,
                BOOTSTRAP_GRACE_NS,
                () -> "no bootstrap peer for groups responds at " + bootstrap
                        + (bootstrap.stream().noneMatch(at -> at.ip().v4())
                                ? ": groups need IPv4, so give the peer's IPv4 address"
                                : ": check that one is running and that this network allows UDP to its port"),
                () -> "the network for groups is reachable again");
    }

    @Override
    public void handle(DatagramInput<SrpCommand> input, Env<? super DatagramOutput<SrpEvent>> env) {
        long nowNs = env.nowNs();
        boolean ownTick = input instanceof DatagramInput.Tick && nowNs >= lineDueNs && nowNs < inner.deadlineNs();
        if (!ownTick) {
            inner.handle(input, env);
            handled.accept(input, nowNs);
            srp.takeLimitsReached().forEach(reached -> report(reached, nowNs));
        }
        boolean changed = input instanceof DatagramInput.Command<SrpCommand>(SrpCommand command) && follow(command);
        if (changed || nowNs >= nextInspectionNs || nowNs >= lineDueNs) {
            inspect(nowNs);
        }
    }

    private void report(SrpLimit.Reached reached, long nowNs) {
        log.limits().reached(SrpLimits.describe(reached), reached.events(), nowNs);
        if (reached.limit() == SrpLimit.PEERS) {
            tableFullUntilNs = nowNs + TABLE_FULL_NS;
        }
    }

    /** Returns whether a command has changed what is watched. */
    private boolean follow(SrpCommand command) {
        if (command instanceof SrpCommand.AddBootstrap(Endpoint at)) {
            return bootstrap.size() < NAMED_PEERS_MAX && bootstrap.add(at);
        }
        if (command instanceof SrpCommand.Join(ClusterKeys keys)) {
            // Inspecting all groups after each of a thousand joins would take quadratic time.
            return groups.putIfAbsent(keys, groupProblem(keys)) == null && groups.size() <= GROUPS_PER_SECOND;
        }
        return command instanceof SrpCommand.Leave leave
                && groups.keySet()
                        .removeIf(keys -> keys.clusterId().equals(leave.clusterId())
                                && keys.subclusterId().equals(leave.subclusterId()));
    }

    private Problem groupProblem(ClusterKeys keys) {
        String group = "the group " + keys.subclusterId().hex().substring(0, GROUP_DIGITS);
        return new Problem(
                        log,
                        GROUP_GRACE_NS,
                        () -> group + " has no peers, because " + cause(),
                        () -> group + " has peers now")
                .within(groupWarnings);
    }

    private String cause() {
        if (tableFull) {
            return "the table of known peers is full; join fewer groups, or raise its limit (SrpConfig.Limits.peers)";
        }
        if (srp.linkCount() > 0) {
            return "no other member was found; check that the others are running, and use the same name, secret and"
                    + " bootstrap peer, but each its own identity";
        }
        return bootstrap.isEmpty()
                ? "this peer has no bootstrap peer for groups; add one as HOST:PORT, because a libp2p address does not serve groups"
                : "no bootstrap peer responds";
    }

    private void inspect(long nowNs) {
        nextInspectionNs = nowNs + SECOND * (1 + groups.size() / GROUPS_PER_SECOND);
        log.limits().reached(SrpLimits.SUBSCRIPTION, overflows.getAndSet(0), nowNs);
        tableFull = nowNs < tableFullUntilNs;
        boolean needed = !bootstrap.isEmpty() && (!groups.isEmpty() || !usesLibp2p.getAsBoolean());
        lineDueNs = Env.NEVER;
        // A warning that is no longer relevant must not be followed by a false recovery.
        if (needed || srp.linkCount() > 0) {
            advance(bootstrapProblem, srp.linkCount() == 0, nowNs);
        }
        groups.forEach((keys, problem) -> advance(
                problem, srp.members(keys.clusterId(), keys.subclusterId()).isEmpty(), nowNs));
    }

    private void advance(Problem problem, boolean failing, long nowNs) {
        problem.update(failing, nowNs);
        problem.tick(nowNs);
        lineDueNs = Math.min(lineDueNs, problem.deadlineNs());
    }

    @Override
    public long deadlineNs() {
        return Math.min(inner.deadlineNs(), lineDueNs);
    }
}
