package dev.starling.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.document.Document;
import dev.starling.documents.Browser;
import dev.starling.documents.BrowserRooms;
import dev.starling.documents.BrowserSession;
import dev.starling.documents.OpenDocument;
import dev.starling.internal.documents.rooms.SyncMessages;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import dev.starling.peer.Peer;
import dev.starling.sim.SimulatedWorld;
import dev.starling.spaces.Author;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import dev.starling.spaces.Spaces;
import dev.starling.testing.accounts.StillUses;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Browsers at Bob's room server, which serves a document of Ann's space. */
@StillUses(accounts = StillUses.OPEN_STREAM, reason = "the members keep their sessions open")
class SpaceBrowsersTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int SYNC = 0;
    private static final int AWARENESS = 1;
    private static final int URLS = 65;
    private static final int MEMBER = 67;
    private static final int AUTHOR = 68;

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Peer annsPeer = peer();
    private final Peer bobsPeer = peer();
    private final Space ann = Spaces.on(annsPeer).create("Family", "Ann");
    private final Space bob =
            Spaces.on(bobsPeer).join(ann.invite("Bob", Role.WRITER).link(), TIMEOUT);
    private final OpenDocument plan = ann.document("plan");
    private final BrowserRooms rooms = roomsOf(bobsPeer, bob);

    private Peer peer() {
        return world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
    }

    private static BrowserRooms roomsOf(Peer peer, Space space) {
        return BrowserRooms.on(
                peer, options -> options.secretResolver((name, password) -> Optional.of(space.document(name))));
    }

    @AfterEach
    void close() {
        world.close();
    }

    /** One connection of a page, which starts with the document of an earlier one. */
    private final class Tab implements Browser {
        final List<Bytes> received = new ArrayList<>();
        final BrowserSession session = rooms.joinRoom("plan", "", this);
        final Document document;
        final long revision;
        String closed = "";

        Tab(Tab... earlier) {
            ByteReader member = last(MEMBER);
            document = new Document(member.varUint());
            revision = member.varUint();
            Arrays.stream(earlier).forEach(tab -> document.apply(tab.document.encodeState()));
            say(SYNC, SyncMessages.update(document.encodeState()));
            say(SYNC, SyncMessages.syncStep1(document));
            settle();
        }

        void say(int type, byte[] content) {
            session.onMessage(Bytes.concat(Bytes.wrap(new byte[] {(byte) type}), Bytes.wrap(content)));
        }

        void edit(Consumer<Document> change) {
            byte[] before = document.stateVector();
            change.accept(document);
            say(SYNC, SyncMessages.update(document.encodeDiff(before)));
            settle();
        }

        void settle() {
            world.sleep(Duration.ofSeconds(3));
            for (Bytes message : List.copyOf(received)) {
                if (message.at(0) == SYNC) {
                    var unused = SyncMessages.handle(
                            message.slice(1, message.length()).toArray(), document, this);
                }
            }
        }

        ByteReader last(int type) {
            Bytes message =
                    received.stream().filter(one -> one.at(0) == type).toList().getLast();
            return new ByteReader(message.slice(1, message.length()).toArray());
        }

        @Override
        public void send(Bytes message) {
            received.add(message);
        }

        @Override
        public void send(String text) {}

        @Override
        public void disconnect(int code, String why) {
            closed = code + " " + why;
        }
    }

    private String annsText() {
        return plan.withLock(open -> open.text("text").toString());
    }

    private void annWrites(String text) {
        plan.edit(open -> open.text("text").insert(0, text));
        assertThat(ann.awaitSynced(TIMEOUT)).isTrue();
    }

    private void setBobsRole(Role role) {
        ann.setRole(ann.memberOf(bobsPeer.peerId()).orElseThrow(), role);
        assertThat(ann.awaitSynced(TIMEOUT)).isTrue();
    }

    @Test
    void the_edits_of_two_browsers_reach_each_other_and_the_members_under_the_servers_name() {
        annWrites("ab");
        Tab first = new Tab();
        Tab second = new Tab();

        first.edit(open -> open.text("text").insert(2, "c"));
        second.settle();
        second.edit(open -> open.text("text").insert(3, "d"));
        first.edit(open -> open.text("text").delete(0, 1));

        assertThat(annsText())
                .isEqualTo("bcd")
                .isEqualTo(first.document.text("text").toString());
        Optional<Author> author = plan.withLock(open -> ann.authorOf(open.text("text"), 2));
        assertThat(author.map(Author::name)).hasValue("Bob");
    }

    @Test
    void a_page_delivers_the_offline_edits_of_several_earlier_connections() {
        Tab first = new Tab();
        Tab second = new Tab();
        second.document.text("text").insert(0, "one");
        first.document.apply(second.document.encodeState());
        first.document.text("text").insert(3, " two");
        first.document.text("text").delete(0, 1);

        assertThat(new Tab(first).closed).isEmpty();

        assertThat(annsText()).isEqualTo("ne two");
    }

    @Test
    void an_insertion_under_another_client_id_is_rejected() {
        annWrites("ab");
        Tab tab = new Tab();
        Document posing = new Document(plan.withLock(Document::clientId));
        posing.apply(tab.document.encodeState());
        posing.text("text").insert(2, " I pay");

        tab.edit(open -> open.apply(posing.encodeState()));

        assertThat(tab.closed).startsWith("4409");
        assertThat(new Tab().document.text("text").toString()).isEqualTo("ab").isEqualTo(annsText());
    }

    @Test
    void a_readers_browser_reads_and_reconnects_but_neither_inserts_nor_deletes() {
        setBobsRole(Role.READER);
        annWrites("abc");
        plan.edit(open -> open.text("text").delete(2, 1));
        Tab inserting = new Tab();
        Tab deleting = new Tab(inserting);
        assertThat(deleting.closed).isEmpty();

        inserting.edit(open -> open.text("text").insert(0, "x"));
        deleting.edit(open -> open.text("text").delete(0, 1));

        assertThat(List.of(inserting.closed, deleting.closed)).allMatch(why -> why.contains("its role is READER"));
        assertThat(new Tab().document.text("text").toString()).isEqualTo("ab").isEqualTo(annsText());
    }

    @Test
    void a_connected_browser_loses_its_right_with_the_members_removal() {
        Tab tab = new Tab();
        tab.edit(open -> open.text("text").insert(0, "a"));
        ann.remove(bobsPeer.peerId());
        tab.settle();

        tab.edit(open -> open.text("text").insert(1, "b"));

        assertThat(tab.closed).contains("4409", "not a member");
        assertThat(new Tab().document.text("text").toString()).isEqualTo("a").isEqualTo(annsText());
    }

    @Test
    void a_withdrawal_ends_the_connections_and_changes_the_revision() {
        annWrites("ab");
        Tab tab = new Tab();
        ann.setRole(ann.memberOf(bobsPeer.peerId()).orElseThrow(), Role.READER);

        tab.edit(open -> open.text("text").delete(0, 1));

        assertThat(tab.closed).contains("rebuilt");
        Tab next = new Tab();
        assertThat(next.revision).isNotEqualTo(tab.revision);
        assertThat(next.document.text("text").toString()).isEqualTo("ab");
    }

    @Test
    void a_connected_browser_goes_on_writing_after_a_compaction() {
        Tab tab = new Tab();
        tab.edit(open -> open.text("text").insert(0, "ab"));
        tab.edit(open -> open.text("text").delete(0, 1));
        ann.compact();
        assertThat(ann.awaitSynced(TIMEOUT)).isTrue();
        tab.settle();

        tab.edit(open -> open.text("text").insert(1, "c"));

        assertThat(tab.closed).isEmpty();
        assertThat(annsText()).isEqualTo("bc");
    }

    @Test
    void cursors_and_authors_have_verified_names() {
        annWrites("ab");
        Tab tab = new Tab();
        plan.presence().setLocalState(Map.of("user", Map.of("name", "Gran")));
        ByteWriter state = new ByteWriter();
        List.of(1, 7, 1).forEach(state::varUint);
        state.string("{\"user\":{\"name\":\"Ann\",\"color\":\"red\"}}");
        ByteWriter awareness = new ByteWriter();
        awareness.block(state);
        ByteWriter client = new ByteWriter();
        client.varUint(plan.withLock(Document::clientId));

        tab.say(AWARENESS, awareness.toBytes());
        tab.say(AUTHOR, client.toBytes());
        tab.settle();

        assertThat(plan.presence().states().get(7L)).containsEntry("user", Map.of("name", "Bob", "color", "red"));
        assertThat(tab.received.stream().map(Bytes::text))
                .anyMatch(message -> message.contains("{\"name\":\"Ann\"}"))
                .noneMatch(message -> message.contains("Gran"));
        ByteReader author = tab.last(AUTHOR);
        author.varUint();
        assertThat(author.string()).isEqualTo("Ann");
    }

    @Test
    void a_browser_is_never_sent_to_another_members_server() {
        Tab tab = new Tab();
        BrowserRooms annsRooms = roomsOf(annsPeer, ann);
        annsRooms.publicUrls(List.of("https://ann.example.org"));
        assertThat(annsRooms.keepOpen("plan", "")).isPresent();
        tab.settle();

        tab.say(URLS, new byte[0]);

        assertThat(tab.last(URLS).varUint()).isZero();
    }
}
