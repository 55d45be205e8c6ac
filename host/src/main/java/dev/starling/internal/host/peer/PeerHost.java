package dev.starling.internal.host.peer;

import dev.starling.identity.Identity;
import dev.starling.internal.host.WorldDriver;
import dev.starling.internal.host.spi.GroupService;
import dev.starling.internal.host.spi.PeerSettings;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;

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
     * @throws PeerException with {@code UNSUPPORTED} if the groups reject the options, or if BouncyCastle is too old
     */
    public PeerHost(Identity identity, PeerSettings options, WorldDriver driver, GroupService.Factory groups) {
        BouncyCastleCheck.run();
        this.driver = driver;
        peer = new DefaultPeer(identity, options, driver, groups);
        outer = options.tracing().on() ? TracedPeer.of(peer, options.tracing()) : peer;
    }

    /**
     * Binds the configured addresses and starts the peer, or closes it if that fails. Call this once, and not on an
     * event loop.
     *
     * @throws PeerException if an address cannot be bound
     */
    public void open() {
        try {
            peer.groups().open();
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
