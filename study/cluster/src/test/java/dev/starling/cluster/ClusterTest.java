package dev.starling.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.testbed.lab.Crew;
import dev.starling.testbed.lab.Experiment;
import dev.starling.testbed.lab.Outcome;
import dev.starling.testbed.lab.Series;
import dev.starling.testbed.lab.Simulations;
import dev.starling.testbed.lab.Sweep;
import dev.starling.testing.Eventually;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Runs on several members, on loopback: whoever does them, and whoever is killed, the outcomes are those of one JVM. */
@Timeout(120)
@Tag("system")
class ClusterTest {
    private static final Endpoint ANY_PORT = new Endpoint(IpAddress.LOOPBACK, 0);
    private static final String VERSION = "0.1.0 (abc)";
    private static final int RUNS = 60;

    private final List<AutoCloseable> open = new ArrayList<>();
    private final BlockingQueue<String> notes = new LinkedBlockingQueue<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : open.reversed()) {
            one.close();
        }
    }

    private static Experiment gossip(List<String> words) {
        return Simulations.gossip(words.getFirst(), "forever", 1, Integer.parseInt(words.getLast()), 0, 0.1);
    }

    private static Sweep sweep(String... words) {
        return new Sweep(List.of(words), gossip(List.of(words)), 1, RUNS);
    }

    private ClusterMember member(Function<List<String>, Experiment> experiments, Endpoint... others) {
        ClusterMember member = ClusterMember.start(ANY_PORT, List.of(others), new Lender(VERSION, 2, experiments));
        open.add(member);
        return member;
    }

    private Cluster join(Crew crew, ClusterMember member) {
        Cluster cluster = Cluster.join(List.of(Endpoint.parse(member.address())), VERSION, crew, notes::add);
        open.add(cluster);
        return cluster;
    }

    private Crew crew(int threads) {
        Crew crew = new Crew(threads);
        open.add(crew);
        return crew;
    }

    private static List<Outcome> outcomes(Crew.Batch batch) {
        List<Outcome> outcomes = new ArrayList<>();
        batch.each(outcomes::add);
        return outcomes;
    }

    private static List<Outcome> alone(Sweep sweep) {
        List<Outcome> outcomes = new ArrayList<>();
        Series.run(sweep.experiment(), 1, RUNS, 1, outcomes::add);
        return outcomes;
    }

    /** Counts the runs of a member. */
    private static Function<List<String>, Experiment> counting(AtomicInteger runs) {
        return words -> seed -> {
            runs.incrementAndGet();
            return gossip(words).run(seed);
        };
    }

    @Test
    void three_machines_give_what_one_gives_in_the_order_of_the_seeds() {
        AtomicInteger first = new AtomicInteger();
        AtomicInteger second = new AtomicInteger();
        ClusterMember one = member(counting(first));
        ClusterMember two = member(counting(second), Endpoint.parse(one.address()));
        assertThat(two.members()).isEqualTo(2);

        Crew crew = crew(1);
        Cluster cluster = join(crew, one);
        assertThat(cluster.members()).isEqualTo(2);
        assertThat(cluster.threads()).isEqualTo(4);
        Sweep sweep = sweep("push", "1000");
        assertThat(outcomes(crew.ask(sweep))).isEqualTo(alone(sweep));
        assertThat(first).hasPositiveValue();
        assertThat(second).hasPositiveValue();
        assertThat(notes).isEmpty();
    }

    @Test
    void what_a_killed_member_did_not_finish_is_done_by_others() throws Exception {
        CountDownLatch begun = new CountDownLatch(2);
        ClusterMember one = member(ClusterTest::gossip);
        ClusterMember doomed = member(
                words -> seed -> {
                    begun.countDown();
                    return never();
                },
                Endpoint.parse(one.address()));
        Crew crew = crew(1);
        join(crew, one);
        Sweep sweep = sweep("pull", "1000");
        Crew.Batch batch = crew.ask(sweep);
        assertThat(begun.await(30, TimeUnit.SECONDS)).isTrue();
        String address = doomed.address();
        doomed.close();
        assertThat(outcomes(batch)).isEqualTo(alone(sweep));
        assertThat(notes.poll(30, TimeUnit.SECONDS))
                .isEqualTo("the member at " + address + " has left the cluster; its runs are done by others");
        assertThat(notes).isEmpty();
    }

    private static Outcome never() {
        try {
            Thread.sleep(TimeUnit.HOURS.toMillis(1));
        } catch (InterruptedException killed) {
            Thread.currentThread().interrupt();
        }
        return new Outcome(0);
    }

    @Test
    @Tag("slow")
    void when_all_members_are_killed_this_machine_goes_on_alone() throws Exception {
        CountDownLatch begun = new CountDownLatch(1);
        ClusterMember only = member(words -> seed -> {
            begun.countDown();
            return never();
        });
        Crew crew = crew(1);
        join(crew, only);
        Sweep sweep = sweep("push", "1000");
        Crew.Batch batch = crew.ask(sweep);
        assertThat(begun.await(30, TimeUnit.SECONDS)).isTrue();
        only.close();
        assertThat(outcomes(batch)).isEqualTo(alone(sweep));
    }

    @Test
    void a_member_that_joins_later_gets_runs_too() throws Exception {
        ClusterMember one = member(ClusterTest::gossip);
        Crew crew = crew(1);
        Cluster cluster = join(crew, one);
        AtomicInteger runs = new AtomicInteger();
        member(counting(runs), Endpoint.parse(one.address()));
        Eventually.holds(() -> cluster.members() >= 2);
        assertThat(cluster.threads()).isEqualTo(4);
        Sweep sweep = sweep("push", "1000");
        assertThat(outcomes(crew.ask(sweep))).isEqualTo(alone(sweep));
        assertThat(runs).hasPositiveValue();
    }

    @Test
    void a_member_that_cannot_do_a_run_gets_no_more_and_others_do_it() throws Exception {
        ClusterMember small = member(words -> seed -> {
            throw new OutOfMemoryError("Java heap space");
        });
        Crew crew = crew(1);
        join(crew, small);
        Sweep sweep = sweep("push", "1000");
        assertThat(outcomes(crew.ask(sweep))).isEqualTo(alone(sweep));
        assertThat(notes.poll(30, TimeUnit.SECONDS))
                .isEqualTo(
                        "the member at " + small.address()
                                + " failed to execute a simulation run: java.lang.OutOfMemoryError: Java heap space; its runs are done by others");
    }

    @Test
    void a_member_that_computes_other_numbers_ends_the_work() {
        ClusterMember wrong = member(words -> seed -> gossip(words).run(seed + 1));
        Crew crew = crew(1);
        join(crew, wrong);
        Crew.Batch batch = crew.ask(sweep("push", "1000"));
        assertThatThrownBy(() -> outcomes(batch))
                .isInstanceOf(Crew.Refused.class)
                .hasMessageContaining("the member at " + wrong.address()
                        + " computes different results than this machine for push 1000, seed ");
    }

    @Test
    void another_version_is_refused_by_name() {
        ClusterMember member = member(ClusterTest::gossip);
        List<Endpoint> there = List.of(Endpoint.parse(member.address()));
        Crew crew = crew(1);
        assertThatThrownBy(() -> Cluster.join(there, "0.2.0 (def)", crew, notes::add))
                .isInstanceOf(Crew.Refused.class)
                .hasMessage("the member at " + member.address() + " runs Starling " + VERSION
                        + ", and this is 0.2.0 (def); their results may differ. Run the same version on all machines.");
    }

    @Test
    void where_nobody_answers_the_address_is_said() {
        ClusterMember gone = member(ClusterTest::gossip);
        Endpoint there = Endpoint.parse(gone.address());
        gone.close();
        Crew crew = crew(1);
        assertThatThrownBy(() -> Cluster.join(List.of(there), VERSION, crew, notes::add))
                .isInstanceOf(Crew.Refused.class)
                .hasMessage(
                        "no member answers at " + there + "; start one there: starling lab member --listen " + there);
        assertThatThrownBy(() -> member(ClusterTest::gossip, there))
                .isInstanceOf(Crew.Refused.class)
                .hasMessageContaining("no member answers at " + there);
    }

    @Test
    void a_port_that_is_taken_is_said() {
        ClusterMember member = member(ClusterTest::gossip);
        Endpoint taken = Endpoint.parse(member.address());
        Lender lender = new Lender(VERSION, 1, ClusterTest::gossip);
        assertThatThrownBy(() -> ClusterMember.start(taken, List.of(), lender))
                .isInstanceOf(Crew.Refused.class)
                .hasMessageContaining("cannot listen at " + taken);
    }
}
