package dev.starling.reach;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.retry.Backoff;
import dev.starling.internal.host.libp2p.identify.AddressSelection;
import dev.starling.internal.host.liveness.Claim;
import dev.starling.internal.host.liveness.Liveness;
import dev.starling.internal.libp2p.liveness.Need;
import dev.starling.internal.libp2p.relay.RelayCodec;
import dev.starling.internal.libp2p.relay.RelayMessage;
import dev.starling.internal.libp2p.relay.RelayTalk;
import dev.starling.internal.libp2p.relay.Reservation;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamUse;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A reservation at one relay. It is renewed for as long as it is needed, and made again when the relay comes back. Runs
 * on the host's event loop unless a method states otherwise.
 */
final class RelayReservation implements Claim.Holder {
    private static final String TAG = "relay";
    private static final String CONNECTION_CLOSED = "the connection to it has closed";
    private static final int ADDRESSES_MAX = 8;
    /** The bounds for a reservation's assumed lifetime, because the relay's clock may be wrong. */
    private static final long SHORTEST_S = 60;

    /** The usual lifetime of a reservation. A later expiry may only mean that the two clocks differ. */
    private static final long LONGEST_S = 3600;

    private static final Backoff BACKOFF = Backoff.exponential(SECOND, 60 * SECOND);
    /** The number of attempts after which a relay is abandoned, unless the application has configured it. */
    private static final int ATTEMPTS = 4;

    private final ProtocolHost host;
    private final Liveness liveness;
    private final Claim claim;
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

    /** The connection of the last request. */
    private @Nullable HostConnection triedOn;

    private int failures;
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
        liveness = Liveness.of(host);
        claim = liveness.claim(relay, Need.RESERVATION, this);
        claim.set(Claim.Urgency.NORMAL);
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

    /** Requests the reservation if the relay is connected. Otherwise that happens when the claim has led to a connection. */
    void begin() {
        if (!ended && requestedOn == null) {
            triedOn = null;
            onChange();
        }
    }

    private Optional<HostConnection> best() {
        return claim.usable().reversed().stream()
                .min(Comparator.comparingInt(claim::rank).thenComparing(one -> !one.outbound()));
    }

    /** Moves a reservation or request whose connection has failed. The other one may lead to a relay that has restarted meanwhile. */
    @Override
    public void onChange() {
        boolean settled = (requestedOn != null || !addresses.isEmpty())
                && triedOn != null
                && claim.usable().contains(triedOn)
                && !liveness.isSuperseded(triedOn);
        if (!settled) {
            best().filter(one -> !one.equals(triedOn)).ifPresent(this::requestReservation);
        }
    }

    /** The relay calls this host on the connection of the latest request, and may be using the failed one. */
    @Override
    public void onConnectionFailed() {
        if (!addresses.isEmpty()) {
            begin();
        }
    }

    @Override
    public List<Multiaddr> knownAddresses() {
        return known;
    }

    @Override
    public void onSearchFailed(PeerException cause) {
        failed(String.valueOf(cause.getMessage()));
    }

    private void requestReservation(HostConnection connection) {
        requestedOn = connection;
        triedOn = connection;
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
        private boolean limited;

        ResponseHandler(HostConnection connection) {
            this.connection = connection;
        }

        @Override
        public void ready(RelayMessage message) {
            granted = message.reservation();
            limited = message.limit().limited();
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
                    liveness.onReserved(relay, limited, /* renewed= */ !addresses.isEmpty());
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
        if (ended || !connection.isOpen()) {
            lost();
            return;
        }
        failures = 0;
        refused = false;
        problems.granted(relay, named);
        holdBy(connection);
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
        if (grantedOn != null) {
            liveness.keepAlive(grantedOn, false);
        }
        grantedOn = connection;
        if (connection != null) {
            liveness.keepAlive(connection, true);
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
        next.at(host.eventLoop().nowNs()
                + BACKOFF.jitteredDelayNs(failures, host.eventLoop().random()));
    }

    private boolean isConnected() {
        return host.connections().stream().anyMatch(one -> one.remote().equals(relay) && one.isOpen());
    }

    /** Called when the last connection to the relay has closed, which ends the reservation. */
    void lost() {
        addresses = List.of();
        publishAddresses();
        if (!ended) {
            problems.failed(relay, named, CONNECTION_CLOSED);
        }
    }

    void end() {
        ended = true;
        holdBy(null);
        claim.close();
        next.at(Env.NEVER);
        addresses = List.of();
        publishAddresses();
        host.protect(relay, TAG, false);
    }
}
