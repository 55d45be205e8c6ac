package dev.starling.internal.documents.rooms;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.RoomConfig;
import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.Span;
import dev.starling.document.Document;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

/** A room alone: what browsers and other peers say, and what they are told. */
class RoomMachineTest {
    private static final long SECOND = 1_000_000_000L;
    private static final PeerId OTHER = Identity.ofSeed(Bytes.of(new byte[32])).peerId();

    private final Document document = new Document(7);
    private RoomMachine room = new RoomMachine(document, RoomConfig.DEFAULT);
    private final List<RoomOutput> out = new ArrayList<>();
    private long nowNs;
    /** Whether words to other peers are still on their way. */
    private boolean slow;
    /** Whether the moment after glimpses is not over yet. */
    private boolean busy;

    private final Env<RoomOutput> env = new Env<>() {
        @Override
        public long nowNs() {
            return nowNs;
        }

        @Override
        public long epochMs() {
            return 0;
        }

        @Override
        public RandomGenerator random() {
            return RandomGenerator.getDefault();
        }

        @Override
        public Span span() {
            return Span.NONE;
        }

        @Override
        public void out(RoomOutput output) {
            out.add(output);
        }
    };

    /** Hands in an input, and a tick where one is due at once; what came out before is forgotten. */
    private void give(RoomInput input) {
        out.clear();
        room.handle(input, env);
        if (room.deadlineNs() <= nowNs) {
            room.handle(new RoomInput.Tick(), env);
        }
        long left = slow ? 0 : published().size();
        for (int i = 0; i < left; i++) {
            room.handle(new RoomInput.Published(), env);
        }
        if (!busy) {
            room.handle(new RoomInput.Rested(), env);
        }
    }

    private void say(long visitor, String hex) {
        give(new RoomInput.Said(visitor, Bytes.fromHex(hex.replace(" ", ""))));
    }

    private void shows(long visitor, long client, long clock, String json) {
        ByteWriter content = new ByteWriter();
        ClientState.write(content, List.of(new ClientState(client, clock, json)));
        ByteWriter message = new ByteWriter();
        message.varUint(RoomMachine.AWARENESS);
        message.block(content);
        give(new RoomInput.Said(visitor, Bytes.wrap(message.toBytes())));
    }

    /** What a browser was sent, as hexadecimal text. */
    private List<String> sentTo(long visitor) {
        return out.stream()
                .filter(output ->
                        output instanceof RoomOutput.Send send && send.to().contains(visitor))
                .map(output -> ((RoomOutput.Send) output).message().hex())
                .toList();
    }

    private List<PresenceMessage> published() {
        return out.stream()
                .filter(RoomOutput.Publish.class::isInstance)
                .map(output -> PresenceMessage.read(((RoomOutput.Publish) output).word()))
                .toList();
    }

    private List<RoomRefusal> refused() {
        return out.stream()
                .filter(RoomOutput.Refused.class::isInstance)
                .map(output -> ((RoomOutput.Refused) output).why())
                .toList();
    }

    private void heard(long silenceMs, ClientState... states) {
        give(new RoomInput.Heard(
                OTHER, new PresenceMessage(silenceMs, List.of(), List.of(states), Map.of()).encoded()));
    }

    private void writes(long visitor, byte[] update) {
        ByteWriter message = new ByteWriter();
        message.varUint(0);
        message.varUint(2);
        message.block(update);
        give(new RoomInput.Said(visitor, Bytes.wrap(message.toBytes())));
    }

    @Test
    void a_large_room_sends_the_states_of_a_pause_together_and_edits_at_once() {
        for (int visitor = 1; visitor <= 20; visitor++) {
            give(new RoomInput.Entered(visitor));
        }
        shows(1, 11, 1, "{}");
        assertThat(sentTo(20)).containsExactly("0106010b01027b7d");
        assertThat(out).contains(new RoomOutput.HoldStates(20_000_000));

        shows(1, 11, 2, "{}");
        shows(2, 12, 1, "{}");
        assertThat(sentTo(20)).isEmpty();
        Document author = new Document(11);
        author.text("t").insert(0, "a");
        writes(1, author.encodeState());
        assertThat(sentTo(20)).singleElement().asString().startsWith("0002");

        give(new RoomInput.StatesDue());
        assertThat(sentTo(20)).containsExactly("010b020b02027b7d0c01027b7d");
    }

