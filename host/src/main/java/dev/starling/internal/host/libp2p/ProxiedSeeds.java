package dev.starling.internal.host.libp2p;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.internal.host.link.LinkDriver;
import dev.starling.internal.libp2p.discovery.DnsaddrMachine;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkAcceptor;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.Listening;
import dev.starling.peer.protocol.Transport;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;

/**
 * Dials the TCP addresses of bootstrap peers through the user's proxy. The proxy resolves a name, because a network that requires one
 * often has no DNS. Many proxies allow only port 443, so the peer is dialed directly if the proxy fails.
 */
final class ProxiedSeeds implements Transport {
    /** A network that requires its proxy drops direct connections, and the caller must still learn why the proxy has failed. */
    private static final long DIRECT_TIMEOUT_NS = 3 * SECOND;

    private final LinkDriver world;
    private final Supplier<List<Multiaddr>> seeds;

    /** @param seeds returns the configured bootstrap addresses, on any thread */
    public ProxiedSeeds(LinkDriver world, Supplier<List<Multiaddr>> seeds) {
        this.world = world;
        this.seeds = seeds;
    }

    @Override
    public boolean dials(Multiaddr address) {
        Optional<Multiaddr> location = address.withoutPeerId().filter(ProxiedSeeds::isPlainTcp);
        return location.isPresent()
                && seeds.get().stream().anyMatch(seed -> seed.withoutPeerId().equals(location))
                && world.hasProxyFor(host(address), port(address));
    }

    private static boolean isPlainTcp(Multiaddr location) {
        List<Multiaddr.Component> parts = location.components();
        return parts.size() == 2
                && parts.getLast().protocol() == MultiaddrProtocol.TCP
                && !location.has(MultiaddrProtocol.DNSADDR);
    }

    private static String host(Multiaddr address) {
        return address.components().getFirst().text();
    }

    private static int port(Multiaddr address) {
        return Integer.parseInt(address.components().get(1).text());
    }

    @Override
    public Listening listen(Multiaddr address, LinkAcceptor acceptor) {
        return world.listen(address, acceptor);
    }

    @Override
    public Dialing dial(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure) {
        Attempt attempt = new Attempt(address.withoutPeerId().orElse(address), connected, failure);
        world.hostLoop().execute(attempt::begin);
        return () -> world.hostLoop().execute(attempt::cancel);
    }

    /** Tries the proxy, and then each address in turn. Runs on the host's event loop. */
    private final class Attempt {
        private final Multiaddr location;
        private final LinkAcceptor connected;
        private final Dialing.Failure failure;
        private final List<String> reasons = new ArrayList<>();
        private final Queue<Multiaddr> remaining = new ArrayDeque<>();
        private final AtomicBoolean over = new AtomicBoolean();
        private Dialing step = () -> {};

        Attempt(Multiaddr location, LinkAcceptor connected, Dialing.Failure failure) {
            this.location = location;
            this.connected = connected;
            this.failure = failure;
        }

        void begin() {
            step = world.dialThroughProxy(host(location), port(location), ip -> true, connected, this::onProxyFailure)
                    .orElseGet(() -> world.dial(location, connected, failure));
        }

        private void onProxyFailure(String code, String reason) {
            LinkLoop loop = world.hostLoop();
            loop.timer(() -> {
                        step.cancel();
                        reasons.add("there is no response");
                        fail(code);
                    })
                    .at(loop.nowNs() + DIRECT_TIMEOUT_NS);
            reasons.add(reason);
            if (DnsaddrMachine.isNamed(location)) {
                step = world.resolve(location, answer -> {
                    remaining.addAll(answer.addresses());
                    dialNext(code);
                })::cancel;
            } else {
                remaining.add(location);
                dialNext(code);
            }
        }

        private void dialNext(String code) {
            Multiaddr next = remaining.poll();
            if (next == null) {
                fail(code);
                return;
            }
            step = world.dial(next, this::onConnected, (directCode, reason) -> {
                reasons.add(reason);
                dialNext(directCode);
            });
        }

        /** Runs on the link's event loop. */
        private LinkHandler onConnected(Link link) {
            over.set(true);
            return connected.accepted(link);
        }

        private void fail(String code) {
            if (!over.getAndSet(true)) {
                failure.failed(code, String.join("; without the proxy, ", reasons));
            }
        }

        void cancel() {
            over.set(true);
            step.cancel();
        }
    }
}
