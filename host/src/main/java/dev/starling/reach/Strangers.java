package dev.starling.reach;

import dev.starling.autonat.DialRequestClient;
import dev.starling.autonat.DialBackResult;
import dev.starling.autonat.AutoNatV1Stream;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.peer.Connection.Identified;
import dev.starling.peer.PeerException;
import dev.starling.peer.link.LinkLoop;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.HostProtocol;
import dev.starling.peer.protocol.ProtocolHost;
import dev.starling.peer.protocol.StreamUse;
import dev.starling.peerstore.PeerBook;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Checks whether this host accepts truly unsolicited connections. An ordinary AutoNAT server has been dialed before, so
 * an address-restricted NAT admits it. Proof requires a connection from an IP address that no listening port has
 * contacted. Such a connection either arrives on its own, or this class dials a known peer from another port and asks
 * it to dial back. Runs on the host's event loop unless a method states otherwise.
 */
final class Strangers implements HostProtocol {
    private static final long SECOND = 1_000_000_000L;
    /** The interval between requests, which is also the longest that a request takes. */
    private static final long PAUSE_NS = 20 * SECOND;

    private static final long ROUND_NS = 900 * SECOND;
    private static final int ASKED_MAX = 8;
    private static final Duration DIAL_WITHIN = Duration.ofSeconds(5);

    private final SeenAddresses seen;
    private final OpenAddresses open;
    private volatile @Nullable ProtocolHost host;
    private LinkLoop.@Nullable Timer next;
    private boolean planned;
    /** The peers that have been asked in this round. */
    private final Set<PeerId> asked = new HashSet<>();

    private long roundEndsNs;
    /** The number of requests so far, used to rotate through the unconfirmed addresses. */
    private int questions;
    /** The connection that was dialed for a request, until its identify has finished. */
    private @Nullable HostConnection visit;

    Strangers(SeenAddresses seen, OpenAddresses open) {
        this.seen = seen;
        this.open = open;
    }

    private ProtocolHost host() {
        return Objects.requireNonNull(host);
    }

    @Override
    public void begin(ProtocolHost given) {
        host = given;
        next = given.home().timer(this::due);
        open.watch(this::look);
    }

    /** Runs on the connection's event loop. */
    @Override
    public void opened(HostConnection connection) {
        ProtocolHost present = host;
        if (present != null && !connection.outbound() && isStranger(connection.remoteAddress())) {
            present.home().execute(() -> came(connection));
        }
    }

    private boolean isStranger(Multiaddr address) {
        return SeenAddresses.isPublic(address)
                && !host().hasApproached(address.endpoint().orElseThrow().ip());
    }

    /**
     * Records an unsolicited connection if it arrived at a listening port, and not at one that a traversal attempt
     * opened.
     */
    private void came(HostConnection connection) {
        Multiaddr door = connection.localAddress();
        Optional<Integer> port = door.endpoint().map(Endpoint::port);
        boolean listens = host().bound().stream()
                .anyMatch(own -> own.endpoint().map(Endpoint::port).equals(port));
        if (listens) {
            seen.by(1).stream()
                    .filter(address -> SeenAddresses.spoken(address).equals(SeenAddresses.spoken(door)))
                    .forEach(open::strangerCame);
        }
    }

    private void look() {
        if (!planned && !open.doubtful().isEmpty()) {
            plan(SECOND);
        }
    }

    private void plan(long inNs) {
        planned = true;
        Objects.requireNonNull(next).at(host().home().nowNs() + inNs);
    }

    private void due() {
        planned = false;
        visit = null;
        long nowNs = host().home().nowNs();
        if (asked.isEmpty() || nowNs >= roundEndsNs) {
            asked.clear();
            roundEndsNs = nowNs + ROUND_NS;
        }
        if (open.doubtful().isEmpty()) {
            asked.clear();
        } else if (asked.size() >= ASKED_MAX) {
            plan(roundEndsNs - nowNs);
        } else {
            plan(PAUSE_NS);
            host().book(this::visitOne);
        }
    }

    private void visitOne(PeerBook book) {
        List<PeerId> known = new ArrayList<>(book.peers());
        known.removeAll(asked);
        host().connections().forEach(connection -> known.remove(connection.remote()));
        for (PeerId peer : known.reversed()) {
            List<Multiaddr> all = book.addresses(peer, host().home().nowNs());
            if (!all.isEmpty() && all.stream().allMatch(this::isStranger)) {
                asked.add(peer);
                host().connectDirectly(peer, all, /* meeting= */ false, DIAL_WITHIN, new Visit());
                return;
            }
        }
    }

    private final class Visit implements ProtocolHost.Answer {
        @Override
        public void connected(HostConnection connection) {
            visit = connection;
        }

        @Override
        public void failed(PeerException why) {
            host().count("stranger-not-met");
        }
    }

    @Override
    public void identified(HostConnection connection, Identified said) {
        HostConnection made = visit;
        if (made == null || made.number() != connection.number()) {
            return;
        }
        visit = null;
        List<Multiaddr> doubtful = open.doubtful();
        if (!doubtful.isEmpty()) {
            ask(connection, doubtful.get(Math.floorMod(questions++, doubtful.size())));
        }
    }

    /** Requests a dial-back. The inbound connection itself is the proof, so the nonce is not checked. */
    private void ask(HostConnection server, Multiaddr address) {
        StreamUse.Result<DialBackResult> answer = new StreamUse.Result<>() {
            @Override
            public void ready(DialBackResult verdict) {
                if (verdict.outcome() == DialBackResult.Outcome.UNREACHABLE) {
                    server.remoteAddress()
                            .endpoint()
                            .ifPresent(from -> host().home()
                                    .execute(() -> open.strangerMissed(
                                            address, from.ip().prefix())));
                }
            }

            @Override
            public void ended(String code, String reason) {}
        };
        if (server.speaks(DialRequestClient.PROTOCOL)) {
            DialRequestClient asker =
                    new DialRequestClient(List.of(address), host().home().random().nextLong());
            server.loop().execute(() -> server.open(List.of(DialRequestClient.PROTOCOL), new StreamUse<>(asker, answer)));
        } else if (server.speaks(AutoNatV1Stream.PROTOCOL)) {
            AutoNatV1Stream<DialBackResult> asker =
                    AutoNatV1Stream.client(host().identity().peerId(), List.of(address));
            server.loop().execute(() -> server.open(List.of(AutoNatV1Stream.PROTOCOL), new StreamUse<>(asker, answer)));
        }
    }

    @Override
    public void end() {
        Objects.requireNonNull(next).at(Env.NEVER);
    }
}
