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

/**
 * One peer between its world and its user. The world makes its driver, then the host, then calls {@link #open()}; when it has
 * ended the peer it says so by {@link #closed}.
 */
public final class PeerHost {
    private final WorldDriver driver;
    private final StarlingPeer peer;
    /** The peer, or what stands before it where it is traced; always the same object, as worlds know peers by it. */
    private final Peer outer;

    /**
     * For a world of the first release. Nothing runs yet.
     *
     * @deprecated as {@link PeerDriver}
     */
    @Deprecated(since = "0.2")
    @SuppressWarnings("InlineMeSuggester") // whoever calls it is to implement another interface
    public PeerHost(Identity identity, PeerOptions options, PeerDriver driver) {
        this(identity, options, (WorldDriver) driver);
    }

    /** Nothing runs yet. */
    public PeerHost(Identity identity, PeerOptions options, WorldDriver driver) {
        if (!options.withSrp() && !options.bootstrapEndpoints().isEmpty()) {
            throw new PeerException(
                    PeerException.Code.UNSUPPORTED,
                    options.bootstrapEndpoints().getFirst()
                            + " is a peer of the Stream Relay Protocol, without which this one is opened; leave out that"
                            + " address or the option srp(false)");
        }
        this.driver = driver;
        options.unusedAddress()
                .ifPresent(address -> driver.warn(
                        "nobody listens at " + address,
                        "it is an address of the Stream Relay Protocol, without which this peer is opened; libp2p's are"
                                + " like /ip4/0.0.0.0/tcp/4001"));
        peer = new StarlingPeer(identity, options, driver);
        outer = options.tracing().on() ? TracedPeer.of(peer, options.tracing()) : peer;
    }

    /**
     * Binds what the options name and begins; once, not on a loop. Closes the peer where that fails.
     *
     * @throws PeerException when an address cannot be bound
     */
    public void open() {
        try {
            peer.withSrp().ifPresent(SrpHost::open);
        } catch (RuntimeException | Error e) {
            driver.close();
            throw e;
        }
        try {
            peer.listen();
        } catch (RuntimeException | Error e) {
            outer.close();
            throw e;
        }
    }

    /**
     * The machine of the Stream Relay Protocol, for a world that runs it itself: on sockets 0 (main) and 1 (probe), handing every
     * event to {@link #onEvent}. One that does nothing for a peer without that protocol.
     *
     * @deprecated a world that implements {@link WorldDriver} calls {@link #open()} instead
     */
    @Deprecated(since = "0.2")
    public Machine<DatagramInput<SrpCommand>, DatagramOutput<SrpEvent>> machine() {
        return peer.withSrp().map(SrpHost::machine).orElse((input, env) -> {});
    }

    /**
     * Queues the first commands; once, after both sockets are open. May read a disk.
     *
     * @deprecated as {@link #machine()}
     */
    @Deprecated(since = "0.2")
    public void start() {
        peer.withSrp().ifPresent(SrpHost::start);
    }

    /**
     * Listens for byte streams where the options say so; once, after {@link #start} was asked for, not on a loop.
     *
     * @throws dev.starling.peer.PeerException when an address cannot be bound; the world then closes the peer
     * @deprecated as {@link #machine()}
     */
    @Deprecated(since = "0.2")
    public void listen() {
        peer.listen();
    }

    /**
     * Takes an event of the machine; on the loop, must not block.
     *
     * @deprecated as {@link #machine()}
     */
    @Deprecated(since = "0.2")
    public void onEvent(SrpEvent event) {
        peer.withSrp().ifPresent(srp -> srp.onEvent(event));
    }

    /** What the user holds. */
    public Peer peer() {
        return outer;
    }

    /** The world has ended the peer, by itself or at the user's wish: waiters wake, handlers end. */
    public void closed(String reason) {
        peer.closed(reason);
    }
}
