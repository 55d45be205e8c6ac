package dev.starling.lab.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.lab.experiment.Crew;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.experiment.Series;
import dev.starling.lab.experiment.Sweep;
import dev.starling.lab.simulations.Simulations;
import dev.starling.testing.Eventually;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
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
    private final List<CountDownLatch> awaitedMembers = new CopyOnWriteArrayList<>();

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable one : open.reversed()) {
            one.close();
        }
    }

    private static Experiment gossip(List<String> words) {
        return Simulations.experiment("gossip --loss 0.1 --mode", words.getFirst(), "--peers", words.getLast());
    }

    private Sweep sweep(String... words) {
        return new Sweep(List.of(words), waiting(List.of(words)), 1, RUNS);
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

    /** Starts a member whose runs count down a latch when they begin. */
    private ClusterMember awaited(
            CountDownLatch begun, Function<List<String>, Experiment> experiments, Endpoint... others) {
        awaitedMembers.add(begun);
        return member(
                words -> seed -> {
                    begun.countDown();
                    return experiments.apply(words).run(seed);
                },
                others);
    }

    /** Returns runs that wait until the awaited members have begun, because fast machines could otherwise finish the sweep alone. */
    private Experiment waiting(List<String> words) {
        return seed -> {
            try {
                for (CountDownLatch begun : awaitedMembers) {
                    assertThat(begun.await(30, TimeUnit.SECONDS)).isTrue();
                }
            } catch (InterruptedException closed) {
                Thread.currentThread().interrupt();
            }
            return gossip(words).run(seed);
        };
    }

    @Test
    void three_machines_give_what_one_gives_in_the_order_of_the_seeds() {
        CountDownLatch first = new CountDownLatch(1);
        CountDownLatch second = new CountDownLatch(1);
        ClusterMember one = awaited(first, this::waiting);
        ClusterMember two = awaited(second, this::waiting, Endpoint.parse(one.address()));
        assertThat(two.members()).isEqualTo(2);

        Crew crew = crew(1);
        Cluster cluster = join(crew, one);
        assertThat(cluster.members()).isEqualTo(2);
        assertThat(cluster.threads()).isEqualTo(4);
        Sweep sweep = sweep("push", "1000");
        assertThat(outcomes(crew.ask(sweep))).isEqualTo(alone(sweep));
        assertThat(first.getCount()).isZero();
        assertThat(second.getCount()).isZero();
        assertThat(notes).isEmpty();
    }

    @Test
    void what_a_killed_member_did_not_finish_is_done_by_others() throws Exception {
        CountDownLatch begun = new CountDownLatch(2);
        ClusterMember one = member(this::waiting);
        ClusterMember doomed = awaited(begun, words -> seed -> never(), Endpoint.parse(one.address()));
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
        ClusterMember only = awaited(begun, words -> seed -> never());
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
        ClusterMember one = member(this::waiting);
        Crew crew = crew(1);
        Cluster cluster = join(crew, one);
        CountDownLatch begun = new CountDownLatch(1);
        awaited(begun, this::waiting, Endpoint.parse(one.address()));
        Eventually.holds(() -> cluster.members() >= 2);
        assertThat(cluster.threads()).isEqualTo(4);
        Sweep sweep = sweep("push", "1000");
        assertThat(outcomes(crew.ask(sweep))).isEqualTo(alone(sweep));
        assertThat(begun.getCount()).isZero();
    }

    @Test
    void a_member_that_cannot_do_a_run_gets_no_more_and_others_do_it() throws Exception {
        ClusterMember small = awaited(new CountDownLatch(1), words -> seed -> {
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
        ClusterMember wrong = member(given -> seed -> gossip(given).run(seed + 1));
        Crew crew = crew(1);
        join(crew, wrong);
        // This machine cannot finish so many runs before the member's first result arrives.
        List<String> words = List.of("push", "1000");
        Crew.Batch batch = crew.ask(new Sweep(words, gossip(words), 1, 100_000));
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
