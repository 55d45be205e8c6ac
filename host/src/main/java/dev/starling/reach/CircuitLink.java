package dev.starling.reach;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.transport.CircuitQuota;
import dev.starling.peer.RelayLimit;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import java.nio.ByteBuffer;
import java.util.Optional;

/** A relayed link that counts its traffic against the circuit's quota. Confined to the link's event loop. */
final class CircuitLink implements Link {
    private final Link link;
    private final CircuitQuota quota;

    private CircuitLink(Link link, CircuitQuota quota) {
        this.link = link;
        this.quota = quota;
    }

    /** Returns an acceptor that passes a link on to {@code acceptor} as a circuit with this quota. */
    static LinkAcceptor counting(CircuitQuota quota, LinkAcceptor acceptor) {
        return link -> new Handler(acceptor.accepted(new CircuitLink(link, quota)), quota);
    }

    @Override
    public Optional<RelayLimit> relayLimit() {
        return Optional.of(quota);
    }

    @Override
    public void write(ByteBuffer data) {
        quota.countSent(data.remaining());
        link.write(data);
    }

    @Override
    public LinkLoop loop() {
        return link.loop();
    }

    @Override
    public Multiaddr localAddress() {
        return link.localAddress();
    }

    @Override
    public Multiaddr remoteAddress() {
        return link.remoteAddress();
    }

    @Override
    public void flush() {
        link.flush();
    }

    @Override
    public void finish() {
        link.finish();
    }

    @Override
    public void abort() {
        link.abort();
    }

    @Override
    public void reading(boolean wanted) {
        link.reading(wanted);
    }

    private record Handler(LinkHandler handler, CircuitQuota quota) implements LinkHandler {
        @Override
        public void received(ByteBuffer data) {
            quota.countReceived(data.remaining());
            handler.received(data);
        }

        @Override
        public void pause() {
            handler.pause();
        }

        @Override
        public void sent(int bytes) {
            handler.sent(bytes);
        }

        @Override
        public void ended() {
            handler.ended();
        }

        @Override
        public void closed(String code, String reason) {
            quota.end();
            handler.closed(code, reason);
        }
    }
}
