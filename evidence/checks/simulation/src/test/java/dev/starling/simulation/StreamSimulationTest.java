package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.PeerId;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;

class StreamSimulationTest {
    private static final String PROTOCOL = "/upload/1.0.0";
    private static final Duration TIMEOUT = ofSeconds(20);

    private final List<byte[]> uploads = new ArrayList<>();
    private final Set<Integer> complete = new HashSet<>();
    private int handlers;
    private boolean recovered;

    @SimulationTest(seeds = 2)
    void bytes_arrive_once_and_in_order_and_a_truncation_never_looks_like_the_end(Simulation simulation) {
        Variety variety = new Variety(simulation);
        Node server = startServer(simulation);
        simulation.node("client", node -> {
            Peer peer = variety.openPeer(node);
            Operations operations = new Operations(simulation, node);
            while (!recovered) {
                boolean healed = simulation.isHealed();
                boolean confirmed = operations
                        .attempt("open", TIMEOUT, timeout -> peer.open(server.peerId(), timeout, PROTOCOL))
                        .map(stream -> upload(stream, node, operations))
                        .orElse(false);
                recovered = healed && confirmed;
                operations.pause(ofSeconds(1));
            }
        });
        variety.runWithFaults(ofMinutes(1));
        simulation.eventually("a new upload is confirmed", ofSeconds(90), () -> recovered);
        simulation.eventually(
                "no handler waits for a stream that the client has abandoned", ofMinutes(2), () -> handlers == 0);
        Baseline.check(simulation);
    }

    @SimulationTest(
            seeds = 2,
            regressions = "20270103011,pause:client@2+500,suspension:server@823+1300,suspension:server@2160+600,"
                    + "suspension:server@5060+100")
    void a_banned_or_gated_peer_opens_no_stream_on_any_path(Simulation simulation) {
        List<Duration> served = new ArrayList<>();
        Node server = simulation.node("server", node -> {
            PeerId client = simulation.nodes().getLast().peerId();
            AtomicBoolean banned = new AtomicBoolean(node.random().nextBoolean());
            boolean gated = banned.get();
            Peer peer = node.openPeer(options ->
                    options.gate((address, remote, outbound) -> !gated || !remote.equals(Optional.of(client))));
            peer.handle(PROTOCOL, stream -> {
                assertThat(banned).isFalse();
                served.add(simulation.now());
            });
            new Operations(simulation, node).pause(ofSeconds(8));
            peer.ban(client, Duration.ofHours(gated ? 0 : 1));
            // The ban does not block, so the event loops get time to apply it.
            simulation.world().sleep(ofMillis(100));
            simulation.world().sleep(ofMillis(100));
            banned.set(true);
        });
        simulation.node("client", node -> {
            Peer peer = node.openPeer();
            Operations operations = new Operations(simulation, node);
            while (simulation.now().compareTo(ofSeconds(60)) < 0) {
                operations
                        .attempt("open", ofSeconds(5), timeout -> peer.open(server.peerId(), timeout, PROTOCOL))
                        .ifPresent(Stream::close);
                operations.pause(ofSeconds(2));
            }
        });
        simulation.runWithFaults(ofSeconds(30));
        simulation.world().run(ofSeconds(35));
        simulation.sometimes("the client was served before the ban", !served.isEmpty());
        Baseline.check(simulation);
    }

    private Node startServer(Simulation simulation) {
        return simulation.node(
                "server",
                node -> new Variety(simulation).openPeer(node).handle(PROTOCOL, stream -> {
                    handlers++;
                    try {
                        int number = ByteBuffer.wrap(stream.readExactly(Integer.BYTES))
                                .getInt();
                        byte[] expected = uploads.get(number);
                        int position = 0;
                        new Operations(simulation, node).pause(ofSeconds(1));
                        for (byte[] part = stream.read(); part.length > 0; part = stream.read()) {
                            assertThat(Arrays.mismatch(
                                            part, 0, part.length, expected, position, position + part.length))
                                    .isEqualTo(-1);
                            position += part.length;
                        }
                        assertThat(position).as("the bytes before a clean end").isEqualTo(expected.length);
                        assertThat(complete.add(number)).isTrue();
                        simulation.sometimes(
                                "an upload is relayed", stream.connection().relayed());
                        stream.write(new byte[1]);
                    } catch (PeerException e) {
                        simulation.sometimes("an upload is cut off", true);
                        stream.reset();
                    } finally {
                        handlers--;
                    }
                }));
    }

    private boolean upload(Stream stream, Node node, Operations operations) {
        int number = uploads.size();
        // Some uploads exceed the initial flow-control window.
        byte[] data = new byte[4 * node.random().nextInt(1, node.random().nextInt(12) == 0 ? 100_000 : 2_000)];
        node.random().nextBytes(data);
        uploads.add(data);
        stream.timeout(TIMEOUT);
        try {
            stream.write(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
            for (int position = 0; position < data.length; position += data.length / 4) {
                stream.write(data, position, data.length / 4);
                operations.pause(ofSeconds(1));
            }
            stream.closeWrite();
            Optional<byte[]> confirmation = operations.attempt("read", TIMEOUT, timeout -> stream.read());
            confirmation.ifPresent(bytes -> {
                assertThat(bytes).as("the confirmation before a clean end").hasSize(1);
                assertThat(complete).contains(number);
            });
            stream.close();
            return confirmation.isPresent();
        } catch (PeerException e) {
            node.log("upload " + number + " failed: " + e.getMessage());
            stream.reset();
            return false;
        }
    }
}
