package dev.starling.internal.sockets.tcp;

import dev.starling.internal.http.tls.WebSocketTls;
import dev.starling.internal.http.tls.WebTlsOptions;
import dev.starling.internal.sockets.discovery.DnsResolver;
import dev.starling.internal.sockets.discovery.DnsSettings;
import dev.starling.internal.sockets.discovery.MdnsOptions;
import dev.starling.internal.sockets.loop.EventLoops;
import dev.starling.internal.sockets.loop.NettyTransport;
import dev.starling.internal.sockets.udp.WorldClock;
import dev.starling.peer.PeerException;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The resources that the links of all peers in a world share: event loops, the DNS resolver and TLS settings. Thread-safe.
 */
public final class IoLoops implements AutoCloseable {
    final LinkOptions options;
    final WorldClock clock;
    final NettyTransport transport;
    private final BiConsumer<? super String, ? super Throwable> failures;
    private final EventLoops loops;
    /** An epoll loop cannot take over a socket of the JDK. This thread starts only if that is needed. */
    private final EventLoops nio = new EventLoops(NettyTransport.NIO, 1);

    private volatile MdnsOptions mdns = MdnsOptions.DEFAULT;
    private DnsSettings nameSettings = DnsSettings.DEFAULT;
    private @Nullable DnsResolver names;
    private volatile WebSocketTls tls = new WebSocketTls(WebTlsOptions.NONE);
    private int nextHome;
    private boolean closed;

    private IoLoops(LinkOptions options, WorldClock clock, BiConsumer<? super String, ? super Throwable> failures) {
        this.options = options;
        this.clock = clock;
        this.failures = failures;
        transport = NettyTransport.best(options.epoll());
        loops = new EventLoops(transport, options.loops());
    }

    /**
     * Creates the resources without starting a thread.
     *
     * @param failures receives exceptions that application code throws on a loop; it runs on that loop and must not
     *     block
     */
    public static IoLoops open(
            LinkOptions options, WorldClock clock, BiConsumer<? super String, ? super Throwable> failures) {
        return new IoLoops(options, clock, failures);
    }

    /** Creates the link driver of a new peer. */
    public SocketLinkDriver driver() {
        return new SocketLinkDriver(this);
    }

    /** Assigns a host's event loop to a new peer, round robin. */
    synchronized EventLoops.Loop home() {
        return loop(nextHome++);
    }

    /**
     * Returns a loop.
     *
     * @param turn any number; consecutive numbers cycle through all loops
     */
    EventLoops.Loop loop(int turn) {
        return loops.loop(turn);
    }

    EventLoops.Loop nioLoop() {
        return nio.loop(0);
    }

    /** Sets the DNS servers. It must be called before the first lookup. */
    public synchronized IoLoops names(DnsSettings settings) {
        nameSettings = settings;
        return this;
    }

    /** Sets the certificates for secure WebSockets that are opened afterwards. */
    public IoLoops tls(WebTlsOptions options) {
        tls = new WebSocketTls(options);
        return this;
    }

    WebSocketTls tls() {
        return tls;
    }

    /** Sets the mDNS options for peers that start mDNS afterwards. */
    public IoLoops mdns(MdnsOptions options) {
        mdns = options;
        return this;
    }

    MdnsOptions mdns() {
        return mdns;
    }

    /** Returns the resolver that all peers share. Its thread starts with the first lookup. */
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

    /**
     * Stops the threads and waits for them. The drivers must be closed first. It is idempotent and must not be called
     * on a loop.
     */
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
