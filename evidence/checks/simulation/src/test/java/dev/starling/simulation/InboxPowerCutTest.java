package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.identity.Identity;
import dev.starling.node.inbox.Inbox;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.sim.SimulatedHost;
import dev.starling.sim.SimulatedWorld;
import dev.starling.transfer.Listing;
import dev.starling.transfer.StreamTransfer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Cuts the receiver's power after each of its disk operations in turn, which random schedules would need many seeds for. */
@Tag("large")
class InboxPowerCutTest {
    private static final String PROTOCOL = "/inbox/1";

    private Multiaddr address;
    private boolean crashed;

    @ParameterizedTest
    @ValueSource(ints = {0, 5000})
    void a_file_arrives_exactly_once_wherever_the_power_is_cut(int bytes) throws IOException {
        int operations = 0;
        do {
            try (SimulatedWorld world = SimulatedWorld.seeded(operations)) {
                deliver(world, Listing.file("a", bytes, 0644, 1), operations++);
            }
        } while (crashed);
        assertThat(operations).isGreaterThan(20);
    }

    private void deliver(SimulatedWorld world, Listing listing, int operations) throws IOException {
        SimulatedHost host = world.newHost("desktop");
        Identity identity = world.newIdentity();
        Peer sender = world.peer(options -> {});
        Runnable boot = () -> host.spawn("inbox", () -> {
            Inbox inbox = new Inbox(
                    world, host.folder().resolve("profile"), host.folder(), Inbox.UNLIMITED, new InboxTest.Arrivals());
            Peer peer = world.peer(identity, options -> options.listen("/ip4/0.0.0.0/tcp/4001"));
            peer.handle(PROTOCOL, stream -> inbox.serve(sender.peerId(), stream));
            address = peer.addresses().getFirst();
        });
        boot.run();
        world.run(ofMillis(1));
        crashed = false;
        host.crashDuringWrite(operations, ofMinutes(1), () -> crashed = true);
        try {
            send(world, sender, listing);
        } catch (PeerException e) {
            assertThat(crashed).isTrue();
            sender.connections().forEach(Connection::close);
            boot.run();
            world.run(ofSeconds(5));
            send(world, sender, listing);
        }
        host.crash();
        try (Stream<Path> entries = Files.list(host.folder())) {
            assertThat(entries.map(path -> path.getFileName().toString()).filter(name -> !name.startsWith(".")))
                    .as("the inbox after a power cut at operation %d", operations)
                    .containsExactlyInAnyOrder("a", "profile");
        }
        assertThat(Files.readString(host.folder().resolve("a"))).isEqualTo("x".repeat((int) listing.bytes()));
    }

    private void send(SimulatedWorld world, Peer sender, Listing listing) {
        try (StreamTransfer transfer =
                StreamTransfer.on(world, sender.connect(address, ofSeconds(5)).open(PROTOCOL))) {
            transfer.send(new InboxTest.Listed(listing, position -> {}), Bytes.utf8("0123456789abcdef"));
        }
    }
}