    @Test
    void who_brings_what_an_edit_of_another_has_waited_for_gets_that_edit() {
        Document ann = new Document(10);
        Document ben = new Document(20);
        ann.text("t").insert(0, "a");
        ben.apply(ann.encodeState());
        ben.text("t").insert(1, "b");
        give(new RoomInput.Entered(1));
        give(new RoomInput.Entered(2));
        writes(2, ben.encodeDiff(ann.stateVector()));
        writes(1, ann.encodeState());
        for (String sent : sentTo(1)) {
            SyncMessages.handle(Bytes.fromHex(sent.substring(2)).toArray(), ann, this);
        }
        assertThat(ann.text("t").toString()).isEqualTo("ab");
    }

    /** The rows that were measured with y-websocket 3.1.0 and its own server. */
    @Test
    void a_browser_and_the_server_say_what_y_websocket_says() {
        give(new RoomInput.Entered(1));
        assertThat(sentTo(1)).containsExactly("00000100");
        say(1, "00 00 03 01 0a 02");
        assertThat(sentTo(1)).containsExactly("0001020000");
        Document theirs = new Document(10);
        theirs.text("t").insert(0, "hi");
        byte[] difference = theirs.encodeState();
        ByteWriter message = new ByteWriter();
        message.varUint(0);
        message.varUint(1);
        message.block(difference);
        give(new RoomInput.Said(1, Bytes.wrap(message.toBytes())));
        assertThat(document.text("t").toString()).isEqualTo("hi");
        assertThat(sentTo(1)).isEmpty();
    }

    @Test
    void an_edit_reaches_everybody_but_its_author() {
        give(new RoomInput.Entered(1));
        give(new RoomInput.Entered(2));
        Document theirs = new Document(10);
        List<byte[]> updates = new ArrayList<>();
        theirs.onUpdate((update, origin) -> updates.add(update));
        theirs.text("t").insert(0, "hi");
        byte[] message = SyncMessages.update(updates.getFirst());
        give(new RoomInput.Said(1, Bytes.concat(Bytes.fromHex("00"), Bytes.wrap(message))));
        assertThat(sentTo(1)).isEmpty();
        assertThat(sentTo(2)).containsExactly("00" + Bytes.wrap(message).hex());
        document.text("t").insert(2, "!");
        give(new RoomInput.Tick());
        assertThat(sentTo(1)).hasSize(1).isEqualTo(sentTo(2));
    }

    @Test
    void who_is_here_is_told_to_all_and_gone_with_his_connection() {
        give(new RoomInput.Entered(1));
        shows(1, 10, 1, "{\"user\":{\"name\":\"ann\"}}");
        assertThat(sentTo(1)).as("the echo keeps y-websocket's connection").hasSize(1);
        assertThat(published())
                .singleElement()
                .satisfies(word -> assertThat(word.states())
                        .containsExactly(new ClientState(10, 1, "{\"user\":{\"name\":\"ann\"}}")));
        give(new RoomInput.Entered(2));
        assertThat(sentTo(2)).hasSize(2);
        assertThat(room.shown()).containsOnlyKeys(10L);
        give(new RoomInput.Left(1));
        assertThat(room.shown()).isEmpty();
        assertThat(sentTo(2)).containsExactly("0108010a01046e756c6c");
        assertThat(published())
                .singleElement()
                .satisfies(word -> assertThat(word.states()).containsExactly(new ClientState(10, 1, null)));
    }

    @Test
    void nobody_speaks_for_another() {
        give(new RoomInput.Entered(1));
        shows(1, 10, 1, "{}");
        give(new RoomInput.Entered(2));
        shows(2, 20, 1, "{}");
        shows(2, 10, 9, "{\"user\":{\"name\":\"not ann\"}}");
        assertThat(refused()).containsExactly(RoomRefusal.NOT_THEIRS);
        shows(2, 10, 1, null);
        assertThat(refused()).containsExactly(RoomRefusal.NOT_THEIRS);
        assertThat(room.shown()).containsEntry(10L, "{}");
        // What a browser repeats of others is no offence.
        shows(2, 10, 1, "{}");
        assertThat(refused()).isEmpty();
    }

    @Test
    void who_comes_back_by_another_connection_is_no_ghost_and_stays() {
        give(new RoomInput.Entered(1));
        shows(1, 10, 5, "{}");
        give(new RoomInput.Entered(2));
        shows(2, 10, 5, "{}");
        give(new RoomInput.Left(1));
        assertThat(room.shown()).containsOnlyKeys(10L);
        give(new RoomInput.Left(2));
        assertThat(room.shown()).isEmpty();
        // And one who was taken for gone hears of it, so that he says that he is here.
        give(new RoomInput.Entered(3));
        shows(3, 10, 5, "{}");
        assertThat(sentTo(3)).containsExactly("0108010a05046e756c6c");
        shows(3, 10, 6, "{}");
        assertThat(room.shown()).containsOnlyKeys(10L);
    }

