package dev.starling.reach;

import static dev.starling.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.peer.PeerException;
import dev.starling.peer.libp2p.identify.AddressSelection;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.listen.LimitedRelays;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.relay.RelayCodec;
import dev.starling.relay.RelayMessage;
import dev.starling.relay.RelayTalk;
import dev.starling.relay.Reservation;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A reservation at one relay. It is renewed for as long as it is needed, and made again when the relay comes back. Runs
 * on the host's event loop unless a method states otherwise.
 */
final class RelayReservation {
    private static final String TAG = "relay";
    private static final String CONNECTION_CLOSED = "the connection to it has closed";
    private static final Duration RELAY_DIAL_TIMEOUT = Duration.ofSeconds(15);
    private static final int ADDRESSES_MAX = 8;
    /** The bounds for a reservation's assumed lifetime, because the relay's clock may be wrong. */
    private static final long SHORTEST_S = 60;

    /** The usual lifetime of a reservation. A later expiry may only mean that the two clocks differ. */
    private static final long LONGEST_S = 3600;

    private static final long INITIAL_BACKOFF_NS = SECOND;
    /**
     * A reservation that has lasted this long is requested again without backoff when it is lost, because the local
     * router may have restarted.
     */
    private static final long LASTING_NS = 10 * SECOND;

    /**
     * The keep-alive interval, as in rust-libp2p's QUIC. Only outgoing traffic detects a lost NAT mapping, and the host
     * is unreachable until then.
     */
    private static final long KEEP_ALIVE_NS = 5 * SECOND;

    private static final long SOON_NS = SECOND / 5;
    private static final long MAX_BACKOFF_NS = 60 * SECOND;
    /** The number of attempts after which a relay is abandoned, unless the application has configured it. */
    private static final int ATTEMPTS = 4;

    private final ProtocolHost host;
    private final PeerId relay;
    private final List<Multiaddr> known;
    private final boolean named;
    private final ReservationProblems problems;
    private final Runnable onRefused;
    private final Runnable onAbandoned;
    private final LinkLoop.Timer next;
    private volatile List<Multiaddr> addresses = List.of();
    /** The connection on which the reservation was granted. */
    private @Nullable HostConnection grantedOn;

    /** The connection of the request in flight, or null. */
    private @Nullable HostConnection requestedOn;

    private int failures;
    private long grantedNs;
    private boolean asking;
    private boolean refused;
    private boolean ended;
    private boolean advertised = true;

    /**
     * @param known the relay's addresses, if they are known
     * @param named whether the application has configured this relay, in which case it is retried indefinitely
     * @param onRefused called when the relay has answered a request without granting it
     * @param onAbandoned called when the relay is abandoned
     */
    RelayReservation(
            ProtocolHost host,
            PeerId relay,
            List<Multiaddr> known,
            boolean named,
            ReservationProblems problems,
            Runnable onRefused,
            Runnable onAbandoned) {
        this.problems = problems;
        this.host = host;
        this.relay = relay;
        this.known = known;
        this.named = named;
        this.onRefused = onRefused;
        this.onAbandoned = onAbandoned;
        next = host.eventLoop().timer(this::begin);
    }

    /**
     * Returns this host's circuit addresses at the relay, or an empty list without a reservation. May be called from
     * any thread.
     */
    List<Multiaddr> addresses() {
        return addresses;
    }

    /** Returns whether the application has configured this relay. */
    boolean isNamed() {
        return named;
    }

    /** Returns whether the relay has refused the last request, and another relay may take its place. */
    boolean isReplaceable() {
        return refused && !named && addresses.isEmpty();
    }

    /** Ends the attempts at this relay. */
    void abandon() {
        end();
        onAbandoned.run();
    }

    void begin() {
        if (ended || asking) {
            return;
        }
        asking = true;
        host.connect(relay, known, RELAY_DIAL_TIMEOUT, new ProtocolHost.Answer() {
            @Override
            public void connected(HostConnection connection) {
                requestReservation(connection);
            }

            @Override
            public void failed(PeerException why) {
                RelayReservation.this.failed(String.valueOf(why.getMessage()));
            }
        });
    }

    /**
     * Requests the reservation on a new connection, unless a working one holds or requests it. The relay may have seen a disconnect
     * that this host did not, and the backoff of an outage need not be waited out.
     */
    void onNewConnection(HostConnection connection) {
        HostConnection before = asking ? requestedOn : addresses.isEmpty() ? null : grantedOn;
        // A running dial is completed by the new connection.
        boolean needed = before == null
                ? !asking
                : !before.isOpen() || before.activityMonitor().isSilent();
        if (!ended && needed) {
            asking = true;
            requestReservation(connection);
        }
    }

    private void requestReservation(HostConnection connection) {
        requestedOn = connection;
        connection
                .loop()
                .execute(() -> connection.open(
                        List.of(RelayCodec.HOP.protocol()),
                        new StreamUse<>(
                                RelayTalk.asking(RelayCodec.HOP, RelayMessage.reserve()),
                                new ResponseHandler(connection))));
    }

