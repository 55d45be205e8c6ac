package dev.starling.transfer;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.IpAddress;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.MessageQueue;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.transfer.wormhole.WormholeKeys;
import dev.starling.internal.transfer.wormhole.transit.TransitKeys;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.Link;
import dev.starling.peer.protocol.LinkHandler;
import dev.starling.peer.protocol.Listening;
import dev.starling.peer.protocol.ProtocolHost;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/**
 * Establishes one TCP connection by magic-wormhole's transit protocol. Both sides listen and dial all hints, then the
 * relays after a delay, and the sender selects one connection.
 */
final class TransitConnector implements AutoCloseable {
    private static final String BY_RELAY = "through the relay ";

    private static final Duration RELAYS_AFTER = Duration.ofSeconds(2);
    /** The delay before relays between two Starlings, which leaves libp2p time for hole punching. */
    private static final Duration RELAYS_AFTER_LIBP2P = Duration.ofSeconds(8);

    private static final Duration HANDSHAKE_TIMEOUT = Duration.ofSeconds(60);
    private static final int SIDE_BYTES = 8;
    private static final int HANDSHAKES_MAX = 64;

    private final ProtocolHost host;
    private final boolean sender;
    private final Optional<TransitAddress> relay;
    private final Predicate<TransitAddress> allowedRelays;
    private final LoopbackPolicy addressPolicy;
    private final MessageQueue<LinkPipe> found;
    /** The random id of this side, which is the same on all relay connections. */
    private final Bytes side;

    private final List<Listening> listenings = new ArrayList<>();
    private final List<Dialing> dialings = new CopyOnWriteArrayList<>();
    private final List<LinkPipe> handshaking = new CopyOnWriteArrayList<>();
    private final CopyOnWriteArrayList<String> reasons = new CopyOnWriteArrayList<>();
    private final AtomicBoolean chosen = new AtomicBoolean();
    /** Inbound connections wait for these keys. */
    private final Pending<TransitKeys> keys;

    private volatile boolean closed;
    private volatile boolean hasFound;
    private volatile boolean hasReached;

    TransitConnector(ProtocolHost host, boolean sender, TransferOptions options) {
        this.host = host;
        this.sender = sender;
        options.complete();
        relay = options.relay();
        allowedRelays = options::allowsRelay;
        addressPolicy = LoopbackPolicy.forServer(options.server());
        found = new MessageQueue<>(host);
        keys = host.pending();
        side = randomBytes(host, SIDE_BYTES);
        if (options.listens()) {
            for (String any : List.of("/ip4/0.0.0.0/tcp/0", "/ip6/::/tcp/0")) {
                try {
                    listenings.add(host.listenRaw(Multiaddr.parse(any), link -> accepted(link, Pipe.DIRECTLY, false)));
                } catch (PeerException without) {
                    // The machine may lack IPv6, for example. The other listener and dialing still work.
                }
            }
        }
    }

    /** Returns random bytes from the host's event loop, which owns the random source. */
    static Bytes randomBytes(ProtocolHost host, int length) {
        Pending<Bytes> drawn = host.pending();
        host.eventLoop().execute(() -> {
            byte[] bytes = new byte[length];
            host.eventLoop().random().nextBytes(bytes);
            drawn.complete(Bytes.wrap(bytes));
        });
        return drawn.await(MessageQueue.FOREVER).orElseThrow();
    }

    /** Returns the addresses at which the other side can connect. */
    Hints hints() {
        List<Endpoint> all = listenings.stream()
                .flatMap(listening -> listening.addresses().stream())
                .flatMap(address -> address.endpoint().stream())
                .toList();
        // A loopback address is useless to another machine.
        List<Endpoint> outside =
                all.stream().filter(at -> !at.ip().isLoopback()).toList();
        return new Hints(
                (outside.isEmpty() ? all : outside)
                        .stream()
                                .map(at -> new TransitAddress(at.ip().toString(), at.port()))
                                .distinct()
                                .toList(),
                relay.stream().toList());
    }

