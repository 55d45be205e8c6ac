package dev.starling.internal.services;

import static dev.starling.internal.services.TwoPeers.assertFails;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.RelayLimits;
import dev.starling.core.SpanRecord;
import dev.starling.core.TraceContext;
import dev.starling.core.Tracing;
import dev.starling.dht.Dht;
import dev.starling.dht.DhtQuery;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.DrainReport;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException.Code;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.reach.RelayService;
import dev.starling.sim.NatKind;
import dev.starling.sim.SimulatedWorld;
import dev.starling.testing.accounts.StillUses;
import dev.starling.topics.Gossip;
import dev.starling.topics.Topic;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Graceful shutdown and cancellation in virtual time. */
class SimulatedShutdownTest {
    private static final String TCP = "/ip4/0.0.0.0/tcp/4001";

    @Nested
    class OverQuic extends ShutdownAndCancellation {
        OverQuic() {
            super(SimulatedWorld.seeded(1), "/ip4/0.0.0.0/udp/4001/quic-v1", options -> {});
        }
    }

    @Nested
    class WithTracing extends ShutdownAndCancellation {
        WithTracing() {
            super(SimulatedWorld.seeded(1), TCP, options -> options.tracing(new SampleAll()));
        }
    }

    @Nested
    class OverTcp extends ShutdownAndCancellation {
        private final SimulatedWorld simulation = (SimulatedWorld) world;

        OverTcp() {
            super(SimulatedWorld.seeded(1), TCP, options -> {});
        }

        @Test
        void a_drain_keeps_its_timeout_when_the_network_is_down_and_reports_the_undelivered_response() {
            serve();
            beginSlowCall();
            simulation.host(server).disconnect(LONG);
            release.complete(true);
            Duration began = world.elapsed();
            DrainReport report = server.drain(ofSeconds(5));
            assertThat(world.elapsed().minus(began)).isBetween(ofSeconds(5), ofSeconds(6));
            assertThat(report).hasToString("cut off 1 unfinished operation: unconfirmed delivery (1)");
        }

        @Test
        void a_message_subscription_handles_its_queue_and_reports_the_rest() {
            List<String> handled = new ArrayList<>();
            Subscription subscription = Gossip.on(server).topic("news").subscribe(message -> {
                world.sleep(ofSeconds(10));
                handled.add(message.text());
            });
            Topic topic = Gossip.on(client).topic("news");
            client.connect(address);
            topic.awaitPeers(1, LONG);
            List.of("a", "b", "c").forEach(topic::publish);
            world.sleep(ofSeconds(3));
            assertThat(subscription.drain(ofSeconds(20)).cutOff()).hasSize(1);
            assertThat(handled).containsExactly("a", "b");
        }

        @Test
        void a_relay_waits_for_a_busy_circuit_but_not_for_an_idle_one() {
            Peer relay = world.peer(
                    options -> options.srp(false).listen(TCP).protocol(new RelayService(RelayLimits.DEFAULT)));
            String bootstrap = relay.addresses().getFirst().toString();
            Peer one = simulation
                    .nextNat(NatKind.SYM)
                    .peer(options -> options.srp(false).bootstrap(bootstrap));
            Peer other = simulation
                    .nextNat(NatKind.SYM)
                    .peer(options -> options.srp(false).bootstrap(bootstrap));
            one.handle("/slow/1", stream -> {
                for (int i = 0; i < 10; i++) {
                    stream.write(new byte[1]);
                    world.sleep(ofSeconds(1));
                }
            });
            one.awaitReachable(LONG);
            Stream stream = other.open(one.peerId(), "/slow/1");
            assertThat(stream.connection().relayed()).isTrue();
            Pending<byte[]> received = spawn(() -> stream.readAll(10));

            Duration began = world.elapsed();
            assertThat(relay.drain(LONG).cutOff()).isEmpty();
            assertThat(world.elapsed().minus(began)).isBetween(ofSeconds(10), ofSeconds(25));
            assertThat(get(received)).hasSize(10);
        }

        @Test
        void a_dial_stops_when_the_last_caller_cancels() {
            simulation.host(server).disconnect(LONG);
            Pending<Connection> first = client.connectAsync(address, LONG);
            Pending<Stream> second = client.openAsync(address, LONG, "/echo/1");
            world.sleep(ofSeconds(1));
            first.cancel();
            world.sleep(ofMillis(1));
            assertThat(counter(client, "swarm.now.dials")).isEqualTo(1);

            second.toCompletableFuture().completeExceptionally(new TimeoutException());
            world.sleep(ofMillis(1));
            assertThat(counter(client, "swarm.now.dials")).isZero();
            world.sleep(LONG.multipliedBy(2));
            assertThat(counter(client, "swarm.dials")).isEqualTo(1);
        }

