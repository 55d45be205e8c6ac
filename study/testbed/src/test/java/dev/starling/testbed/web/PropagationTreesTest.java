package dev.starling.testbed.web;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.peer.World;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testbed.MainJob;
import dev.starling.testbed.Progress;
import dev.starling.testbed.Topology;
import dev.starling.testbed.observe.Observation;
import dev.starling.testbed.observe.ObservationLog;
import dev.starling.testbed.trace.Trace;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

final class PropagationTreesTest {
    private final ObservationLog log = new ObservationLog(100);
    private long message;

    private void passes(int from, int to, long sentNs, long receivedNs) {
        passes("x", from, to, sentNs, receivedNs);
    }

    private void passes(String item, int from, int to, long sentNs, long receivedNs) {
        log.saw(new Observation.Received(receivedNs, sent(item, from, to, sentNs)));
    }

    private Observation.Sent sent(String item, int from, int to, long sentNs) {
        Observation.Sent sent = new Observation.Sent(sentNs, message++, from, to, "PUBLISH", 10, item);
        log.saw(sent);
        return sent;
    }

    private Map<String, String> parents() {
        return new PropagationTrees(log)
                .spans("x").orElseThrow().stream()
                        .collect(Collectors.toMap(TraceSource.Span::id, TraceSource.Span::parent));
    }

    @Test
    void copies_that_come_back_before_the_application_is_told_are_no_way() {
        log.saw(new Observation.Published(0, 0, "x", "hello"));
        passes(0, 1, 1, 10);
        passes(1, 2, 11, 20);
        passes(2, 1, 21, 30);
        log.saw(new Observation.Delivered(31, 1, "x"));
        log.saw(new Observation.Delivered(32, 2, "x"));
        assertThat(parents()).isEqualTo(Map.of("p0", "", "p1", "p0", "p2", "p1"));
    }

    @Test
    void the_first_copy_is_the_way_in_whichever_order_applications_are_told() {
        log.saw(new Observation.Published(0, 0, "x", "hello"));
        passes(0, 1, 1, 10);
        passes(1, 2, 11, 20);
        passes(2, 3, 21, 30);
        passes(3, 2, 31, 40);
        log.saw(new Observation.Delivered(41, 2, "x"));
        log.saw(new Observation.Delivered(42, 3, "x"));
        log.saw(new Observation.Delivered(43, 1, "x"));
        assertThat(parents()).isEqualTo(Map.of("p0", "", "p1", "p0", "p2", "p1", "p3", "p2"));
    }

    @Test
    void a_spare_copy_of_one_message_is_not_the_way_of_the_next() {
        log.saw(new Observation.Published(0, 0, "w", "before"));
        passes("w", 0, 1, 1, 10);
        passes("w", 0, 2, 1, 10);
        log.saw(new Observation.Delivered(11, 1, "w"));
        log.saw(new Observation.Delivered(11, 2, "w"));
        log.saw(new Observation.Published(12, 3, "x", "hello"));
        passes("w", 1, 2, 11, 13);
        passes("x", 3, 2, 13, 20);
        passes("w", 4, 2, 13, 21);
        log.saw(new Observation.Delivered(22, 2, "x"));
        assertThat(parents()).isEqualTo(Map.of("p3", "", "p2", "p3"));
        assertThat(new PropagationTrees(log).spans("x").orElseThrow().getLast().name())
                .isEqualTo("PUBLISH 3 → 2");
    }

    @Test
    void a_way_is_as_long_as_those_have_waited_who_were_there_and_its_copies_are_counted() {
        log.saw(new Observation.Published(0, 0, "x", "hello"));
        passes(0, 1, 1, 10);
        log.saw(new Observation.Delivered(10, 1, "x"));
        log.saw(new Observation.Lost(11, sent("x", 1, 0, 11), "lost on the way"));
        log.saw(new Observation.PeerUp(500, 2, "id", "address", "peer"));
        passes(1, 2, 900, 910);
        log.saw(new Observation.Delivered(910, 2, "x"));
        List<TraceSource.Span> spans = new PropagationTrees(log).spans("x").orElseThrow();
        assertThat(spans.getFirst().durationNs()).isEqualTo(10);
        assertThat(spans.getFirst().attributes())
                .containsEntry("copies sent", "3")
                .containsEntry("copies lost", "1");
        assertThat(spans.getLast().attributes()).containsKey("came later");
    }

