package dev.starling.internal.host.runner;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.transport.DialMode;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkHandler;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;

/** A TCP dial with its own timeout. If a NAT drops the SYN, the kernel would otherwise retry for two minutes. */
public final class TimedDial {
    /** The timeout, which allows four SYNs. */
    private static final Duration TIMEOUT = Duration.ofSeconds(8);

    private final AtomicBoolean settled = new AtomicBoolean();
    private final LinkAcceptor connected;
    private final Dialing.Failure failure;

    private TimedDial(LinkAcceptor connected, Dialing.Failure failure) {
        this.connected = connected;
        this.failure = failure;
    }

    /** Dials an endpoint. Exactly one of the callbacks is called. */
    public static void begin(LinkDriver links, Endpoint to, LinkAcceptor connected, Dialing.Failure failure) {
        TimedDial dial = new TimedDial(connected, failure);
        dial.limit(links, to, links.dial(Multiaddr.of(to, "tcp"), dial::linked, dial::failed));
    }

    /** Dials from a given local address, or from any if it is the wildcard. */
    public static void begin(
            LinkDriver links, IpAddress from, Endpoint to, LinkAcceptor connected, Dialing.Failure failure) {
        if (from.isWildcard()) {
            begin(links, to, connected, failure);
            return;
        }
        TimedDial dial = new TimedDial(connected, failure);
        dial.limit(
                links,
                to,
                links.dial(Multiaddr.of(to, "tcp"), new DialMode.FromAddress(from), dial::linked, dial::failed));
    }

    private void limit(LinkDriver links, Endpoint to, Dialing dialing) {
        Runnable late = () -> {
            dialing.cancel();
            failed("timeout", to + " does not answer within " + TIMEOUT.toSeconds() + " s");
        };
        links.hostLoop()
                .execute(() -> links.hostLoop().timer(late).at(links.hostLoop().nowNs() + TIMEOUT.toNanos()));
    }

    private LinkHandler linked(Link link) {
        if (settled.compareAndSet(false, true)) {
            return connected.accepted(link);
        }
        return discard(link);
    }

    /** Aborts a link that is no longer needed, and returns a handler that ignores it. */
    public static LinkHandler discard(Link link) {
        link.abort();
        return ByteLink.begin(link, new DiscardingHandler());
    }

    private void failed(String code, String reason) {
        if (settled.compareAndSet(false, true)) {
            failure.failed(code, reason);
        }
    }

    private static final class DiscardingHandler implements ByteLink.Handler {
        @Override
        public void received(ByteLink link, ByteBuffer data) {}

        @Override
        public void closed(ByteLink link) {}
    }
}
