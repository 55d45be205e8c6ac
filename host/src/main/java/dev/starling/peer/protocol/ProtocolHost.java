package dev.starling.peer.protocol;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.libp2p.PeerBook;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerStore;
import dev.starling.peer.Pending;
import dev.starling.peer.ProtocolStore;
import dev.starling.peer.Subscription;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/**
 * The services that a peer's libp2p host offers to its protocols. Methods may be called from any thread and do not
 * block, unless they state otherwise. Each method that takes a callback states on which thread it runs.
 *
 * <p>Applications do not implement this interface, and it may gain methods.
 */
public interface ProtocolHost {
    /** Returns the libp2p host of a peer, starting it if necessary. */
    static ProtocolHost of(Peer peer) {
        return peer.protocolHost();
    }

    /**
     * Adds a protocol until the subscription is closed. {@link HostProtocol#begin} is then called on the host's event
     * loop.
     *
     * @throws PeerException with {@code UNSUPPORTED} if one of its protocol ids already has a handler
     */
    Subscription add(HostProtocol protocol);

    /**
     * Returns the added protocol of the given class, if there is one. Protocols use this to call each other locally.
     */
    <T extends HostProtocol> Optional<T> findProtocol(Class<T> kind);

    /** Returns the local peer's key pair. */
    Identity identity();

    /** Returns the host's event loop, which runs the protocols and provides their clock, timers and randomness. */
    LinkLoop eventLoop();

    /** Returns the addresses at which others can reach this host, without its peer id. */
    List<Multiaddr> addresses();

    /** Returns those {@link #addresses} on which a local socket listens. */
    List<Multiaddr> boundAddresses();

    /**
     * Returns the addresses to advertise to a peer with the given remote address: those {@link #addresses} that it can
     * use, and those that the application announces.
     */
    List<Multiaddr> addressesFor(Multiaddr observed);

    /**
     * Sets additional addresses at which others can reach this host, such as a relay address or a mapped port. The host
     * advertises them to its peers.
     *
     * @param source a key chosen by the protocol; the call replaces the earlier addresses for this key
     * @param addresses the addresses without this host's peer id, or an empty list to remove them
     */
    void setExternalAddresses(String source, List<Multiaddr> addresses);

    /** Sets whether the connections to a peer are exempt from trimming. Each {@code reason} is tracked separately. */
    void protect(PeerId peer, String reason, boolean wanted);

    /**
     * Sets a weight that makes the connections to a peer less likely to be trimmed. The weights for different reasons
     * add up, and 0 removes the weight.
     */
    void tagPeer(PeerId peer, String reason, int weight);

    /**
     * Returns whether a peer is one of the bootstrap peers, which is where others look for this host by its id. Call
     * this on the host's event loop.
     */
    boolean isBootstrapPeer(PeerId peer);

    /** Returns the configured bootstrap addresses. */
    List<Multiaddr> bootstrap();

    /**
     * Returns whether this host has recently dialed an IP address from a listening port. An address-restricted NAT
     * admits only such addresses.
     */
    boolean hasRecentlyDialed(IpAddress ip);

    /** Returns whether this host has a transport for the address. */
    boolean canDial(Multiaddr address);

    /**
     * Preloads the transport for an address and returns whether there is one. May block, so do not call it on an event
     * loop.
     */
    boolean preloadTransport(Multiaddr address);

    /** Returns a snapshot of the established connections, oldest first. */
    List<HostConnection> connections();

    /**
     * Obtains an existing connection to a peer, or dials a new one.
     *
     * @param known addresses in addition to those in the peer store; they are dialed unchecked, so use
     *     {@link #connectUntrusted} for addresses from a remote peer
     * @param callback called once, on the host's event loop, never inside this call
     */
    void connect(PeerId peer, List<Multiaddr> known, Duration timeout, ConnectCallback callback);

    /**
     * Connects like {@link #connect}, to addresses that a remote peer has supplied. The host resolves DNS names first
     * and then dials only the addresses that {@link PeerBook#acceptable} permits, so that a remote peer cannot direct
     * it to local services.
     *
     * @param source the address of the peer that supplied them, or the value of {@link PeerBook#UNKNOWN_SOURCE} if that is
     *     unknown
     * @param callback called once, on the host's event loop
     */
    void connectUntrusted(
            PeerId peer, List<Multiaddr> addresses, IpAddress source, Duration timeout, ConnectCallback callback);

    /**
     * Connects to a peer whose addresses may be outdated, such as a provider. If they fail or do not respond within 500 ms, the host also
     * searches for the peer, as it does when it knows only an id.
     *
     * @param source the peer that supplied the addresses, as for {@link #connectUntrusted}, or empty if the application did
     * @param callback called once, on the host's event loop
     */
    void connectOrSearch(
            PeerId peer,
            List<Multiaddr> addresses,
            Optional<IpAddress> source,
            Duration timeout,
            ConnectCallback callback);

