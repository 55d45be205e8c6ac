package dev.starling.internal.torrent.client;

import dev.starling.core.Endpoint;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.torrent.utp.UtpCommand;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** Adapts a uTP stream to the {@link Link} interface. Confined to its event loop. */
final class UtpLink implements Link {
    private final DatagramPort port;
    private final LinkLoop loop;
    private final int number;
    private final Multiaddr local;
    private final Multiaddr remote;
    private final ByteArrayOutputStream written = new ByteArrayOutputStream();
    private @Nullable LinkHandler handler;

    UtpLink(DatagramPort port, LinkLoop loop, int number, Endpoint local, Endpoint remote) {
        this.port = port;
        this.loop = loop;
        this.number = number;
        this.local = Multiaddr.of(local, "udp");
        this.remote = Multiaddr.of(remote, "udp");
    }

    void serve(LinkHandler served) {
        handler = served;
    }

    @Override
    public LinkLoop loop() {
        return loop;
    }

    @Override
    public Multiaddr localAddress() {
        return local;
    }

    @Override
    public Multiaddr remoteAddress() {
        return remote;
    }

    @Override
    public void write(ByteBuffer data) {
        byte[] bytes = new byte[data.remaining()];
        data.get(bytes);
        written.writeBytes(bytes);
    }

    @Override
    public void flush() {
        if (written.size() > 0) {
            command(new UtpCommand.Write(number, written.toByteArray()));
            written.reset();
        }
    }

    private void command(UtpCommand command) {
        if (!port.command(command)) {
            // A dropped command would leave a gap in the stream, so it is aborted.
            port.command(new UtpCommand.Abort(number));
        }
    }

    @Override
    public void finish() {
        flush();
        command(new UtpCommand.Finish(number));
    }

    @Override
    public void abort() {
        port.command(new UtpCommand.Abort(number));
    }

    @Override
    public void reading(boolean wanted) {
        command(new UtpCommand.Reading(number, wanted));
    }

    // ---- events of the stream

    void received(byte[] data) {
        if (handler != null) {
            handler.received(ByteBuffer.wrap(data));
            handler.pause();
        }
    }

    void sent(int bytes) {
        if (handler != null) {
            handler.sent(bytes);
        }
    }

    void ended() {
        if (handler != null) {
            handler.ended();
        }
    }

    void closed(String code) {
        if (handler != null) {
            handler.closed(code, "uTP: " + code);
            handler = null;
        }
    }
}