        @Test
        void a_stream_whose_opening_is_cancelled_is_reset() {
            server.handle("/wait/1", Stream::read);
            Connection connection = client.connect(address);
            world.sleep(ofSeconds(5));
            Pending<Stream> stream = client.openAsync(address, LONG, "/wait/1", "/other/1");
            world.sleep(ofMillis(1));
            assertThat(stream.cancel()).isTrue();
            world.sleep(ofSeconds(1));
            assertThat(connection.streamCount()).isZero();
            assertThat(server.connections().getFirst().streamCount()).isZero();
        }

        @Test
        @Tag("large")
        void cancelling_a_lookup_or_a_connect_by_id_stops_the_dht_query() {
            Dht.on(server);
            List<Peer> nodes = simulation.peers(
                    20, options -> options.srp(false).listen(TCP).bootstrap(address.toString()));
            nodes.forEach(Dht::on);
            world.sleep(LONG);
            Peer searcher = nodes.getFirst();
            Dht dht = Dht.on(searcher);
            PeerId absent = world.newIdentity().peerId();

            long before = dht.traffic().messages();
            DhtQuery<?> query = dht.findAddresses(absent);
            CompletableFuture<?> future = query.toCompletableFuture();
            world.sleep(ofMillis(1));
            future.cancel(false);
            Pending<Connection> connection = searcher.connectAsync(absent, LONG);
            world.sleep(ofMillis(1));
            connection.cancel();
            world.sleep(ofSeconds(5));
            long ofTwoCancelled = dht.traffic().messages() - before;

            assertThat(query.result().isCancelled()).isTrue();
            assertFails(Code.NOT_FOUND, () -> dht.findAddresses(absent).await(LONG));
            assertThat(ofTwoCancelled)
                    .isPositive()
                    .isLessThanOrEqualTo(dht.traffic().messages() - before - ofTwoCancelled);
        }

        @Test
        void cancelling_a_future_leaves_a_shared_result_alone() {
            Connection connection = client.connect(address);
            assertThat(connection.identified().toCompletableFuture().cancel(true))
                    .isTrue();
            assertThat(get(connection.identified()).recordVerified()).isTrue();
        }

        @Test
        void a_crash_fails_the_operations_of_its_peer() {
            serve();
            Pending<String> call = beginSlowCall();
            simulation.crash(client);
            assertFails(Code.CLOSED, () -> get(call));
            release.complete(true);
        }
    }

    @Test
    void a_run_with_cancellations_and_a_drain_is_repeatable() {
        assertThat(run()).isEqualTo(run());
    }

    @Test
    @StillUses(accounts = StillUses.UNREAD_DATA, reason = "the client does not read")
    void a_drain_reports_the_data_of_a_connection_that_ends_while_it_waits() {
        try (SimulatedWorld world = SimulatedWorld.seeded(8)) {
            Peer server = world.peer(options -> options.srp(false).listen(TCP));
            Peer client = world.peer(options -> options.srp(false));
            server.handle("/large/1", stream -> stream.write(new byte[8 << 20]));
            client.open(server.addresses().getFirst(), "/large/1").read();
            world.spawn("disconnect", () -> {
                world.sleep(ofSeconds(2));
                server.ban(client.peerId(), ofSeconds(60));
            });
            assertThat(server.drain(ofSeconds(60)).undeliveredBytes()).isPositive();
        }
    }

    private static String run() {
        try (SimulatedWorld world = SimulatedWorld.seeded(7)) {
            Peer server = world.peer(options -> options.srp(false).listen(TCP));
            Peer client = world.peer(options -> options.srp(false));
            List<String> log = new ArrayList<>();
            ShutdownAndCancellation.ECHO.serve(server, caller -> true, (request, call) -> {
                call.interruptOnCancel();
                world.sleep(ofMillis(world.random().nextInt(2000)));
                return request;
            });
            for (int i = 0; i < 50; i++) {
                CompletableFuture<String> call = ShutdownAndCancellation.ECHO
                        .callAsync(client, server.addresses().getFirst(), "call " + i, ofSeconds(10))
                        .toCompletableFuture();
                var unused = call.whenComplete((value, failure) -> log.add(world.elapsed() + " " + value));
                world.at(ofMillis(world.random().nextInt(3000)), () -> call.cancel(true));
            }
            world.sleep(ofSeconds(1));
            DrainReport report = server.drain(ofMillis(500));
            assertThat(report.cutOff()).isNotEmpty();
            return log + " " + report + " " + world.traceHash();
        }
    }

    private static final class SampleAll implements Tracing {
        private long spans;

        @Override
        public boolean on() {
            return true;
        }

        @Override
        public long nowNs() {
            return 0;
        }

        @Override
        public TraceContext newTrace() {
            return new TraceContext(1, ++spans, 0, true);
        }

        @Override
        public long newSpanId() {
            return ++spans;
        }

        @Override
        public boolean samples(TraceContext trace) {
            return true;
        }

        @Override
        public void record(SpanRecord span) {}
    }
}
