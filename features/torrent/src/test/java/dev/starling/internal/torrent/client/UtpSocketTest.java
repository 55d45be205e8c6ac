package dev.starling.internal.torrent.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import dev.starling.internal.torrent.utp.UtpCommand;
import dev.starling.internal.torrent.utp.UtpEvent;
import dev.starling.internal.torrent.utp.UtpMachine;
import dev.starling.net.RealWorld;
import dev.starling.peer.World;
import dev.starling.peer.protocol.DatagramJob;
import dev.starling.peer.protocol.DatagramRun;
import java.io.ByteArrayOutputStream;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** uTP (BEP 29) on real UDP sockets. {@link UtpTest} covers loss and timing in the simulator. */
@Timeout(60)
class UtpSocketTest {
    private static final int DATAGRAM_BYTES_MAX = 2_000;

    private final CompletableFuture<byte[]> delivered = new CompletableFuture<>();

    private DatagramRun<UtpCommand> open(World world, Consumer<UtpEvent> events) {
        DatagramRun<UtpCommand> run = world.newDatagramDriver()
                .open(new DatagramJob<>(
                        "utp",
                        new UtpMachine(),
                        List.of(Endpoint.parse("127.0.0.1:0")),
                        DATAGRAM_BYTES_MAX,
                        events,
                        broken -> delivered.completeExceptionally(new AssertionError(broken))));
        run.begin();
        return run;
    }

    @Test
    void a_stream_delivers_all_its_bytes_in_order_before_it_ends() throws Exception {
        byte[] sent = new byte[300_000];
        new SplittableRandom(1).nextBytes(sent);
        ByteArrayOutputStream received = new ByteArrayOutputStream();
        try (World world = RealWorld.open()) {
            DatagramRun<UtpCommand> receiver = open(world, event -> {
                if (event instanceof UtpEvent.Received more) {
                    received.writeBytes(more.data());
                } else if (event instanceof UtpEvent.Ended) {
                    delivered.complete(received.toByteArray());
                }
            });
            DatagramRun<UtpCommand> sender = open(world, event -> {});
            sender.command(new UtpCommand.Dial(1, receiver.local(0)));
            sender.command(new UtpCommand.Write(1, sent));
            sender.command(new UtpCommand.Finish(1));
            assertThat(delivered.get()).isEqualTo(sent);
        }
    }
}
