package dev.starling.internal.host.libp2p;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Env;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.StreamService;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.testing.Eventually;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Streams that a protocol of the host keeps open: what its owner says at any moment arrives, in that order. */
@Timeout(60)
class ProtocolStreamsTest {
    private static final Duration SOON = Duration.ofSeconds(20);
    private static final String TALK = "/talk/1";

    private final MemoryNet net = new MemoryNet();
    private final Libp2pHost one = net.host(1);
    private final Libp2pHost two = net.host(2);
    private final StringBuffer heard = new StringBuffer();

    @AfterEach
    void nothing_failed_on_the_way() {
        net.close();
        assertThat(net.failures()).isEmpty();
    }

    /** Agrees when the other side says its first byte. */
    private static final class Talk implements Machine<LayerInput, LayerOutput<Talk>> {
        private boolean agreed;

        @Override
        public void handle(LayerInput input, Env<? super LayerOutput<Talk>> env) {
            switch (input) {
                case LayerInput.Begin() -> env.out(new LayerOutput.Down<>(ByteBuffer.wrap(new byte[] {'!'})));
                case LayerInput.FromBelow(ByteBuffer data) -> {
                    if (!agreed) {
                        agreed = true;
                        data.get();
                        env.out(new LayerOutput.Ready<>(this));
                    }
                    if (data.hasRemaining()) {
                        env.out(new LayerOutput.Up<>(data));
                    }
                }
                case LayerInput.FromAbove(ByteBuffer data) -> env.out(new LayerOutput.Down<>(data));
                case LayerInput.EndAbove() -> env.out(new LayerOutput.End<>());
                case LayerInput.EndBelow() -> {}
                case LayerInput.Tick() -> {}
            }
        }
    }

    private static ByteBuffer bytes(String text) {
        return StandardCharsets.UTF_8.encode(text);
    }

    /** Answers the letter that follows, up to {@code h}, while it is being told, which is inside the machine. */
    private static StreamUse<?> answering(StringBuffer heard) {
        return new StreamUse<>(new Talk(), new StreamUse.Result<Talk>() {
            private @Nullable OpenedStream own;

            @Override
            public void opened(OpenedStream stream) {
                own = stream;
            }

            @Override
            public void received(ByteBuffer data) {
                String letters = StandardCharsets.UTF_8.decode(data).toString();
                heard.append(letters);
                char last = letters.charAt(letters.length() - 1);
                OpenedStream stream = own;
                if (stream != null && last >= 'd' && last < 'h') {
                    stream.write(bytes(String.valueOf((char) (last + 1))));
                } else if (stream != null && last == 'h') {
                    stream.finish();
                }
            }

            @Override
            public void ended(String code, String reason) {}
        });
    }

    @Test
    void what_is_said_before_while_and_after_both_agree_arrives_in_order() {
        two.protocolHost().add(new HostProtocol() {
            @Override
            public Map<String, StreamService> serves() {
                return Map.of(TALK, connection -> answering(heard));
            }
        });
        HostConnection connection = (HostConnection) one.connect(Optional.empty(), two.addresses(), false, SOON);
        AtomicReference<OpenedStream> own = new AtomicReference<>();
        StringBuffer back = new StringBuffer();
        connection.loop().execute(() -> {
            OpenedStream stream = connection.open(List.of(TALK), answering(back));
            own.set(stream);
            stream.write(bytes("a"));
            stream.write(bytes("b"));
            stream.write(bytes("c"));
        });
        Eventually.holds(() -> heard.toString().equals("abc"));
        connection.loop().execute(() -> own.get().write(bytes("d")));
        Eventually.holds(() -> heard.toString().equals("abcdfh"));
        assertThat(back).hasToString("eg");
    }

    @Test
    void a_stream_that_is_opened_while_its_connection_closes_gets_a_complete_reason() {
        HostConnection connection = (HostConnection) one.connect(Optional.empty(), two.addresses(), false, SOON);
        StreamUse<?> use = new StreamUse<>(new Talk(), new StreamUse.Result<Talk>() {
            @Override
            public void ended(String code, String reason) {
                heard.append(reason);
            }
        });
        connection.loop().execute(() -> {
            connection.close();
            connection.loop().execute(() -> connection.open(List.of(TALK), use));
        });
        Eventually.holds(() -> !heard.isEmpty());
        assertThat(heard).matches("the connection is (being closed|closed: .+)");
    }

