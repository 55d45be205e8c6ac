package dev.starling.rpc;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.config.YamuxConfig;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.services.TwoPeers;
import dev.starling.peer.Connection;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Calls to a server that has announced the method. Their requests are written before their streams are open. */
class ShortCallsTest extends TwoPeers {
    private static final RpcMethod<byte[], byte[]> ECHO = RpcMethod.of("/echo/1", RpcCodec.bytes(), RpcCodec.bytes());
    private static final YamuxConfig USUAL = YamuxConfig.DEFAULT;

    private final List<Integer> served = new ArrayList<>();
    private Duration work = Duration.ZERO;

    private Peer caller(YamuxConfig yamux) {
        ECHO.serve(server, caller -> true, (request, call) -> {
            served.add(request.length);
            world.sleep(work);
            return request;
        });
        Peer caller = world.peer(options -> options.srp(false).yamux(usual -> yamux));
        caller.connect(address);
        world.sleep(ofSeconds(2));
        return caller;
    }

    private byte[] call(Peer caller, int bytes, Duration timeout) {
        return ECHO.call(caller, server.peerId(), randomBytes(bytes), timeout);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 100, 5000, 16 << 10, (16 << 10) + 1})
    void a_request_arrives_whole_even_through_a_small_send_buffer(int bytes) {
        Peer caller = caller(USUAL.sending(USUAL.sending().buffers(2000, 2000, 1 << 20)));

        assertThat(call(caller, bytes, TIMEOUT)).isEqualTo(randomBytes(bytes));
    }

    @Test
    void a_call_waits_for_a_stream_and_is_never_sent_if_it_expires_first() {
        Peer caller = caller(USUAL.streams(USUAL.streams().outboundMax(1)));
        work = ofSeconds(3);
        Pending<Object> first = spawn(() -> call(caller, 1, TIMEOUT));
        world.sleep(ofSeconds(1));

        assertFails(PeerException.Code.TIMEOUT, () -> call(caller, 2, ofSeconds(1)));
        assertThat(call(caller, 3, TIMEOUT)).hasSize(3);

        assertThat(first.isDone()).isTrue();
        assertThat(served).containsExactly(1, 3);
        world.sleep(ofSeconds(1));
        assertThat(caller.connect(address).streamCount()).isZero();
    }

    @Test
    void a_request_that_is_closed_before_its_stream_opens_still_arrives() {
        Pending<byte[]> received = world.pending();
        server.handle("/sink/1", stream -> received.complete(stream.readAll(99)));
        Connection connection =
                caller(USUAL.streams(USUAL.streams().outboundMax(1))).connect(address);
        Stream blocking = connection.open(ECHO.protocol());

        InternalConnection.of(connection).sendRequest("/sink/1", randomBytes(9)).close();
        world.sleep(ofSeconds(1));
        blocking.reset();

        assertThat(received.await(TIMEOUT).orElseThrow()).isEqualTo(randomBytes(9));
    }

    @Test
    void a_call_that_cannot_wait_for_a_stream_is_refused() {
        Peer caller = caller(USUAL.streams(
                YamuxConfig.DEFAULT.streams().outboundMax(1).waitingMax(1).lingerNs(TIMEOUT.toNanos())));
        work = ofSeconds(3);
        spawn(() -> call(caller, 1, TIMEOUT));
        spawn(() -> call(caller, 2, TIMEOUT));
        world.sleep(ofSeconds(1));

        assertFails(PeerException.Code.BUSY, () -> call(caller, 3, TIMEOUT));
    }

    @Test
    void a_request_on_a_closed_connection_fails_at_its_first_read() {
        Connection connection = caller(USUAL).connect(address);
        connection.close();

        Stream stream = InternalConnection.of(connection).sendRequest(ECHO.protocol(), new byte[2]);

        assertFails(PeerException.Code.CLOSED, stream::read);
    }

    @Test
    void each_deadline_ends_its_own_call_on_time_in_any_order() {
        Peer caller = caller(USUAL);
        call(caller, 1, ofSeconds(3));
        work = ofSeconds(100);
        Duration began = world.elapsed();
        List<Long> endedMs = new ArrayList<>();
        for (int seconds : List.of(25, 1, 5, 5)) {
            spawn(() -> {
                assertFails(PeerException.Code.TIMEOUT, () -> call(caller, 1, ofSeconds(seconds)));
                return endedMs.add(world.elapsed().minus(began).toMillis());
            });
        }
        world.sleep(ofSeconds(30));

        assertThat(endedMs).containsExactly(1000L, 5000L, 5000L, 25_000L);
    }

    @Test
    void a_call_does_not_overtake_a_ban() {
        Peer caller = caller(USUAL);
        call(caller, 1, TIMEOUT);

        caller.ban(server.peerId(), ofSeconds(60));

        assertFails(PeerException.Code.UNREACHABLE, () -> call(caller, 2, TIMEOUT));
    }

    @Test
    void calls_follow_the_newest_open_connection() {
        Peer caller = caller(USUAL);
        Connection first = caller.connect(address);
        Connection second = caller.dialNewConnection(List.of(address), TIMEOUT);
        assertThat(caller.connect(address)).isSameAs(second);

        second.close();

        assertThat(caller.connect(address)).isSameAs(first);
    }
}
