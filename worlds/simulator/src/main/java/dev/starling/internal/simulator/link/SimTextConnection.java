package dev.starling.internal.simulator.link;

import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.TextServer;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * One end of a modelled WebSocket for text, on a simulated link. A frame is a length and that many bytes. Both ends send
 * keep-alives and close a silent connection, as the real ones do.
 */
final class SimTextConnection implements LinkHandler, TextServer.ClientConnection {
    private static final long KEEP_ALIVE_NS = Duration.ofSeconds(30).toNanos();
    private static final int KEEP_ALIVE = -1;
    private static final int MESSAGE_BYTES_MAX = 4 << 20;

    private final Link link;
    private final LinkLoop.Timer timer;
    private final ByteBuffer header = ByteBuffer.allocate(Integer.BYTES);
    private @Nullable ByteBuffer body;
    private Consumer<String> messages = text -> {};
    private Consumer<String> onClosed = reason -> {};
    private long receivedNs;
    private boolean timedOut;

    SimTextConnection(Link link) {
        this.link = link;
        receivedNs = link.loop().nowNs();
        timer = link.loop().timer(this::keepAlive);
        timer.at(receivedNs + KEEP_ALIVE_NS);
    }

    static LinkHandler serve(Link link, Function<IpAddress, TextServer> server) {
        SimTextConnection connection = new SimTextConnection(link);
        TextServer.ClientSession visit =
                server.apply(link.remoteAddress().endpoint().orElseThrow().ip()).accept(connection);
        connection.deliverTo(visit::received, reason -> visit.disconnected());
        return connection;
    }

    void deliverTo(Consumer<String> messages, Consumer<String> onClosed) {
        this.messages = messages;
        this.onClosed = onClosed;
    }

    private void keepAlive() {
        long nowNs = link.loop().nowNs();
        timedOut = nowNs - receivedNs >= 2 * KEEP_ALIVE_NS;
        if (timedOut) {
            link.abort();
        } else {
            write(KEEP_ALIVE, new byte[0]);
            timer.at(nowNs + KEEP_ALIVE_NS);
        }
    }

    private void write(int length, byte[] bytes) {
        link.write(ByteBuffer.allocate(Integer.BYTES + bytes.length)
                .putInt(length)
                .put(bytes)
                .flip());
        link.flush();
    }

    @Override
    public void send(String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        link.loop().execute(() -> write(bytes.length, bytes));
    }

    @Override
    public void disconnect(String reason) {
        link.loop().execute(link::finish);
    }

    @Override
    public void received(ByteBuffer data) {
        receivedNs = link.loop().nowNs();
        while (data.hasRemaining()) {
            (body == null ? header : body).put(data.get());
            if (!header.hasRemaining()) {
                int length = header.clear().getInt(0);
                if (length < KEEP_ALIVE || length > MESSAGE_BYTES_MAX) {
                    link.abort();
                    return;
                }
                body = length == KEEP_ALIVE ? null : ByteBuffer.allocate(length);
            }
            if (body != null && !body.hasRemaining()) {
                String text = new String(body.array(), body.arrayOffset(), body.limit(), StandardCharsets.UTF_8);
                body = null;
                messages.accept(text);
            }
        }
    }

    @Override
    public void pause() {}

    @Override
    public void sent(int bytes) {}

    @Override
    public void ended() {
        link.finish();
    }

    @Override
    public void closed(String code, String reason) {
        timer.at(Env.NEVER);
        onClosed.accept(timedOut ? "the remote side stopped responding" : reason);
    }
}
