package dev.starling.internal.host.peer;

import dev.starling.identity.Identity;
import dev.starling.internal.host.WorldDriver;
import dev.starling.internal.host.groups.SrpHost;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import java.util.function.Consumer;

/**
 * The world's handle for the lifecycle of one peer. The world creates a driver, creates this host and calls
 * {@link #open()}. After it has shut the peer down, it calls {@link #closed}.
 */
@SuppressWarnings("exports") // Only Starling's own modules use the members that name internal types.
public final class PeerHost {
    private final WorldDriver driver;
    private final DefaultPeer peer;
    /** The peer, or its tracing wrapper. It is always the same object, because worlds identify peers by it. */
    private final Peer outer;

    /**
     * Creates a host without starting anything.
     *
     * @throws PeerException with {@code UNSUPPORTED} if the options have an SRP bootstrap peer but disable SRP, or
     *     if BouncyCastle is too old
     */
    public PeerHost(Identity identity, PeerSettings options, WorldDriver driver) {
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
