package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.node.chat.ChatMessage;
import dev.starling.node.chat.ChatService;
import dev.starling.node.chat.ChatStatus;
import dev.starling.node.chat.PrivateChat;
import dev.starling.node.host.ProfileHost;
import dev.starling.peer.PeerException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Tag;

@Tag("large")
class PrivateChatSimulationTest {
    private static final int MESSAGES = 12;

    private final ContactBook contacts = new ContactBook();
    private final Map<Node, User> users = new HashMap<>();
    private boolean stopped;

    /** What the test knows about a node's user. */
    private final class User implements PrivateChat.Listener {
        final Node node;
        final Node contact;
        /** The texts that the chat has accepted. */
        final List<String> written = new ArrayList<>();
        /** The contact's texts that the latest run of the chat has shown, with the history. */
        final List<String> shown = new ArrayList<>();

        int attempts;
        int undelivered = -1;
        ChatStatus.Kind status = ChatStatus.Kind.AWAY;

        User(Node node, Node contact) {
            this.node = node;
            this.contact = contact;
        }

        @Override
        public boolean messages(List<ChatMessage> messages) {
            messages.stream().filter(message -> !message.own()).forEach(message -> shown.add(message.text()));
            assertThat(shown)
                    .as("the messages of %s", node)
                    .doesNotHaveDuplicates()
                    .isSorted();
            return true;
        }

        @Override
        public void delivered(List<ChatMessage> messages, int left) {}

        @Override
        public void status(ChatStatus now) {
            node.log(now.toString());
            status = now.kind();
        }

        @Override
        public void note(String sentence) {
            node.log(sentence);
            assertThat(sentence).doesNotContain("damaged");
        }

        Optional<PrivateChat> open(Simulation simulation) {
            shown.clear();
            try {
                return Optional.of(PrivateChat.open(
                        simulation.world(), ContactBook.profileData(node), contacts.link(node, contact), this));
            } catch (PeerException e) {
                node.log(e.getMessage());
                return Optional.empty();
            }
        }

        void write(PrivateChat chat) {
            try {
                chat.write("message %03d".formatted(attempts++), message -> written.add(message.text()));
            } catch (PeerException e) {
                node.log("not sent: " + e.getMessage());
            }
        }

        boolean hasEverything() {
            return shown.containsAll(users.get(contact).written);
        }
    }

    private void pair(Node ann, Node ben) {
        contacts.pair(ann, ben);
        users.put(ann, new User(ann, ben));
        users.put(ben, new User(ben, ann));
    }

    @SimulationTest(seeds = 3)
    void every_stored_message_arrives_once_and_in_order_although_the_chats_are_restarted(Simulation simulation) {
        pair(
                simulation.node("ann", node -> chatNowAndThen(simulation, node)),
                simulation.node("ben", node -> chatNowAndThen(simulation, node)));
        simulation.runWithFaults(ofSeconds(45));
        simulation.eventually(
                "both have all messages, and know it",
                ofMinutes(3),
                () -> users.values().stream()
                        .allMatch(user ->
                                user.written.size() >= MESSAGES && user.hasEverything() && user.undelivered == 0));
        stopped = true;
        Baseline.check(simulation, () -> {}, Baseline.OPEN_TUNNEL);
    }

    @EveryStep
    void the_last_messages_of_both_sides_arrive_once_whichever_step_fails(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Node.Program program = node -> {
            ProfileHost host = contacts.open(node, scenario.openPeer(node));
            if (simulation.seed() % 2 == 0) {
                startService(simulation, node, host);
            }
            scenario.awaitFaults();
            User user = users.get(node);
            user.shown.clear();
            PrivateChat chat = scenario.get(
                    "open",
                    () -> PrivateChat.open(
                            simulation.world(),
                            ContactBook.profileData(node),
                            contacts.link(node, user.contact),
                            user));
            while (user.written.size() < 2) {
                user.write(chat);
                scenario.work();
            }
            scenario.twiceAtMost("wait", () -> user.undelivered = chat.awaitDelivery(ofMinutes(2)));
        };
        pair(scenario.node("ann", program), scenario.node("ben", program).excludeFaults(FaultKind.values()));
        scenario.warmUp()
                .run(
                        ofSeconds(4),
                        ofMinutes(1),
                        () -> assertThat(users.values())
                                .allMatch(user -> user.undelivered == 0 && user.hasEverything()));
        Baseline.check(simulation, () -> {}, Baseline.OPEN_TUNNEL);
    }

    @EveryDiskStep
    void an_acknowledged_message_survives_a_power_cut_whichever_write_fails(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Node ben = scenario.node("ben", node -> {
                    ProfileHost host = contacts.open(node, scenario.openAlone(node));
                    if (stopped) {
                        assertThat(users.get(node).open(simulation)).isPresent();
                    } else {
                        startService(simulation, node, host);
                    }
                })
                .excludeFaults(FaultKind.CRASH);
        Node ann = scenario.node("ann", node -> {
                    contacts.open(
                            node,
                            scenario.openAlone(
                                    node,
                                    options -> options.bootstrap(
                                            scenario.address(ben).toString())));
                    scenario.awaitFaults();
                    try (PrivateChat chat = users.get(node).open(simulation).orElseThrow()) {
                        users.get(node).write(chat);
                        assertThat(chat.awaitDelivery(ofMinutes(2))).isZero();
                    }
                    stopped = true;
                    ben.crash(ofSeconds(5));
                })
                .excludeFaults(FaultKind.values());
        pair(ann, ben);
        scenario.warmUp()
                .run(ofSeconds(3), ofMinutes(2), () -> assertThat(stopped).isTrue());
        simulation.eventually(
                "the reader has the message",
                ofSeconds(10),
                () -> users.get(ben).hasEverything());
        Baseline.checkIdle(simulation, Baseline.OPEN_TUNNEL);
        Baseline.checkClosed(simulation);
    }

