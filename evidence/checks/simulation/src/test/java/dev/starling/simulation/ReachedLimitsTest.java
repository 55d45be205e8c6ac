package dev.starling.simulation;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.CircuitLimit;
import dev.starling.config.MailboxLimits;
import dev.starling.config.RelayLimits;
import dev.starling.config.ResourceLimits;
import dev.starling.config.ServicePolicy;
import dev.starling.config.TurnLimits;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.spi.InternalPeer;
import dev.starling.internal.host.spi.LogRedirection;
import dev.starling.internal.nat.turn.TurnClientMachine;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.DatagramDriver;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.TextServer;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcMethod;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.sim.StoppedPeer;
import dev.starling.transfer.Mailboxes;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** At a limit, a peer takes from the address that holds the most, and logs the limit with its setting. */
@Tag("large")
class ReachedLimitsTest {
    private static final String TCP = "/ip4/0.0.0.0/tcp/4001";
    private static final String WAIT = "/wait/1";

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final List<String> lines = new ArrayList<>();

    @AfterEach
    void close() {
        Baseline.close(world, Baseline.OPEN_STREAM);
    }

    private void log(PeerOptions options) {
        options.protocol(new LogRedirection((level, line) -> lines.add(line)));
    }

    private Peer server(Consumer<PeerOptions> more) {
        Peer server = world.peer(more.andThen(options -> log(options.srp(false).listen(TCP))));
        server.handle(WAIT, Stream::read);
        return server;
    }

    private Peer client(Consumer<PeerOptions> more) {
        Peer client = world.peer(more.andThen(options -> options.srp(false)));
        world.run(ofSeconds(2));
        return client;
    }

    private Peer atHome(Consumer<PeerOptions> more) {
        world.nextNat(NatKind.SYM);
        return client(more);
    }

    private List<Peer> office(int count, Consumer<PeerOptions> more) {
        List<Peer> all = new ArrayList<>(List.of(atHome(more)));
        while (all.size() < count) {
            world.nextInSameLan(all.getFirst());
            all.add(client(more));
        }
        return all;
    }

    private Connection connect(Peer from, Peer to) {
        return from.connect(to.addresses(), ofSeconds(5));
    }

    private Stream hold(Connection connection) {
        Stream stream = connection.open(WAIT);
        stream.write(new byte[0]);
        world.run(ofSeconds(1));
        return stream;
    }

    private void assertReported(Peer peer, String limit, String... words) {
        assertThat(peer.status().counters()).containsKey("limits." + limit);
        assertThat(lines).singleElement().asString().contains(words);
    }

    private Seed seed(int reservations, int circuits, int circuitsOfPeer) {
        RelayLimits limits = RelayLimits.DEFAULT
                .reservations(reservations)
                .reservationsPerIp(512)
                .circuits(circuits)
                .circuitsPerPeer(circuitsOfPeer)
                .circuit(CircuitLimit.NONE);
        return Seed.start(
                world, options -> options.relay(limits, ServicePolicy.OPEN).peer(this::log));
    }

    @Test
    void a_full_server_closes_an_idle_connection_and_keeps_the_busy_one() {
        Peer server = server(options ->
                options.swarm(swarm -> swarm.connections(swarm.connections().limits(10, 2, 8))));
        Connection idle = connect(atHome(options -> {}), server);
        Connection busy = connect(atHome(options -> {}), server);
        hold(busy);
        Connection newcomer = connect(atHome(options -> {}), server);
        world.run(ofSeconds(1));
        assertThat(List.of(idle, busy, newcomer)).map(Connection::isOpen).containsExactly(false, true, true);
        assertReported(server, "inbound-connections", "2 inbound connections", "PeerOptions.swarm");
    }

    @Test
    void a_refused_client_learns_that_a_limit_may_be_the_cause() {
        Peer server = server(
                options -> options.swarm(swarm -> swarm.inbound(swarm.inbound().pendingMax(0))));
        assertThatThrownBy(() -> connect(atHome(options -> {}), server)).hasMessageContaining("connection limit");
        assertReported(server, "handshakes", "0 concurrent handshakes");
    }

    @Test
    void a_command_gets_the_lines_about_limits_apart_from_the_others() {
        Peer server = server(
                options -> options.swarm(swarm -> swarm.inbound(swarm.inbound().pendingMax(0))));
        List<String> alerts = new ArrayList<>();
        InternalPeer.of(server).problems().redirectAlerts(alerts::add);
        assertThatThrownBy(() -> connect(atHome(options -> {}), server)).isInstanceOf(PeerException.class);
        assertThat(alerts).singleElement().asString().contains("0 concurrent handshakes");
        assertThat(lines).isEmpty();
    }

