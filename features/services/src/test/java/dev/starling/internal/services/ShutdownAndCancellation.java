package dev.starling.internal.services;

import static dev.starling.internal.services.TwoPeers.assertFails;
import static java.time.Duration.ofMillis;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.encoding.Multiaddr;
import dev.starling.http.PeerHttpClient;
import dev.starling.http.PeerHttpRequest;
import dev.starling.http.PeerHttpResponse;
import dev.starling.http.PeerHttpServer;
import dev.starling.peer.Connection;
import dev.starling.peer.DrainReport;
import dev.starling.peer.DrainReport.CutOff;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerException.Code;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.peer.World;
import dev.starling.resumable.ResumableStream;
import dev.starling.resumable.ResumableStreams;
import dev.starling.rpc.RpcCodec;
import dev.starling.rpc.RpcException;
import dev.starling.rpc.RpcMethod;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Graceful shutdown and cancellation, which behave alike in both worlds and on all transports. */
abstract class ShutdownAndCancellation {
    static final Duration LONG = ofSeconds(30);
    static final RpcMethod<String, String> ECHO = RpcMethod.of("/echo/1", RpcCodec.text(), RpcCodec.text());

    final World world;
    final Peer server;
    final Peer client;
    final Multiaddr address;
    final Pending<Boolean> begun;
    final Pending<Boolean> release;

    ShutdownAndCancellation(World world, String listen, Consumer<PeerOptions> options) {
        this.world = world;
        server = world.peer(options.andThen(own -> own.srp(false).listen(listen)));
        client = world.peer(options.andThen(own -> own.srp(false)));
        address = server.addresses().getFirst();
        begun = world.pending();
        release = world.pending();
    }

    @AfterEach
    void closeWorld() {
        world.close();
    }

    static <T> T get(Pending<T> pending) {
        return pending.await(LONG).orElseThrow();
    }

    <T> Pending<T> spawn(Supplier<T> task) {
        Pending<T> result = world.pending();
        world.spawn("task", () -> result.complete(task.get()));
        return result;
    }

    void eventually(BooleanSupplier condition) {
        Duration until = world.elapsed().plus(LONG);
        while (!condition.getAsBoolean()) {
            assertThat(world.elapsed())
                    .as("the time spent waiting for a condition")
                    .isLessThan(until);
            world.sleep(ofMillis(10));
        }
    }

    static long counter(Peer peer, String name) {
        return peer.status().counters().getOrDefault(name, 0L);
    }

    /** Serves calls, of which the request "slow" waits for {@link #release}. */
    Subscription serve() {
        return ECHO.serve(server, caller -> true, (request, call) -> respond(request));
    }

    private String respond(String request) {
        if (request.equals("slow")) {
            begun.complete(true);
            get(release);
        }
        return request;
    }

    Pending<String> beginSlowCall() {
        Pending<String> call = ECHO.callAsync(client, address, "slow", LONG);
        get(begun);
        return call;
    }

    private boolean isRefused() {
        try {
            ECHO.call(client, address, "new", LONG);
            return false;
        } catch (RpcException e) {
            return e.code().equals(RpcException.UNAVAILABLE);
        }
    }

    // ---- draining

    @Test
    void a_draining_rpc_server_refuses_new_calls_and_finishes_the_begun_ones() {
        Subscription subscription = serve();
        Pending<String> call = beginSlowCall();
        Pending<DrainReport> drain = spawn(() -> subscription.drain(LONG));
        eventually(this::isRefused);
        assertThat(drain.isDone()).isFalse();

        release.complete(true);
        assertThat(get(drain)).isEqualTo(DrainReport.CLEAN);
        assertThat(get(call)).isEqualTo("slow");
        serve();
        assertThat(ECHO.call(client, address, "again", LONG)).isEqualTo("again");
    }

