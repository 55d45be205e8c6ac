package dev.starling.internal.torrent.client;

import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.host.runner.TimedDial;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkHandler;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;

/** Dials a peer by TCP, and also by uTP if TCP fails or is slow. The first connection wins; exactly one callback is called. */
final class DialRace {
    private static final Duration TCP_HEAD_START = Duration.ofSeconds(1);

    private final DatagramPort port;
    private final Endpoint to;
    private final LinkAcceptor byUtp;
    private final Runnable unreachable;
    private final AtomicBoolean won = new AtomicBoolean();
    private final AtomicBoolean utpStarted = new AtomicBoolean();
    private final AtomicInteger failures = new AtomicInteger();

    DialRace(DatagramPort port, Endpoint to, LinkAcceptor byUtp, Runnable unreachable) {
        this.port = port;
        this.to = to;
        this.byUtp = byUtp;
        this.unreachable = unreachable;
    }

    void start(LinkDriver links, IpAddress from, LinkAcceptor byTcp) {
        TimedDial.begin(links, from, to, link -> connected(link, byTcp), (code, reason) -> {
            startUtp();
            failed();
        });
        links.hostLoop()
                .execute(() -> links.hostLoop()
                        .timer(this::startUtp)
                        .at(links.hostLoop().nowNs() + TCP_HEAD_START.toNanos()));
    }

    private void startUtp() {
        if (!won.get() && utpStarted.compareAndSet(false, true)) {
            port.dial(to, link -> connected(link, byUtp), (code, reason) -> failed());
        }
    }

    private LinkHandler connected(Link link, LinkAcceptor acceptor) {
        return won.compareAndSet(false, true) ? acceptor.accepted(link) : TimedDial.discard(link);
    }

    private void failed() {
        if (failures.incrementAndGet() == 2) {
            unreachable.run();
        }
    }
}
