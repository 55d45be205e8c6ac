package dev.starling.overlay.snapshot;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.testing.Explorer;
import dev.starling.testing.Explorer.Step;
import dev.starling.testing.Tier;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** Explores all orders and losses of the messages, and all crashes, in one snapshot among three fully connected processes. */
class SnapshotExplorationTest {
    private static final List<String> NAMES = List.of("a", "b", "c");
    private static final List<Transfer> TRANSFERS =
            List.of(new Transfer("b", "c"), new Transfer("a", "b"), new Transfer("c", "a"));

    private enum Order {
        FIFO,
        ANY
    }

    /** An application message, which its sender may send at any time. */
    private record Transfer(String from, String to) {
        String text() {
            return from + to;
        }
    }

    @Test
    void chandy_lamport_is_consistent_in_every_schedule_on_fifo_channels() {
        explore("Chandy-Lamport", Processes::chandyLamport, Order.FIFO, Tier.count(1, 3));
    }

    @Test
    void lai_yang_is_consistent_in_every_schedule_on_channels_that_reorder() {
        explore("Lai-Yang", Processes::laiYang, Order.ANY, Tier.count(1, 2));
    }

    @Test
    void chandy_lamport_has_a_counterexample_on_channels_that_reorder() {
        assertThatThrownBy(() -> explore("Chandy-Lamport", Processes::chandyLamport, Order.ANY, 1))
                .hasMessageContaining("steps fails")
                .hasMessageContaining("the messages in the snapshot");
    }

    @Test
    void the_survivors_report_a_consistent_cut_whenever_a_process_crashes() {
        for (String victim : List.of("b", "c")) {
            assertThat(Explorer.explore(32, () -> new Triangle(Processes.chandyLamport(), Order.FIFO, 1).crash(victim))
                            .exhausted())
                    .isTrue();
            assertThat(Explorer.explore(32, () -> new Triangle(Processes.laiYang(), Order.ANY, 1).crash(victim))
                            .exhausted())
                    .isTrue();
        }
    }

    private static void explore(String name, Supplier<Processes> processes, Order order, int transfers) {
        Explorer.Result result = Explorer.explore(32, () -> new Triangle(processes.get(), order, transfers));
        System.out.println(name + ", application messages: " + transfers + ", " + result);
        assertThat(result.exhausted()).isTrue();
    }

    private static final class Triangle implements Explorer.Model {
        private final Processes processes;
        private final Processes.Process initiator;
        private final Order order;
        private final List<Transfer> unsent;
        private final List<String> sentBeforeCut = new ArrayList<>();
        private final IdentityHashMap<SnapshotMessage, Step> arrivals = new IdentityHashMap<>();
        private final Map<String, Integer> sentOnChannel = new HashMap<>();

        Triangle(Processes processes, Order order, int transfers) {
            this.processes = processes;
            this.order = order;
            unsent = new ArrayList<>(TRANSFERS.subList(0, transfers));
            TRANSFERS.forEach(side -> processes.link(side.from, side.to));
            initiator = processes.process("a");
        }

        @Override
        public List<Step> steps() {
            List<Step> steps = arrivals();
            if (initiator.recorded.isEmpty()) {
                steps.add(new Step("a", "starts the snapshot", initiator::take));
            }
            unsent.forEach(
                    transfer -> steps.add(new Step(transfer.from, "sends to " + transfer.to, () -> send(transfer))));
            return steps;
        }

        private List<Step> arrivals() {
            List<Step> steps = new ArrayList<>();
            for (String from : NAMES) {
                for (String to : NAMES) {
                    for (SnapshotMessage message : processes.line(from, to)) {
                        steps.add(arrivals.computeIfAbsent(message, sent -> arrival(from, to, sent)));
                        if (order == Order.FIFO) {
                            break;
                        }
                    }
                }
            }
            return steps;
        }

        private Step arrival(String from, String to, SnapshotMessage message) {
            int number = sentOnChannel.merge(from + to, 1, Integer::sum);
            return new Step(
                    to,
                    "receives " + from + number + " " + message.getClass().getSimpleName(),
                    () -> processes.arrives(from, to, processes.line(from, to).indexOf(message)));
        }

        private void send(Transfer transfer) {
            unsent.remove(transfer);
            Processes.Process sender = processes.process(transfer.from);
            if (sender.recorded.isEmpty()) {
                sentBeforeCut.add(transfer.text());
            }
            sender.send(transfer.to, transfer.text());
        }

        @Override
        public void finishAndCheck() {
            if (initiator.recorded.isEmpty()) {
                return;
            }
            if (arrivals().isEmpty()) {
                assertThat(initiator.reports).as("the report without loss").anyMatch(SnapshotReport::complete);
            }
            NAMES.forEach(from -> NAMES.forEach(to -> processes.line(from, to).clear()));
            Duration deadline = SnapshotConfig.DEFAULT.deadline();
            processes.passes(deadline);
            processes.settle();
            processes.passes(deadline.dividedBy(4).plusNanos(1));
            assertThat(initiator.reports).as("the reports at the deadline").hasSize(1);
            if (initiator.report().complete()) {
                assertThat(initiator.report().processes()).hasSameSizeAs(NAMES);
                assertThat(messagesIn(initiator.report()))
                        .as("the messages in the snapshot")
                        .containsExactlyInAnyOrderElementsOf(sentBeforeCut);
            }
        }

        /** Returns the same system, in which a process crashes in each state instead of all messages being lost. */
        Explorer.Model crash(String victim) {
            return new Explorer.Model() {
                @Override
                public List<Step> steps() {
                    return Triangle.this.steps();
                }

                @Override
                public void finishAndCheck() {
                    if (!initiator.recorded.isEmpty()) {
                        crashAndCheck(victim);
                    }
                }
            };
        }

        private void crashAndCheck(String victim) {
            List<String> survivors =
                    NAMES.stream().filter(name -> !name.equals(victim)).toList();
            processes.kill(victim);
            for (String survivor : survivors) {
                processes.line(victim, survivor).clear();
                processes.closes(survivor, victim);
            }
            processes.settle();
            assertThat(initiator.reports).as("the reports before any deadline").hasSize(1);
            SnapshotReport report = initiator.report();
            assertThat(report.processes())
                    .extracting(process -> process.name().text())
                    .containsAll(survivors);
            assertThat(report.processes().size() + report.missing().size()).isEqualTo(NAMES.size());
            assertThat(report.missing().values()).doesNotContain(SnapshotReport.Reason.LATE);
            assertThat(messagesIn(report)).as("the messages in the snapshot").isSubsetOf(sentBeforeCut);
            if (report.complete()) {
                assertThat(messagesIn(report)).containsExactlyInAnyOrderElementsOf(sentBeforeCut);
            }
        }

        /** Each process receives at most one application message, which is then its whole state. */
        private static List<String> messagesIn(SnapshotReport report) {
            List<String> messages = new ArrayList<>();
            for (SnapshotReport.ProcessRecord process : report.processes()) {
                if (!process.state().isEmpty()) {
                    messages.add(process.state().text());
                }
                process.incoming()
                        .forEach(channel -> channel.content().forEach(content -> messages.add(content.text())));
            }
            return messages;
        }
    }
}