    /**
     * Blocks until there is a connection to a magic-wormhole program.
     *
     * @throws PeerException with {@code UNREACHABLE} and the result of each attempt
     */
    TransitRecordPipe connect(TransitKeys with, Hints theirs, Duration atMost) {
        return new TransitRecordPipe(find(with, theirs, relaysAfter(theirs), atMost), with, sender);
    }

    /**
     * Blocks until there is a connection to another Starling.
     *
     * @param byLibp2p whether the sender may also be reachable by libp2p, which is preferred to a relay
     */
    Pipe connect(WormholeKeys with, Hints theirs, boolean byLibp2p, Duration atMost) {
        Duration relaysAfter = byLibp2p ? RELAYS_AFTER_LIBP2P : relaysAfter(theirs);
        return new AesGcmPipe(find(with.transit(), theirs, relaysAfter, atMost).detached(), with, sender);
    }

    private static Duration relaysAfter(Hints theirs) {
        return theirs.direct().isEmpty() ? Duration.ZERO : RELAYS_AFTER;
    }

    private LinkPipe find(TransitKeys with, Hints theirs, Duration relaysAfter, Duration atMost) {
        keys.complete(with);
        theirs.direct().forEach(hint -> dial(hint, false));
        Optional<LinkPipe> early = found.next(relaysAfter);
        if (early.isPresent()) {
            return taken(early.get());
        }
        if (closed) {
            throw new PeerException(
                    PeerException.Code.CLOSED,
                    "this attempt to connect was cancelled, because the transfer no longer needs it");
        }
        List<TransitAddress> relays = new ArrayList<>(theirs.relays());
        relays.removeIf(allowedRelays.negate());
        relay.filter(own -> !relays.contains(own)).ifPresent(relays::add);
        if (relaysAfter.isZero() && relays.isEmpty() && listenings.isEmpty()) {
            throw new PeerException(
                    PeerException.Code.UNREACHABLE,
                    "cannot connect to the other side: neither side listens, and there is no"
                            + " relay; allow inbound connections on one side, or name a transit relay");
        }
        relays.forEach(hint -> dial(hint, true));
        return found.next(atMost)
                .map(this::taken)
                .orElseThrow(() -> new PeerException(
                        PeerException.Code.UNREACHABLE,
                        "cannot connect to the other side: "
                                + (reasons.isEmpty() ? "it did not connect in time" : String.join("; ", reasons))));
    }

    private LinkPipe taken(LinkPipe pipe) {
        handshaking.remove(pipe);
        return pipe;
    }

    private void dial(TransitAddress hint, boolean relayed) {
        if (!isOwnRelay(hint) && addressPolicy.refuses(hint.host())) {
            refused(hint);
            return;
        }
        Multiaddr address;
        try {
            address = address(hint);
        } catch (IllegalArgumentException wrong) {
            reasons.add(hint + " is not a valid address");
            return;
        }
        Dialing.Failure failure = (code, reason) -> {
            reasons.addIfAbsent(reason);
            if (relayed) {
                host.eventLoop()
                        .timer(() -> dialAgain(hint))
                        .at(host.eventLoop().nowNs() + RELAYS_AFTER.toNanos());
            }
        };
        // Through a proxy, the link's remote address is still the name, so the dialer must check its addresses.
        dialings.add(InternalHost.of(host)
                .dialThroughProxy(
                        hint.host(),
                        hint.port(),
                        ip -> isOwnRelay(hint) || !addressPolicy.refuses(ip.toString()),
                        link -> connected(link, hint, relayed),
                        failure)
                .orElseGet(() -> host.dialRaw(address, link -> reached(link, hint, relayed), failure)));
    }

    private boolean isOwnRelay(TransitAddress hint) {
        return relay.equals(Optional.of(hint));
    }

    private void refused(TransitAddress hint) {
        host.incrementCounter("transit-place-refused");
        reasons.addIfAbsent(hint + " is this machine");
    }