    /** Receives the relay's response. Runs on the connection's event loop. */
    private final class ResponseHandler implements StreamUse.Result<RelayMessage> {
        private final HostConnection connection;
        private Optional<Reservation> granted = Optional.empty();

        ResponseHandler(HostConnection connection) {
            this.connection = connection;
        }

        @Override
        public void ready(RelayMessage message) {
            granted = message.reservation();
            LimitedRelays.record(host, relay, message.limit());
        }

        @Override
        public void opened(OpenedStream stream) {
            stream.finish();
        }

        @Override
        public void ended(String code, String reason) {
            host.eventLoop().execute(() -> {
                if (!connection.equals(requestedOn)) {
                    return;
                }
                requestedOn = null;
                if (granted.isPresent()) {
                    granted(granted.get(), connection);
                } else {
                    host.incrementCounter(code.equals(StreamUse.DONE) ? "relay-no-reservation-given" : code);
                    refused = connection.isOpen();
                    failed(code.equals(StreamUse.DONE) ? "its response has no reservation" : reason);
                    onRefused.run();
                }
            });
        }
    }

    private void granted(Reservation reservation, HostConnection connection) {
        asking = false;
        if (ended || !connection.isOpen()) {
            lost();
            return;
        }
        failures = 0;
        refused = false;
        problems.granted(relay, named);
        holdBy(connection);
        grantedNs = host.eventLoop().nowNs();
        host.protect(relay, TAG, true);
        List<Multiaddr> circuitAddresses = reservation.addresses().stream()
                .filter(address -> !address.has(MultiaddrProtocol.P2P_CIRCUIT))
                .filter(address -> address.peerId().equals(Optional.of(relay))
                        && address.withoutPeerId().isPresent())
                .map(address -> address.encapsulate(RelayClient.ANYWHERE))
                .toList();
        // If the relay lists no address, use the address of this connection.
        addresses = circuitAddresses.isEmpty()
                ? List.of(RelayClient.circuit(connection))
                : AddressSelection.fit(circuitAddresses, ADDRESSES_MAX);
        publishAddresses();
        LinkLoop home = host.eventLoop();
        long seconds = Math.clamp(reservation.expiresAtS() - home.epochMs() / 1000, SHORTEST_S, LONGEST_S);
        next.at(home.nowNs() + seconds * SECOND / 2);
    }

    private void holdBy(@Nullable HostConnection connection) {
        HostConnection before = grantedOn;
        grantedOn = connection;
        if (before != null) {
            before.loop().execute(before.activityMonitor()::removeIdleCallback);
        }
        if (connection != null && connection.supportsProtocol(PathMonitor.PROTOCOL)) {
            connection
                    .loop()
                    .execute(() -> connection
                            .activityMonitor()
                            .whenIdle(KEEP_ALIVE_NS, () -> LivenessProbe.sendKeepAlive(connection)));
        }
    }

    /** Sets whether the circuit addresses are advertised. */
    void setAdvertised(boolean wanted) {
        if (advertised != wanted) {
            advertised = wanted;
            publishAddresses();
        }
    }

    private void publishAddresses() {
        host.setExternalAddresses(addressSource(), advertised ? addresses : List.of());
    }

    private String addressSource() {
        return TAG + " " + relay;
    }

    private void failed(String cause) {
        asking = false;
        failures++;
        if (ended) {
            return;
        }
        problems.failed(relay, named, cause);
        // An abandoned relay that stays connected is not asked for minutes, which only a refusal justifies.
        if (!named && failures >= ATTEMPTS && (refused || !isConnected())) {
            abandon();
            return;
        }
        long backoffNs = Math.min(MAX_BACKOFF_NS, INITIAL_BACKOFF_NS << Math.min(failures - 1, 10));
        long jitterNs = host.eventLoop().random().nextLong(backoffNs / 4 + 1);
        next.at(host.eventLoop().nowNs() + backoffNs + jitterNs);
    }

    private boolean isConnected() {
        return host.connections().stream().anyMatch(one -> one.remote().equals(relay) && one.isOpen());
    }

    /** Renews the reservation if its connection has closed. The remaining one may lead to a relay that has restarted meanwhile. */
    void onPartialDisconnect(HostConnection closed) {
        if (closed.equals(grantedOn) && !asking && !ended) {
            next.at(host.eventLoop().nowNs());
        }
    }

    /** Called when the last connection to the relay has closed, which ends the reservation. */
    void lost() {
        addresses = List.of();
        publishAddresses();
        if (!ended) {
            problems.failed(relay, named, CONNECTION_CLOSED);
        }
        if (asking || ended) {
            return;
        }
        LinkLoop home = host.eventLoop();
        if (home.nowNs() - grantedNs < LASTING_NS) {
            failed(CONNECTION_CLOSED);
        } else {
            next.at(home.nowNs() + home.random().nextLong(SOON_NS));
        }
    }

    void end() {
        ended = true;
        holdBy(null);
        next.at(Env.NEVER);
        addresses = List.of();
        publishAddresses();
        host.protect(relay, TAG, false);
    }
}
