package dev.starling.simulation.accounts;

import dev.starling.sim.SimulatedWorld;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Lists and checks the slots, credit, queued bytes, claims and pending entries of all programs that run in a simulated world.
 *
 * <p>An account is a field of a product class. This class finds the accounts by following references from the world's open peers, tasks
 * and sockets. The product therefore registers nothing and pays nothing, and reading the accounts changes no schedule. An object that only
 * a task's stack, a timer or the test refers to is not found.
 *
 * <p>No account can be forgotten. <b>Every mutable collection must become empty in an idle peer</b> unless {@code accounts.txt} says
 * otherwise, and the architecture tests require a line in that file for every number that the code both raises and lowers. A line consists
 * of a class name without {@code dev.starling}, a keyword, and {@linkplain Expression expressions}:
 *
 * <pre>
 * rpc.RpcServer          idle       calls                    zero when no operation is running
 * topics.MemberDialer    online     running                  the same, except in a peer that is trying to reconnect
 * swarm.ConnectionTable  connected  byLink byPeer            zero when the connections have ended
 * peer.flow.ByteBudget   open       usedBytes                zero when the peer is closed
 * kad.ValueStore         retained   values                   configuration, stored data or a bounded cache
 * kad.ValueStore         recount    bytes = values.bytes()   equal as long as the peer is open
 * mux.YamuxSender        unchecked  room                     not an account, such as a position or a countdown
 * sim.SimNode            skip       dead                     not visited if this is true; never visited without an expression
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

    private static final Ledger LEDGER = Ledger.read(Path.of("accounts.txt"));
    private static final Expression ROOTS = new Expression(
            "peers.peers.keySet() + handlers.alive[!process.crashed].body + placement.programs.keySet().resources");
    private static final boolean PRINTS = Boolean.getBoolean("starling.accounts.print");

    /** The seconds between the samples. They outlast the product's timeouts, and share no period with its timers. */
    private static final List<Double> PAUSES = List.of(1.3, 4.9, 11.3, 19.7, 31.1, 61.3, 127.9);

    private Accounts() {}

    /**
     * Runs the world until each account has been right once.
     *
     * @param inUse the prefixes of the names of accounts that the test still uses at this stage; their recounts are still checked
     * @throws AssertionError with the accounts that stay wrong
     */
    public static void check(SimulatedWorld world, Stage stage, List<String> inUse) {
        Supplier<List<Imbalance>> sample = () -> imbalances(heapOf(world), stage);
        List<Imbalance> wrong = sample.get();
        for (String prefix : inUse) {
            wrong.removeIf(one -> one.rule.recount() == null && one.rule.name().startsWith(prefix));
        }
        for (int i = 0; i < PAUSES.size() && !wrong.isEmpty(); i++) {
            world.run(Duration.ofMillis(Math.round(PAUSES.get(i) * 1000)));
            wrong.retainAll(new HashSet<>(sample.get()));
        }
        report(stage, wrong);
    }

    /** Closes the world, and requires that its peers have returned what they share with the other peers of a real process. */
    public static void close(SimulatedWorld world) {
        Heap heap = heapOf(world);
        world.close();
        report(Stage.CLOSED, imbalances(heap, Stage.CLOSED));
    }

    /** Returns the total of each account that is in use, including those that are retained. */
    public static SortedMap<String, Long> list(SimulatedWorld world) {
        Heap heap = heapOf(world);
        SortedMap<String, Long> totals = new TreeMap<>();
        heap.forEachRule((owner, rule) -> {
            if (rule.recount() == null) {
                totals.merge(rule.name(), rule.account().sum(owner, heap), Long::sum);
            }
        });
        totals.values().removeIf(total -> total == 0);
        return totals;
    }

    private static Heap heapOf(SimulatedWorld world) {
        return new Heap(LEDGER, ROOTS.values(world, new Heap(LEDGER, List.of())));
    }

    private static List<Imbalance> imbalances(Heap heap, Stage stage) {
        List<Imbalance> wrong = new ArrayList<>();
        heap.forEachRule((owner, rule) -> {
            if (rule.stages().contains(stage)) {
                Expression recount = rule.recount();
                long actual = rule.account().sum(owner, heap);
                long expected = recount == null ? 0 : recount.sum(owner, heap);
                if (actual != expected) {
                    for (int entry : recount == null ? rule.account().entries(owner, heap) : Set.of(0)) {
                        wrong.add(new Imbalance(heap, owner, rule, entry, actual, expected));
                    }
                }
            }
        });
        return wrong;
    }

    private static void report(Stage stage, List<Imbalance> wrong) {
        List<String> lines =
                wrong.stream().map(one -> stage + " " + one).distinct().sorted().toList();
        if (PRINTS) {
            lines.forEach(System.out::println);
        } else if (!lines.isEmpty()) {
            throw new AssertionError(
                    "these accounts are wrong; return what was taken, or declare in accounts.txt how long it is held:\n"
                            + String.join("\n", lines));
        }
    }

    /** A rule that an object breaks. Two imbalances are equal whatever their amounts. */
    private record Imbalance(Heap heap, Object owner, Ledger.Rule rule, int entry, long actual, long expected) {
        @Override
        @SuppressWarnings("ReferenceEquality") // Equal owners still have separate accounts.
        public boolean equals(Object other) {
            return other instanceof Imbalance that
                    && owner == that.owner
                    && entry == that.entry
                    && rule.equals(that.rule);
        }

        @Override
        public int hashCode() {
            return System.identityHashCode(owner) + entry;
        }

        @Override
        public String toString() {
            return rule.name() + " is " + actual
                    + (rule.recount() == null ? "" : ", but " + rule.recount() + " is " + expected) + "; held by "
                    + heap.holdersOf(owner);
        }
    }
}
