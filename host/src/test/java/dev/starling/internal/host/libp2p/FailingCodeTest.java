package dev.starling.internal.host.libp2p;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection;
import dev.starling.peer.ConnectionEvent;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.testing.Eventually;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** What an application's own code throws, and what is thrown at it. */
@Timeout(60)
class FailingCodeTest {
    private static final Duration SOON = Duration.ofSeconds(20);

    private final MemoryNet net = new MemoryNet();
    private final Libp2pHost one = net.host(1);
    private final Libp2pHost two = net.host(2);

    @AfterEach
    void close() {
        net.close();
    }

    private Connection connect() {
        return one.connect(Optional.empty(), two.addresses(), false, SOON);
    }

    @Test
    void a_listener_that_throws_closes_no_connection_and_keeps_nothing_from_the_others() {
        List<ConnectionEvent> heard = new CopyOnWriteArrayList<>();
        one.onEvent(event -> {
            throw new IllegalStateException("as it is meant to");
        });
        one.onEvent(heard::add);
        two.handle("/echo/1", stream -> stream.write(stream.readAll(99)));
        Connection connection = connect();
        try (Stream stream = connection.open("/echo/1")) {
            stream.write(new byte[7]);
            stream.closeWrite();
            assertThat(stream.readAll(99)).hasSize(7);
        }
        assertThat(connection.isOpen()).isTrue();
        Eventually.holds(() -> heard.stream().anyMatch(ConnectionEvent.StreamOpened.class::isInstance));
        assertThat(one.counters().get("host.listener-failed")).isPositive();
        Eventually.holds(() -> !net.failures().isEmpty());
        assertThat(net.failures()).as("once a minute").hasSize(1);
        assertThat(net.failures().getFirst()).hasMessageContaining("as it is meant to");
    }

    @Test
    void a_task_that_runs_after_the_close_still_finds_the_protocols() {
        HostProtocol protocol = new HostProtocol() {};
        one.protocolHost().add(protocol);
        connect();
        net.close();
        assertThat(one.protocolHost().findProtocol(protocol.getClass()).orElseThrow())
                .isSameAs(protocol);
    }

    @Test
    void a_protocol_that_throws_keeps_nothing_from_the_others() {
        List<PeerId> come = new CopyOnWriteArrayList<>();
        one.protocolHost().add(new HostProtocol() {
            @Override
            public void connected(PeerId peer) {
                throw new IllegalStateException("as it is meant to");
            }
        });
        one.protocolHost().add(new HostProtocol() {
            @Override
            public void connected(PeerId peer) {
                come.add(peer);
            }
        });
        assertThat(connect().identified().await(SOON)).isPresent();
        Eventually.holds(() -> !come.isEmpty() && !net.failures().isEmpty());
        assertThat(one.counters()).containsEntry("host.protocol-failed", 1L);
    }

    /** Others open streams as they like: the log is not theirs to fill. */
    @Test
    void a_handler_that_fails_again_and_again_is_told_of_once_a_minute() {
        two.handle("/broken/1", stream -> {
            throw new IllegalStateException("no such file");
        });
        Connection connection = connect();
        for (int i = 0; i < 30; i++) {
            Stream stream = connection.open("/broken/1");
            assertThatThrownBy(() -> stream.readExactly(1))
                    .satisfies(e -> assertThat(((PeerException) e).code()).isEqualTo(PeerException.Code.RESET));
        }
        Eventually.holds(() -> !net.failures().isEmpty());
        assertThat(net.failures()).hasSize(1);
        assertThat(two.counters()).containsEntry("host.handler-failed", 30L);
    }

    @Test
    void what_another_thread_found_out_is_thrown_with_the_callers_frames() {
        assertThatThrownBy(() -> one.connect(
                        Optional.empty(),
                        List.of(dev.starling.encoding.Multiaddr.parse("/ip4/127.0.0.1/tcp/9")),
                        false,
                        SOON))
                .satisfies(e -> {
                    assertThat(((PeerException) e).code()).isEqualTo(PeerException.Code.UNREACHABLE);
                    assertThat(Arrays.stream(e.getStackTrace()).map(StackTraceElement::getClassName))
                            .contains(FailingCodeTest.class.getName());
                    assertThat(e.getCause()).isInstanceOf(PeerException.class).hasMessage(e.getMessage());
                });
    }
}