    @Test
    void a_call_that_outlasts_the_drain_is_reset_cancelled_and_reported() {
        Subscription subscription = ECHO.serve(server, caller -> true, (request, call) -> {
            call.onCancel(() -> release.complete(true));
            return respond(request);
        });
        Pending<String> call = beginSlowCall();
        DrainReport report = subscription.drain(ofMillis(50));
        assertThat(report.cutOff()).containsExactly(new CutOff("/echo/1", Optional.of(client.peerId()), false));
        assertThat(report).hasToString("cut off 1 unfinished operation: /echo/1 (1)");
        assertFails(Code.RESET, () -> get(call));
        get(release);
    }

    @Test
    void a_draining_http_server_answers_503_and_finishes_the_begun_requests() {
        PeerHttpServer http = PeerHttpServer.start(server, caller -> true)
                .route(
                        "/",
                        exchange ->
                                exchange.respond(200, respond(exchange.path().substring(1))));
        PeerHttpClient requests = PeerHttpClient.on(client);
        Pending<PeerHttpResponse> slow = requests.sendAsync(PeerHttpRequest.to(address, "/slow"));
        get(begun);
        Pending<DrainReport> drain = spawn(() -> http.drain(LONG));
        eventually(() -> {
            try (PeerHttpResponse response = requests.send(PeerHttpRequest.to(address, "/new"))) {
                return response.status() == 503;
            }
        });
        release.complete(true);
        assertThat(get(drain).isClean()).isTrue();
        assertThat(get(slow).text()).isEqualTo("slow");
    }

    @Test
    void a_draining_peer_delivers_a_large_response_and_then_closes() {
        String large = "x".repeat(900_000);
        ECHO.serve(server, caller -> true, (request, call) -> respond(request).equals("slow") ? large : request);
        Pending<String> call = beginSlowCall();
        assertThat(server.isDraining()).isFalse();
        Pending<DrainReport> drain = spawn(() -> server.drain(LONG));
        eventually(server::isDraining);
        assertThat(isRefused()).isTrue();
        assertThat(server.isClosed()).isFalse();

        release.complete(true);
        assertThat(get(call)).isEqualTo(large);
        eventually(server::isClosed);
        assertThat(get(drain)).isEqualTo(DrainReport.CLEAN);
        assertFails(Code.CLOSED, () -> server.connect(client.peerId(), LONG));
    }

    @Test
    void a_handler_of_a_draining_peer_can_still_call_other_peers() {
        ECHO.serve(client, caller -> true, (request, call) -> "nested");
        ECHO.serve(server, caller -> true, (request, call) -> ECHO.call(server, call.caller(), respond(request), LONG));
        Pending<String> call = beginSlowCall();
        Pending<DrainReport> drain = spawn(() -> server.drain(LONG));
        eventually(server::isDraining);
        release.complete(true);
        assertThat(get(call)).isEqualTo("nested");
        assertThat(get(drain).isClean()).isTrue();
    }

    @Test
    void a_draining_peer_waits_for_its_own_calls_even_before_they_have_a_connection() {
        serve();
        Pending<String> call = ECHO.callAsync(client, address, "early", LONG);
        assertThat(client.drain(LONG).isClean()).isTrue();
        assertThat(get(call)).isEqualTo("early");
    }

    @Test
    void a_stream_that_is_cut_off_never_looks_complete() {
        Pending<Code> failure = world.pending();
        server.handle("/upload/1", stream -> {
            stream.readExactly(1);
            begun.complete(true);
            try {
                stream.readAll(10);
            } catch (PeerException e) {
                failure.complete(e.code());
            }
        });
        client.open(address, "/upload/1").write(new byte[1]);
        get(begun);
        assertThat(client.drain(ofMillis(50)).cutOff())
                .containsExactly(new CutOff("/upload/1", Optional.of(server.peerId()), true));
        assertThat(get(failure)).isIn(Code.RESET, Code.CLOSED);
    }

