package dev.starling.net.tunnel;

import dev.starling.encoding.PeerId;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.StreamHandler;
import dev.starling.peer.protocol.ProtocolHost;
import java.io.IOException;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/** A connection that a handler in this process serves, instead of a local socket. */
final class HandledConnection implements TunnelConnection {
    private final String name;
    private final PeerId peer;
    private final Stream stream;
    private final StreamHandler handler;
    private final AtomicReference<@Nullable String> failure = new AtomicReference<>();

    HandledConnection(String name, PeerId peer, Stream stream, StreamHandler handler) {
        this.name = name;
        this.peer = peer;
        this.stream = stream;
        this.handler = handler;
    }

    @Override
    public PeerId peer() {
        return peer;
    }

    @Override
    public TunnelEvent run(ProtocolHost host) {
        try {
            if (failure.get() == null) {
                handler.serve(stream);
            }
        } catch (IOException | PeerException e) {
            abort(String.valueOf(e.getMessage()));
        } catch (Exception e) {
            throw new IllegalStateException("the handler of the service " + name + " failed", e);
        }
        String reason = failure.get();
        return new TunnelEvent(
                reason == null ? TunnelEvent.Kind.CLOSED : TunnelEvent.Kind.FAILED,
                name,
                peer,
                reason == null ? "" : reason);
    }

    @Override
    public void abort(String reason) {
        failure.compareAndSet(null, reason);
        stream.reset();
    }
}
