package dev.starling.peer.protocol;

import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.PeerStore;
import dev.starling.peer.Pending;
import dev.starling.peer.Shelf;
import dev.starling.peer.Subscription;
import dev.starling.peer.link.DatagramDriver;
import dev.starling.peer.link.Dialing;
import dev.starling.peer.link.LinkAcceptor;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.link.Listening;
import dev.starling.peer.link.TextLink;
import dev.starling.peerstore.PeerBook;
import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.ToIntFunction;

/** The libp2p host of one peer, as its protocols use it. From any thread unless a method says otherwise. */
public interface ProtocolHost {
    /**
     * The host of a peer, on which protocols are composed.
     *
     * @throws PeerException with UNSUPPORTED for a peer that is none of a world's own
     */
    static ProtocolHost of(Peer peer) {
        if (peer instanceof Composable composable) {
            return composable.protocolHost();
        }
        throw new PeerException(
                PeerException.Code.UNSUPPORTED, "protocols join peers that a world has opened, not " + peer);
    }

    /** A peer that protocols can be composed on. */
    interface Composable {
        ProtocolHost protocolHost();
    }

    /**
     * Adds a protocol, until the subscription is closed.
     *
     * @throws PeerException with UNSUPPORTED where something that it serves is served already
     */
    Subscription add(HostProtocol protocol);

    /** The protocol of this kind that has joined the host; for those that have something to say to others beside the wire. */
    <T extends HostProtocol> Optional<T> joined(Class<T> kind);

    /** Who we are. */
    Identity identity();

    /** Where protocols live: their clock, their timers and their randomness. */
    LinkLoop home();

    /** Where others reach this host, without its peer id. */
    List<Multiaddr> addresses();

    /** Those of {@link #addresses} at which a socket of this machine listens. */
    List<Multiaddr> bound();

    /** Those of {@link #addresses} that are of use to somebody who is seen at this address, and those that the user announces. */
    List<Multiaddr> addressesFor(Multiaddr observed);

    /**
     * Further addresses by which others reach this host, without its peer id: a relay's, a port that a router forwards. Others are
     * told.
     *
     * @param way a name of the protocol's own; what was said under it before holds no longer
     */
    void reachedAt(String way, List<Multiaddr> addresses);

    /** What this peer listens to beside streams. */
    List<DatagramDoor> doors();

    /** Whether connections with this peer are spared when there are too many; others may want the same under another name. */
    void protect(PeerId peer, String reason, boolean wanted);

    /** How much connections with this peer are worth when there are too many, beside others' reasons; 0 for nothing. */
    void prefer(PeerId peer, String reason, int weight);

    /**
     * Whether the peer is one of those that the user has named to begin with: whoever knows nothing of this host but its id looks for it
     * there. On the home loop.
     */
    boolean beginsWith(PeerId peer);

    /** The addresses to begin with, as they were given. */
    List<Multiaddr> bootstrap();

    /** Whether this host has dialed an address from a port on which it listens, as far as it remembers: some routers let in just those. */
    boolean hasApproached(IpAddress ip);

    /** Whether this host has a way to dial such an address. */
    boolean dials(Multiaddr address);

    /** Whether this host can dial such an address, once all that this needs is loaded. May wait: not on a loop. */
    boolean prepares(Multiaddr address);

    /** Connections that are secure and kept, oldest first. */
    List<HostConnection> connections();

    /**
     * A connection with a peer: the one that exists, or a new one.
     *
     * @param known addresses beside those in the book of peers; they are dialed unchecked, so use {@link #connectUntrusted} for
     *     addresses from a remote peer
     * @param answer called once, on the home loop, never inside this call
     */
    void connect(PeerId peer, List<Multiaddr> known, Duration timeout, Answer answer);

    /**
     * As {@link #connect}, for addresses that a remote peer has supplied. The host resolves DNS names first and then dials only the
     * addresses that {@link PeerBook#acceptable} permits, so that a remote peer cannot direct it to local services.
     *
     * @param source the address of the peer that supplied them, or the value of {@link PeerBook#ANYBODY} if that is unknown
     */
    default void connectUntrusted(
            PeerId peer, List<Multiaddr> addresses, IpAddress source, Duration timeout, Answer answer) {
        connect(peer, PeerBook.acceptableIpAddresses(addresses, source), timeout, answer);
    }