    @Test
    void a_drain_waits_for_resumable_streams_on_both_sides() {
        Subscription subscription = ResumableStreams.on(server).handle("/resume/1", LONG, stream -> {
            begun.complete(true);
            stream.write(stream.readAll(10));
        });
        Stream stream = ResumableStreams.on(client).open(client.connect(address), "/resume/1", LONG);
        assertThat(stream).isInstanceOf(ResumableStream.class);
        stream.write(new byte[] {7});
        get(begun);
        Pending<DrainReport> ofServer = spawn(() -> subscription.drain(LONG));
        Pending<DrainReport> ofClient = spawn(() -> client.drain(LONG));
        eventually(client::isDraining);
        assertThat(ofClient.await(ofMillis(50))).isEmpty();
        assertThat(ofServer.isDone()).isFalse();

        stream.closeWrite();
        assertThat(stream.readAll(10)).containsExactly(7);
        stream.close();
        assertThat(List.of(get(ofServer), get(ofClient))).containsOnly(DrainReport.CLEAN);
    }

    @Test
    void a_draining_world_closes_no_peer_before_all_have_finished() {
        serve();
        Pending<String> call = beginSlowCall();
        world.spawn("release", () -> {
            eventually(() -> server.isDraining() && client.isDraining());
            release.complete(true);
        });
        assertThat(world.drain(LONG)).isEqualTo(DrainReport.CLEAN);
        assertThat(call.await(Duration.ZERO)).contains("slow");
    }

    @Test
    void a_second_drain_with_an_earlier_deadline_ends_the_wait() {
        serve();
        beginSlowCall();
        Pending<DrainReport> first = spawn(() -> server.drain(Duration.ofSeconds(Long.MAX_VALUE)));
        eventually(server::isDraining);
        assertThat(server.drain(Duration.ZERO).cutOff()).hasSize(1);
        assertThat(get(first).cutOff()).hasSize(1);
    }

    @Test
    void a_second_drain_with_a_later_deadline_does_not_prolong_the_wait() {
        serve();
        beginSlowCall();
        Pending<DrainReport> first = spawn(() -> server.drain(ofMillis(300)));
        eventually(server::isDraining);
        Pending<DrainReport> second = spawn(() -> server.drain(Duration.ofSeconds(Long.MAX_VALUE)));
        assertThat(get(first).cutOff()).hasSize(1);
        get(second);
    }

    @Test
    void a_drain_reports_each_aborted_operation_once() {
        serve();
        ECHO.callAsync(client, address, "quick", LONG).await(LONG);
        beginSlowCall();
        Pending<Boolean> operation = client.supplyAsync(() -> get(release), unused -> {});
        assertThat(client.drain(ofMillis(100)).cutOff())
                .map(DrainReport.CutOff::protocol)
                .containsExactlyInAnyOrder("/echo/1", "asynchronous operation");
        assertFails(Code.CLOSED, () -> get(operation));
        release.complete(true);
    }

    @Test
    void an_interrupt_ends_the_wait_and_remains_set() {
        serve();
        beginSlowCall();
        Pending<DrainReport> report = world.pending();
        AtomicBoolean interrupted = new AtomicBoolean();
        Pending<Boolean> drain = client.supplyAsync(
                () -> {
                    DrainReport result = server.drain(Duration.ofDays(1));
                    interrupted.set(Thread.currentThread().isInterrupted());
                    return report.complete(result);
                },
                unused -> {});
        eventually(server::isDraining);
        drain.cancel();
        assertThat(get(report).cutOff()).hasSize(1);
        assertThat(interrupted).isTrue();
    }

    @Test
    void a_handler_that_drains_its_own_server_does_not_wait_for_itself() {
        Pending<Subscription> own = world.pending();
        own.complete(ECHO.serve(
                server,
                caller -> true,
                (request, call) -> get(own).drain(Duration.ofDays(1)).toString()));
        assertThat(ECHO.call(client, address, "stop", LONG)).isEqualTo("nothing was cut off");
    }

    // ---- cancelling

