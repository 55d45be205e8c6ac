package dev.starling.lab.simulations;

import static dev.starling.lab.simulations.Simulations.experiment;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.starling.config.KadConfig;
import dev.starling.core.Bytes;
import dev.starling.internal.libp2p.kad.KadWish;
import dev.starling.internal.libp2p.kad.wire.KadKey;
import dev.starling.lab.experiment.Experiment;
import dev.starling.lab.experiment.Outcome;
import dev.starling.lab.kad.KadNetwork;
import dev.starling.libp2p.DhtEvent;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Kademlia's members in a crowd. */
final class KademliaExperimentsTest {
    @Test
    void hops_follow_theory_and_a_lookup_finds_exactly_the_closest() {
        Outcome outcome = experiment("kademlia --measure hops --peers 20000 --searches 100")
                .run(1);
        assertThat(outcome.number("hopsMean")).isCloseTo(outcome.number("hopsExpected"), within(0.3));
        assertThat(outcome.number("rounds")).isLessThanOrEqualTo(4);
        assertThat(outcome.number("success")).isEqualTo(1);
    }

    @Test
    @Tag("slow")
    void members_are_found_while_others_come_and_go_and_a_seed_repeats_it() {
        Experiment experiment = experiment("kademlia --peers 80 --churn 2 --minutes 5 --searches 60");
        Outcome outcome = experiment.run(1);
        assertThat(outcome.number("found")).isGreaterThanOrEqualTo(0.98);
        assertThat(outcome.number("provided")).isGreaterThanOrEqualTo(0.98);
        assertThat(outcome.number("closest")).isGreaterThan(0.9);
        assertThat(experiment.run(1)).isEqualTo(outcome);
    }

    @Test
    @Tag("large")
    void a_network_begins_as_if_its_members_had_joined_and_been_there_for_a_while() {
        int members = 150;
        int length = 20 * 60_000;
        KadNetwork grown = new KadNetwork(1, members, List.of(), KadConfig.DEFAULT);
        grown.joinGradually(0, members, length);
        KadNetwork begun = new KadNetwork(1, members, List.of(), KadConfig.DEFAULT);
        begun.warmUp(members, length);
        assertThat(begun.tick()).isEqualTo(grown.tick());
        assertThat(begun.messages()).isZero();
        assertThat(messages(begun, length)).isCloseTo(messages(grown, length), withinPercentage(15));

        KadKey key = KadKey.of(Bytes.utf8("anything"));
        begun.startQuery(0, new KadWish.Closest(Bytes.utf8("anything")));
        begun.runTo(begun.tick() + 10_000);
        assertThat(begun.outcomes())
                .singleElement()
                .satisfies(outcome -> assertThat(outcome.news())
                        .isInstanceOfSatisfying(
                                DhtEvent.Done.class,
                                done -> assertThat(done.peers()).isEqualTo(begun.closest(key, 20))));
    }

    private static long messages(KadNetwork town, int ticks) {
        long before = town.messages();
        town.runTo(town.tick() + ticks);
        return town.messages() - before;
    }

    @Test
    @Tag("slow")
    void twenty_who_live_around_a_key_hide_what_is_there_only_from_those_who_do_not_look_further() {
        Outcome defended = new EclipseExperiment(150, 20, true, 30).run(1);
        Outcome open = new EclipseExperiment(150, 20, false, 30).run(1);
        assertThat(defended.number("success")).isGreaterThanOrEqualTo(0.95);
        assertThat(open.number("after")).isLessThan(0.5);
    }
}
