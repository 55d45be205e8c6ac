package dev.starling.node.control;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.host.flow.OutgoingMessage;
import dev.starling.internal.host.spi.InternalStream;
import dev.starling.node.control.ControlFrame.Message;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A client leaves while its bridge is blocked, because the remote peer does not read. */
@Tag("system")
class StreamBridgeTest {
    private final CompletableFuture<Boolean> peerReads = new CompletableFuture<>();
    private final CompletableFuture<String> ending = new CompletableFuture<>();
    private final AtomicInteger writes = new AtomicInteger();

    @Test
    void the_stream_of_a_killed_client_is_reset(@TempDir Path folder) throws Exception {
        try (ControlSocket _ = listen(folder)) {
            sendTwoChunks(folder).close();

            assertThat(ending.get(30, SECONDS)).isEqualTo("reset");
        }
    }

    @Test
    void the_data_of_a_client_that_closed_its_stream_is_still_delivered(@TempDir Path folder) throws Exception {
        try (ControlSocket _ = listen(folder)) {
            try (ControlChannel client = sendTwoChunks(folder)) {
                client.send(Message.of(ControlStream.CLOSE));
            }
            // The first probe fails after two seconds.
            assertThat(ending.copy().completeOnTimeout("open", 3, SECONDS).join())
                    .isEqualTo("open");
            peerReads.complete(true);

            assertThat(ending.get(30, SECONDS)).isEqualTo("close");
            assertThat(writes).hasValue(2);
        }
    }

    private ControlSocket listen(Path folder) {
        Stream stream = (Stream) Proxy.newProxyInstance(
                Stream.class.getClassLoader(),
                new Class<?>[] {InternalStream.class},
                (proxy, method, arguments) -> act(method));
        return ControlSocket.listen(folder.resolve("socket"), channel -> StreamBridge.run(channel, stream, () -> {}));
    }

    private static ControlChannel sendTwoChunks(Path folder) {
        ControlChannel client = ControlChannel.connect(folder.resolve("socket"));
        client.send(new byte[1], 0, 1);
        client.send(new byte[1], 0, 1);
        return client;
    }

    private @Nullable Object act(Method method) {
        switch (method.getName()) {
            case "outgoing" -> {
                return new OutgoingMessage();
            }
            case "read" -> {
                ending.join();
                throw new PeerException(PeerException.Code.CLOSED, "the stream has ended");
            }
            case "write" -> {
                CompletableFuture.anyOf(peerReads, ending).join();
                writes.incrementAndGet();
            }
            default -> ending.complete(method.getName());
        }
        return null;
    }
}
