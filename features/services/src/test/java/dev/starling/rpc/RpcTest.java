package dev.starling.rpc;

import static dev.starling.peer.PeerException.Code.PROTOCOL;
import static dev.starling.peer.PeerException.Code.RESET;
import static dev.starling.peer.PeerException.Code.TOO_LARGE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.services.TwoPeers;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;
import org.junit.jupiter.api.Test;

class RpcTest extends TwoPeers {
    private static final Duration TWO_SECONDS = Duration.ofSeconds(2);
    private static final RpcMethod<String, String> TEXT = RpcMethod.of("/test/1", RpcCodec.text(), RpcCodec.text());
    private static final RpcMethod<byte[], byte[]> BYTES = RpcMethod.of("/test/1", RpcCodec.bytes(), RpcCodec.bytes());

    private String call(String request) {
        return TEXT.call(client, server.peerId(), request, TWO_SECONDS);
    }

    private static void assertError(String code, ThrowingCallable call) {
        assertThatThrownBy(call)
                .isInstanceOfSatisfying(
                        RpcException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    private String exchangeHex(String request) {
        try (Stream stream = client.open(address, "/test/1")) {
            stream.write(HexFormat.of().parseHex(request));
            return HexFormat.of().formatHex(stream.readAll(1000));
        }
    }

    @Test
    void a_call_takes_one_round_trip_and_the_handler_learns_the_caller() {
        TEXT.serve(server, caller -> true, (request, call) -> request + call.caller());
        Duration roundTrip = client.connect(address).ping(TWO_SECONDS);
        Duration start = world.elapsed();
        assertThat(call("é ")).isEqualTo("é " + client.peerId());
        assertThat(world.elapsed().minus(start))
                .isLessThan(roundTrip.multipliedBy(3).dividedBy(2));
    }

    @Test
    void the_messages_have_the_documented_bytes() {
        TEXT.serve(server, caller -> true, (request, call) -> {
            if (request.isEmpty()) {
                throw new RpcException("no", "why");
            }
            return call.remaining().compareTo(TWO_SECONDS) <= 0 ? "ok" : "no deadline";
        });
        assertThat(exchangeHex("0308d00f026869")).isEqualTo("00026f6b");
        assertThat(exchangeHex("0308d00f00")).isEqualTo("0912026e6f1a0377687900");
        assertThat(exchangeHex("0508d00f7801026869")).as("an unknown field").isEqualTo("00026f6b");
        assertThat(exchangeHex("00026869")).as("no timeout").startsWith("000b");
    }

    @Test
    void the_deadline_reaches_the_handler_and_ends_the_call_on_time() {
        Pending<Duration> remaining = world.pending();
        TEXT.serve(server, caller -> true, (request, call) -> {
            remaining.complete(call.remaining());
            world.sleep(Duration.ofSeconds(5));
            return "expired: " + call.isExpired();
        });
        Duration start = world.elapsed();
        assertFails(PeerException.Code.TIMEOUT, () -> call("slow"));
        assertThat(world.elapsed().minus(start)).isEqualTo(TWO_SECONDS);
        assertThat(remaining.await(Duration.ZERO).orElseThrow()).isBetween(Duration.ofMillis(1900), TWO_SECONDS);
        world.sleep(Duration.ofSeconds(5));
        assertThat(counted("rpc-expired")).isOne();
        assertThat(TEXT.call(client, address, "", ChronoUnit.FOREVER.getDuration()))
                .isEqualTo("expired: false");
    }

    @Test
    void a_trickling_response_does_not_extend_the_deadline() {
        server.handle("/test/1", stream -> {
            stream.write(new byte[] {0, 100});
            for (int i = 0; i < 100; i++) {
                stream.write(new byte[] {'x'});
                world.sleep(Duration.ofMillis(500));
            }
        });
        assertFails(PeerException.Code.TIMEOUT, () -> call(""));
    }

    @Test
    void an_expired_call_is_not_sent() {
        Pending<String> served = world.pending();
        TEXT.serve(server, caller -> true, (request, call) -> "" + served.complete(request));
        assertFails(PeerException.Code.TIMEOUT, () -> TEXT.call(client, address, "late", Duration.ZERO));
        assertThat(served.await(TWO_SECONDS)).isEmpty();
    }

    @Test
    void the_error_of_a_handler_reaches_the_caller_without_control_characters() {
        TEXT.serve(server, caller -> true, (request, call) -> {
            throw new RpcException("not-found", "no\n" + request);
        });
        assertError("not-found", () -> call("x"));
        assertThatThrownBy(() -> call("swift")).hasMessage("no swift");
        assertThatThrownBy(() -> call("🐦".repeat(5000))).hasMessage("no " + "🐦".repeat(997));
        assertThatIllegalArgumentException().isThrownBy(() -> new RpcException("two words", ""));
    }

    @Test
    void the_error_of_a_nested_call_is_internal() {
        TEXT.serve(client, caller -> false, (request, call) -> request);
        TEXT.serve(
                server, caller -> true, (request, call) -> TEXT.call(server, call.caller(), request, call.remaining()));
        assertError(RpcException.INTERNAL, () -> call(""));
    }

    @Test
    void a_denied_caller_never_reaches_the_handler() {
        Pending<Boolean> served = world.pending();
        BYTES.serve(server, server.peerId()::equals, (request, call) -> new byte[served.complete(true) ? 1 : 0]);
        assertError(RpcException.DENIED, () -> BYTES.call(client, address, new byte[600_000], TIMEOUT));
        assertThat(served.isDone()).isFalse();
        assertThat(counted("rpc-denied")).isOne();
    }

    @Test
    void both_sides_enforce_the_size_limits() {
        BYTES.requestBytesMax(40_000).serve(server, caller -> true, (request, call) -> request);
        byte[] largest = randomBytes(40_000);
        assertThat(BYTES.call(client, address, largest, TWO_SECONDS)).isEqualTo(largest);
        assertError(RpcException.TOO_LARGE, () -> BYTES.call(client, address, new byte[40_001], TWO_SECONDS));
        assertFails(TOO_LARGE, () -> BYTES.requestBytesMax(3).call(client, address, new byte[4], TWO_SECONDS));
        assertFails(TOO_LARGE, () -> BYTES.responseBytesMax(3).call(client, address, new byte[4], TWO_SECONDS));
    }

    @Test
    void calls_beyond_the_limit_are_refused_until_one_ends() {
        TEXT.callsMax(1).serve(server, caller -> true, (request, call) -> {
            world.sleep(Duration.ofSeconds(1));
            return request;
        });
        Pending<Object> first = spawn(() -> call("first"));
        world.sleep(Duration.ofMillis(100));
        assertError(RpcException.BUSY, () -> call("second"));
        assertThat(first.await(TWO_SECONDS)).contains("first");
        assertThat(call("third")).isEqualTo("third");
    }

    @Test
    void a_malformed_request_gets_an_error_response() {
        TEXT.serve(server, caller -> true, (request, call) -> request);
        assertError(RpcException.BAD_REQUEST, () -> BYTES.call(client, address, new byte[] {-1}, TWO_SECONDS));
        exchangeHex("01ff00");
        exchangeHex("ffffffffffffffffffff");
        assertThat(counted("rpc-bad-request")).isEqualTo(3);
    }

    @Test
    void a_caller_that_stalls_is_dropped() {
        TEXT.serve(server, caller -> true, (request, call) -> request);
        assertFails(RESET, () -> exchangeHex("0005"));
        assertThat(counted("handler-timeout")).isOne();
    }

    @Test
    void a_missing_method_and_bad_responses_are_failures_of_the_peer() {
        assertFails(PROTOCOL, () -> call(""));
        assertResponseFails("0001ff", PROTOCOL);
        assertResponseFails("0312010a00", PROTOCOL);
        assertResponseFails("000568", RESET);
        assertResponseFails("", RESET);
    }

    private void assertResponseFails(String hex, PeerException.Code code) {
        try (var registration =
                server.handle("/test/1", stream -> stream.write(HexFormat.of().parseHex(hex)))) {
            assertFails(code, () -> call(""));
        }
    }

    @Test
    void a_server_without_memory_refuses_large_requests_and_serves_small_ones() {
        TEXT.serve(server, caller -> true, (request, call) -> "ok");
        ByteBudget budget = InternalHost.of(ProtocolHost.of(server)).budgets().get(HeapBudgets.Use.MESSAGES);
        try (ByteBudget.Lease all = budget.lease()) {
            all.resize(budget.limitBytes());
            assertError(RpcException.BUSY, () -> call("x".repeat(40_000)));
            assertThat(call("x")).isEqualTo("ok");
        }
        assertThat(call("x".repeat(40_000))).isEqualTo("ok");
        assertThat(budget.usedBytes()).isZero();
    }

    @Test
    void a_response_that_is_being_read_outlasts_a_younger_stalled_backlog() {
        TEXT.serve(server, caller -> true, (request, call) -> "x".repeat(1_000_000));
        ByteBudget budget = InternalHost.of(ProtocolHost.of(server)).budgets().get(HeapBudgets.Use.BACKLOGS);
        ByteBudget buffers = InternalHost.of(ProtocolHost.of(server)).budgets().get(HeapBudgets.Use.BUFFERS);
        ByteBudget.Lease allBuffers = buffers.lease();
        allBuffers.resize(buffers.limitBytes() - buffers.usedBytes());
        Stream stream = client.open(address, TEXT.protocol);
        RpcFrames.writeRequest(stream, TIMEOUT, new byte[0]);
        world.run(Duration.ofSeconds(1));
        ByteBudget.Backlog stalled = budget.backlog(() -> {});
        stalled.update(1 << 20);
        stream.readExactly(200_000);
        world.run(Duration.ofSeconds(1));

        stalled.update(budget.limitBytes());

        assertThat(budget.usedBytes()).isBetween(1L, 1_000_000L);
        assertThat(stream.readAll(1_000_000).length).isGreaterThan(800_000);
        allBuffers.close();
    }
}