    @Test
    void an_item_is_published_before_any_message_carries_it() throws IOException {
        try (Bed bed = Bed.simulated(4, 1)) {
            List<String> published = new ArrayList<>();
            List<String> carried = new ArrayList<>();
            for (Observation each : bed.live().log().since(0, Integer.MAX_VALUE).observations()) {
                if (each instanceof Observation.Published item) {
                    published.add(item.item());
                } else if (each instanceof Observation.Sent sent && sent.kind().equals("PUBLISH")) {
                    carried.add(sent.item());
                    assertThat(published).contains(sent.item());
                }
            }
            assertThat(carried).isNotEmpty().containsAll(published);
        }
    }

    @Test
    void an_item_in_fragments_has_a_whole_tree() {
        ObservationLog large = new ObservationLog(100_000);
        PropagationTrees trees = new PropagationTrees(large);
        MainJob.Settings settings = new MainJob.Settings(
                MainJob.Transport.UDP,
                6,
                Topology.parse("line"),
                "0.0.0.0",
                1,
                Duration.ofSeconds(15),
                /* banks= */ false);
        try (World world = SimulatedWorld.seeded(1);
                MainJob job = MainJob.of(world, settings, Progress.NONE, large)) {
            job.start();
            assertThat(job.publish(0, "x".repeat(5000))).isEqualTo(5);
        }
        assertThat(trees.spans(trees.traces("", 1).getFirst().id()).orElseThrow())
                .filteredOn(span -> span.peer() > 0)
                .hasSize(5)
                .allMatch(span -> span.name().startsWith("PUBLISH "));
    }

    @Test
    void a_message_stays_in_the_list_however_many_pings_follow() throws IOException {
        TraceSource pings = new TraceSource() {
            @Override
            public List<Trace> traces(String search, int most) {
                return Collections.nCopies(most, new Trace("p", "PING", Long.MAX_VALUE, 1, 2, 2));
            }

            @Override
            public Optional<List<Span>> spans(String id) {
                return Optional.empty();
            }
        };
        try (Bed bed = Bed.simulated(4, 1)) {
            assertThat(PeersPanel.traces(new PropagationTrees(bed.live().log()), pings, ""))
                    .hasSize(200)
                    .last()
                    .extracting(TraceSource.Trace::name)
                    .isEqualTo("publish: hello");
        }
    }

    @Test
    void a_way_is_whole_though_the_log_has_forgotten_its_beginning() {
        PropagationTrees trees = new PropagationTrees(log);
        log.saw(new Observation.Published(0, 0, "x", "hello"));
        for (int peer = 1; peer <= 200; peer++) {
            passes(peer - 1, peer, peer, peer + 1);
            log.saw(new Observation.Delivered(peer + 1, peer, "x"));
        }
        assertThat(log.oldest()).isPositive();
        assertThat(trees.spans("x").orElseThrow()).hasSize(201);
    }

    @Test
    void who_has_it_by_a_message_that_was_not_seen_is_there_and_says_so() {
        log.saw(new Observation.Published(0, 0, "x", "hello"));
        log.saw(new Observation.Delivered(20, 3, "x"));
        assertThat(new PropagationTrees(log).spans("x").orElseThrow())
                .extracting(TraceSource.Span::name)
                .containsExactly("publish", "not seen → 3");
    }

    @Test
    void many_that_spread_at_once_keep_to_the_bound_on_hops() {
        PropagationTrees trees = new PropagationTrees(log);
        for (int item = 0; item < 21; item++) {
            log.saw(new Observation.Published(0, 0, "x" + item, "hello"));
        }
        for (int item = 0; item < 21; item++) {
            for (int peer = 1; peer <= 10_000; peer++) {
                log.saw(new Observation.Delivered(20, peer, "x" + item));
            }
        }
        assertThat(trees.spans("x0")).isEmpty();
        assertThat(trees.spans("x1")).isPresent();
    }

    @Test
    void the_latest_hundred_are_kept() {
        PropagationTrees trees = new PropagationTrees(log);
        for (int item = 0; item <= 100; item++) {
            log.saw(new Observation.Published(item, 0, "x" + item, "hello"));
        }
        assertThat(trees.spans("x0")).isEmpty();
        assertThat(trees.traces("", 200)).hasSize(100);
    }

    @Test
    void what_a_seed_relays_comes_by_way_of_it() {
        log.saw(new Observation.Published(0, 0, "x", "hello"));
        passes(0, -1, 1, 10);
        passes(-1, 3, 11, 20);
        log.saw(new Observation.Delivered(20, 3, "x"));
        assertThat(parents()).isEqualTo(Map.of("p0", "", "p-1", "p0", "p3", "p-1"));
    }
}
