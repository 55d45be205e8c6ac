package dev.starling.node.host;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.net.tunnel.TunnelAddress;
import dev.starling.node.contact.ContactLink;
import dev.starling.node.control.ControlChannel;
import dev.starling.node.control.ControlFrame.Message;
import dev.starling.node.control.ControlSocket;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.RunningCommand;
import dev.starling.node.profile.TunnelDeclaration;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.PeerException;
import dev.starling.peer.Subscription;
import dev.starling.reach.Ticket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SplittableRandom;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.logging.Handler;
import java.util.stream.Stream;
import org.jspecify.annotations.NullMarked;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.DisabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The files and the control socket through which the processes of a profile cooperate. */
@NullMarked
@Timeout(60)
class ProfileProcessTest {
    private static final Duration WAIT = Duration.ofSeconds(20);
    private static final TunnelDeclaration SSH =
            new TunnelDeclaration("ssh", TunnelAddress.parse("22"), List.of("laptop"), false);

    private final UserFolders folders;
    private final Path socket;
    private final List<String> warnings = new ArrayList<>();

    ProfileProcessTest(@TempDir Path home) {
        folders = new UserFolders(home, home);
        socket = home.resolve("up.sock");
    }

    private ProfileProcess process() {
        return new ProfileProcess(
                folders,
                "starling up",
                RunningCommand.Rank.UP,
                List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/1")),
                warnings::add);
    }

    private ControlClient clientFor(int version) {
        return new ControlClient(
                new RunningCommand("'starling up'", "", RunningCommand.Rank.UP, true, List.of(), false, "", version),
                socket,
                warnings::add);
    }

    @Test
    @DisabledOnOs(value = OS.WINDOWS, disabledReason = "Windows cannot rename a folder with open files.")
    void deleted_files_are_restored_and_do_not_admit_a_second_up() throws IOException {
        try (ProfileProcess up = process();
                ProfileProcess other = process()) {
            assertThat(up.claimUp()).isTrue();
            assertThat(Files.getPosixFilePermissions(folders.data().resolve("up.lock")))
                    .allMatch(bit -> bit.name().startsWith("OWNER"));
            up.showStatus(() -> List.of("running"));
            Files.move(folders.running(), folders.data().resolve("trash"));
            assertThat(other.claimUp()).isFalse();
            up.publish();
            assertThat(folders.running().resolve("up.lock")).exists();
            assertThat(other.clientOf(other.others().getFirst()).orElseThrow().status(WAIT))
                    .containsExactly("running");
            assertThat(warnings).isEmpty();
        }
    }

    @Test
    void an_unusable_folder_is_reported_once_and_used_after_its_repair() throws IOException {
        Files.createFile(folders.running());
        try (ProfileProcess up = process()) {
            assertThat(up.claimUp() && up.claimHost()).isTrue();
            up.publish();
            assertThat(warnings).hasSize(1);
            Files.delete(folders.running());
            up.publish();
            assertThat(up.problem()).isEmpty();
            assertThat(folders.running().resolve("up.lock")).exists();
        }
    }

    @Test
    void the_locks_and_sockets_of_ended_processes_are_removed() throws IOException {
        folders.create(folders.running());
        List<Path> stale = Stream.of("primary-0.lock", "a-1.alive", "b-2.sock")
                .map(folders.running()::resolve)
                .toList();
        for (Path file : stale) {
            Files.setLastModifiedTime(Files.createFile(file), FileTime.fromMillis(0));
        }
        try (ProfileProcess up = process()) {
            assertThat(up.claimHost()).isTrue();
        }
        assertThat(stale).noneMatch(Files::exists);
    }

    @Test
    void a_server_accepts_its_own_version_and_refuses_a_later_version() {
        try (ControlSocket _ = ControlSocket.listen(socket, new ControlServer("'starling up'")::serve);
                ControlChannel channel = ControlChannel.connect(socket)) {
            assertThat(clientFor(ControlProtocol.VERSION).status(WAIT)).isEmpty();
            Message later =
                    ControlProtocol.wrap(ControlProtocol.expose(SSH, Optional.empty()), ControlProtocol.VERSION + 1);
            assertThatThrownBy(() -> channel.request(later, ControlProtocol.OK, _ -> {}, WAIT))
                    .hasMessageContainingAll("'starling up'", "restart");
        }
    }

    /** Confirms a request, and ends the connection at the next message. */
    private ControlSocket dyingHost(Consumer<Message> requests) {
        return ControlSocket.listen(socket, channel -> {
            try (channel) {
                requests.accept(channel.receiveMessage());
                channel.send(Message.of(ControlProtocol.OK));
                channel.receiveMessage();
            }
        });
    }

    @Test
    void a_host_gets_the_exact_allow_list_and_its_death_is_no_clean_drain() {
        List<Message> requests = new CopyOnWriteArrayList<>();
        try (ControlSocket _ = dyingHost(requests::add);
                ControlClient client = clientFor(ControlProtocol.VERSION)) {
            assertThat(client.expose(SSH, Optional.empty(), _ -> {}).drain(WAIT).isClean())
                    .isFalse();
            assertThat(requests)
                    .containsExactly(Message.of("versioned", "2", "expose", "", "ssh", "22", "false", "laptop"));
        }
    }

    @Test
    void a_suspended_host_is_not_reported_as_an_absent_contact() {
        Ticket contact = Ticket.of(Identity.generate(new SplittableRandom(1)).peerId(), List.of(), List.of());
        ContactNetwork suspended = new ContactNetwork() {
            @Override
            public dev.starling.peer.Stream open(Ticket peer, String service, Duration timeout) {
                throw new AssertionError(clientFor(ControlProtocol.VERSION).status(Duration.ofMillis(10)));
            }

            @Override
            public Subscription serve(String service, List<String> allowed, Handler handler) {
                throw new UnsupportedOperationException();
            }
        };
        List<ControlChannel> accepted = new CopyOnWriteArrayList<>();
        try (ControlSocket _ = ControlSocket.listen(socket, accepted::add)) {
            ContactLink link = new ContactLink(
                    suspended, contact.peerId(), () -> Contacts.of(Map.of("desktop", contact)), contact.peerId());
            assertThatThrownBy(() -> link.open("chat"))
                    .hasMessageContaining("suspended")
                    .isInstanceOfSatisfying(
                            PeerException.class, e -> assertThat(e.subcode()).contains(ContactNetwork.LOCAL_HOST));
        } finally {
            accepted.forEach(ControlChannel::close);
        }
    }
}
