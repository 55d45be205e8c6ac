package dev.starling.peer.host;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Machine;
import dev.starling.identity.Identity;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerOptions;
import dev.starling.peer.srp.SrpHost;
import dev.starling.srp.SrpCommand;
import dev.starling.srp.SrpEvent;
import java.util.function.Consumer;

/**
 * The world's handle for the lifecycle of one peer. The world creates a driver, creates this host and calls
 * {@link #open()}. After it has shut the peer down, it calls {@link #closed}.
 */
public final class PeerHost {
    private final WorldDriver driver;
    private final DefaultPeer peer;
    /** The peer, or its tracing wrapper. It is always the same object, because worlds identify peers by it. */
    private final Peer outer;

    /**
     * Creates a host for a driver of the first release, without starting anything.
     *
     * @deprecated see {@link PeerDriver}
     */
    @Deprecated(since = "0.2")
    @SuppressWarnings("InlineMeSuggester") // Callers have to implement a different interface.
    public PeerHost(Identity identity, PeerOptions options, PeerDriver driver) {
        this(identity, options, (WorldDriver) driver);
    }

    /**
     * Creates a host without starting anything.
     *
     * @throws PeerException with {@code UNSUPPORTED} if the options have an SRP bootstrap peer but disable SRP, or
     *     if BouncyCastle is too old
     */
    public PeerHost(Identity identity, PeerOptions options, WorldDriver driver) {
        BouncyCastleCheck.run();
        if (!options.isSrpEnabled() && !options.bootstrapEndpoints().isEmpty()) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    options.bootstrapEndpoints().getFirst()
                            + " is a bootstrap address for the Stream Relay Protocol, which is disabled; remove that"
                            + " address or the option srp(false)");
        }
        this.driver = driver;
        options.ignoredSrpAddress()
                .ifPresent(address -> driver.warn(
                        "this peer is not listening at " + address,
                        new PeerException(
                                PeerException.Code.UNSUPPORTED,
                                "it is an address of the Stream Relay Protocol, which is disabled; use a libp2p address"
                                        + " such as /ip4/0.0.0.0/tcp/4001")));
        peer = new DefaultPeer(identity, options, driver);
        outer = options.tracing().on() ? TracedPeer.of(peer, options.tracing()) : peer;
    }

    /**
     * Binds the configured addresses and starts the peer, or closes it if that fails. Call this once, and not on an
     * event loop.
     *
     * @throws PeerException if an address cannot be bound
     */
    public void open() {
        open(SrpHost::open);
    }

    /**
     * Like {@link #open()}, but the sockets of the Stream Relay Protocol are opened on first use, unless the options or the stored state
     * need them at once. The world's datagram driver must then be usable from any thread.
     */
    public void openOnDemand() {
        open(SrpHost::openOnDemand);
    }

    private void open(Consumer<SrpHost> openSrp) {
        try {
            peer.withSrp().ifPresent(openSrp);
        } catch (RuntimeException | Error e) {
            driver.close();
            throw e;
        }
        try {
            peer.listen();
            peer.startupHooks().forEach(hook -> hook.started(outer, driver.datagrams(), driver::links));
        } catch (RuntimeException | Error e) {
            outer.close();
            throw e;
        }
    }

    /**
     * Returns the Stream Relay Protocol machine for a world that runs it itself. The world must run it on sockets 0
     * (main) and 1 (probe) and pass every event to {@link #onEvent}. For a peer without that protocol, the machine does
     * nothing.
     *
     * @deprecated implement {@link WorldDriver} and call {@link #open()} instead
     */
    @Deprecated(since = "0.2")
    public Machine<DatagramInput<SrpCommand>, DatagramOutput<SrpEvent>> machine() {
        return peer.withSrp().map(SrpHost::machine).orElse((input, env) -> {});
    }

    /**
     * Queues the initial commands and may read from disk. Call this once, after both sockets are open.
     *
     * @deprecated see {@link #machine()}
     */
    @Deprecated(since = "0.2")
    public void start() {
        peer.withSrp().ifPresent(SrpHost::start);
    }

    /**
     * Binds the configured libp2p listeners. Call this once, after {@link #start}, and not on an event loop.
     *
     * @throws dev.starling.peer.PeerException if an address cannot be bound, in which case the world must close the
     *     peer
     * @deprecated see {@link #machine()}
     */
    @Deprecated(since = "0.2")
    public void listen() {
        peer.listen();
    }

    /**
     * Processes an event of the machine without blocking. Call this on the machine's event loop.
     *
     * @deprecated see {@link #machine()}
     */
    @Deprecated(since = "0.2")
    public void onEvent(SrpEvent event) {
        peer.withSrp().ifPresent(srp -> srp.onEvent(event));
    }

    /** Returns the peer that the application uses. */
    public Peer peer() {
        return outer;
    }

    /**
     * Reports that the world has shut the peer down, after a failure or at the application's request. This wakes
     * blocked callers and stops the handlers. May be called from any thread.
     */
    public void closed(String reason) {
        peer.closed(reason);
    }
}
