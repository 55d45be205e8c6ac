package dev.starling.testing.accounts;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.WeakHashMap;
import java.util.function.Predicate;

/**
 * Lists and checks the slots, credit, queued bytes, claims and pending entries of all programs that run in a simulated world.
 *
 * <p>An account is a field of a product class. This class finds the accounts by following references from the world's open peers, tasks
 * and sockets. The product therefore registers nothing and pays nothing, and reading the accounts changes no schedule. An object that only
 * a task's stack, a timer or the test refers to is not found. A world is a {@code SimulatedWorld}, which this module cannot name.
 * {@link AccountsExtension} applies the checks to every test.
 *
 * <p>No account can be forgotten. <b>Every mutable collection must become empty in an idle peer</b> unless {@code accounts.txt} says
 * otherwise or it is in a record that is not private, and the architecture tests require a line in that file for every number that the code both raises and lowers. A line consists
 * of a class name without {@code dev.starling}, a keyword, and {@linkplain Expression expressions}. These examples omit the packages:
 *
 * <pre>
 * RpcServer        idle       calls                    zero when no operation is running
 * MemberDialer     online     running                  the same, except in a peer that is trying to reconnect
 * ConnectionTable  connected  byLink byPeer            zero when the connections have ended
 * ByteBudget       open       usedBytes                zero when the peer is closed; only for what its heap budgets hold
 * ValueStore       retained   values                   configuration, stored data or a bounded cache
 * ValueStore       recount    bytes = values.bytes()   equal as long as the peer is open
 * YamuxSender      unchecked  room                     not an account, such as a position or a countdown
 * SimNode          skip       dead                     not visited if this is true; never visited without an expression
 * </pre>
 *
 * <p>A peer is never entirely idle, because it pings and refreshes. An account thus fails only if it is wrong in the same object at each of
 * several moments, and a collection only if the same entry stays in it. With {@code -Dstarling.accounts.print=true}, the checks print the failing accounts instead of throwing.
 */
public final class Accounts {
    /** The states in which a world is checked. Only the recounts apply to a busy one. */
    public enum Stage {
        BUSY,
        IDLE,
        DISCONNECTED,
        CLOSED
    }

    private static final Ledger LEDGER = Ledger.read("accounts.txt");
    private static final Expression ROOTS = new Expression(
            "peers.peers.keySet() + handlers.alive[!process.crashed].body + placement.programs.keySet().resources");
    private static final Expression OPEN_DRIVERS = new Expression("peers.peers.driver");

    /** A process keeps the crash listener of each peer that it has opened, which is a lambda that captures the peer's driver. */
    private static final Expression RESOURCES = new Expression("placement.programs.keySet().resources");

    private static final Expression CAPTURED = new Expression("arg$1");
    private static final Expression BUDGETS = new Expression("host.peer.streamHost.budgets");
    private static final boolean PRINTS = Boolean.getBoolean("starling.accounts.print");

    /** The seconds between the samples. They outlast the product's timeouts, and share no period with its timers. */
    private static final List<Double> PAUSES = List.of(0.7, 1.9, 4.9, 11.3, 19.7, 31.1, 61.3, 127.9);

    /** The number of those pauses, 19 s in all, after which no idle timeout has expired yet. */
    private static final int PROMPT_PAUSES = 4;

    private static final Expression IS_DRIVEN = new Expression("simulator.time().context()[!isIdle()]");
    private static final Set<AutoCloseable> CLOSED =
            Collections.synchronizedSet(Collections.newSetFromMap(new WeakHashMap<>()));

    private Accounts() {}

    /**
     * Runs the world until each account has been right once.
     *
     * @param inUse the prefixes of the names of accounts that the test still uses at this stage; their recounts are still checked
     * @throws AssertionError with the accounts that stay wrong
     */
    public static void check(AutoCloseable world, Stage stage, List<String> inUse) {
        check(
                world,
                stage,
                rule -> rule.recount() != null || inUse.stream().noneMatch(rule.name()::startsWith),
                PAUSES);
    }

    /** Checks the accounts with these prefixes in an idle world, before an idle timeout can release what an operation has left behind. */
    public static void checkPromptly(AutoCloseable world, List<String> prefixes) {
        check(
                world,
                Stage.IDLE,
                rule -> prefixes.stream().anyMatch(rule.name()::startsWith),
                PAUSES.subList(0, PROMPT_PAUSES));
    }

    private static void check(AutoCloseable world, Stage stage, Predicate<Ledger.Rule> wanted, List<Double> pauses) {
        Heap heap = heapOf(world);
        List<Imbalance> wrong = imbalances(heap, stage, wanted);
        for (int i = 0; i < pauses.size() && !wrong.isEmpty(); i++) {
            run(world, Duration.ofMillis(Math.round(pauses.get(i) * 1000)));
            // Most accounts settle by themselves. Only a new walk shows that an owner has been discarded.
            wrong.removeIf(one -> !one.rule.searchesHeap() && one.isSettled(heap));
            if (!wrong.isEmpty() && i % 2 == 1) {
                Heap later = heapOf(world);
                wrong.removeIf(one -> !later.contains(one.owner) || one.isSettled(later));
            }
        }
        report(stage, heap, wrong);
    }