    @Test
    void a_bootstrap_peer_outlasts_the_peers_that_are_dialed_later() {
        Peer configured = server(options -> {});
        Peer peer = client(options -> options.bootstrap(
                        configured.addresses().getFirst().toString())
                .swarm(swarm -> swarm.connections(swarm.connections().limits(10, 8, 2))));
        Connection first = peer.connections().getFirst();
        for (int i = 0; i < 3; i++) {
            connect(peer, server(options -> {}));
            world.run(ofSeconds(1));
        }
        assertThat(first.isOpen()).isTrue();
        assertThat(peer.connections()).hasSize(2);
    }

    @Test
    void one_address_leaves_streams_for_others() {
        Peer server = server(options -> options.resources(limits -> limits.system(new ResourceLimits.Limit(
                limits.system().connections(),
                new ResourceLimits.Count(16, 100, 116),
                limits.system().memoryBytes()))));
        Connection greedy = connect(atHome(options -> {}), server);
        world.run(ofSeconds(5));
        for (int i = 0; i < 16; i++) {
            try {
                hold(greedy);
            } catch (PeerException reset) {
                assertThat(reset.code()).isEqualTo(PeerException.Code.RESET);
            }
        }
        assertThat(server.status().counters()).containsEntry("resources.system.streams.in", 8L);
        hold(connect(atHome(options -> {}), server));
        assertThat(server.status().counters()).containsEntry("resources.system.streams.in", 9L);
        assertReported(server, "streams-of-address", "16 inbound streams", "PeerOptions.resources");
    }

