package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofMinutes;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.encoding.Multiaddr;
import dev.starling.junit.Node;
import dev.starling.junit.Simulation;
import dev.starling.junit.SimulationTest;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.sim.NatKind;
import dev.starling.webrtc.ChannelMessage;
import dev.starling.webrtc.ChannelOptions;
import dev.starling.webrtc.DataChannel;
import dev.starling.webrtc.PeerConnection;
import dev.starling.webrtc.WebRtc;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import org.junit.jupiter.api.Tag;

/** The transports that the other tests do not use. A node has no other, so no fallback hides a failure. */
@Tag("large")
class TransportSimulationTest {
    private static final String ECHO = "/echo/1.0.0";
    private static final int MESSAGE_BYTES = 3_000;

    /** The signalling channel, which has no faults. */
    private final Queue<String> offers = new ArrayDeque<>();

    private final Map<String, String> answers = new HashMap<>();

    @SimulationTest(seeds = 2)
    void streams_over_websocket_or_quic_deliver_all_bytes_or_fail(Simulation simulation) {
        Variety variety = new Variety(simulation);
        echoOver(simulation, variety, variety.oneOf("transport", List.of("tcp/4001/ws", "udp/4001/quic-v1")));
    }

    @SimulationTest(seeds = 2)
    void streams_over_webrtc_direct_deliver_all_bytes_or_fail(Simulation simulation) {
        echoOver(simulation, new Variety(simulation), "udp/4001/webrtc-direct");
    }

    private static void echoOver(Simulation simulation, Variety variety, String transport) {
        int version = variety.between("version of webrtc-direct", 1, 2);
        Echoes echoes = new Echoes(simulation);
        // A WebRTC address has the hash of a certificate, which may change with a restart.
        List<Multiaddr> addresses = new ArrayList<>();
        simulation.node("server", NatKind.OPEN, node -> {
            Peer peer = open(simulation, node, version, "/ip4/0.0.0.0/" + transport);
            peer.handle(ECHO, stream -> stream.write(stream.readAll(Echoes.BYTES_MAX)));
            addresses.add(peer.addresses().getFirst());
        });
        List<Node> clients = variety.nodes("client", 1, 2, node -> {
            Peer peer = open(simulation, node, version);
            echoes.repeat(node, data -> {
                if (addresses.isEmpty()) {
                    throw new IOException("the server has not started");
                }
                Stream stream =
                        peer.connect(addresses.getLast(), Echoes.TIMEOUT).open(Echoes.TIMEOUT, ECHO);
                try {
                    stream.timeout(Echoes.TIMEOUT);
                    stream.write(data);
                    stream.closeWrite();
                    return stream.readAll(Echoes.BYTES_MAX);
                } finally {
                    stream.reset();
                }
            });
        });
        echoes.runWithFaults(clients);
        Baseline.check(simulation);
    }

    private static Peer open(Simulation simulation, Node node, int version, String... listen) {
        return node.register(simulation.world().peer(node.identity(), options -> {
            options.srp(false).protocol(WebRtc.transports(rtc -> rtc.directVersion(version)));
            List.of(listen).forEach(options::listen);
        }));
    }

    @SimulationTest(seeds = 2)
    void data_channels_deliver_in_order_and_connect_any_two_nats_through_turn(Simulation simulation) {
        Variety variety = new Variety(simulation);
        boolean relayOnly = variety.chooses("only TURN");
        Echoes echoes = new Echoes(simulation);
        simulation.node("answerer", node -> answerAll(simulation, node, openWebRtc(simulation, node, relayOnly)));
        Node offerer = simulation.node("offerer", node -> {
            WebRtc rtc = openWebRtc(simulation, node, relayOnly);
            echoes.repeat(node, data -> call(simulation, node, rtc, data));
        });
        echoes.runWithFaults(List.of(offerer));
        Baseline.check(simulation);
    }

    @EveryStep
    void a_direct_or_relayed_data_channel_delivers_in_order_whichever_step_fails(Simulation simulation) {
        Scenario scenario = Scenario.withFaultsAtSeed(simulation);
        boolean relayOnly = simulation.seed() % 2 == 0;
        byte[] data = Scenario.bytes(MESSAGE_BYTES + 1, "data");
        simulation.node(
                "answerer", NatKind.PRC, node -> answerAll(simulation, node, openWebRtc(simulation, node, relayOnly)));
        simulation.node("offerer", NatKind.PRC, node -> {
            WebRtc rtc = openWebRtc(simulation, node, relayOnly);
            scenario.complete(
                    "call", () -> assertThat(call(simulation, node, rtc, data)).isEqualTo(data));
        });
        scenario.run(
                ofSeconds(14),
                ofMinutes(1),
                () -> assertThat(scenario.completed()).isNotEmpty());
        Baseline.check(simulation);
    }

    private void answerAll(Simulation simulation, Node node, WebRtc rtc) {
        while (true) {
            for (String offer = offers.poll(); offer != null; offer = offers.poll()) {
                String sdp = offer;
                simulation.world().spawn("answer", () -> answer(node, rtc, sdp));
            }
            simulation.world().sleep(ofMillis(200));
        }
    }

    private static WebRtc openWebRtc(Simulation simulation, Node node, boolean relayOnly) {
        Peer peer = node.register(simulation.world().peer(node.identity(), options -> options.srp(false)));
        return WebRtc.open(peer, options -> {
            simulation.seedServices().configureWebRtc(options);
            options.relayOnly(relayOnly);
        });
    }

    private void answer(Node node, WebRtc rtc, String offer) {
        try (PeerConnection connection = rtc.answer(offer)) {
            answers.put(offer, connection.localDescription());
            connection.accept(Echoes.TIMEOUT).ifPresent(channel -> {
                for (Optional<ChannelMessage> next = channel.receive(); next.isPresent(); next = channel.receive()) {
                    channel.send(next.get().data().toArray());
                }
            });
        } catch (PeerException e) {
            node.log("a connection failed: " + e.getMessage());
        }
    }

    private byte[] call(Simulation simulation, Node node, WebRtc rtc, byte[] data) throws IOException {
        try (PeerConnection connection = rtc.offer()) {
            String offer = connection.localDescription();
            offers.add(offer);
            for (int polls = 0; !answers.containsKey(offer); polls++) {
                if (polls == 50) {
                    offers.remove(offer);
                    throw new IOException("there is no answer");
                }
                simulation.world().sleep(ofMillis(200));
            }
            connection.acceptAnswer(answers.remove(offer));
            DataChannel channel = connection.open("echo", ChannelOptions.RELIABLE);
            for (int sent = 0; sent < data.length; sent += MESSAGE_BYTES) {
                channel.send(Arrays.copyOfRange(data, sent, Math.min(data.length, sent + MESSAGE_BYTES)));
            }
            ByteArrayOutputStream received = new ByteArrayOutputStream();
            while (received.size() < data.length) {
                received.writeBytes(channel.receive(Echoes.TIMEOUT)
                        .orElseThrow(() -> new IOException("the channel has closed"))
                        .data()
                        .toArray());
            }
            simulation.sometimes(connection.isRelayed() ? "a relayed channel" : "a direct channel", true);
            // The connection stays open for a while, so that faults hit it.
            new Operations(simulation, node).pause(Echoes.TIMEOUT.dividedBy(4));
            return received.toByteArray();
        }
    }
}
