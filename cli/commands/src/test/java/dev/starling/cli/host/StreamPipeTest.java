package dev.starling.cli.host;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.cli.frame.StopSignal;
import dev.starling.net.RealWorld;
import dev.starling.peer.Peer;
import dev.starling.peer.Stream;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.Channels;
import java.nio.channels.Pipe;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Tag("system")
@Timeout(60)
class StreamPipeTest {
    @Test
    void the_remote_end_closes_the_output_while_the_input_is_still_sent() throws Exception {
        Pipe in = Pipe.open();
        Pipe out = Pipe.open();
        try (RealWorld world = RealWorld.open();
                Pipe.SourceChannel stdin = in.source();
                Pipe.SourceChannel reader = out.source()) {
            CompletableFuture<byte[]> received = new CompletableFuture<>();
            Peer server = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/tcp/0"));
            server.handle("/test", stream -> {
                stream.write(new byte[] {1});
                stream.closeWrite();
                received.complete(stream.readAll(1));
            });
            StreamPipe pipe = new StreamPipe(new StopSignal(), "/test", /* keepOpen= */ false);
            Peer client = world.peer(options -> options.srp(false).onConnection(pipe::onEvent));
            CompletableFuture<Void> done = CompletableFuture.runAsync(
                    () -> pipe.run(
                            client.open(server.addresses().getFirst(), "/test"),
                            Channels.newInputStream(stdin),
                            Channels.newOutputStream(out.sink())),
                    Thread::startVirtualThread);

            assertThat(Channels.newInputStream(reader).readAllBytes()).containsExactly(1);
            in.sink().write(ByteBuffer.wrap(new byte[] {2}));
            in.sink().close();
            assertThat(received.get()).containsExactly(2);
            done.get();
        }
    }

    @Test
    void a_complete_response_reaches_a_slow_output_after_the_connection_has_closed() throws Exception {
        Pipe out = Pipe.open();
        try (RealWorld world = RealWorld.open();
                Pipe.SourceChannel reader = out.source()) {
            CompletableFuture<Boolean> written = new CompletableFuture<>();
            Peer server = world.peer(options -> options.srp(false).listen("/ip4/127.0.0.1/tcp/0"));
            server.handle("/test", stream -> {
                stream.readAll(1);
                stream.write(new byte[200 << 10]);
                written.complete(true);
            });
            StreamPipe pipe = new StreamPipe(new StopSignal(), "/test", /* keepOpen= */ false);
            Peer client = world.peer(options -> options.srp(false).onConnection(pipe::onEvent));
            Stream stream = client.open(server.addresses().getFirst(), "/test");
            CompletableFuture<Void> done = CompletableFuture.runAsync(
                    () -> pipe.run(stream, InputStream.nullInputStream(), Channels.newOutputStream(out.sink())),
                    Thread::startVirtualThread);
            written.get();
            server.close();

            assertThat(Channels.newInputStream(reader).readAllBytes()).hasSize(200 << 10);
            done.get();
        }
    }
}
