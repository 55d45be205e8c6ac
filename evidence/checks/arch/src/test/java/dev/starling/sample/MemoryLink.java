package dev.starling.sample;

import dev.starling.encoding.Multiaddr;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One end of an in-process byte stream. Its state is confined to its event loop. For brevity, it has no back-pressure,
 * and {@link #finish} also ends reading.
 */
final class MemoryLink implements Link {
    private final LinkLoop loop;
    private final Multiaddr address;
    private final LinkAcceptor acceptor;
    private @Nullable MemoryLink remote;
    private @Nullable LinkHandler handler;
    private boolean closed;

    private MemoryLink(LinkLoop loop, Multiaddr address, LinkAcceptor acceptor) {
        this.loop = loop;
        this.address = address;
        this.acceptor = acceptor;
    }

    /** Creates both ends, and passes each to its acceptor on its own event loop. */
    static void connect(
            Multiaddr address, LinkLoop dialerLoop, LinkAcceptor dialer, LinkLoop listenerLoop, LinkAcceptor listener) {
        MemoryLink outbound = new MemoryLink(dialerLoop, address, dialer);
        MemoryLink inbound = new MemoryLink(listenerLoop, address, listener);
        outbound.remote = inbound;
        inbound.remote = outbound;
        inbound.post(handler -> {});
        outbound.post(handler -> {});
    }

    /** Delivers an event on this end's event loop. Whichever event comes first has the link accepted. */
    private void post(Consumer<LinkHandler> event) {
        loop.execute(() -> {
            if (handler == null) {
                handler = acceptor.accepted(this);
            }
            if (!closed) {
                event.accept(handler);
            }
        });
    }

    private MemoryLink remote() {
        return Objects.requireNonNull(remote);
    }

    @Override
    public LinkLoop loop() {
        return loop;
    }

    @Override
    public Multiaddr localAddress() {
        return address;
    }

    @Override
    public Multiaddr remoteAddress() {
        return address;
    }

    @Override
    public void write(ByteBuffer data) {
        ByteBuffer copy = ByteBuffer.allocate(data.remaining()).put(data).flip();
        post(sender -> sender.sent(copy.capacity()));
        remote().post(receiver -> {
            receiver.received(copy);
            receiver.pause();
        });
    }

    @Override
    public void flush() {}

    @Override
    public void reading(boolean wanted) {}

    @Override
    public void finish() {
        remote().post(LinkHandler::ended);
        close("finished");
    }

    @Override
    public void abort() {
        remote().close("reset");
        close("aborted");
    }

    private void close(String code) {
        post(local -> {
            closed = true;
            local.closed(code, "the link was " + code);
        });
    }
}