    private static void run(AutoCloseable world, Duration duration) {
        try {
            // Unlike run, sleep does not throw a failure again that the test has provoked and caught.
            world.getClass().getMethod("sleep", Duration.class).invoke(world, duration);
        } catch (ReflectiveOperationException e) {
            switch (e.getCause()) {
                case RuntimeException failure -> throw failure;
                case Error failure -> throw failure;
                case null, default -> throw new IllegalStateException("cannot run " + world, e);
            }
        }
    }

    /** Returns whether a world is running, so that the caller cannot let time pass. */
    static boolean isDriven(AutoCloseable world) {
        return IS_DRIVEN.sum(world, new Heap(LEDGER, List.of())) != 0;
    }

    /** Returns whether the close of a world is already being checked, or has been. */
    static boolean isClosed(AutoCloseable world) {
        return CLOSED.contains(world);
    }

    /** Checks the accounts that some objects lead to, when their operations have ended. No time passes. */
    public static void checkIdle(Object... roots) {
        Heap heap = new Heap(LEDGER, List.of(roots));
        report(Stage.IDLE, heap, imbalances(heap, Stage.IDLE, rule -> true));
    }

    /** Recounts the accounts with a prefix that an object leads to. No time passes, so a program can call this between two operations. */
    public static void recount(Object root, String prefix) {
        Heap heap = new Heap(LEDGER, List.of(root));
        report(
                Stage.BUSY,
                heap,
                imbalances(heap, Stage.BUSY, rule -> rule.name().startsWith(prefix)));
    }

    /**
     * Closes the peers with the given action, and requires that they have returned what they share with the other peers of a real process.
     * This includes the peers that a running program has closed or drained earlier.
     */
    public static void close(AutoCloseable world, Runnable close) {
        Runnable checkClosed = prepareClose(world);
        close.run();
        checkClosed.run();
    }

    /** Finds the budgets of the peers while they are open, and returns the check to run after the close. */
    static Runnable prepareClose(AutoCloseable world) {
        CLOSED.add(world);
        Heap none = new Heap(LEDGER, List.of());
        List<Object> drivers = OPEN_DRIVERS.values(world, none);
        for (Object resource : RESOURCES.values(world, none)) {
            if (resource.getClass().getName().contains(".SimulatedPeerDriver$$")) {
                drivers.addAll(CAPTURED.values(resource, none));
            }
        }
        List<Object> budgets = BUDGETS.values(drivers, none);
        return () -> {
            Heap heap = new Heap(LEDGER, budgets);
            report(Stage.CLOSED, heap, imbalances(heap, Stage.CLOSED, rule -> true));
        };
    }

    /** Returns the total of each account that is in use, including those that are retained. */
    public static SortedMap<String, Long> list(AutoCloseable world) {
        Heap heap = heapOf(world);
        SortedMap<String, Long> totals = new TreeMap<>();
        heap.forEachRule(
                rule -> rule.recount() == null,
                (owner, rule) -> totals.merge(rule.name(), rule.account().sum(owner, heap), Long::sum));
        totals.values().removeIf(total -> total == 0);
        return totals;
    }

    private static Heap heapOf(AutoCloseable world) {
        return new Heap(LEDGER, ROOTS.values(world, new Heap(LEDGER, List.of())));
    }

    private static List<Imbalance> imbalances(Heap heap, Stage stage, Predicate<Ledger.Rule> wanted) {
        List<Imbalance> wrong = new ArrayList<>();
        heap.forEachRule(rule -> rule.stages().contains(stage) && wanted.test(rule), (owner, rule) -> {
            long excess = rule.excess(owner, heap);
            if (excess != 0) {
                wrong.add(new Imbalance(owner, rule, excess, rule.account().entries(owner, heap)));
            }
        });
        return wrong;
    }

    private static void report(Stage stage, Heap heap, List<Imbalance> wrong) {
        AccountsExtension.noteCheck();
        List<String> lines = wrong.stream()
                .map(one -> stage + " " + one.describe(heap))
                .distinct()
                .sorted()
                .toList();
        if (PRINTS) {
            lines.forEach(System.out::println);
        } else if (!lines.isEmpty()) {
            throw new AssertionError(
                    "these accounts are wrong; return what was taken, or declare in accounts.txt how long it is held:\n"
                            + String.join("\n", lines));
        }
    }

    /** A rule that an object broke in the first sample, and the entries that its account has had in every sample since. */
    private record Imbalance(Object owner, Ledger.Rule rule, long excess, Set<Integer> entries) {
        boolean isSettled(Heap heap) {
            entries.retainAll(rule.account().entries(owner, heap));
            return rule.excess(owner, heap) == 0 || (rule.recount() == null && entries.isEmpty());
        }

        String describe(Heap heap) {
            return rule.name() + " is " + excess + (rule.recount() == null ? "" : " above " + rule.recount())
                    + "; held by " + heap.holdersOf(owner);
        }
    }
}
