package dev.starling.testbed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.documents.BrowserRooms;
import dev.starling.documents.Documents;
import dev.starling.documents.History;
import dev.starling.documents.OpenDocument;
import dev.starling.net.RealWorld;
import dev.starling.net.StateFolder;
import dev.starling.net.web.RoomPage;
import dev.starling.net.web.WebDoor;
import dev.starling.peer.Cluster;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.Pending;
import dev.starling.peer.Publication;
import dev.starling.peer.PublishOptions;
import dev.starling.peer.Stream;
import dev.starling.peer.World;
import dev.starling.reach.RelayService;
import dev.starling.relay.RelayLimits;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.srp.ClusterKeys;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ReadmeTest {
    @Test
    void the_first_lines_of_the_readme_run() {
        // begin
        try (World world = RealWorld.open()) {
            Peer home = world.peer(options -> options.listen("/ip4/127.0.0.1/tcp/0"));
            home.handle("/echo/1.0.0", stream -> stream.write(stream.readAll(1024)));

            Peer away = world.peer(options -> {});
            try (Stream stream = away.open(home.addresses().getFirst(), "/echo/1.0.0")) {
                stream.write("hello flock".getBytes(UTF_8));
                stream.closeWrite();
                assertThat(stream.readAll(1024)).asString().isEqualTo("hello flock");
            }
        }
        // end
    }

    @Test
    void the_group_of_the_manual_runs() {
        // begin
        try (SimulatedWorld world = SimulatedWorld.seeded(42).loss(0.02)) { // or: RealWorld.open()
            Peer seedOne = world.peer(options -> options.indexed(true).listen("0.0.0.0:9001"));
            Peer seedTwo = world.peer(options -> options.indexed(true).listen("0.0.0.0:9002"));
            List<Cluster> flock = new ArrayList<>();
            for (int i = 0; i < 7; i++) {
                Peer peer = world.peer(
                        options -> options.bootstrap(seedOne.localEndpoint().toString())
                                .bootstrap(seedTwo.localEndpoint().toString()));
                flock.add(peer.cluster("birds", "nest"));
            }
            Pending<String> heard = world.pending();
            flock.getLast().subscribe(message -> heard.complete(message.text()));
            world.sleep(Duration.ofSeconds(5)); // virtual seconds here, real ones there

            Publication hello = flock.getFirst().publish("hello flock");
            assertThat(heard.await(Duration.ofSeconds(10))).contains("hello flock");
            assertThat(hello.awaitHolders(3, Duration.ofSeconds(10))).isTrue();
        }
        // end
    }

    @Test
    void the_order_and_the_keys_of_the_manual_run() {
        // begin
        try (SimulatedWorld world = SimulatedWorld.seeded(3)) { // or: RealWorld.open()
            Peer seed = world.peer(options -> options.indexed(true).listen("0.0.0.0:9001"));
            Peer ann =
                    world.peer(options -> options.bootstrap(seed.localEndpoint().toString()));
            Peer bob =
                    world.peer(options -> options.bootstrap(seed.localEndpoint().toString()));
            ClusterKeys keys = ClusterKeys.derive("club", "secret").strict();
            Duration soon = Duration.ofSeconds(10);
            List<String> read = new CopyOnWriteArrayList<>();
            bob.cluster(keys).subscribeInOrder(soon, message -> read.add(message.text()));
            Pending<ClusterKeys> told = world.pending();
            bob.cluster(keys).onRotation(ann.identity().publicKey(), told::complete);

            Cluster club = ann.cluster(keys);
            Bytes question = club.publish("Tea?").stored().await(soon).orElseThrow();
            club.publish(PublishOptions.DEFAULT.after(question), "At five.".getBytes(UTF_8));
            world.sleep(soon);
            assertThat(read).containsExactly("Tea?", "At five.");
            assertThat(bob.cluster(keys).fetch(question).await(soon)).isPresent();

            ClusterKeys next = ClusterKeys.derive("club", "another secret").strict();
            club.rotate(next, List.of(bob.identity().publicKey())); // all others are left out
            assertThat(told.await(soon)).contains(next);
        }
        // end
    }

    @Test
    void the_streams_of_the_manual_run() {
        // begin
        try (SimulatedWorld world = SimulatedWorld.seeded(7)) { // or: RealWorld.open()
            Peer server = world.peer(
                    options -> options.listen("/ip4/0.0.0.0/tcp/4001").listen("/ip4/0.0.0.0/tcp/4002/ws"));
            server.handle("/shout/1.0.0", stream -> {
                for (byte[] part = stream.read(); part.length > 0; part = stream.read()) {
                    stream.write(
                            new String(part, UTF_8).toUpperCase(Locale.ROOT).getBytes(UTF_8));
                }
            }); // the stream is closed when the handler returns, and reset when it throws

            Peer client = world.peer(options -> options.security(List.of("noise", "tls")));
            Connection connection = client.connect(server.addresses(), Duration.ofSeconds(10));
            assertThat(connection.remote()).isEqualTo(server.peerId());
            try (Stream stream = connection.open("/shout/1.0.0")) {
                stream.timeout(Duration.ofSeconds(5));
                stream.write("hello flock".getBytes(UTF_8)); // waits where the other side does not read
                stream.closeWrite(); // the other side sees the end, and still answers
                assertThat(stream.readAll(1024)).asString().isEqualTo("HELLO FLOCK");
            }
            assertThat(connection.ping(Duration.ofSeconds(5))).isPositive();
        }
        // end
    }

    @Test
    void the_two_homes_of_the_manual_connect() {
        // begin
        try (SimulatedWorld world = SimulatedWorld.seeded(7)) {
            Peer relay = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/9001")
                    .protocol(new RelayService(RelayLimits.DEFAULT))); // or: starling seed --relay
            String seed = relay.addresses().getFirst().toString(); // or: "HOST:9001"
            Duration soon = Duration.ofSeconds(10);

            Peer server = world.nextNat(NatKind.PRC).peer(options -> options.bootstrap(seed));
            server.handle("/echo/1.0.0", stream -> stream.write(stream.readAll(1024)));
            assertThat(server.awaitReachable(soon)).isTrue();

            Peer client = world.nextNat(NatKind.PRC).peer(options -> options.bootstrap(seed));
            try (Stream stream = client.open(server.peerId(), soon, "/echo/1.0.0")) {
                stream.write("hello".getBytes(UTF_8));
                stream.closeWrite();
                assertThat(stream.readAll(1024)).asString().isEqualTo("hello");
            }
        }
        // end
    }

    @Test
    void the_topic_of_the_manual_runs() {
        // begin
        try (SimulatedWorld world = SimulatedWorld.seeded(5)) { // or: RealWorld.open()
            Peer first = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
            Topic news = Gossip.on(first).topic("news");
            Pending<String> heard = world.pending();
            news.subscribe(message -> heard.complete(message.text()));

            Peer second = world.peer(
                    options -> options.bootstrap(first.addresses().getFirst().toString()));
            Topic same = Gossip.on(second).topic("news");
            assertThat(same.awaitPeers(1, Duration.ofSeconds(10))).isTrue();
            same.publish("hello flock");
            assertThat(heard.await(Duration.ofSeconds(10))).contains("hello flock");
        }
        // end
    }

    @Test
    void a_history_for_who_comes_late() {
        // begin
        try (SimulatedWorld world = SimulatedWorld.seeded(3)) { // or: RealWorld.open()
            Peer home = world.peer(options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
            History orders = Documents.on(home).open("shop", "secret").history("orders");
            orders.add(Map.of("text", "two loaves"));
            orders.add(Map.of("text", "make that three"));

            Peer late = world.peer(
                    options -> options.bootstrap(home.addresses().getFirst().toString()));
            OpenDocument shop = Documents.on(late).open("shop", "secret");
            shop.share(Duration.ofSeconds(10)); // or read in shop.onChange(…)
            assertThat(shop.history("orders").read())
                    .extracting(entry -> entry.fields().get("text"))
                    .containsExactly("two loaves", "make that three");
        }
        // end
    }

    @Test
    @Tag("system")
    void the_document_on_disk_of_the_manual_runs(@TempDir Path path) {
        // begin
        try (StateFolder folder = StateFolder.open(path); // any folder; it holds the peer's key, too
                World world = RealWorld.open()) {
            Peer peer = world.peer(folder.identity(), options -> options.store(folder.store()));
            OpenDocument plan = Documents.on(peer).open("plan", "secret"); // with what it had the last time
            plan.onChange(byOthers -> System.out.println(byOthers ? "somebody has written" : "we have"));
            plan.edit(document -> document.text("text").insert(0, "Bread"));
            assertThat(plan.keep(Duration.ofSeconds(30))).isTrue();

            String text = plan.with(document -> document.text("text").toString());
            assertThat(text).startsWith("Bread");
        }
        // end
    }

    @Test
    @Tag("system")
    void the_room_of_the_manual_runs() throws IOException {
        // begin
        try (World world = RealWorld.open()) {
            Peer peer = world.peer(options -> options.listen("/ip4/127.0.0.1/tcp/0"));
            BrowserRooms rooms = BrowserRooms.on(peer); // who comes in, which documents, how many: its options
            RoomPage page = new RoomPage(() -> "", room -> ""); // for invitations: another address, a QR code
            try (WebDoor door = WebDoor.open(rooms, WebDoor.Settings.of("127.0.0.1", 0), page);
                    OpenDocument plan = Documents.on(peer).open("plan", "plan")) {
                plan.edit(document -> document.text("text").insert(0, "Bread and soup"));
                plan.presence().show(Map.of("user", Map.of("name", "the kitchen's computer")));
                System.out.println("http://127.0.0.1:" + door.port() + "/plan");
            }
        }
        // end
    }

    @Test
    void readme_and_manual_show_the_code_that_is_tested() throws IOException {
        Path root = Path.of("").toAbsolutePath();
        while (!Files.exists(root.resolve("README.md"))) {
            root = root.getParent();
        }
        String readme = Files.readString(root.resolve("README.md"))
                + Files.readString(root.resolve("docs/library.md"))
                + Files.readString(root.resolve("docs/together.md"));
        String test = Files.readString(root.resolve("testbed/src/test/java/dev/starling/testbed/ReadmeTest.java"));
        assertThat(blocks(readme, "```java\n", "```")).isEqualTo(blocks(test, "// begin\n", "        // end\n"));
    }

    private static List<String> blocks(String text, String begin, String end) {
        List<String> blocks = new ArrayList<>();
        for (int at = text.indexOf(begin); at >= 0; at = text.indexOf(begin, at)) {
            at += begin.length();
            blocks.add(words(text.substring(at, text.indexOf(end, at))));
        }
        return blocks;
    }

    private static String words(String code) {
        return code.replaceAll("\\s+", "");
    }
}
