package dev.starling.reach;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.MultiaddrProtocol;
import dev.starling.encoding.PeerId;
import dev.starling.peer.PeerException;
import dev.starling.peer.link.LinkLoop;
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
 * A reservation with one relay, renewed for as long as it is wanted and made again when the relay comes back. On the home loop,
 * except where it says otherwise.
 */
final class RelayPlace {
    private static final String TAG = "relay";
    private static final Duration RELAY_WITHIN = Duration.ofSeconds(15);
    private static final long SECOND = 1_000_000_000L;
    private static final int ADDRESSES_MAX = 8;
    /** A relay's clock may be wrong: no reservation is taken for shorter or longer than this. */
    private static final long SHORTEST_S = 60;

    private static final long LONGEST_S = 7200;
    private static final long FIRST_PAUSE_NS = SECOND;
    /** A place that has lasted so long is asked for again at once when it is lost: it may be our own router that has restarted. */
    private static final long LASTING_NS = 10 * SECOND;

    /** Only who says something finds out that his router has restarted, and until then nobody can call him. As rust-libp2p's QUIC. */
    private static final long IDLE_NS = 5 * SECOND;

    private static final long SOON_NS = SECOND / 5;
    private static final long LONGEST_PAUSE_NS = 60 * SECOND;
    /** A relay that nobody has named is given up after so many attempts. */
    private static final int ATTEMPTS = 4;

    private final ProtocolHost host;
    private final PeerId relay;
    private final List<Multiaddr> known;
    private final boolean named;
    private final Runnable givenUp;
    private final LinkLoop.Timer next;
    private volatile List<Multiaddr> addresses = List.of();
    /** On which the place was given. */
    private @Nullable HostConnection grantedOn;

    private int failures;
    private long grantedNs;
    private boolean asking;
    private boolean ended;
    private boolean told = true;

    /**
     * @param known the relay's addresses, where they are known
     * @param named whether the user wants this relay; another one is asked for without end
     * @param givenUp told when the relay is not asked any more
     */
    RelayPlace(ProtocolHost host, PeerId relay, List<Multiaddr> known, boolean named, Runnable givenUp) {
        this.host = host;
        this.relay = relay;
        this.known = known;
        this.named = named;
        this.givenUp = givenUp;
        next = host.home().timer(this::begin);
    }

    /** Where others reach us by way of this relay; empty while it has not agreed. From any thread. */
    List<Multiaddr> addresses() {
        return addresses;
    }

    void begin() {
        if (ended || asking) {
            return;
        }
        asking = true;
        host.connect(relay, known, RELAY_WITHIN, new ProtocolHost.Answer() {
            @Override
            public void connected(HostConnection connection) {
                ask(connection);
            }

            @Override
            public void failed(PeerException why) {
                RelayPlace.this.failed();
            }
        });
    }

    /** A new connection takes over from one whose way was lost: the relay may have seen us go, though we never saw it go. */
    void cameAgain(HostConnection connection) {
        HostConnection before = grantedOn;
        if (!ended
                && !asking
                && !addresses.isEmpty()
                && before != null
                && (!before.isOpen() || before.traffic().isSilent())) {
            asking = true;
            ask(connection);
        }
    }

    private void ask(HostConnection connection) {
        connection
                .loop()
                .execute(() -> connection.open(
                        List.of(RelayCodec.HOP.protocol()),
                        new StreamUse<>(
                                RelayTalk.asking(RelayCodec.HOP, RelayMessage.reserve()), new Answer(connection))));
    }

    /** The relay's answer; on the connection's loop. */
    private final class Answer implements StreamUse.Result<RelayMessage> {
        private final HostConnection connection;
        private Optional<Reservation> granted = Optional.empty();

        Answer(HostConnection connection) {
            this.connection = connection;
        }

        @Override
        public void ready(RelayMessage message) {
            granted = message.reservation();
        }

        @Override
        public void opened(OpenedStream stream) {
            stream.finish();
        }

        @Override
        public void ended(String code, String reason) {
            host.home().execute(() -> {
                if (granted.isPresent()) {
                    granted(granted.get(), connection);
                } else {
                    host.count(code.equals(StreamUse.DONE) ? "relay-no-reservation-given" : code);
                    failed();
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
        holdBy(connection);
        grantedNs = host.home().nowNs();
        host.protect(relay, TAG, true);
        List<Multiaddr> ways = reservation.addresses().stream()
                .filter(address -> !address.has(MultiaddrProtocol.P2P_CIRCUIT))
                .filter(address -> address.peerId().equals(Optional.of(relay))
                        && address.withoutPeerId().isPresent())
                .limit(ADDRESSES_MAX)
                .map(address -> address.encapsulate(RelayClient.ANYWHERE))
                .toList();
        // A relay that names none is where we have found it.
        addresses = ways.isEmpty() ? List.of(RelayClient.circuit(connection)) : ways;
        show();
        LinkLoop home = host.home();
        long seconds = Math.clamp(reservation.expiresAtS() - home.epochMs() / 1000, SHORTEST_S, LONGEST_S);
        next.at(home.nowNs() + seconds * SECOND / 2);
    }

    private void holdBy(@Nullable HostConnection connection) {
        HostConnection before = grantedOn;
        grantedOn = connection;
        if (before != null) {
            before.loop().execute(before.traffic()::neverIdle);
        }
        if (connection != null && connection.speaks(LostWays.PROTOCOL)) {
            connection.loop().execute(() -> connection.traffic().whenIdle(IDLE_NS, () -> Doubt.greet(connection)));
        }
    }

    /** Whether others are told that we are reached there. */
    void tell(boolean wanted) {
        if (told != wanted) {
            told = wanted;
            show();
        }
    }

    private void show() {
        host.reachedAt(way(), told ? addresses : List.of());
    }

    private String way() {
        return TAG + " " + relay;
    }

    private void failed() {
        asking = false;
        failures++;
        if (ended) {
            return;
        }
        if (!named && failures >= ATTEMPTS) {
            end();
            givenUp.run();
            return;
        }
        long pauseNs = Math.min(LONGEST_PAUSE_NS, FIRST_PAUSE_NS << Math.min(failures - 1, 10));
        long spreadNs = host.home().random().nextLong(pauseNs / 4 + 1);
        next.at(host.home().nowNs() + pauseNs + spreadNs);
    }

    /** The last connection with the relay has gone, and the reservation with it. */
    void lost() {
        addresses = List.of();
        show();
        if (asking || ended) {
            return;
        }
        LinkLoop home = host.home();
        if (home.nowNs() - grantedNs < LASTING_NS) {
            failed();
        } else {
            next.at(home.nowNs() + home.random().nextLong(SOON_NS));
        }
    }

    void end() {
        ended = true;
        holdBy(null);
        next.at(Env.NEVER);
        addresses = List.of();
        show();
        host.protect(relay, TAG, false);
    }
}