    @Test
    void who_shows_nothing_and_repeats_what_he_is_told_takes_nobody_over() {
        give(new RoomInput.Entered(1));
        shows(1, 10, 5, "{}");
        give(new RoomInput.Entered(2));
        // As y-websocket does: its answer to our state vector, then all awareness that it has got.
        say(2, "00 01 02 0000");
        shows(2, 10, 5, "{}");
        shows(1, 10, 6, "{\"a\":1}");
        give(new RoomInput.Left(2));
        assertThat(room.shown()).containsEntry(10L, "{\"a\":1}");
    }

    @Test
    void a_tab_whose_first_state_is_overtaken_does_not_take_over_the_other_tab() {
        give(new RoomInput.Entered(1));
        shows(1, 10, 5, "{}");
        // Tabs of one browser repeat each other's states, and the first tab has the faster connection.
        shows(1, 20, 2, "{}");
        give(new RoomInput.Entered(2));
        shows(2, 20, 1, "{}");
        shows(2, 10, 6, "{}");

        give(new RoomInput.Left(2));

        assertThat(room.shown()).containsOnlyKeys(10L);
    }

    @Test
    void doors_are_told_to_who_asks_for_them_alone() {
        give(new RoomInput.Entered(1));
        give(new RoomInput.Entered(2));
        say(1, "41");
        give(new RoomInput.OwnUrls(List.of("http://a")));
        assertThat(sentTo(1)).containsExactly("410108" + Bytes.utf8("http://a").hex());
        assertThat(sentTo(2)).isEmpty();
    }

    @Test
    void those_at_other_peers_are_here_until_their_peer_is_silent() {
        give(new RoomInput.Entered(1));
        heard(5_000, new ClientState(30, 4, "{\"a\":1}"));
        assertThat(sentTo(1)).hasSize(1);
        assertThat(room.shown()).containsEntry(30L, "{\"a\":1}");
        nowNs += 4 * SECOND;
        give(new RoomInput.Tick());
        assertThat(room.shown()).containsKey(30L);
        nowNs += 2 * SECOND;
        give(new RoomInput.Tick());
        assertThat(room.shown()).isEmpty();
        assertThat(sentTo(1)).containsExactly("0108011e04046e756c6c");
        // It was not gone after all: it hears that it has to say so anew.
        heard(5_000, new ClientState(30, 4, "{\"a\":1}"));
        assertThat(published()).anySatisfy(word -> assertThat(word.states()).contains(new ClientState(30, 4, null)));
    }

    @Test
    void one_of_ours_whom_others_take_for_gone_says_that_he_is_here() {
        give(new RoomInput.Entered(1));
        shows(1, 10, 3, "{}");
        heard(5_000, new ClientState(10, 3, null));
        assertThat(sentTo(1)).containsExactly("0108010a03046e756c6c");
        assertThat(room.shown()).containsKey(10L);
        give(new RoomInput.Shown(Optional.of("{\"app\":true}")));
        heard(5_000, new ClientState(7, 1, null));
        assertThat(published())
                .anySatisfy(word -> assertThat(word.states()).contains(new ClientState(7, 2, "{\"app\":true}")));
    }

    @Test
    void glimpses_go_to_those_who_take_them_and_to_nobody_else() {
        for (long visitor = 1; visitor <= 3; visitor++) {
            give(new RoomInput.Entered(visitor));
            shows(visitor, 10 * visitor, 1, "{}");
        }
        say(1, "40");
        say(2, "40");
        heard(5_000);
        say(1, "40 0102030405");
        assertThat(sentTo(1)).isEmpty();
        assertThat(sentTo(2)).containsExactly("40" + "01" + "0a" + "05" + "0102030405");
        assertThat(sentTo(3)).isEmpty();
        assertThat(published()).singleElement().satisfies(word -> {
            assertThat(word.states()).isEmpty();
            assertThat(word.ephemeral()).containsEntry(10L, Bytes.fromHex("0102030405"));
        });
        slow = true;
        say(1, "40 0102030406");
        assertThat(published()).hasSize(1);
        say(1, "40 0102030407");
        assertThat(published()).as("the word before has not left yet").isEmpty();
        for (String next : List.of("0a", "0b", "0c", "08")) {
            say(1, "40 01020304" + next);
        }
        assertThat(sentTo(2)).as("six are on their way").isEmpty();
        say(2, "40");
        assertThat(sentTo(2)).containsExactly("40" + "01" + "0a" + "05" + "0102030408");
        give(new RoomInput.Published());
        assertThat(published())
                .singleElement()
                .satisfies(word ->
                        assertThat(word.ephemeral()).containsExactly(Map.entry(10L, Bytes.fromHex("0102030408"))));
        say(1, "40" + "00".repeat(65));
        assertThat(refused()).containsExactly(RoomRefusal.STATE_TOO_LONG);
    }

