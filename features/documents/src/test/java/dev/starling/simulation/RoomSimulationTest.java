package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.document.Awareness;
import dev.starling.document.Document;
import dev.starling.documents.Browser;
import dev.starling.documents.BrowserRooms;
import dev.starling.documents.BrowserRoomsOptions;
import dev.starling.documents.BrowserSession;
import dev.starling.internal.documents.rooms.SyncMessages;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import dev.starling.junit.FaultKind;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import org.junit.jupiter.api.Tag;

/** A room with one page at each peer. A page outlives its peer's crashes, as a browser on another machine does. */
@Tag("large")
class RoomSimulationTest {
    private static final byte SYNC = 0;
    private static final byte AWARENESS = 1;

    private final Map<Node, Page> pages = new LinkedHashMap<>();
    private final Map<Node, BrowserRooms> servers = new LinkedHashMap<>();
    private final List<String> typed = new ArrayList<>();
    private long clients;
    private int firstLinePadding;
    private boolean stopped;

    @SimulationTest(seeds = 2)
    void all_pages_get_each_edit_once_and_show_exactly_the_visitors_that_are_present(Simulation simulation) {
        Variety variety = new Variety(simulation);
        Node.Program program = node ->
                serve(simulation, node, BrowserRooms.on(variety.openPeer(node), BrowserRoomsOptions::openRooms));
        List<Node> nodes = new ArrayList<>(variety.nodes("peer", 2, 3, program));
        // One run in ten has more peers than the degree of a topic's mesh.
        int further = variety.between("crowding", 1, 10) == 1 ? 6 : 0;
        nodes.addAll(variety.nodes("member", further, further, program));
        // The longer line is only announced in the topic.
        firstLinePadding = variety.oneOf("padding of the first line", List.of(0, 60_000));
        variety.runWithFaults(ofSeconds(30));
        simulation.eventually("the pages agree", ofMinutes(3), () -> {
            assertThat(pages).containsOnlyKeys(nodes);
            List<Long> present = pages.values().stream()
                    .map(page -> page.document.clientId())
                    .toList();
            pages.forEach((node, page) -> {
                assertThat(page.text().lines()).as("the lines at %s", node).containsExactlyInAnyOrderElementsOf(typed);
                assertThat(page.text()).isEqualTo(pages.get(nodes.getFirst()).text());
                assertThat(page.awareness.states())
                        .as("the visitors at %s", node)
                        .containsOnlyKeys(present);
            });
        });
        stopped = true;
        Baseline.check(
                simulation,
                () -> servers.forEach((node, rooms) -> assertThat(rooms.browserCount())
                        .as("the browsers at %s", node)
                        .isZero()));
    }

    @EveryStep
    void two_pages_get_the_only_edit_and_the_presence_of_each_other_whichever_step_fails(Simulation simulation) {
        Scenario scenario = new Scenario(simulation);
        Node.Program program = node -> {
            BrowserRooms rooms = BrowserRooms.on(scenario.openPeer(node), BrowserRoomsOptions::openRooms);
            Page page = pages.computeIfAbsent(node, unused -> new Page(++clients, simulation));
            scenario.awaitFaults();
            Session session = new Session(rooms, page);
            scenario.complete(node.name(), () -> page.type(node + "\n"));
            while (!stopped) {
                session.exchange();
                scenario.work();
            }
            session.visit.onClose();
        };
        scenario.node("ann", program);
        scenario.node("ben", program).excludeFaults(FaultKind.values());
        scenario.warmUp()
                .run(
                        ofSeconds(5),
                        ofMinutes(2),
                        () -> pages.values().forEach(page -> {
                            assertThat(page.text().lines()).containsExactlyInAnyOrder("ann", "ben");
                            assertThat(page.awareness.states()).hasSize(2);
                        }));
        stopped = true;
        Baseline.check(simulation);
    }

    private void serve(Simulation simulation, Node node, BrowserRooms rooms) {
        Page page = pages.computeIfAbsent(node, key -> new Page(++clients, simulation));
        Session session = new Session(rooms, page);
        servers.put(node, rooms);
        while (!stopped) {
            session.exchange();
            if (!simulation.isHealed() && node.random().nextInt(12) == 0) {
                typed.add(node + " " + typed.size() + ".".repeat(typed.isEmpty() ? firstLinePadding : 0));
                page.type(typed.getLast() + "\n");
            }
            if (!simulation.isHealed() && node.random().nextInt(100) == 0) {
                node.log("the page reconnects");
                session.visit.onClose();
                session = new Session(rooms, page);
            }
            simulation.world().sleep(ofMillis(250));
        }
        session.visit.onClose();
    }

    /** The state of a page with Yjs and y-websocket. */
    private static final class Page {
        final Document document;
        final Awareness awareness;
        final Queue<Bytes> outgoing = new ArrayDeque<>();
        private final Simulation simulation;

        Page(long client, Simulation simulation) {
            this.simulation = simulation;
            document = new Document(client);
            awareness = new Awareness(client, nowMs());
            awareness.setLocalStateField("user", "visitor " + client, nowMs());
            awareness.onChange(change -> {
                if (!change.changed() && change.updated().contains(client)) {
                    announce();
                }
            });
            document.onUpdate((update, origin) -> {
                if (origin != this) {
                    send(SYNC, SyncMessages.update(update));
                }
            });
        }

        private long nowMs() {
            return simulation.now().toMillis();
        }

        void type(String line) {
            document.text("text").insert(0, line);
        }

        String text() {
            return document.text("text").toString();
        }

        void connect() {
            outgoing.clear();
            send(SYNC, SyncMessages.syncStep1(document));
            announce();
        }

        private void announce() {
            ByteWriter out = new ByteWriter();
            out.block(awareness.encode(List.of(document.clientId())));
            send(AWARENESS, out.toBytes());
        }

        private void send(byte type, byte[] content) {
            outgoing.add(Bytes.concat(Bytes.of(type), Bytes.wrap(content)));
        }

        void receive(Bytes message) {
            byte[] content = message.slice(1, message.length()).toArray();
            if (message.at(0) == SYNC) {
                SyncMessages.handle(content, document, this).ifPresent(response -> send(SYNC, response));
            } else if (message.at(0) == AWARENESS) {
                awareness.apply(new ByteReader(content).block(), this, nowMs());
            }
        }

        void tick() {
            awareness.tick(nowMs());
        }
    }

    /** One WebSocket connection of a page. */
    private static final class Session implements Browser {
        final BrowserSession visit;
        private final Page page;
        private final Queue<Bytes> incoming = new ArrayDeque<>();

        Session(BrowserRooms rooms, Page page) {
            this.page = page;
            page.connect();
            visit = rooms.joinRoom("plan", "", this);
        }

        void exchange() {
            page.tick();
            for (Bytes message = incoming.poll(); message != null; message = incoming.poll()) {
                page.receive(message);
            }
            for (Bytes message = page.outgoing.poll(); message != null; message = page.outgoing.poll()) {
                visit.onMessage(message);
            }
        }

        @Override
        public void send(Bytes message) {
            incoming.add(message);
        }

        @Override
        public void send(String text) {
            throw new AssertionError("y-websocket has no text messages: " + text);
        }

        @Override
        public void disconnect(int code, String why) {
            throw new AssertionError("the page was dismissed with " + code + ": " + why);
        }
    }
}