    /**
     * Dials a new connection to these addresses and those in the peer store, even if a relayed connection exists, which
     * {@link #connect} would return.
     *
     * @param holePunch true for a hole punch, in which the remote peer calls {@link #acceptHolePunch} at the same time. This host
     *     then dials from its listening port, and also treats an inbound connection from that peer as its own dial
     * @param callback called once, on the host's event loop
     */
    void connectDirectly(
            PeerId peer, List<Multiaddr> to, boolean holePunch, Duration timeout, ConnectCallback callback);

    /**
     * Dials a new connection to one address without a peer id, and accepts any peer that responds.
     *
     * @param callback called once, on the host's event loop
     */
    void connectToAnyPeerAt(Multiaddr to, Duration timeout, ConnectCallback callback);

    /**
     * Dials like {@link #connectDirectly}, but from the given free local port, whose earlier traffic has opened a NAT
     * mapping to the address.
     *
     * @param callback called once, on the host's event loop
     */
    void connectFromPort(int port, PeerId peer, Multiaddr to, Duration timeout, ConnectCallback callback);

    /**
     * Listens for libp2p connections on an additional address, which is not advertised. May block, so do not call it on
     * an event loop.
     *
     * @throws PeerException with the codes of {@link dev.starling.peer.protocol.Transport#listen}
     */
    Listening listen(Multiaddr address);

    /** Runs a task, which may block, on a new thread with the given name. */
    void spawn(String name, Runnable task);

    /**
     * Performs a dial-back: tests whether a peer accepts unsolicited connections at one address by dialing it from a
     * non-listening port. The connection is not shared with other protocols, and the caller must close it.
     *
     * @param callback called once, on the host's event loop
     */
    void dialBack(PeerId peer, Multiaddr address, Duration timeout, ConnectCallback callback);

    /**
     * Performs the passive side of a hole punch with a peer that is dialing this host at the same time. With TCP this
     * is a simultaneous open, and with QUIC it only opens the local NAT. The resulting connection is treated as
     * inbound.
     *
     * @param failure called on the host's event loop if the attempt fails
     * @return the handle for cancelling the attempt
     */
    Dialing acceptHolePunch(Multiaddr address, Dialing.Failure failure);

    /**
     * Listens for raw byte streams on an additional address, which is not advertised. May block, so do not call it on
     * an event loop.
     *
     * @param acceptor called on the event loop of each accepted link
     * @throws PeerException with the codes of {@link dev.starling.peer.protocol.Transport#listen}
     */
    Listening listenRaw(Multiaddr address, LinkAcceptor acceptor);

    /**
     * Dials a raw byte stream to a host that is not a libp2p peer, such as a router. The address may start with a DNS
     * name.
     *
     * @param connected called on the new link's event loop
     * @param failure called on the host's event loop
     * @return the handle for cancelling the attempt
     */
    Dialing dialRaw(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure);

    /**
     * The callback for a connection request. Exactly one method is called, on the host's event loop, and it must not
     * block.
     */
    interface ConnectCallback {
        /** Called with the established connection. */
        void connected(HostConnection connection);

        /** Called if no connection could be established. */
        void failed(PeerException cause);

        /**
         * Called on the host's event loop before the first dial, with a handle that ends the attempt and frees its dial slots. After
         * {@link Dialing#cancel} on that loop, no other method is called.
         */
        default void started(Dialing attempt) {}
    }

    /**
     * Returns an acceptor that turns inbound links of a custom transport into connections of this host. Call it on the
     * link's event loop.
     */
    LinkAcceptor acceptor();

    /**
     * Accesses the peer store, which holds the addresses, protocols and dial results of known peers.
     *
     * @param use called on the host's event loop; it must not block or retain the store
     */
    void withPeerBook(Consumer<? super PeerBook> use);

    /**
     * Returns the storage area with the given name. It is persistent if the peer has a store, and otherwise in memory.
     * The first call for a name may block while it reads the disk.
     */
    ProtocolStore protocolStore(String name);

    /**
     * Returns the peer's persistent store, which also reports when writes are durable, or empty if the peer has no
     * store.
     */
    Optional<PeerStore> store();

    /** Returns the peer's datagram driver, for protocols that use UDP directly. */
    DatagramDriver datagrams();

    /** Returns a new result that a protocol can complete and application code can wait for. */
    <T> Pending<T> pending();

    /**
     * Creates a queue that calls an application handler on its own thread, so that the handler may block.
     *
     * @param name the name of the thread
     * @param bytesOf returns the size of an item in bytes; called on the producer's thread and on the handler's thread
     * @param closed called once, on the thread that closes the queue
     */
    <T> Inbox<T> inbox(
            String name,
            Consumer<? super T> handler,
            ToIntFunction<? super T> bytesOf,
            Consumer<? super Inbox<T>> closed);

    /**
     * Increments the counter with the given name, in lower case with dashes. It appears in the peer's status with the
     * prefix {@code host.}.
     */
    void incrementCounter(String name);
}