    /** What a neighbour was sent beside the topic. */
    private List<Map<Long, Bytes>> glimpsed() {
        return out.stream()
                .filter(RoomOutput.SendEphemeral.class::isInstance)
                .map(output -> PresenceMessage.readEphemeral(new ByteReader(
                        ((RoomOutput.SendEphemeral) output).updates().toArray())))
                .toList();
    }

    @Test
    void neighbours_who_take_glimpses_get_the_latest_and_the_topic_none() {
        give(new RoomInput.Entered(1));
        shows(1, 10, 1, "{}");
        heard(5_000, new ClientState(30, 1, "{}"));
        give(new RoomInput.Near(OTHER, true));
        for (String next : List.of("01", "02", "03", "0a", "0b", "0c")) {
            say(1, "40" + next);
            assertThat(glimpsed()).containsExactly(Map.of(10L, Bytes.fromHex(next)));
            assertThat(published()).isEmpty();
        }
        say(1, "40 04");
        say(1, "40 05");
        assertThat(glimpsed()).as("six are on their way").isEmpty();
        give(new RoomInput.Took(OTHER));
        assertThat(glimpsed()).containsExactly(Map.of(10L, Bytes.fromHex("05")));
        give(new RoomInput.Near(OTHER, false));
        say(1, "40 06");
        assertThat(published())
                .singleElement()
                .satisfies(word -> assertThat(word.ephemeral()).containsEntry(10L, Bytes.fromHex("06")));
    }

    @Test
    void glimpses_that_come_within_a_moment_leave_together() {
        for (long visitor = 1; visitor <= 3; visitor++) {
            give(new RoomInput.Entered(visitor));
            shows(visitor, 10 * visitor, 1, "{}");
        }
        say(1, "40");
        busy = true;
        say(2, "40 01");
        assertThat(sentTo(1)).as("the first leaves at once").containsExactly("40" + "01" + "14" + "01" + "01");
        say(2, "40 02");
        say(3, "40 03");
        assertThat(sentTo(1)).isEmpty();
        give(new RoomInput.Rested());
        assertThat(sentTo(1)).containsExactly("40" + "02" + "14" + "01" + "02" + "1e" + "01" + "03");
    }

    @Test
    void what_comes_by_the_topic_is_older_than_what_a_neighbour_says_himself() {
        give(new RoomInput.Entered(1));
        say(1, "40");
        give(new RoomInput.EphemeralReceived(OTHER, Bytes.fromHex("01 1e 01 01".replace(" ", ""))));
        assertThat(sentTo(1)).as("nobody knows him yet").isEmpty();
        heard(5_000, new ClientState(30, 1, "{}"));
        give(new RoomInput.EphemeralReceived(OTHER, Bytes.fromHex("011e0102")));
        assertThat(sentTo(1)).containsExactly("40" + "01" + "1e" + "01" + "02");
        Bytes late = new PresenceMessage(5_000, List.of(), List.of(), Map.of(30L, Bytes.fromHex("01"))).encoded();
        give(new RoomInput.Heard(OTHER, late));
        assertThat(sentTo(1)).isEmpty();
        give(new RoomInput.EphemeralReceived(OTHER, Bytes.EMPTY));
        give(new RoomInput.Heard(OTHER, late));
        assertThat(sentTo(1)).containsExactly("40" + "01" + "1e" + "01" + "01");
        give(new RoomInput.EphemeralReceived(OTHER, Bytes.fromHex("ff")));
        assertThat(refused()).containsExactly(RoomRefusal.MALFORMED);
    }

    @Test
    void browsers_are_told_where_else_the_room_can_be_entered() {
        give(new RoomInput.Entered(1));
        say(1, "40");
        give(new RoomInput.OwnUrls(List.of("http://127.0.0.1:8800")));
        give(new RoomInput.Heard(
                OTHER,
                new PresenceMessage(5_000, List.of("http://127.0.0.1:8801", "javascript:alert(1)"), List.of(), Map.of())
                        .encoded()));
        assertThat(room.allUrls()).containsExactly("http://127.0.0.1:8800", "http://127.0.0.1:8801");
        ByteReader told = new ByteReader(Bytes.fromHex(sentTo(1).getLast()).toArray());
        assertThat(told.varUint()).isEqualTo(RoomMachine.URLS);
        assertThat(told.count()).isEqualTo(2);
        assertThat(told.string()).isEqualTo("http://127.0.0.1:8800");
    }