    @Test
    void the_limit_on_a_connections_streams_is_logged() {
        Peer server = server(
                options -> options.yamux(yamux -> yamux.streams(yamux.streams().inboundMax(4))));
        Connection connection = connect(atHome(options -> {}), server);
        world.run(ofSeconds(5));
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 4; i++) {
                        hold(connection);
                    }
                    hold(connection).read();
                })
                .isInstanceOf(PeerException.class);
        assertReported(server, "inbound-streams", "4 inbound streams", "PeerOptions.yamux");
    }

    @Test
    void the_limit_on_calls_is_logged() {
        RpcMethod<String, String> slow =
                RpcMethod.of("/slow/1", RpcCodec.text(), RpcCodec.text()).callsMax(1);
        Peer server = server(options -> {});
        slow.serve(server, caller -> true, (text, call) -> {
            world.sleep(ofSeconds(2));
            return text;
        });
        Peer client = atHome(options -> {});
        Multiaddr address = server.addresses().getFirst();
        slow.callAsync(client, address, "first", ofSeconds(9));
        world.run(ofSeconds(1));
        assertThatThrownBy(() -> slow.call(client, address, "second", ofSeconds(9)))
                .hasMessageContaining("limit of 1 calls");
        assertReported(server, "rpc-calls", "/slow/1", "RpcMethod.callsMax");
    }

    @Test
    void a_full_relay_takes_a_reservation_from_the_address_that_has_the_most() {
        Seed seed = seed(3, 8, 8);
        office(3, options -> options.bootstrap(seed.address()));
        assertThat(atHome(options -> options.bootstrap(seed.address())).awaitReachable(ofSeconds(1)))
                .isTrue();
        assertReported(seed.peer(), "relay-reservations", "3 reservations", "RelayLimits.reservations");
    }

    @Test
    void a_client_above_the_request_rate_takes_no_reservation_from_others() {
        Seed seed = seed(3, 8, 8);
        Peer looping = atHome(options -> options.bootstrap(seed.address()));
        for (int restarts = 0; restarts < 35; restarts++) {
            looping = world.restart(world.leave(looping));
            world.run(ofSeconds(1));
        }
        StoppedPeer absent = world.leave(looping);
        List<Peer> office = office(3, options -> options.bootstrap(seed.address()));

        assertThat(world.restart(absent).awaitReachable(ofSeconds(2))).isFalse();

        assertThat(office).allMatch(member -> member.awaitReachable(Duration.ZERO));
        assertThat(lines).noneMatch(line -> line.contains("ended a relay reservation"));
    }

    private void fillCircuitsFromOneAddress(Seed seed) {
        Consumer<PeerOptions> joins = options -> options.bootstrap(seed.address());
        Peer server = atHome(joins);
        List<Peer> office = office(4, joins);
        List<Connection> first = office.subList(0, 3).stream()
                .map(client -> client.connect(server.peerId(), ofSeconds(5)))
                .toList();
        assertThatThrownBy(() -> office.getLast().connect(server.peerId(), ofSeconds(5)))
                .hasMessageContaining("resource limit");
        assertThat(atHome(joins).connect(server.peerId(), ofSeconds(5)).relayed())
                .isTrue();
        assertThat(first).filteredOn(Connection::isOpen).hasSize(2);
    }

    @Test
    void a_full_relay_closes_an_idle_circuit_and_keeps_the_busy_one() {
        Seed seed = seed(8, 3, 8);
        Consumer<PeerOptions> joins = options -> options.bootstrap(seed.address());
        Peer server = atHome(joins);
        List<Connection> circuits = office(3, joins).stream()
                .map(client -> client.connect(server.peerId(), ofSeconds(5)))
                .toList();
        Peer newcomer = atHome(joins);
        for (int second = 0; second < 100; second++) {
            circuits.getLast().ping(ofSeconds(5));
            world.run(ofSeconds(1));
        }

        newcomer.connect(server.peerId(), ofSeconds(5));

        assertThat(circuits).filteredOn(Connection::isOpen).hasSize(2).contains(circuits.getLast());
    }

    @Test
    void many_peers_at_one_address_do_not_fill_a_relay() {
        Seed seed = seed(8, 3, 8);
        fillCircuitsFromOneAddress(seed);
        assertReported(seed.peer(), "relay-circuits", "3 circuits", "RelayLimits.circuits");
    }

    @Test
    void many_peers_at_one_address_do_not_block_the_peer_that_they_call() {
        Seed seed = seed(8, 8, 3);
        fillCircuitsFromOneAddress(seed);
        assertReported(seed.peer(), "relay-circuits-of-peer", "3 circuits of one peer", "RelayLimits.circuitsPerPeer");
    }

    @Test
    void a_full_turn_server_takes_an_allocation_from_the_address_that_has_the_most() {
        Seed seed = Seed.start(
                world,
                options -> options.turn(TurnLimits.DEFAULT.allocations(3).bytesPerSecond(1 << 20), ServicePolicy.OPEN)
                        .turnUser("ann", "secret")
                        .peer(this::log));
        Endpoint server = Endpoint.parse(seed.turnAddress());
        DatagramDriver office = world.newDatagramDriver();
        List<TurnClientMachine.Event> events = new ArrayList<>();
        for (DatagramDriver host : List.of(office, office, office, world.newDatagramDriver())) {
            host.open(new DatagramJob<TurnClientMachine.Command, TurnClientMachine.Event>(
                            "turn",
                            new TurnClientMachine(server, "ann", "secret"),
                            List.of(Endpoint.parse("0.0.0.0:0")),
                            2048,
                            events::add,
                            broken -> {}))
                    .begin();
            world.run(ofSeconds(1));
        }
        assertThat(events).hasSize(4).hasOnlyElementsOfType(TurnClientMachine.Event.Borrowed.class);
        assertReported(seed.peer(), "turn-allocations", "for a new one", "3 allocations", "TurnLimits.allocations");
    }

    @Test
    void a_full_mailbox_server_dismisses_a_client_of_the_address_that_has_the_most() {
        Seed seed = Seed.start(
                world,
                options -> options.mailbox(MailboxLimits.DEFAULT, 3, ServicePolicy.OPEN)
                        .peer(this::log));
        Mailboxes mailboxes = seed.mailboxes().orElseThrow();
        List<String> dismissed = new ArrayList<>();
        for (String ip : List.of("192.0.2.1", "192.0.2.1", "192.0.2.1", "198.51.100.1")) {
            mailboxes.accept(
                    new TextServer.ClientConnection() {
                        @Override
                        public void send(String text) {}

                        @Override
                        public void disconnect(String reason) {
                            dismissed.add(ip);
                        }
                    },
                    IpAddress.parse(ip));
        }
        world.run(ofSeconds(1));
        assertThat(dismissed).containsExactly("192.0.2.1");
        assertThat(mailboxes.checkAdmission(IpAddress.parse("198.51.100.1"))).isPresent();
        assertReported(seed.peer(), "mailbox-connections", "3 connections");
    }
}
