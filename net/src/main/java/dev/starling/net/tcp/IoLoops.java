package dev.starling.net.tcp;

import dev.starling.net.discovery.DnsResolver;
import dev.starling.net.discovery.DnsSettings;
import dev.starling.net.discovery.MdnsOptions;
import dev.starling.net.loop.EventLoops;
import dev.starling.net.loop.Transport;
import dev.starling.net.tls.WebTls;
import dev.starling.net.tls.WebTlsOptions;
import dev.starling.net.udp.WorldClock;
import dev.starling.peer.PeerException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The resources that the links of all peers in a world share: event loops, the DNS resolver and TLS settings. Thread-safe.
 */
public final class IoLoops implements AutoCloseable {
    final LinkOptions options;
    final WorldClock clock;
    final Transport transport;
    private final BiConsumer<? super String, ? super Throwable> failures;
    private final EventLoops loops;
    /** An epoll loop cannot take over a socket of the JDK. This thread starts only if that is needed. */
    private final EventLoops nio = new EventLoops(Transport.NIO, 1);

    private volatile MdnsOptions mdns = MdnsOptions.DEFAULT;
    private DnsSettings nameSettings = DnsSettings.DEFAULT;
    private @Nullable DnsResolver names;
    private volatile WebTls tls = new WebTls(WebTlsOptions.NONE);
    private int nextHome;
    private boolean closed;

    private IoLoops(LinkOptions options, WorldClock clock, BiConsumer<? super String, ? super Throwable> failures) {
        this.options = options;
        this.clock = clock;
        this.failures = failures;
        transport = Transport.best(options.epoll());
        loops = new EventLoops(transport, options.loops());
    }

    /**
     * Loops without threads yet.
     *
     * @param failures told of application code that threw on a loop; on that loop, must not block
     */
    public static IoLoops open(
            LinkOptions options, WorldClock clock, BiConsumer<? super String, ? super Throwable> failures) {
        return new IoLoops(options, clock, failures);
    }

    /** The links of one more peer. */
    public SocketLinks driver() {
        return new SocketLinks(this);
    }

    /** A home for one more peer: the next loop in turn. */
    synchronized EventLoops.Loop home() {
        return loop(nextHome++);
    }

    /** @param turn any number; counted on, it goes over all loops */
    EventLoops.Loop loop(int turn) {
        return loops.loop(turn);
    }

    EventLoops.Loop nioLoop() {
        return nio.loop(0);
    }

    /** Whom names are asked of from now on; to be called before the first is. */
    public synchronized IoLoops names(DnsSettings settings) {
        nameSettings = settings;
        return this;
    }

    /** Certificates of WebSockets over TLS that begin from now on. */
    public IoLoops tls(WebTlsOptions options) {
        tls = new WebTls(options);
        return this;
    }

    WebTls tls() {
        return tls;
    }

    /** Where multicast DNS is spoken by peers that begin with it from now on. */
    public IoLoops mdns(MdnsOptions options) {
        mdns = options;
        return this;
    }

    MdnsOptions mdns() {
        return mdns;
    }

    /** Looks up names for all peers, on a thread of its own, which begins with the first name. */
    synchronized DnsResolver names() {
        if (closed) {
            throw new PeerException(PeerException.Code.CLOSED, "the world is closed; open another");
        }
        DnsResolver made = names;
        if (made == null) {
            made = DnsResolver.open(nameSettings);
            names = made;
        }
        return made;
    }

    void failed(String text, Throwable cause) {
        failures.accept(text, cause);
    }

    /** Ends the threads; drivers are closed before. Idempotent; returns when they have ended. Not from a loop. */
    @Override
    public void close() {
        DnsResolver resolver;
        synchronized (this) {
            closed = true;
            resolver = names;
        }
        if (resolver != null) {
            resolver.close();
        }
        loops.close();
        nio.close();
    }
}
