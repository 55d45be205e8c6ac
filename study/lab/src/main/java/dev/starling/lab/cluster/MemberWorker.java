package dev.starling.lab.cluster;

import com.hazelcast.cluster.Member;
import com.hazelcast.core.HazelcastInstance;
import dev.starling.lab.experiment.Crew;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Sweep;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * A worker that sends runs to one cluster member. The member's first outcome is compared with a local run, to detect a
 * machine that computes different results.
 */
final class MemberWorker implements Crew.Hand {
    private static final long HELLO_SECONDS = 20;
    /**
     * The target duration of a batch. A request and its response cost a millisecond of CPU time, so short runs are
     * batched.
     */
    private static final long BATCH_NS = 1_000_000_000;

    private static final int RUNS_AT_ONCE_MAX = 256;

    /** The batch size that was last computed for an experiment. */
    private record BatchSize(List<String> words, int runs) {}

    private final HazelcastInstance client;
    private final Member member;
    private final String address;
    private final AtomicBoolean left = new AtomicBoolean();
    private boolean compared;
    private volatile BatchSize batchSize = new BatchSize(List.of(), 1);

    MemberWorker(HazelcastInstance client, Member member) {
        this.client = client;
        this.member = member;
        address = Cluster.address(member);
    }

    /**
     * Requests the member's version and thread count.
     *
     * @return the number of threads that the member offers
     * @throws Crew.Refused if the member does not respond or runs another version
     */
    int greet(String version) {
        String hello;
        try {
            hello = submit(new HelloTask()).get(HELLO_SECONDS, TimeUnit.SECONDS);
        } catch (ExecutionException | TimeoutException | RuntimeException e) {
            throw new Crew.Refused("the member at " + address
                    + " did not report its version; check that it runs the same version of Starling");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Crew.Refused("interrupted while waiting for the version of the member at " + address);
        }
        int space = hello.indexOf(' ');
        String theirs = hello.substring(space + 1);
        if (!theirs.equals(version)) {
            throw new Crew.Refused("the member at " + address + " runs Starling " + theirs + ", and this is " + version
                    + "; their results may differ. Run the same version on all machines.");
        }
        return Integer.parseInt(hello.substring(0, space));
    }

    @Override
    public Outcome run(Sweep sweep, long seed) throws Crew.Left {
        return runAll(sweep, new long[] {seed}).getFirst();
    }

    @Override
    public int appetite(Sweep sweep) {
        BatchSize last = batchSize;
        return last.words.equals(sweep.words()) ? last.runs : 1;
    }

    @Override
    public List<Outcome> runAll(Sweep sweep, long[] seeds) throws Crew.Left {
        long beganNs = System.nanoTime();
        List<Outcome> outcomes;
        try {
            outcomes = RunReply.read(submit(new RunTask(sweep.words(), seeds)).get(), seeds.length);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new Crew.Left("interrupted");
        } catch (ExecutionException | RuntimeException gone) {
            throw new Crew.Left("the member at " + address + " has left the cluster");
        } catch (Crew.Left e) {
            throw new Crew.Left("the member at " + address + " " + e.getMessage());
        }
        long eachNs = Math.max(1, (System.nanoTime() - beganNs) / seeds.length);
        batchSize = new BatchSize(sweep.words(), Math.clamp(BATCH_NS / eachNs, 1, RUNS_AT_ONCE_MAX));
        compare(sweep, seeds[0], outcomes.getFirst());
        return outcomes;
    }

    /**
     * Compares the member's first outcome with a local run. The lock holds back all its results until that comparison
     * is complete.
     */
    private synchronized void compare(Sweep sweep, long seed, Outcome theirs) {
        if (compared) {
            return;
        }
        Outcome ours = sweep.experiment().run(seed);
        if (!ours.equals(theirs)) {
            throw new Crew.Refused("the member at " + address + " computes different results than this machine for "
                    + String.join(" ", sweep.words()) + ", seed " + seed + ": " + difference(ours, theirs)
                    + ". Remove that member, or run the same versions of Starling and Java on both.");
        }
        compared = true;
    }

    private static String difference(Outcome ours, Outcome theirs) {
        List<Outcome.Value> expected = ours.repeatableValues();
        List<Outcome.Value> found = theirs.repeatableValues();
        for (int i = 0; i < Math.min(expected.size(), found.size()); i++) {
            if (!expected.get(i).equals(found.get(i))) {
                return found.get(i) + " for " + expected.get(i);
            }
        }
        return found.size() == expected.size()
                ? "the trace hash " + theirs.traceHash() + " for " + ours.traceHash()
                : found.size() + " numbers for " + expected.size();
    }

    private <T> Future<T> submit(Callable<T> task) {
        return client.getExecutorService(HazelcastConfigs.RUNS).submitToMember(task, member);
    }

    /** Marks the member as lost, and returns true for the first caller only. */
    boolean markLost() {
        return left.compareAndSet(false, true);
    }
}