    /**
     * A direct connection beside the one by way of a relay that there is, dialed at these addresses and those in the book of peers.
     * {@link #connect} would be answered with the one that there is.
     *
     * @param meeting whether the peer dials us at this moment, by {@link #meet}: we dial from the port on which we listen, and where it is
     *     the peer that gets through, that counts as if we had
     */
    void connectDirectly(PeerId peer, List<Multiaddr> to, boolean meeting, Duration timeout, Answer answer);

    /** A further connection with whoever answers at just this address, which names no peer. */
    void connectAt(Multiaddr to, Duration timeout, Answer answer);

    /**
     * As {@link #connectDirectly}, from a port that is free now and has been used to talk to this address: what is between lets answers
     * in there.
     */
    void connectFrom(int port, PeerId peer, Multiaddr to, Duration timeout, Answer answer);

    /**
     * Listens at a further address, of which nobody is told. May wait: not on a loop.
     *
     * @throws PeerException as {@link dev.starling.peer.link.Transport#listen}
     */
    Listening listen(Multiaddr address);

    /** Runs something that may wait, on a thread of its own. */
    void apart(String name, Runnable task);

    /**
     * Whether strangers reach a peer at just this address: dials it from a port on which nobody listens. The connection is none of those
     * that others are given, and is closed by whoever asked.
     */
    void tryOut(PeerId peer, Multiaddr address, Duration timeout, Answer answer);

    /**
     * Dials somebody who dials us at this very moment, so that the routers before both let the other side in (TCP's simultaneous
     * open); over QUIC only opens the way for him. What comes of it is taken as if they alone had dialed.
     *
     * @return by which the attempt is given up
     */
    Dialing meet(Multiaddr address, Dialing.Failure failure);

    /**
     * Takes plain byte streams at a further address, of which nobody is told. May wait: not on a loop.
     *
     * @throws PeerException as {@link dev.starling.peer.link.Transport#listen}
     */
    Listening listenPlainly(Multiaddr address, LinkAcceptor acceptor);

    /**
     * Begins a conversation in texts with a server, as {@link dev.starling.peer.link.LinkDriver#converse}, or with a peer at
     * a {@link TextStreams#url}.
     */
    TextLink converse(URI server, TextLink.Handler handler);

    /**
     * A plain byte stream, for talk with somebody who is no peer, such as a router; the address may begin with a name.
     *
     * @return by which the attempt is given up
     */
    Dialing dialPlainly(Multiaddr address, LinkAcceptor connected, Dialing.Failure failure);

    /** What comes of a wish for a connection. */
    interface Answer {
        void connected(HostConnection connection);

        void failed(PeerException why);
    }

    /** Takes links that somebody else has opened to this host, as those that its sockets accept. */
    LinkAcceptor acceptor();

    /**
     * What is known of peers: addresses, protocols, how well they were reached.
     *
     * @param use is called on the home loop; the book is not to be kept
     */
    void book(Consumer<? super PeerBook> use);

    /** What a protocol keeps beyond the life of the peer, where the peer has a store; otherwise it lives as long as the peer. */
    Shelf shelf(String name);

    /** Where the shelves are kept, and who tells when they are durable; empty for a peer without a store. */
    Optional<PeerStore> store();

    /** The datagrams of this peer, for protocols beside streams. */
    DatagramDriver datagrams();

    /** A result that application code waits for and a protocol completes. */
    <T> Pending<T> pending();

    /**
     * Calls a handler of the application's on a thread of its own, so that it may block.
     *
     * @param name of the thread
     * @param bytesOf what one thing weighs while it waits
     * @param closed told once when it is closed
     */
    <T> Inbox<T> inbox(
            String name,
            Consumer<? super T> handler,
            ToIntFunction<? super T> bytesOf,
            Consumer<? super Inbox<T>> closed);

    /** Counts something under a name, lower case with dashes; it goes out in the peer's status. */
    void count(String name);
}
