package dev.starling.peer.streams;

import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.PeerException;
import dev.starling.peer.link.Dialing;
import dev.starling.peer.link.Link;
import dev.starling.peer.link.LinkHandler;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.streams.share.Shares;
import dev.starling.resources.ConnectionScope;
import java.time.Duration;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A connection that is made to see whether it can be: dialed at one address, from a port on which nobody listens, since routers let
 * answers in. It ends with what it was made for: so that the other side gives it to nobody who wants a connection with this host, it is
 * made in no known name. On the home loop, except where it says otherwise.
 */
final class TrialConnection implements ConnectionFate {
    private final StreamHost host;
    private final Shares shares;
    private final LinkLoop home;
    private final long number;
    private final PeerId peer;
    private final ProtocolHost.Answer answer;
    private final LinkLoop.Timer end;
    private @Nullable Dialing dialing;
    private @Nullable HostedConnection connection;
    private boolean answered;

    TrialConnection(
            StreamHost host, Shares shares, LinkLoop home, long number, PeerId peer, ProtocolHost.Answer answer) {
        this.host = host;
        this.shares = shares;
        this.home = home;
        this.number = number;
        this.peer = peer;
        this.answer = answer;
        end = home.timer(this::timeOver);
    }

    void begin(Transports links, Multiaddr address, Duration timeout) {
        Optional<String> refusal = shares.take(number, false, address);
        if (refusal.isPresent()) {
            fail(refusal.get());
            return;
        }
        end.at(home.nowNs() + timeout.toNanos());
        dialing = links.dialUnnamed(address, this::arrived, (code, reason) -> {
            shares.giveBack(number);
            fail(reason);
        });
    }

    private void timeOver() {
        Dialing begun = dialing;
        HostedConnection made = connection;
        if (begun != null && !answered) {
            begun.cancel();
        }
        if (made == null) {
            shares.giveBack(number);
        } else {
            made.loop().execute(() -> made.abort("timeout", "the time for this trial is over"));
        }
        fail("no connection in time");
    }

    private void fail(String reason) {
        if (!answered) {
            answered = true;
            answer.failed(new PeerException(PeerException.Code.UNREACHABLE, reason));
        }
    }

    /** On the link's loop. */
    private LinkHandler arrived(Link link) {
        HostedConnection made = new HostedConnection(host, number, link, host.unnamed(link.loop(), peer), this);
        home.execute(() -> {
            connection = made;
            ConnectionScope scope = shares.of(number);
            made.loop().execute(() -> {
                if (scope == null) {
                    made.abort("cancelled", "nobody waits for this trial any more");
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
            // A transport that brings its own security has compared the peer with nobody.
            if (!made.remote().equals(peer)) {
                made.close();
                fail("another peer answers there, " + made.remote());
            } else if (!answered) {
                answered = true;
                answer.connected(made);
            }
        });
    }

    @Override
    public void over(HostedConnection made, String code, String reason) {
        home.execute(() -> {
            end.at(Env.NEVER);
            shares.giveBack(number);
            fail(reason);
        });
    }

    @Override
    public void used(HostedConnection made) {
        // Nobody looks for connections to spare.
    }

    @Override
    public void closing(HostedConnection made) {
        // Nobody is given it.
    }

    @Override
    public void leaving(HostedConnection made) {
        // Nothing of worth is written to it.
    }

    @Override
    public void gone(HostedConnection made) {
        // Its end was told.
    }
}
