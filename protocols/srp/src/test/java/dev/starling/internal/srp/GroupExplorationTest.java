package dev.starling.internal.srp;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.SrpConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.testing.Explorer;
import dev.starling.testing.Explorer.Step;
import dev.starling.testing.Tier;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Explores all orders and losses of the datagrams that spread messages in an established group of three members. */
class GroupExplorationTest {
    private static final long SECOND = 1000 * Lan.MS;
    private static final long RECOVERY_NS = 15 * SECOND;

    @Test
    void every_member_receives_every_message_once_in_every_schedule() {
        int messages = Tier.count(1, 2);
        Explorer.Result result = Explorer.explore(32, () -> new Group(SrpConfig.DEFAULT, messages));
        System.out.println("SRP, messages: " + messages + ", " + result);
        assertThat(result.exhausted()).isTrue();
    }

    @Test
    void a_group_without_anti_entropy_has_a_counterexample() {
        SrpConfig config = SrpConfig.DEFAULT.repair(SrpConfig.DEFAULT.repair().antiEntropy(false));
        assertThatThrownBy(() -> Explorer.explore(32, () -> new Group(config, 1)))
                .hasMessageContaining("steps fails")
                .hasMessageContaining("the deliveries");
    }

    /**
     * The two bootstrap nodes stop once the group has formed. The clock stands still during the explored steps, and runs again for the
     * recovery.
     */
    private static final class Group implements Explorer.Model {
        private final Lan lan;
        private final Map<String, Step> possible = new LinkedHashMap<>();
        private final Map<Lan.Node, List<String>> expected = new LinkedHashMap<>();

        Group(SrpConfig config, int messages) {
            lan = Lan.of(1, 3, config);
            lan.run(5 * SECOND);
            lan.nodes.subList(0, 2).forEach(bootstrap -> bootstrap.dead = true);
            List<Lan.Node> members = lan.nodes.subList(2, 5);
            members.forEach(member -> expected.put(member, new ArrayList<>()));
            lan.weather = this::intercept;
            for (int i = 0; i < messages; i++) {
                int number = i;
                Lan.Node author = members.get(i);
                offer(author.main, "publishes message " + i, () -> publish(author, number));
            }
        }

        /** Turns the datagram that is being sent into a step, and returns no arrival time for it. */
        private List<Long> intercept(Endpoint from, Endpoint to) {
            if (!nodeAt(to).dead) {
                Lan.Node sender = nodeAt(from);
                byte[] data = sender.sent.getLast().data();
                offer(
                        to,
                        "receives datagram " + sender.sent.size() + " of " + from.ip(),
                        () -> lan.arrive(from, to, data));
            }
            return List.of();
        }

        private Lan.Node nodeAt(Endpoint endpoint) {
            return lan.nodes.stream()
                    .filter(node -> node.main.ip().equals(endpoint.ip()))
                    .findFirst()
                    .orElseThrow();
        }

        private void offer(Endpoint actor, String name, Runnable action) {
            possible.put(name, new Step(actor.ip().toString(), name, () -> {
                possible.remove(name);
                action.run();
                lan.run(0);
            }));
        }

        private void publish(Lan.Node author, int number) {
            String text = "message " + number;
            author.command(new SrpCommand.Publish(number, Lan.KEYS, "event", Bytes.utf8(text), null, 0, false));
            expected.keySet().stream()
                    .filter(node -> !node.equals(author))
                    .forEach(node -> expected.get(node).add(text));
        }

        @Override
        public List<Step> steps() {
            return List.copyOf(possible.values());
        }

        @Override
        public void finishAndCheck() {
            if (possible.isEmpty()) {
                checkDeliveries("without loss or repair");
            }
            lan.weather = null;
            lan.run(RECOVERY_NS);
            checkDeliveries("after the recovery");
        }

        private void checkDeliveries(String when) {
            expected.forEach((node, messages) -> assertThat(node.delivered())
                    .as("the deliveries at %s %s", node.main, when)
                    .containsExactlyInAnyOrderElementsOf(messages));
        }
    }
}
