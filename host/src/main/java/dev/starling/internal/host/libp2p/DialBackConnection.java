package dev.starling.internal.host.libp2p;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.libp2p.resources.ConnectionResources;
import dev.starling.internal.host.transport.DialMode;
import dev.starling.internal.host.transport.TransportConnection;
import dev.starling.internal.libp2p.resources.ConnectionScope;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.Dialing;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A dial-back connection, which tests whether a peer is reachable at one address. It is dialed from a non-listening
 * port, because a NAT would admit a listening port as a response. It is short-lived and uses a throwaway identity, so
 * the remote peer does not use it as a connection to this host. Runs on the host's event loop unless a method states
 * otherwise.
 */
final class DialBackConnection implements ConnectionLifecycleListener {
    private final Libp2pHost host;
    private final ConnectionResources connectionResources;
    private final LinkLoop home;
    private final long number;
    private final PeerId peer;
    private final ProtocolHost.ConnectCallback answer;
    private final LinkLoop.Timer end;
    private @Nullable Dialing dialing;
    private @Nullable HostedConnection connection;
    private boolean answered;

    DialBackConnection(
            Libp2pHost host,
            ConnectionResources connectionResources,
            LinkLoop home,
            long number,
            PeerId peer,
            ProtocolHost.ConnectCallback answer) {
        this.host = host;
        this.connectionResources = connectionResources;
        this.home = home;
        this.number = number;
        this.peer = peer;
        this.answer = answer;
        end = home.timer(this::onTimeout);
    }

    void begin(TransportRegistry links, Multiaddr address, Duration timeout) {
        Optional<String> refusal = connectionResources.reserve(number, false, address);
        if (refusal.isPresent()) {
            fail(refusal.get());
            return;
        }
        end.at(home.nowNs() + timeout.toNanos());
        dialing = links.dial(address, DialMode.Kind.ANONYMOUS, this::arrived, (code, reason) -> {
            connectionResources.release(number);
            fail(reason);
        });
    }

    private void onTimeout() {
        Dialing begun = dialing;
        HostedConnection made = connection;
        if (begun != null && !answered) {
            begun.cancel();
        }
        if (made == null) {
            connectionResources.release(number);
        } else {
            made.loop().execute(() -> made.abort("timeout", "the dial-back timed out"));
        }
        fail("no connection in time");
    }

    private void fail(String reason) {
        if (!answered) {
            answered = true;
            answer.failed(new PeerException(PeerException.Code.UNREACHABLE, reason));
        }
    }

    /** Runs on the connection's event loop. */
    private HostedConnection arrived(TransportConnection transport) {
        HostedConnection made =
                new HostedConnection(host, number, transport, host.anonymousSetup(transport.loop(), peer), this);
        home.execute(() -> {
            connection = made;
            ConnectionScope scope = connectionResources.of(number);
            made.loop().execute(() -> {
                if (scope == null) {
                    made.abort("cancelled", "the dial-back was cancelled");
                } else {
                    made.begin(scope);
                }
            });
        });
        return made;
    }

    @Override
    public void secured(HostedConnection made) {
        home.execute(() -> {
            // A transport with built-in security has not checked the peer id.
            if (!made.remote().equals(peer)) {
                made.loop().execute(() -> made.abort("wrong-peer", "a different peer responded"));
                fail("a different peer responded at that address: " + made.remote());
            } else if (!answered) {
                answered = true;
                made.admit(() -> {});
                answer.connected(made);
            }
        });
    }

    @Override
    public void ended(HostedConnection made, String code, String reason) {
        home.execute(() -> {
            end.at(Env.NEVER);
            connectionResources.release(number);
            fail(reason);
        });
    }

    @Override
    public void usageChanged(HostedConnection made) {
        // The connection manager does not track this connection.
    }

    @Override
    public void closing(HostedConnection made) {
        // This connection is never given to other callers.
    }

    @Override
    public void draining(HostedConnection made) {
        // No data on this connection is worth waiting for.
    }

    @Override
    public void linkClosed(HostedConnection made) {
        // The end has already been reported.
    }
}
