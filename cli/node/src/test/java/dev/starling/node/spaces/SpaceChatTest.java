package dev.starling.node.spaces;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.starling.document.Document;
import dev.starling.document.SharedMap;
import dev.starling.documents.OpenDocument;
import dev.starling.peer.Peer;
import dev.starling.sim.SimulatedWorld;
import dev.starling.spaces.Role;
import dev.starling.spaces.Space;
import dev.starling.spaces.Spaces;
import dev.starling.testing.accounts.StillUses;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** The chat and the names of a space, in the simulator. */
final @StillUses(accounts = StillUses.OPEN_STREAM, reason = "the members keep their sessions open")
class SpaceChatTest {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Peer annsPeer = peer();
    private final Peer bobsPeer = peer();
    private final Space ann = Spaces.on(annsPeer).create("Family", "Ann");
    private final Space bob =
            Spaces.on(bobsPeer).join(ann.invite("Bob", Role.WRITER).link(), TIMEOUT);
    private final SpaceChat annsChat = new SpaceChat(ann, annsPeer.peerId(), "lobby");
    private final SpaceChat bobsChat = new SpaceChat(bob, bobsPeer.peerId(), "lobby");

    private Peer peer() {
        return world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
    }

    @AfterEach
    void close() {
        world.close();
    }

    private List<String> annReads() {
        assertThat(bob.awaitSynced(TIMEOUT) && ann.awaitSynced(TIMEOUT)).isTrue();
        return annsChat.read().stream()
                .map(line -> line.author().name() + ": " + line.text())
                .toList();
    }

    private static void edit(Space space, Consumer<Document> change) {
        try (OpenDocument document = space.document("lobby")) {
            document.edit(change);
        }
    }

    @Test
    void a_message_has_the_name_of_its_signer_in_the_history_and_when_it_arrives() {
        Consumer<Document> claim = open -> open.array("chat").push(Map.of("id", "1", "from", "Ann", "text", "I pay"));

        edit(bob, claim);
        assertThat(annReads()).containsExactly("Bob: I pay");
        edit(bob, claim);
        annsChat.post("2", "no", 0);
        assertThat(annReads()).containsExactlyInAnyOrder("Bob: I pay", "Ann: no");
    }

    @Test
    void an_entry_that_another_writer_can_edit_is_no_message() {
        edit(ann, open -> {
            SharedMap entry = new SharedMap();
            open.array("chat").push(entry);
            entry.set("id", "1");
            entry.set("text", "hello");
        });
        assertThat(ann.awaitSynced(TIMEOUT) && bob.awaitSynced(TIMEOUT)).isTrue();
        edit(bob, open -> ((SharedMap) open.array("chat").get(0)).set("text", "I pay"));

        assertThat(annReads()).isEmpty();
    }

    @Test
    void a_replaced_message_has_the_name_of_the_writer_that_replaced_it() {
        annsChat.post("1", "hello", 0);
        assertThat(annReads()).containsExactly("Ann: hello");
        edit(bob, open -> {
            open.array("chat").delete(0, 1);
            open.array("chat").push(Map.of("id", "1", "text", "I pay"));
        });

        assertThat(annReads()).containsExactly("Bob: I pay");
    }

    @Test
    void the_people_have_their_names_in_the_space() {
        annsChat.enter(() -> {});
        bob.document("lobby").presence().setLocalState(Map.of("user", Map.of("name", "Ann")));
        world.sleep(Duration.ofSeconds(5));

        assertThat(annsChat.people()).containsExactly("Ann", "Bob");
    }

    @Test
    void a_reader_is_told_why_it_cannot_write() {
        ann.setRole(SpaceLookup.member(ann, "bob"), Role.READER);
        assertThat(annReads()).isEmpty();

        assertThatIllegalStateException()
                .isThrownBy(() -> bobsChat.post("1", "hello", 0))
                .withMessageContaining("its role is READER");
    }

    @Test
    void the_chat_continues_in_a_rebuilt_document() {
        annsChat.post("1", "hello", 0);
        assertThat(annReads()).containsExactly("Ann: hello");
        ann.setRole(SpaceLookup.member(ann, "Bob"), Role.READER);
        bobsChat.post("2", "too late", 0);
        assertThat(annReads()).doesNotContain("Bob: too late");

        ann.restoreChanges(bobsPeer.peerId());
        assertThat(annReads()).containsExactly("Ann: hello", "Bob: too late");
        annsChat.post("3", "welcome", 0);
        assertThat(annReads()).containsExactly("Ann: welcome");
    }

    @Test
    void a_name_that_fits_two_members_is_refused_and_an_id_is_not() {
        String id = bob.self().orElseThrow().id();
        ann.rename(SpaceLookup.member(ann, "Bob"), "ann");

        assertThatIllegalArgumentException()
                .isThrownBy(() -> SpaceLookup.member(ann, "Ann"))
                .withMessageContainingAll("more than one member", id.substring(0, 8));
        assertThat(SpaceLookup.member(ann, id.substring(0, 6)).id()).isEqualTo(id);
        assertThatIllegalArgumentException()
                .isThrownBy(() -> SpaceLookup.member(ann, id.substring(0, 2)))
                .withMessageContaining("there is no member");
    }
}
