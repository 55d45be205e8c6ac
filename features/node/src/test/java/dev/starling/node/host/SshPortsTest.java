package dev.starling.node.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.PeerId;
import dev.starling.net.RealWorld;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.SshConfig;
import dev.starling.node.profile.UserFolders;
import dev.starling.peer.World;
import dev.starling.reach.Ticket;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("system")
final class SshPortsTest {
    private static final Duration TIMEOUT = Duration.ofSeconds(1);

    @Test
    void the_ports_and_the_file_follow_the_contacts_until_the_file_is_deleted(@TempDir Path folder) throws IOException {
        try (World world = RealWorld.open()) {
            PeerId desktop = world.newIdentity().peerId();
            Contacts contacts = Contacts.of(Map.of("desktop", Ticket.parse(desktop.toString())));
            ProfileHost host = new ProfileHost(world.peer(options -> options.srp(false)), () -> contacts, _ -> {});
            SshConfig config = new SshConfig(new UserFolders(folder, folder));
            SshPorts ports = new SshPorts(host, config);
            config.write(contacts, Map.of());
            assertThat(ports.isOutdated()).isTrue();
            ports.update(contacts, Set.of(desktop), TIMEOUT);
            int port = host.forwarded().getFirst().forwarding().localAddress().port();
            assertThat(config.path())
                    .content()
                    .contains("HostKeyAlias desktop\n", "Port " + port + "\n", "ControlPath none\n");
            assertThat(port).isBetween(30_000, 32_767);

            ports.update(Contacts.NONE, Set.of(), TIMEOUT);
            assertThat(host.forwarded()).isEmpty();
            ports.update(contacts, Set.of(desktop), TIMEOUT);
            ports.close();
            assertThat(config.path()).content().contains("--stdio").doesNotContain("Port");

            Files.delete(config.path());
            ports.update(contacts, Set.of(desktop), TIMEOUT);
            assertThat(host.forwarded()).isEmpty();
            assertThat(config.path()).doesNotExist();
        }
    }
}
