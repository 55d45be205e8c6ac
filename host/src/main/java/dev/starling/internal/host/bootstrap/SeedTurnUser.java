package dev.starling.internal.host.bootstrap;

import dev.starling.config.TurnCredentials;
import dev.starling.core.Endpoint;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Holds the time-limited credentials for a seed's TURN server. It asks the seed as soon as the host is connected to it, and renews them every
 * hour. Add it to one host. This class is thread-safe.
 */
public final class SeedTurnUser implements HostProtocol {
    private static final Duration RENEWAL_INTERVAL = Duration.ofHours(1);
    private static final Duration TIMEOUT = Duration.ofSeconds(10);
    private static final Duration POLL_INTERVAL = Duration.ofSeconds(30);

    private final Endpoint server;
    private final AtomicBoolean asking = new AtomicBoolean();
    private volatile @Nullable ProtocolHost host;
    private volatile Optional<TurnCredentials> current = Optional.empty();
    /** The wall clock decides, because the credentials also age while the machine sleeps. */
    private volatile long renewalEpochMs;

    private volatile boolean ended;

    /** @param server the address of the TURN server */
    public SeedTurnUser(Endpoint server) {
        this.server = server;
    }

    /** Returns the latest credentials without blocking, or empty until the seed has issued some. */
    public Optional<TurnCredentials> current() {
        return current;
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
        poll(given);
    }

    private void poll(ProtocolHost on) {
        if (!ended) {
            renewIfDue();
            on.eventLoop().timer(() -> poll(on)).at(on.eventLoop().nowNs() + POLL_INTERVAL.toNanos());
        }
    }

    @Override
    public void identified(HostConnection connection, Identified identified) {
        renewIfDue();
    }

    private void renewIfDue() {
        ProtocolHost on = host;
        if (on == null || on.eventLoop().epochMs() < renewalEpochMs) {
            return;
        }
        List<HostConnection> seeds = on.connections().stream()
                .filter(one -> one.supportsProtocol(ServiceDirectory.PROTOCOL)
                        && (isAtServer(one) || on.isBootstrapPeer(one.remote())))
                // The host may also reach the seed over the other IP family.
                .sorted(Comparator.comparing(one -> !isAtServer(one)))
                .toList();
        if (!seeds.isEmpty() && asking.compareAndSet(false, true)) {
            on.spawn("TURN credentials", () -> {
                try {
                    for (HostConnection seed : seeds) {
                        if (renew(on, seed)) {
                            break;
                        }
                    }
                } finally {
                    asking.set(false);
                }
            });
        }
    }

    private boolean isAtServer(HostConnection connection) {
        return !connection.relayed()
                && connection
                        .remoteAddress()
                        .endpoint()
                        .filter(at -> at.ip().equals(server.ip()))
                        .isPresent();
    }

    private boolean renew(ProtocolHost on, HostConnection seed) {
        try {
            ServiceDirectory services = ServiceDirectory.query(seed, TIMEOUT);
            if (services.stunPort() == server.port() && !services.turnUser().isEmpty()) {
                current = Optional.of(new TurnCredentials(services.turnUser(), services.turnPassword()));
                Duration valid = isAtServer(seed) ? RENEWAL_INTERVAL : POLL_INTERVAL;
                renewalEpochMs = on.eventLoop().epochMs() + valid.toMillis();
                return true;
            }
        } catch (PeerException e) {
            // The earlier credentials last for hours, and the next poll asks again.
        }
        return false;
    }

    @Override
    public void end() {
        ended = true;
    }
}