    @Test
    void asynchronous_operations_return_what_the_blocking_ones_do() {
        ECHO.serve(server, caller -> true, (request, call) -> {
            throw new RpcException("sold-out", request);
        });
        server.handle("/greet/1", stream -> stream.write(new byte[] {1}));
        Connection connection = get(client.connectAsync(address, LONG));
        assertThat(get(client.connectAsync(server.peerId(), LONG)).number()).isEqualTo(connection.number());
        assertThat(get(client.openAsync(server.peerId(), LONG, "/greet/1")).readAll(1))
                .containsExactly(1);
        assertFails(Code.PROTOCOL, () -> get(client.openAsync(address, LONG, "/a/1", "/b/1")));
        assertFails(Code.TOO_LARGE, () -> get(ECHO.requestBytesMax(1).callAsync(client, address, "large", LONG)));
        assertThatThrownBy(() -> get(ECHO.callAsync(client, server.peerId(), "tea", LONG)))
                .isInstanceOfSatisfying(
                        RpcException.class, e -> assertThat(e.code()).isEqualTo("sold-out"));
    }

    @Test
    void cancelling_the_converted_future_interrupts_a_handler_that_allows_it_and_its_nested_call() {
        Pending<Duration> remaining = world.pending();
        ECHO.serve(client, caller -> true, (request, call) -> {
            call.onCancel(() -> {
                remaining.complete(call.remaining());
                release.complete(true);
            });
            return respond(request);
        });
        ECHO.serve(server, caller -> true, (request, call) -> {
            call.interruptOnCancel();
            return ECHO.call(server, call.caller(), request, Duration.ofDays(1));
        });
        Pending<String> call = ECHO.callAsync(client, address, "slow", Duration.ofDays(1));
        CompletableFuture<String> future = call.toCompletableFuture();
        get(begun);

        assertThat(future.cancel(true)).isTrue();
        assertThat(call.isCancelled()).isTrue();
        assertFails(Code.CLOSED, () -> get(call));
        assertThat(get(remaining)).isZero();
        eventually(() -> counter(server, "host.rpc-cancelled") == 1);
        assertThat(counter(server, "host.rpc-internal")).isZero();
    }

    @Test
    void a_cancelled_handler_is_not_interrupted_unless_it_asks_for_that() {
        Pending<Boolean> interrupted = world.pending();
        ECHO.serve(server, caller -> true, (request, call) -> {
            begun.complete(true);
            eventually(call::isExpired);
            world.sleep(ofMillis(10));
            interrupted.complete(Thread.currentThread().isInterrupted());
            return request;
        });
        Pending<String> call = ECHO.callAsync(client, address, "slow", Duration.ofDays(1));
        get(begun);
        call.cancel();
        assertThat(get(interrupted)).isFalse();
    }

    @Test
    void an_interrupted_blocking_call_can_throw_an_interrupted_exception_and_cancels_the_handler() {
        ECHO.serve(server, caller -> true, (request, call) -> {
            call.onCancel(() -> release.complete(true));
            return respond(request);
        });
        Pending<Boolean> stillInterrupted = world.pending();
        Pending<String> task = client.supplyAsync(
                () -> {
                    try {
                        return PeerException.interruptibly(() -> ECHO.call(client, address, "slow", LONG));
                    } catch (InterruptedException e) {
                        stillInterrupted.complete(Thread.currentThread().isInterrupted());
                        return "";
                    }
                },
                unused -> {});
        get(begun);
        task.cancel();
        assertThat(get(stillInterrupted)).isFalse();
        get(release);
    }

    @Test
    void a_value_that_arrives_after_the_cancellation_is_discarded() {
        Pending<String> discarded = world.pending();
        Pending<String> operation = client.supplyAsync(
                () -> {
                    begun.complete(true);
                    assertFails(Code.INTERRUPTED, () -> get(release));
                    return "late";
                },
                discarded::complete);
        get(begun);
        operation.cancel();
        assertThat(get(discarded)).isEqualTo("late");
    }

    @Test
    void closing_a_peer_fails_its_running_and_later_operations() {
        Pending<Boolean> running = client.supplyAsync(() -> get(release), unused -> {});
        client.close();
        assertFails(Code.CLOSED, () -> get(running));
        assertFails(Code.CLOSED, () -> get(client.connectAsync(address, LONG)));
        assertFails(Code.CLOSED, () -> get(ECHO.callAsync(client, address, "late", LONG)));
        assertThat(client.drain(LONG).isClean()).isTrue();
    }
}