    @Test
    void limits_hold_and_what_is_refused_is_said() {
        room = new RoomMachine(document, RoomConfig.DEFAULT.browsersMax(1).documentBytesMax(100));
        give(new RoomInput.Entered(1));
        give(new RoomInput.Entered(2));
        assertThat(refused()).containsExactly(RoomRefusal.FULL);
        assertThat(out).contains(new RoomOutput.Dismiss(2, 1013, "the room is full"));
        Document theirs = new Document(10);
        theirs.text("t").insert(0, "x".repeat(200));
        byte[] message = SyncMessages.update(theirs.encodeState());
        give(new RoomInput.Said(1, Bytes.concat(Bytes.fromHex("00"), Bytes.wrap(message))));
        assertThat(refused()).containsExactly(RoomRefusal.DOCUMENT_TOO_LONG);
        assertThat(document.text("t").toString()).isEmpty();
        assertThat(room.visitors()).isZero();
    }

    @Test
    void nonsense_is_counted_and_harms_nobody() {
        give(new RoomInput.Entered(1));
        List<String> nonsense = List.of(
                "", "00", "0002", "000205ffffffffff", "01", "01020101", "01050107010278", "63", "ffffffffffffffffff");
        for (String message : nonsense) {
            say(1, message);
            assertThat(refused()).as(message).containsExactly(RoomRefusal.MALFORMED);
        }
        give(new RoomInput.Heard(OTHER, Bytes.fromHex("01ff")));
        assertThat(refused()).containsExactly(RoomRefusal.MALFORMED);
        assertThat(room.visitors()).isOne();
    }

    @Test
    void whom_his_peer_names_no_more_is_gone_though_his_departure_was_lost() {
        heard(5_000, new ClientState(30, 1, "{}"), new ClientState(40, 1, "{}"));
        for (int i = 0; i < 6; i++) {
            nowNs += 2 * SECOND;
            heard(5_000, new ClientState(40, 1, "{}"));
        }
        assertThat(room.shown()).containsOnlyKeys(40L);
    }

    @Test
    void what_the_document_has_already_needs_no_room() {
        room = new RoomMachine(document, RoomConfig.DEFAULT.documentBytesMax(1600));
        Document theirs = new Document(10);
        theirs.text("t").insert(0, "x".repeat(900));
        give(new RoomInput.Entered(1));
        writes(1, theirs.encodeState());
        theirs.text("t").insert(900, "!");
        writes(1, theirs.encodeState());
        assertThat(document.text("t").length()).isEqualTo(901);
    }

    @Test
    void a_full_document_takes_greetings_and_deletions_and_then_has_room_at_once() {
        document.text("t").insert(0, "x".repeat(200));
        room = new RoomMachine(document, RoomConfig.DEFAULT.documentBytesMax(100));
        Document theirs = new Document(10);
        theirs.apply(document.encodeState());
        theirs.onUpdate((update, origin) -> writes(1, update));
        give(new RoomInput.Entered(1));
        say(1, "00 01 02 0000");
        theirs.text("t").delete(0, 200);
        theirs.text("t").insert(0, "anew");
        assertThat(document.text("t")).hasToString("anew");
    }

    @Test
    void who_asks_for_pieces_gets_long_messages_so_and_signs_of_life() {
        give(new RoomInput.Entered(1));
        give(new RoomInput.Entered(2));
        say(1, "42");
        document.text("t").insert(0, "x".repeat(20_000));
        nowNs += 2 * SECOND;
        give(new RoomInput.Tick());
        assertThat(sentTo(2)).hasSize(1);
        String whole = sentTo(2).getFirst();
        assertThat(sentTo(1))
                .containsExactly("4200" + whole.substring(0, 32 << 10), "4201" + whole.substring(32 << 10), "4200");
    }

    @Test
    void a_glimpse_is_said_again_to_neighbours_who_may_not_have_known_its_client() {
        give(new RoomInput.Near(OTHER, true));
        give(new RoomInput.Entered(1));
        shows(1, 10, 1, "{}");
        say(1, "40 01");
        nowNs += 2 * SECOND;
        give(new RoomInput.Tick());
        assertThat(glimpsed()).containsExactly(Map.of(10L, Bytes.fromHex("01")));
    }
}
