package dev.starling.node.rooms;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.IpAddress;
import dev.starling.documents.Documents;
import dev.starling.documents.OpenDocument;
import dev.starling.peer.Peer;
import dev.starling.sim.SimulatedWorld;
import dev.starling.transfer.Mailboxes;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Two members of a room in the simulator. */
final class ChatTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final int FILE_BYTES = 2048;

    private final SimulatedWorld world = SimulatedWorld.seeded(3);
    private final Member ann = new Member("ann");
    private final Member bob = new Member("bob");

    private final class Member implements ChatFiles.Environment {
        final Peer peer = world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
        final OpenDocument document = Documents.on(peer).open("kitchen", "secret");
        final List<String> notes = new ArrayList<>();
        final ChatRoom room;
        final ChatFiles files;
        MemoryFile disk = new MemoryFile(FILE_BYTES);

        Member(String name) {
            room = new ChatRoom(document, name, peer);
            files = new ChatFiles(peer, room, new ChatFiles.Settings(Optional.empty(), TIMEOUT), this);
        }

        @Override
        public ChatFiles.Target target(String name) {
            return new ChatFiles.Target(disk, name);
        }

        @Override
        public ChatFiles.MailboxEndpoint serve(Mailboxes mailboxes, String address) {
            world.serve(URI.create("ws://sender.example:4000/v1"), mailboxes);
            return new ChatFiles.MailboxEndpoint(4000, () -> {});
        }

        @Override
        public String urlHost(String address) {
            return "sender.example";
        }

        @Override
        public Optional<IpAddress> resolve(String host) {
            return Optional.empty();
        }

        @Override
        public void note(String message) {
            notes.add(message);
        }

        @Override
        public void saved(String location, long bytes) {
            notes.add("saved " + bytes + " bytes in " + location);
        }
    }

    @AfterEach
    void close() {
        ann.files.close();
        bob.files.close();
        world.close();
    }

    private void meet() {
        bob.peer.connect(ann.peer.addresses(), TIMEOUT);
        world.sleep(TIMEOUT);
    }

    private ChatRoom.Offer offerOfAnn() {
        new Random(1).nextBytes(ann.disk.bytes);
        ann.files.offer(() -> ann.disk);
        meet();
        return bob.room.read().getFirst().offer().orElseThrow();
    }

    @Test
    void a_line_is_confirmed_once_a_late_joiner_has_it() {
        try (ChatConfirmations confirmations = new ChatConfirmations(ann.document, () -> 1)) {
            ann.room.post("hello", Optional.empty());
            assertThat(confirmations.confirm(TIMEOUT)).isFalse();
            meet();
            assertThat(confirmations.confirm(TIMEOUT)).isTrue();
        }
        assertThat(bob.room.read())
                .extracting(line -> line.from() + ": " + line.text())
                .containsExactly("ann: hello");
        assertThat(bob.room.people()).containsExactly("ann", "bob");
    }

    @Test
    void an_offered_file_arrives_through_the_mailbox_of_its_sender() {
        bob.files.download(offerOfAnn());

        assertThat(bob.files.awaitDownloads()).isZero();
        assertThat(bob.disk.bytes).isEqualTo(ann.disk.bytes);
        assertThat(bob.notes).containsExactly("getting menu.txt, 2.00 KiB", "saved 2048 bytes in memory");
    }

    @Test
    void a_file_that_does_not_fit_is_refused_and_counted() {
        bob.disk = new MemoryFile(FILE_BYTES - 1);
        bob.files.download(offerOfAnn());

        assertThat(bob.files.awaitDownloads()).isEqualTo(1);
        assertThat(bob.notes.getLast()).contains("was not saved: not enough disk space");
    }
}