    @Test
    void a_stream_that_is_opened_after_its_connection_has_closed_gets_the_reason() {
        HostedConnection connection = (HostedConnection) one.connect(Optional.empty(), two.addresses(), false, SOON);
        connection.close();
        Eventually.holds(connection::hasEnded);
        StreamUse<?> use = new StreamUse<>(new Talk(), new StreamUse.Result<Talk>() {
            @Override
            public void ended(String code, String reason) {
                heard.append(reason);
            }
        });
        connection.loop().execute(() -> connection.open(List.of(TALK), use));
        Eventually.holds(() -> !heard.isEmpty());
        assertThat(heard).matches("the connection is closed: .+");
    }

    /** Holds back what comes from the first moment on, and tells it apart from the end. */
    private StreamUse<?> reluctant(AtomicReference<OpenedStream> own) {
        return new StreamUse<>(new Talk(), new StreamUse.Result<Talk>() {
            @Override
            public void opened(OpenedStream stream) {
                own.set(stream);
            }

            @Override
            public void ready(Talk talk) {
                own.get().reading(false);
                own.get().finish();
            }

            @Override
            public void received(ByteBuffer data) {
                heard.append(StandardCharsets.UTF_8.decode(data));
            }

            @Override
            public void finished() {
                heard.append('.');
            }

            @Override
            public void ended(String code, String reason) {
                heard.append('!');
            }
        });
    }

    @Test
    void what_comes_while_nobody_reads_is_told_later_and_its_end_last() {
        AtomicReference<OpenedStream> own = new AtomicReference<>();
        AtomicReference<HostConnection> there = new AtomicReference<>();
        two.protocolHost().add(new HostProtocol() {
            @Override
            public Map<String, StreamService> serves() {
                return Map.of(TALK, connection -> {
                    there.set(connection);
                    return reluctant(own);
                });
            }
        });
        HostConnection connection = (HostConnection) one.connect(Optional.empty(), two.addresses(), false, SOON);
        connection.loop().execute(() -> {
            OpenedStream stream = connection.open(List.of(TALK), StreamUse.of(new Talk()));
            stream.write(bytes("abc"));
            stream.finish();
        });
        // A round trip behind it, all of it has come.
        Eventually.holds(() -> own.get() != null);
        assertThat(connection.ping(SOON)).isPositive();
        assertThat(connection.ping(SOON)).isPositive();
        assertThat(heard).isEmpty();
        there.get().loop().execute(() -> own.get().reading(true));
        Eventually.holds(() -> heard.toString().equals("abc.!"));
    }

    /** What a protocol throws costs its stream, and not the connection. */
    @Test
    void a_protocol_that_throws_on_a_stream_harms_no_other() {
        two.protocolHost().add(new HostProtocol() {
            @Override
            public Map<String, StreamService> serves() {
                return Map.of(TALK, connection -> {
                    throw new IllegalStateException("as it is meant to");
                });
            }
        });
        HostConnection connection = (HostConnection) one.connect(Optional.empty(), two.addresses(), false, SOON);
        connection
                .loop()
                .execute(() -> connection.open(
                        List.of(TALK), new StreamUse<>(new Talk(), (code, reason) -> heard.append(code))));
        Eventually.holds(() -> heard.toString().startsWith("reset"));
        assertThat(connection.ping(SOON)).isPositive();
        Eventually.holds(() -> !net.failures().isEmpty());
        assertThat(two.counters()).containsEntry("host.protocol-failed", 1L);
        net.failures().clear();
    }

    @Test
    void a_protocol_that_throws_when_its_stream_opens_harms_no_other() {
        two.protocolHost().add(new HostProtocol() {
            @Override
            public Map<String, StreamService> serves() {
                return Map.of(
                        TALK,
                        connection -> new StreamUse<>(new Talk(), new StreamUse.Result<Talk>() {
                            @Override
                            public void opened(OpenedStream stream) {
                                throw new IllegalStateException("as it is meant to");
                            }

                            @Override
                            public void ended(String code, String reason) {
                                heard.append(code);
                            }
                        }));
            }
        });
        HostConnection connection = (HostConnection) one.connect(Optional.empty(), two.addresses(), false, SOON);
        connection.loop().execute(() -> connection.open(List.of(TALK), StreamUse.of(new Talk())));
        Eventually.holds(() -> heard.toString().equals("protocol-failed"));
        assertThat(connection.ping(SOON)).isPositive();
        assertThat(two.counters()).containsEntry("host.protocol-failed", 1L);
        Eventually.holds(() -> !net.failures().isEmpty());
        net.failures().clear();
    }
}
