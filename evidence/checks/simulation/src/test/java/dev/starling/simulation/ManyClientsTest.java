package dev.starling.simulation;

import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.host.spi.LogRedirection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcException;
import dev.starling.rpc.RpcMethod;
import dev.starling.seed.Seed;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.sim.StoppedPeer;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server and a seed with default options serve many clients, and neither reaches a limit. */
class ManyClientsTest {
    private static final RpcMethod<String, String> ECHO = RpcMethod.of("/echo/1.0.0", RpcCodec.text(), RpcCodec.text());
    private static final String TCP = "/ip4/0.0.0.0/tcp/4001";
    private static final String QUIC = "/ip4/0.0.0.0/udp/4001/quic-v1";

    private final SimulatedWorld world = SimulatedWorld.seeded(1);
    private final List<String> warnings = new ArrayList<>();
    private final List<Peer> clients = new ArrayList<>();

    @AfterEach
    void close(TestInfo test) {
        Baseline.closeBusyIfSlow(world, test);
    }

    private void log(PeerOptions options) {
        options.protocol(new LogRedirection((level, line) -> warnings.add(line)));
    }

    private Peer serve(Peer server) {
        ECHO.serve(server, caller -> true, (text, call) -> {
            world.sleep(ofSeconds(1));
            return text;
        });
        return server;
    }

    /** Opens clients, of which the first ones share a NAT. */
    private void openClients(int count, int inOffice, NatKind nat, Consumer<PeerOptions> options) {
        for (int i = 0; i < count; i++) {
            if (i > 0 && i < inOffice) {
                world.nextInSameLan(clients.getFirst());
            } else {
                world.nextNat(nat);
            }
            clients.add(world.peer(options.andThen(more -> more.srp(false))));
        }
    }

    /** Lets all clients call at the same moment. */
    private void assertAllAreServed(Peer server) {
        List<String> results = new ArrayList<>();
        for (Peer client : clients) {
            world.spawn(client, "caller", () -> {
                try {
                    results.add(ECHO.call(client, server.peerId(), "served", ofSeconds(30)));
                } catch (PeerException | RpcException e) {
                    results.add(e.getMessage());
                }
            });
        }
        while (results.size() < clients.size()) {
            world.run(ofMillis(500));
        }
        assertThat(results.stream().filter(result -> !result.equals("served")).limit(3))
                .as("failed calls, after the warnings %s", warnings)
                .isEmpty();
    }

    private void serveDirectly(String listen, int count, int inOffice) {
        Peer first = serve(world.peer(options -> log(options.srp(false).listen(listen))));
        String address = first.addresses().getFirst().toString();
        openClients(count, inOffice, NatKind.PRC, options -> options.bootstrap(address));
        assertAllAreServed(first);
        world.run(ofSeconds(35));
        assertThat(first.connections()).as("idle clients").hasSize(count);

        StoppedPeer absent = world.leave(first);
        world.run(ofSeconds(1));
        assertAllAreServed(serve(world.restart(absent)));
        assertThat(warnings).isEmpty();
    }

    private void serveThroughRelay(int count, int inOffice) {
        Seed seed = Seed.start(world, options -> options.peer(this::log));
        Peer first = serve(world.nextNat(NatKind.SYM)
                .peer(options -> log(options.srp(false).bootstrap(seed.address()))));
        assertThat(first.awaitReachable(ofSeconds(30))).isTrue();
        openClients(count, inOffice, NatKind.SYM, options -> options.bootstrap(seed.address()));
        assertAllAreServed(first);
        world.run(ofSeconds(35));
        assertThat(clients).allMatch(client -> client.awaitReachable(ofMillis(1)));

        StoppedPeer absent = world.leave(first);
        world.run(ofSeconds(1));
        Peer second = serve(world.restart(absent));
        assertAllAreServed(second);
        Pending<Long> circuits = world.pending();
        ProtocolHost.of(seed.peer())
                .eventLoop()
                .execute(() ->
                        circuits.complete(seed.relay().orElseThrow().counters().get("circuits")));
        assertThat(circuits.await(ofSeconds(1)))
                .as("one circuit for each client")
                .contains((long) count);
        assertThat(warnings).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {TCP, QUIC})
    @Tag("large")
    void an_office_is_served_also_after_a_restart(String listen) {
        serveDirectly(listen, 20, 20);
    }

    @ParameterizedTest
    @ValueSource(strings = {TCP, QUIC})
    @Tag("slow")
    void a_thousand_clients_are_served_also_after_a_restart(String listen) {
        serveDirectly(listen, 1000, 100);
    }

    @Test
    @Tag("large")
    void an_office_is_served_through_a_relay() {
        serveThroughRelay(10, 10);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 200})
    @Tag("slow")
    void two_hundred_clients_are_served_through_a_relay(int inOffice) {
        serveThroughRelay(200, inOffice);
    }

    @Test
    @Tag("slow")
    void a_seed_introduces_a_thousand_clients_to_a_server_behind_a_nat() {
        Seed seed = Seed.start(world, options -> options.peer(this::log));
        Peer server = serve(world.nextNat(NatKind.PRC)
                .peer(options -> log(options.srp(false).bootstrap(seed.address()))));
        List<Peer> all = new ArrayList<>();
        for (int hundred = 0; hundred < 10; hundred++) {
            clients.clear();
            openClients(100, hundred == 0 ? 100 : 0, NatKind.PRC, options -> options.bootstrap(seed.address()));
            assertAllAreServed(server);
            world.run(ofSeconds(10));
            all.addAll(clients);
        }
        clients.clear();
        clients.addAll(all);
        assertAllAreServed(server);
        assertThat(clients).allMatch(client -> client.awaitReachable(ofMillis(1)));
        assertThat(warnings).isEmpty();
    }
}