    private LinkHandler reached(Link link, TransitAddress hint, boolean relayed) {
        if (!isOwnRelay(hint) && addressPolicy.refuses(link.remoteAddress())) {
            // The resolved address is known only now. The connection is closed before anything is sent.
            refused(hint);
            LinkPipe unwanted = new LinkPipe(host, link, "", /* relayed= */ false);
            unwanted.abort();
            return unwanted;
        }
        return connected(link, hint, relayed);
    }

    private LinkHandler connected(Link link, TransitAddress hint, boolean relayed) {
        if (!relayed) {
            hasReached = true;
        }
        return accepted(link, relayed ? BY_RELAY + hint : Pipe.DIRECTLY, relayed);
    }

    /** Returns whether an outbound connection reached one of the other side's direct hints. */
    boolean hasReached() {
        return hasReached;
    }

    /** Dials a relay again, because it may have been restarting. */
    private void dialAgain(TransitAddress relayed) {
        if (!closed && !hasFound) {
            dial(relayed, true);
        }
    }

    private static Multiaddr address(TransitAddress hint) {
        IpAddress ip;
        try {
            ip = IpAddress.parse(hint.host());
        } catch (IllegalArgumentException name) {
            return Multiaddr.parse("/dns/" + hint.host() + "/tcp/" + hint.port());
        }
        return Multiaddr.of(new Endpoint(ip, hint.port()), "tcp");
    }

    private LinkHandler accepted(Link link, String path, boolean relayed) {
        LinkPipe pipe = new LinkPipe(host, link, path, relayed);
        pipe.readTimeout(HANDSHAKE_TIMEOUT);
        handshaking.add(pipe);
        if (closed || handshaking.size() > HANDSHAKES_MAX) {
            host.incrementCounter("transit-refused");
            handshaking.remove(pipe);
            pipe.abort();
        } else {
            host.spawn("transit", () -> handshake(pipe, relayed));
        }
        return pipe;
    }

    private void handshake(LinkPipe pipe, boolean relayed) {
        boolean ours = false;
        try {
            ours = negotiate(pipe, relayed);
        } catch (PeerException gone) {
            if (reasons.size() < HANDSHAKES_MAX) {
                reasons.add(pipe.path() + ": " + gone.getMessage());
            }
        }
        if (ours) {
            pipe.readTimeout(MessageQueue.FOREVER);
            hasFound = true;
            found.put(pipe);
        } else {
            handshaking.remove(pipe);
            pipe.abort();
        }
    }

    /** Runs the transit handshake, and returns whether this connection was selected. */
    private boolean negotiate(LinkPipe pipe, boolean relayed) {
        TransitKeys with = keys.await(HANDSHAKE_TIMEOUT).orElse(null);
        if (with == null) {
            return false;
        }
        if (relayed) {
            write(pipe, with.relayRequest(side.hex()));
            if (!reads(pipe, TransitKeys.RELAYED)) {
                return false;
            }
        }
        write(pipe, with.greeting(sender));
        if (!reads(pipe, with.greeting(!sender))) {
            return false;
        }
        if (!sender) {
            return reads(pipe, TransitKeys.GO);
        }
        boolean first = chosen.compareAndSet(false, true);
        write(pipe, first ? TransitKeys.GO : TransitKeys.NEVERMIND);
        return first;
    }

    private static void write(Pipe pipe, String line) {
        byte[] bytes = line.getBytes(StandardCharsets.US_ASCII);
        pipe.write(bytes, 0, bytes.length);
    }

    private static boolean reads(Pipe pipe, String line) {
        byte[] expected = line.getBytes(StandardCharsets.US_ASCII);
        for (byte one : expected) {
            // Read single bytes, because another program's response may be shorter.
            if (pipe.readExactly(1)[0] != one) {
                return false;
            }
        }
        return true;
    }

    /** Closes everything except the selected connection. It may be called repeatedly. */
    @Override
    public void close() {
        closed = true;
        keys.fail(new PeerException(
                PeerException.Code.CLOSED,
                "the transfer was stopped before it had a connection to the other side; start it again"));
        dialings.forEach(Dialing::cancel);
        listenings.forEach(Listening::close);
        handshaking.forEach(LinkPipe::abort);
    }
}
