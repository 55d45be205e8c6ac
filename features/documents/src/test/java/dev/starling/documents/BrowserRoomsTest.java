package dev.starling.documents;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.RoomConfig;
import dev.starling.core.Bytes;
import dev.starling.document.Awareness;
import dev.starling.document.Document;
import dev.starling.internal.documents.rooms.SyncMessages;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import dev.starling.internal.simulator.MemoryStore;
import dev.starling.peer.Peer;
import dev.starling.sim.SimulatedWorld;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Browsers at different peers in one room. */
class BrowserRoomsTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private final SimulatedWorld world = SimulatedWorld.seeded(7);
    private final List<Client> clients = new ArrayList<>();

    @AfterEach
    void close() {
        world.close();
    }

    private Peer open(Peer... known) {
        return world.peer(options -> {
            options.srp(false).listen("/ip4/0.0.0.0/tcp/4001");
            for (Peer peer : known) {
                options.bootstrap(peer.addresses().getFirst().toString());
            }
        });
    }

    /** Does what a page with Yjs and y-websocket does. */
    private final class Client implements Browser {
        final Document document;
        final Awareness awareness;
        private final Deque<Bytes> arrived = new ArrayDeque<>();
        private BrowserSession visit;
        String dismissed = "";
        String doors = "";

        Client(long number, BrowserRooms rooms, String room, String password) {
            document = new Document(number);
            awareness = new Awareness(number, 0);
            awareness.setLocalStateField("user", "client " + number, 0);
            awareness.onChange(news -> {
                if (!news.changed()) {
                    List<Long> changed = new ArrayList<>(news.added());
                    changed.addAll(news.updated());
                    changed.addAll(news.removed());
                    tell(changed);
                }
            });
            document.onUpdate((update, origin) -> {
                if (origin != this) {
                    say(0, SyncMessages.update(update));
                }
            });
            clients.add(this);
            connect(rooms, room, password);
        }

        void connect(BrowserRooms rooms, String room, String password) {
            visit = rooms.joinRoom(room, password, this);
            say(0, SyncMessages.syncStep1(document));
            tell(List.of(document.clientId()));
        }

        private void tell(List<Long> of) {
            ByteWriter out = new ByteWriter();
            out.block(awareness.encode(of));
            say(1, out.toBytes());
        }

        private void say(int type, byte[] content) {
            visit.onMessage(Bytes.concat(Bytes.of((byte) type), Bytes.wrap(content)));
        }

        @Override
        public void send(Bytes message) {
            arrived.add(message);
        }

        @Override
        public void send(String text) {
            throw new AssertionError(text);
        }

        @Override
        public void disconnect(int code, String why) {
            dismissed = code + " " + why;
        }

        void take() {
            for (Bytes message = arrived.poll(); message != null; message = arrived.poll()) {
                if (message.at(0) == 0) {
                    SyncMessages.handle(message.slice(1, message.length()).toArray(), document, this)
                            .ifPresent(answer -> say(0, answer));
                } else if (message.at(0) == 65) {
                    doors = new String(message.toArray(), StandardCharsets.UTF_8);
                } else if (message.at(0) == 1) {
                    ByteReader in =
                            new ByteReader(message.slice(1, message.length()).toArray());
                    awareness.apply(in.block(), this, 0);
                }
            }
        }

        String text() {
            return document.text("t").toString();
        }
    }

    private boolean until(BooleanSupplier condition) {
        return world.runUntil(
                () -> {
                    clients.forEach(Client::take);
                    return condition.getAsBoolean();
                },
                SOON);
    }

    @Test
    void browsers_at_different_peers_share_text_and_see_each_other_and_the_application_too() {
        Peer first = open();
        Peer second = open(first);
        Client ann = new Client(10, BrowserRooms.on(first, BrowserRoomsOptions::openRooms), "plan", "");
        ann.document.text("t").insert(0, "hello");
        Client ben = new Client(20, BrowserRooms.on(second, BrowserRoomsOptions::openRooms), "plan", "");
        OpenDocument here = Documents.on(open(second)).open("plan", "plan");
        here.presence().setLocalState(Map.of("user", "an application"));
        assertThat(until(() -> ben.text().equals("hello")
                        && ann.awareness.states().size() == 3
                        && ben.awareness.states().size() == 3
                        && here.presence().states().size() == 3))
                .as("%s %s", ben.text(), ann.awareness.states())
                .isTrue();
        assertThat(ann.awareness.states().get(20L)).containsEntry("user", "client 20");
        here.edit(open -> open.text("t").insert(5, " all"));
        ben.document.text("t").insert(0, "oh, ");
        assertThat(until(() -> ann.text().equals("oh, hello all") && ben.text().equals(ann.text())))
                .isTrue();
    }

    @Test
    @Tag("large")
    void who_closes_the_page_is_gone_at_once_and_who_loses_his_peer_within_seconds() {
        Peer first = open();
        Peer second = open(first);
        Peer third = open(first, second);
        Client ann = new Client(10, BrowserRooms.on(first, BrowserRoomsOptions::openRooms), "plan", "");
        Client ben = new Client(20, BrowserRooms.on(second, BrowserRoomsOptions::openRooms), "plan", "");
        BrowserRooms last = BrowserRooms.on(third, BrowserRoomsOptions::openRooms);
        Client cas = new Client(30, last, "plan", "");
        assertThat(until(() ->
                        clients.stream().allMatch(one -> one.awareness.states().size() == 3)))
                .isTrue();
        cas.visit.onClose();
        clients.remove(cas);
        long from = world.elapsed().toMillis();
        assertThat(until(() ->
                        clients.stream().allMatch(one -> one.awareness.states().size() == 2)))
                .isTrue();
        assertThat(world.elapsed().toMillis() - from).isLessThan(1500);
        clients.remove(ben);
        world.crash(second);
        from = world.elapsed().toMillis();
        assertThat(until(() -> ann.awareness.states().size() == 1)).isTrue();
        assertThat(world.elapsed().toMillis() - from).isLessThan(8000);
        // He comes back by another peer, with what he wrote meanwhile.
        ben.document.text("t").insert(0, "still here");
        clients.add(ben);
        ben.connect(last, "plan", "");
        assertThat(until(() -> ann.awareness.states().size() == 2 && ann.text().equals("still here")))
                .isTrue();
    }

    @Test
    @Tag("large")
    void a_room_lives_on_when_the_peer_goes_that_all_others_have_begun_with() {
        Peer first = open();
        Documents.on(first).open("plan", "plan").presence();
        List<Peer> others = List.of(open(first), open(first), open(first));
        others.forEach(peer -> new Client(
                10 * clients.size() + 10, BrowserRooms.on(peer, BrowserRoomsOptions::openRooms), "plan", ""));
        assertThat(until(() ->
                        clients.stream().allMatch(one -> one.awareness.states().size() == 3)))
                .isTrue();
        world.run(Duration.ofSeconds(10));
        world.crash(first);
        clients.getFirst().document.text("t").insert(0, "still here");
        assertThat(until(() -> clients.stream().allMatch(one -> one.text().equals("still here"))))
                .isTrue();
        world.run(Duration.ofSeconds(20));
        clients.forEach(Client::take);
        assertThat(clients).allMatch(one -> one.awareness.states().size() == 3);
    }

    @Test
    void by_default_a_name_without_a_password_admits_no_browser() {
        BrowserRooms rooms = BrowserRooms.on(open());
        assertThat(new Client(10, rooms, "plan", "").dismissed).startsWith("4403 ");
        Client ann = new Client(20, rooms, "plan", "secret");
        ann.document.text("t").insert(0, "private");
        Client ben = new Client(30, rooms, "plan", "secret");
        assertThat(until(() -> ben.text().equals("private"))).isTrue();
    }

    @Test
    void another_password_is_another_room_unless_the_application_says_who_comes_in() {
        Peer peer = open();
        Client ann = new Client(10, BrowserRooms.on(peer, BrowserRoomsOptions::openRooms), "plan", "secret");
        Client eve = new Client(20, BrowserRooms.on(peer, BrowserRoomsOptions::openRooms), "plan", "guess");
        ann.document.text("t").insert(0, "private");
        assertThat(until(() -> !eve.text().isEmpty())).isFalse();
        BrowserRooms strict = BrowserRooms.on(
                peer,
                options -> options.secretResolver((room, password) -> password.equals("secret")
                        ? Optional.of(Documents.on(peer).open(room, password))
                        : Optional.empty()));
        assertThat(new Client(30, strict, "plan", "guess").dismissed).startsWith("4403 ");
        Client ben = new Client(40, strict, "plan", "secret");
        assertThat(until(() -> ben.text().equals("private"))).isTrue();
    }

    @Test
    void there_are_as_many_rooms_and_browsers_as_may_be_and_empty_rooms_make_way() {
        BrowserRooms rooms = BrowserRooms.on(
                open(), options -> options.openRooms().roomsMax(2).limits(RoomConfig.DEFAULT.browsersMax(1)));
        Client ann = new Client(10, rooms, "a", "");
        new Client(20, rooms, "b", "");
        assertThat(new Client(30, rooms, "a", "").dismissed).isEqualTo("1013 the room is full");
        assertThat(new Client(40, rooms, "c", "").dismissed).startsWith("1013 ");
        clients.get(2).visit.onClose();
        ann.visit.onClose();
        assertThat(new Client(50, rooms, "c", "").dismissed).isEmpty();
        assertThat(rooms.browserCount()).isEqualTo(2);
    }

    @Test
    void a_room_with_unstored_content_is_closed_last_and_its_loss_is_reported() {
        Peer peer = open();
        BrowserRooms rooms =
                BrowserRooms.on(peer, options -> options.openRooms().roomsMax(2));
        Client ann = new Client(10, rooms, "written", "");
        ann.document.text("t").insert(0, "kept");
        ann.visit.onClose();
        new Client(20, rooms, "empty", "").visit.onClose();
        new Client(30, rooms, "third", "");
        assertThat(peer.status().counters())
                .containsKey("limits.room-evictions")
                .doesNotContainKey("limits.room-discarded");
        new Client(40, rooms, "fourth", "");
        assertThat(peer.status().counters()).containsEntry("limits.room-discarded", 1L);
    }

    @Test
    @Tag("slow")
    void rooms_that_strangers_fill_take_nothing_from_one_that_is_kept() {
        BrowserRooms rooms =
                BrowserRooms.on(open(), options -> options.openRooms().memoryBytesMax(100_000));
        rooms.keepOpen("ours", "");
        Client stranger = new Client(10, rooms, "theirs", "");
        Client ann = new Client(20, rooms, "ours", "");
        stranger.document.text("t").insert(0, "x".repeat(30_000));
        ann.document.text("t").insert(0, "x".repeat(30_000));
        assertThat(ann.dismissed).isEmpty();
    }

    @Test
    void all_rooms_together_take_only_so_much_memory_and_one_that_is_closed_gives_it_back() {
        BrowserRooms rooms = BrowserRooms.on(
                open(), options -> options.openRooms().roomsMax(2).memoryBytesMax(100_000));
        Client ann = new Client(10, rooms, "a", "");
        Client ben = new Client(20, rooms, "b", "");
        ann.document.text("t").insert(0, "x".repeat(30_000));
        ben.document.text("t").insert(0, "x".repeat(30_000));
        assertThat(ann.dismissed).isEmpty();
        assertThat(ben.dismissed).startsWith("4413 the document is full");
        ann.visit.onClose();
        Client cas = new Client(30, rooms, "c", "");
        cas.document.text("t").insert(0, "x".repeat(30_000));
        assertThat(cas.dismissed).isEmpty();
    }

    @Test
    @Tag("large")
    void twenty_browsers_at_five_peers_edit_at_once_and_end_equal() {
        SplittableRandom random = new SplittableRandom(3);
        List<Peer> peers = new ArrayList<>(List.of(open()));
        while (peers.size() < 5) {
            peers.add(open(peers.get(random.nextInt(peers.size()))));
        }
        List<BrowserRooms> rooms = peers.stream()
                .map(peer -> BrowserRooms.on(peer, BrowserRoomsOptions::openRooms))
                .toList();
        for (int i = 0; i < 20; i++) {
            new Client(100 + i, rooms.get(i % 5), "plan", "");
        }
        for (int i = 0; i < 100; i++) {
            Client one = clients.get(random.nextInt(20));
            one.document.text("t").insert(random.nextInt(one.text().length() + 1), "word ");
            world.run(Duration.ofMillis(random.nextInt(20)));
            clients.forEach(Client::take);
        }
        assertThat(until(() -> clients.stream().map(Client::text).distinct().count() == 1
                        && clients.getFirst().text().length() == 500
                        && clients.stream()
                                .allMatch(one -> one.awareness.states().size() == 20)))
                .isTrue();
    }

    private void leaveText(BrowserRooms rooms, String room, String text) {
        Client client = new Client(clients.size() + 1, rooms, room, "");
        client.document.text("t").insert(0, text);
        client.visit.onClose();
    }

    private static String kept(Peer peer, String room) {
        try (OpenDocument document = Documents.on(peer).open(room, room)) {
            return document.withLock(open -> open.text("t").toString());
        }
    }

    @Test
    @Tag("large")
    void rooms_of_strangers_take_only_so_much_of_a_store_also_in_its_next_life_and_the_own_is_kept_all_the_same() {
        MemoryStore store = new MemoryStore();
        Peer first = world.peer(options -> options.srp(false).store(store));
        leaveText(BrowserRooms.on(first, options -> options.openRooms().storedBytesMax(128 << 10)), "a", "first");
        Peer second = world.restart(world.crash(first));
        List<String> said = new ArrayList<>();
        Documents.on(second).onProblem(said::add);
        BrowserRooms rooms =
                BrowserRooms.on(second, options -> options.openRooms().storedBytesMax(128 << 10));
        leaveText(rooms, "b\033", "second");
        assertThat(said).singleElement().asString().contains("\"b?\" is no longer stored on disk");
        rooms.keepOpen("ours", "");
        leaveText(rooms, "ours", "third");
        Peer third = world.restart(world.crash(second));
        assertThat(List.of(kept(third, "a"), kept(third, "b\033"), kept(third, "ours")))
                .containsExactly("first", "", "third");
    }

    @Test
    @Tag("large")
    void a_room_that_nobody_has_opened_for_a_month_makes_way_in_the_store_unless_it_is_the_peers_own() {
        MemoryStore store = new MemoryStore();
        Peer first = world.peer(options -> options.srp(false).store(store));
        BrowserRooms before =
                BrowserRooms.on(first, options -> options.openRooms().storedBytesMax(256 << 10));
        leaveText(before, "ours", "first");
        leaveText(before, "a", "second");
        Documents.on(first).open("ours", "ours").close();
        var crashed = world.crash(first);
        world.run(Duration.ofDays(31));
        Peer second = world.restart(crashed);
        List<String> said = new ArrayList<>();
        Documents.on(second).onProblem(said::add);
        leaveText(BrowserRooms.on(second, options -> options.openRooms().storedBytesMax(128 << 10)), "b", "third");
        assertThat(said).singleElement().asString().contains("30 days was removed");
        Peer third = world.restart(world.crash(second));
        assertThat(List.of(kept(third, "ours"), kept(third, "a"), kept(third, "b")))
                .containsExactly("first", "", "third");
    }

    @Test
    @Tag("large")
    void what_a_store_had_of_rooms_counts_as_memory_while_they_are_open() {
        MemoryStore store = new MemoryStore();
        Peer peer = world.peer(options -> options.srp(false).store(store));
        try (BrowserRooms before = BrowserRooms.on(peer, BrowserRoomsOptions::openRooms)) {
            leaveText(before, "a", "x".repeat(30_000));
            leaveText(before, "b", "x".repeat(30_000));
        }
        BrowserRooms rooms =
                BrowserRooms.on(peer, options -> options.openRooms().memoryBytesMax(100_000));
        Client ann = new Client(10, rooms, "a", "");
        assertThat(new Client(20, rooms, "b", "").dismissed).startsWith("1013");
        ann.visit.onClose();
        assertThat(new Client(30, rooms, "b", "").dismissed).isEmpty();
    }

    @Test
    void edits_with_a_result_are_one_change_too() {
        OpenDocument plan = Documents.on(open()).open("plan", "plan");
        List<String> origins = new ArrayList<>();
        plan.withLock(document -> {
            document.onUpdate((update, origin) -> origins.add(String.valueOf(origin)));
            document.text("t").insert(0, "a");
            document.text("t").insert(1, "b");
            return true;
        });
        assertThat(origins).containsExactly("null");
        plan.edit("import", document -> document.text("t").insert(0, "c"));
        assertThat(origins).containsExactly("null", "import");
    }

    @Test
    void a_room_at_one_peer_alone_learns_the_doors_of_a_kept_one_with_its_password() {
        Peer first = open();
        BrowserRooms here = BrowserRooms.on(first, BrowserRoomsOptions::openRooms);
        BrowserRooms there = BrowserRooms.on(open(first), BrowserRoomsOptions::openRooms);
        there.publicUrls(List.of("http://there"));
        here.keepOpen("lobby", "ours");
        there.keepOpen("lobby", "ours");
        Client ann = new Client(10, here, "plan", "ours");
        Client ben = new Client(20, here, "plan", "his own");
        clients.forEach(client -> client.say(65, new byte[0]));
        assertThat(until(() -> ann.doors.contains("http://there"))).isTrue();
        assertThat(until(() -> ben.doors.contains("http://there"))).isFalse();
    }

    @Test
    void a_room_that_opens_slowly_does_not_delay_the_browsers_of_other_rooms() {
        Peer peer = open();
        Documents documents = Documents.on(peer);
        BrowserRooms rooms = BrowserRooms.on(
                peer,
                options -> options.secretResolver((room, password) -> {
                    if (room.equals("slow")) {
                        world.sleep(SOON);
                    }
                    return Optional.of(documents.open(room, room));
                }));
        new Client(1, rooms, "open", "");
        world.spawn("slow", () -> new Client(2, rooms, "slow", ""));
        world.sleep(Duration.ofSeconds(1));

        new Client(3, rooms, "open", "");

        assertThat(rooms.browserCount()).isEqualTo(2);
        world.sleep(SOON);
        assertThat(rooms.browserCount()).isEqualTo(3);
    }
}
