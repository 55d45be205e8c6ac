package dev.starling.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.store.disk.StagedFile;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.net.tunnel.Exposure;
import dev.starling.net.tunnel.RemoteService;
import dev.starling.net.tunnel.Tunnels;
import dev.starling.node.profile.Contacts;
import dev.starling.node.profile.WatchedContacts;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;

@Tag("large")
class TunnelSimulationTest {
    private final Set<Integer> recovered = new HashSet<>();
    private @Nullable Exposure exposure;
    private boolean removed;
    private boolean stopped;
    private boolean removalNoticed;

    @SimulationTest(seeds = 2)
    void concurrent_connections_carry_their_own_bytes_and_work_within_two_minutes_after_the_faults(
            Simulation simulation) {
        Variety variety = new Variety(simulation);
        int users = variety.between("users", 1, 4);
        start(simulation, variety, users);
        variety.runWithFaults(ofSeconds(45));
        simulation.eventually("all tasks have a working connection", ofMinutes(2), () -> recovered.size() == users);
        Baseline.check(
                simulation,
                () -> assertThat(Objects.requireNonNull(exposure).connections()).isZero());
    }

    @SimulationTest(
            seeds = 2,
            regressions = "129,crash-during-write:desktop@7089+7807,crash-during-write:desktop@9893+20107,"
                    + "disk-error:desktop@14996+12710=100,disk-error:desktop@17254+1024=19,"
                    + "crash-during-write:desktop@29106+894,crash-during-write:desktop@29226+523")
    void a_removed_contact_loses_its_open_and_its_new_connections_at_the_next_poll(Simulation simulation) {
        Node desktop = start(simulation, Variety.none(simulation), 2);
        simulation.world().at(ofMillis(desktop.random().nextLong(5_000, 25_000)), () -> {
            simulation.sometimes("a connection is open at the removal", exposure != null && exposure.connections() > 0);
            simulation.log("the laptop is removed from the contacts");
            writeContacts(desktop, "");
            removed = true;
        });
        simulation.runWithFaults(ofSeconds(30));
        simulation.eventually(
                "no connection is left",
                ofSeconds(5),
                () -> removalNoticed && exposure != null && exposure.connections() == 0);
        simulation.world().run(ofSeconds(30));
        stopped = true;
        Baseline.check(simulation);
    }

    private Node start(Simulation simulation, Variety variety, int users) {
        boolean abandons = variety.chooses("users abandon connections");
        Node desktop = simulation.node("desktop", node -> expose(simulation, variety, node));
        Node laptop = simulation.node("laptop", node -> {
            RemoteService service =
                    Tunnels.on(variety.openPeer(node)).service(Multiaddr.parse("/p2p/" + desktop.peerId()), "echo");
            for (int number = 1; number < users; number++) {
                int user = number;
                simulation.world().spawn("other user", () -> use(simulation, node, service, user, abandons));
            }
            use(simulation, node, service, 0, abandons);
        });
        writeContacts(desktop, "laptop = \"" + laptop.peerId() + "\"\n");
        return desktop;
    }

    private static void writeContacts(Node node, String text) {
        try {
            StagedFile.replace(node.folder().resolve("contacts.toml"), text.getBytes(UTF_8), StagedFile.Access.DEFAULT);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void expose(Simulation simulation, Variety variety, Node node) {
        Path file = node.folder().resolve("contacts.toml");
        WatchedContacts watched = new WatchedContacts(Optional.of(file), () -> Contacts.readFile(file), node::log);
        Tunnels tunnels = Tunnels.on(variety.openPeer(node));
        // The connections of a crashed caller stay open for this long.
        tunnels.resumeTimeout(variety.oneOf("resume timeout", List.of(ofSeconds(20), ofSeconds(2), Duration.ZERO)));
        Exposure service = tunnels.serve("echo", this::echo, caller -> false);
        exposure = service;
        while (true) {
            Contacts contacts = watched.current();
            service.allow(caller -> contacts.nameOf(caller).isPresent());
            removalNoticed = removed;
            simulation.world().sleep(WatchedContacts.POLL_INTERVAL);
        }
    }

    private void echo(Stream stream) {
        for (byte[] data = stream.read(); data.length > 0; data = stream.read()) {
            assertThat(removalNoticed)
                    .withFailMessage("a removed contact has reached the service")
                    .isFalse();
            stream.write(data);
        }
    }

    private void use(Simulation simulation, Node node, RemoteService service, int user, boolean abandons) {
        Operations operations = new Operations(simulation, node);
        while (!stopped && !recovered.contains(user)) {
            boolean healed = simulation.isHealed();
            try (Stream stream = service.open()) {
                stream.timeout(ofSeconds(20));
                for (int round = 0; round < 4; round++) {
                    byte[] data = new byte[100];
                    node.random().nextBytes(data);
                    stream.write(data);
                    assertThat(stream.readExactly(data.length)).isEqualTo(data);
                    operations.pause(ofSeconds(2));
                }
                if (abandons && !healed && node.random().nextBoolean()) {
                    stream.write(new byte[100]);
                    if (node.random().nextBoolean()) {
                        stream.reset();
                    }
                    continue;
                }
                stream.closeWrite();
                assertThat(stream.read()).isEmpty();
                if (healed) {
                    recovered.add(user);
                }
            } catch (PeerException e) {
                node.log(e.code() + ": " + e.getMessage());
            }
            operations.pause(ofSeconds(2));
        }
    }
}
