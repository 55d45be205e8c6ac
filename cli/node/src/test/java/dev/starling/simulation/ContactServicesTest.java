package dev.starling.simulation;

import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assertions.assertThrows;

import dev.starling.internal.libp2p.resume.ResumeCodec;
import dev.starling.net.tunnel.Tunnels;
import dev.starling.node.chat.ChatBacklog;
import dev.starling.node.chat.ChatMessage;
import dev.starling.node.chat.ChatService;
import dev.starling.node.chat.ChatStatus;
import dev.starling.node.chat.PrivateChat;
import dev.starling.node.contact.ContactLink;
import dev.starling.node.host.ContactNetwork;
import dev.starling.node.host.ContactServices;
import dev.starling.node.host.ProfileHost;
import dev.starling.node.inbox.Inbox;
import dev.starling.node.profile.Contacts;
import dev.starling.peer.Connection;
import dev.starling.peer.DrainReport;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.reach.Ticket;
import dev.starling.sim.SimulatedWorld;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a profile's own services reveal, and what its chats leave behind. */
@NullMarked
class ContactServicesTest {
    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final Peer desk = newPeer();
    private final Peer laptop = newPeer();
    private final Peer phone = newPeer();
    private final Peer stranger = newPeer();
    private final Contacts contacts =
            Contacts.of(Map.of("desk", Ticket.of(desk), "laptop", Ticket.of(laptop), "phone", Ticket.of(phone)));
    private final ProfileHost deskHost = hostOf(desk);
    private final Path top;

    ContactServicesTest(@TempDir Path top) {
        this.top = top;
        ChatService.start(world, top.resolve("desk"), deskHost, desk.peerId(), () -> contacts, note -> {});
    }

    @AfterEach
    void closeWorld() {
        Baseline.close(world, Baseline.OPEN_TUNNEL);
    }

    private Peer newPeer() {
        return world.peer(options -> options.srp(false).listen("/ip4/0.0.0.0/tcp/4001"));
    }

    private ProfileHost hostOf(Peer peer) {
        return new ProfileHost(peer, () -> contacts, notice -> {});
    }

    private final class User implements PrivateChat.Listener {
        final List<ChatStatus> statuses = new ArrayList<>();
        final PrivateChat chat;
        boolean reading;

        User(String name, ProfileHost host, Peer with) {
            ContactLink link = new ContactLink(host, host.peer().peerId(), () -> contacts, with.peerId());
            chat = PrivateChat.open(world, top.resolve(name), link, this);
            world.sleep(ofSeconds(5));
        }

        void write() {
            chat.write("hello", message -> {});
            world.sleep(ofSeconds(5));
        }

        @Override
        public boolean messages(List<ChatMessage> messages) {
            return true;
        }

        @Override
        public boolean hasReader() {
            return reading;
        }

        @Override
        public void delivered(List<ChatMessage> messages, int left) {}

        @Override
        public void status(ChatStatus status) {
            statuses.add(status);
        }

        @Override
        public void note(String sentence) {}
    }

    /** Returns the desk's protocols, and its responses to each way of asking for a service. */
    private List<String> observe(Peer observer, String service) {
        Connection connection = observer.dialNewConnection(desk.addresses(), ofSeconds(5));
        List<String> seen = new ArrayList<>(connection
                .identified()
                .await(ofSeconds(5))
                .orElseThrow()
                .message()
                .protocols());
        seen.add(failureOf(
                () -> Tunnels.on(observer).service(Ticket.of(desk), service).connect()));
        for (String id : List.of(Tunnels.protocol(service), ResumeCodec.openProtocol(Tunnels.protocol(service)))) {
            seen.add(failureOf(() -> {
                Stream stream = connection.open(id);
                stream.timeout(ofSeconds(5));
                stream.read();
            }));
        }
        return seen;
    }

    private static String failureOf(Runnable request) {
        PeerException failure = assertThrows(PeerException.class, request::run);
        return failure.code() + " " + failure.getMessage();
    }

    @Test
    void neither_a_stranger_nor_another_contact_can_tell_that_a_chat_is_open() {
        String chat = ContactServices.forCaller(ContactServices.CHAT, laptop.peerId());
        List<List<String>> before = List.of(observe(stranger, chat), observe(phone, chat));
        new User("desk", deskHost, laptop).write();
        assertThat(List.of(observe(stranger, chat), observe(phone, chat))).isEqualTo(before);
    }

    @Test
    void a_stranger_cannot_tell_that_there_is_an_inbox() {
        List<String> before = observe(stranger, Inbox.SERVICE);
        deskHost.serve(Inbox.SERVICE, List.of(ContactNetwork.ANY_CONTACT), (caller, stream) -> {});
        assertThat(observe(stranger, Inbox.SERVICE)).isEqualTo(before);
    }

    @Test
    void an_idle_chat_does_not_delay_a_drain() {
        new User("laptop", hostOf(laptop), desk).write();
        new User("desk", deskHost, laptop).write();
        Duration began = world.elapsed();
        assertThat(desk.drain(ofMinutes(1))).isEqualTo(DrainReport.CLEAN);
        assertThat(world.elapsed().minus(began)).isLessThan(ofSeconds(1));
    }

    @Test
    void messages_stay_unread_until_a_chat_has_a_reader() {
        new User("laptop", hostOf(laptop), desk).write();
        User script = new User("desk", deskHost, laptop);
        script.write();
        assertThat(ChatBacklog.readAll(top.resolve("desk")))
                .extracting(ChatBacklog::unread)
                .containsExactly(1);
        script.reading = true;
        script.chat.close();
        assertThat(ChatBacklog.readAll(top.resolve("desk"))).isEmpty();
    }

    @Test
    void the_writer_is_told_that_the_disk_of_the_reader_has_failed() throws IOException {
        Path obstacle = Files.createDirectories(top.resolve("desk/chats/" + laptop.peerId() + ".log.lock"));
        User writer = new User("laptop", hostOf(laptop), desk);
        writer.write();
        assertThat(writer.statuses.getLast().detail()).contains("desk is connected, but cannot store messages");
        Files.delete(obstacle);
        assertThat(writer.chat.awaitDelivery(ofSeconds(5))).isZero();
        assertThat(writer.statuses)
                .extracting(ChatStatus::kind)
                .containsExactly(ChatStatus.Kind.CONNECTED, ChatStatus.Kind.FAILED, ChatStatus.Kind.CONNECTED);
    }
}