    /** Opens and closes the chat during the faults, beside the background service in some seeds. */
    private void chatNowAndThen(Simulation simulation, Node node) {
        Variety variety = new Variety(simulation);
        ProfileHost host = contacts.open(node, variety.openPeer(node));
        if (variety.oneOf("service at " + node, List.of(false, false, true))) {
            startService(simulation, node, host);
        }
        User user = users.get(node);
        Operations operations = new Operations(simulation, node);
        int rounds = variety.oneOf("mean rounds of a chat at " + node, List.of(1, 4, 12));
        while (!stopped) {
            user.open(simulation).ifPresent(chat -> {
                try (chat) {
                    do {
                        if (user.written.size() < MESSAGES) {
                            user.write(chat);
                        }
                        operations.pause(ofSeconds(2));
                        user.undelivered = simulation.isHealed() ? chat.undelivered() : -1;
                    } while (simulation.isHealed() ? !stopped : node.random().nextInt(rounds) > 0);
                }
            });
            operations.pause(ofSeconds(3));
        }
    }

    private void startService(Simulation simulation, Node node, ProfileHost host) {
        ChatService.start(
                simulation.world(),
                ContactBook.profileData(node),
                host,
                node.peerId(),
                () -> contacts.of(node),
                node::log);
    }

    @SimulationTest(
            seeds = 2,
            regressions = "20270108091,packet-delay:ben@14406+7000=1100,packet-delay:ben@18095+100=300,"
                    + "one-way-partition:ben+ann/seed@17695+12000")
    void the_service_of_the_writer_delivers_after_the_writer_has_quit(Simulation simulation) {
        Node ann = simulation.node("ann", node -> {
            startService(simulation, node, contacts.open(node));
            writeAndQuit(simulation, users.get(node), /* waits= */ false);
        });
        Node ben = simulation.node("ben", node -> {
            contacts.open(node);
            readWhenWritten(simulation, users.get(node));
        });
        pair(ann, ben);
        awaitReader(simulation, users.get(ben));
    }

    @SimulationTest(
            seeds = 2,
            regressions =
                    "1000037,unordered-disk:ben@0,crash:ann@0+114:ann:disk:1,crash:ben@1636+100,packet-loss:ann@2513+3000=8,"
                            + "kill:ben@5348+98:ben:disk:2,crash:ben@11446+88")
    void what_the_service_of_the_reader_has_acknowledged_survives_a_power_cut_without_the_writer(
            Simulation simulation) {
        Node ann = simulation.node("ann", node -> {
            contacts.open(node);
            writeAndQuit(simulation, users.get(node), /* waits= */ true);
        });
        Node ben = simulation.node("ben", node -> {
            startService(simulation, node, contacts.open(node));
            int start = node.starts();
            while (users.get(ann).undelivered != 0) {
                simulation.world().sleep(ofSeconds(1));
            }
            if (start == 1) {
                node.crash(ofSeconds(1));
            }
            readWhenWritten(simulation, users.get(node));
        });
        pair(ann, ben);
        awaitReader(simulation, users.get(ben));
    }

    private void awaitReader(Simulation simulation, User reader) {
        simulation.runWithFaults(ofSeconds(30));
        simulation.eventually(
                "the reader has all messages",
                ofMinutes(3),
                () -> users.get(reader.contact).written.size() == MESSAGES && reader.hasEverything());
        Baseline.check(simulation, () -> {}, Baseline.OPEN_TUNNEL);
    }

    private static void writeAndQuit(Simulation simulation, User user, boolean waits) {
        while (user.written.size() < MESSAGES || (waits && user.undelivered != 0)) {
            user.open(simulation).ifPresent(chat -> {
                try (chat) {
                    for (int left = MESSAGES - user.written.size(); left > 0; left--) {
                        user.write(chat);
                    }
                    int undelivered = waits ? chat.awaitDelivery(ofSeconds(30)) : -1;
                    user.undelivered = user.written.size() == MESSAGES ? undelivered : -1;
                } catch (PeerException e) {
                    user.node.log(e.getMessage());
                }
            });
            simulation.world().sleep(ofSeconds(1));
        }
    }

    private void readWhenWritten(Simulation simulation, User reader) {
        do {
            simulation.world().sleep(ofSeconds(5));
        } while (users.get(reader.contact).written.size() < MESSAGES
                || reader.open(simulation).isEmpty());
    }

    @SimulationTest(seeds = 1, faults = FaultKind.PACKET_LOSS)
    void a_removed_contact_can_neither_write_nor_read(Simulation simulation) {
        Map<Node, PrivateChat> chats = new HashMap<>();
        Node.Program program = node -> {
            startService(simulation, node, contacts.open(node));
            chats.put(node, users.get(node).open(simulation).orElseThrow());
        };
        Node ann = simulation.node("ann", program);
        Node ben = simulation.node("ben", program);
        pair(ann, ben);
        simulation.runWithFaults(ofSeconds(5));
        simulation.eventually(
                "they are connected", ofMinutes(1), () -> users.get(ben).status == ChatStatus.Kind.CONNECTED);

        chats.get(ann).write("written just before the removal", message -> {});
        contacts.remove(ann, ben);
        users.get(ben).write(chats.get(ben));
        simulation.eventually("ben is told", ofMinutes(1), () -> users.get(ben).status == ChatStatus.Kind.REFUSED);
        assertThat(chats.get(ben).undelivered()).isOne();
        assertThat(users.get(ann).shown).isEmpty();
        assertThat(users.get(ben).shown).isEmpty();
        Baseline.check(simulation, () -> {}, Baseline.OPEN_TUNNEL);
    }
}
