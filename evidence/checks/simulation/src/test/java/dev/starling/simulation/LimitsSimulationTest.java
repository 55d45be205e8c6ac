package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.YamuxConfig;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcException;
import dev.starling.rpc.RpcMethod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;

/** Workloads that exceed small limits and end in every possible way. A slot that leaks then shows within a few operations. */
@Tag("large")
class LimitsSimulationTest {
    private static final RpcMethod<String, String> SLEEP =
            RpcMethod.of("/sleep/1.0.0", RpcCodec.text(), RpcCodec.text());
    private static final String ECHO = "/echo/1.0.0";
    private static final Duration TIMEOUT = ofSeconds(10);
    private static final byte[] DATA = {1, 2, 3};

    private enum Ending {
        RESET,
        CLOSE,
        WRITE_AND_RESET,
        WRITE_AND_CLOSE,
        ORDERLY
    }

    @SimulationTest(seeds = 2)
    void an_overloaded_server_keeps_its_limit_of_calls_and_regains_every_slot(Simulation simulation) {
        Variety variety = new Variety(simulation);
        int limit = variety.between("calls", 1, 3);
        Node server = simulation.node("server", node -> {
            AtomicInteger running = new AtomicInteger();
            SLEEP.callsMax(limit).serve(variety.openPeer(node), caller -> true, (millis, call) -> {
                try {
                    assertThat(running.incrementAndGet()).as("running calls").isLessThanOrEqualTo(limit);
                    simulation.world().sleep(ofMillis(Integer.parseInt(millis)));
                    return millis;
                } finally {
                    running.decrementAndGet();
                }
            });
        });
        List<Node> clients = variety.nodes("client", 1, 2, node -> {
            Peer peer = variety.openPeer(node);
            for (int i = 0; i <= limit; i++) {
                simulation.world().spawn("caller", () -> overload(simulation, node, peer, server));
            }
        });
        simulation.runWithFaults(ofSeconds(30));
        simulation.eventually("the server runs its full number of calls at once", ofMinutes(3), () -> {
            simulation.world().run(ofSeconds(3));
            Peer peer = clients.getFirst().peer().orElseThrow();
            List<Pending<String>> calls = IntStream.range(0, limit)
                    .mapToObj(i -> SLEEP.callAsync(peer, server.peerId(), "2000", TIMEOUT))
                    .toList();
            assertThat(calls)
                    .allMatch(call -> responseOf(simulation, call, TIMEOUT).isPresent());
        });
        Baseline.check(simulation);
    }

    /** Some calls complete, some run out of time, and some are cancelled. */
    private static void overload(Simulation simulation, Node node, Peer peer, Node server) {
        while (!simulation.isHealed()) {
            String millis = Integer.toString(node.random().nextInt(3_000));
            Pending<String> call = SLEEP.callAsync(
                    peer, server.peerId(), millis, ofMillis(node.random().nextInt(1, 6_000)));
            responseOf(simulation, call, ofMillis(node.random().nextInt(6_000)))
                    .ifPresent(response -> assertThat(response).isEqualTo(millis));
            call.cancel();
            new Operations(simulation, node).pause(ofSeconds(1));
        }
    }

    private static Optional<String> responseOf(Simulation simulation, Pending<String> call, Duration wait) {
        try {
            return call.await(wait);
        } catch (RpcException e) {
            assertThat(e.code()).isEqualTo(RpcException.BUSY);
            simulation.sometimes("a call is refused as busy", true);
            return Optional.empty();
        } catch (PeerException e) {
            return Optional.empty();
        }
    }

    @SimulationTest(seeds = 2)
    void one_connection_carries_many_times_its_limit_of_streams_however_they_end(Simulation simulation) {
        Variety variety = new Variety(simulation);
        int unacknowledged = variety.between("unacknowledged streams", 2, 6);
        int open = variety.between("open streams", 10, 14);
        YamuxConfig.Streams usual = YamuxConfig.DEFAULT.streams();
        YamuxConfig.Streams small = usual.inboundMax(open).outboundMax(open).unackedMax(unacknowledged);
        Node server = simulation.node(
                "server",
                node -> variety.openPeer(node, options -> options.yamux(yamux -> yamux.streams(small)))
                        .handle(ECHO, stream -> stream.write(stream.readAll(DATA.length))));
        Node client = simulation.node("client", node -> {
            Peer peer = variety.openPeer(node, options -> options.yamux(yamux -> yamux.streams(small)));
            while (!simulation.isHealed()) {
                try {
                    end(
                            peer.open(server.peerId(), TIMEOUT, ECHO),
                            Ending.values()[node.random().nextInt(Ending.values().length)]);
                } catch (PeerException e) {
                    node.log(e.code() + ": " + e.getMessage());
                }
                new Operations(simulation, node).pause(ofMillis(500));
            }
        });
        simulation.runWithFaults(ofSeconds(30));
        // A replaced connection would hide a leak, so all these streams use the same one.
        simulation.eventually("one connection carries all streams", ofMinutes(3), () -> {
            simulation.world().run(ofSeconds(3));
            Connection connection = client.peer().orElseThrow().connect(server.peerId(), TIMEOUT);
            for (int round = 0; round <= open; round++) {
                for (Ending ending : Ending.values()) {
                    end(connection.open(TIMEOUT, ECHO), ending);
                }
            }
        });
        Baseline.check(simulation);
    }

    private static void end(Stream stream, Ending ending) {
        try (stream) {
            stream.timeout(TIMEOUT);
            if (ending != Ending.RESET && ending != Ending.CLOSE) {
                stream.write(DATA);
            }
            if (ending == Ending.RESET || ending == Ending.WRITE_AND_RESET) {
                stream.reset();
            } else if (ending == Ending.ORDERLY) {
                stream.closeWrite();
                assertThat(stream.readAll(DATA.length)).isEqualTo(DATA);
            }
        }
    }
}
