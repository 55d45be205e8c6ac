package dev.starling.internal.webrtc.loop;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.encoding.Multiaddr;
import dev.starling.internal.host.loop.DatagramEventLoop;
import dev.starling.internal.webrtc.dtls.DtlsCertificate;
import dev.starling.internal.webrtc.dtls.DtlsMachine;
import dev.starling.internal.webrtc.dtls.Fingerprint;
import dev.starling.internal.webrtc.ice.Candidate;
import dev.starling.internal.webrtc.ice.CandidateLine;
import dev.starling.internal.webrtc.ice.IceAgent;
import dev.starling.internal.webrtc.ice.IceConfig;
import dev.starling.internal.webrtc.ice.IceCredentials;
import dev.starling.internal.webrtc.ice.MdnsResolver;
import dev.starling.internal.webrtc.sctp.SctpConfig;
import dev.starling.internal.webrtc.sdp.SessionDescription;
import dev.starling.libp2p.PeerBook;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** A session with its own socket, ICE agent and certificate, which is negotiated by offer and answer (RFC 8829). */
public final class IceSession extends SessionRunner {
    private static final int EARLY_DATAGRAMS_MAX = 4;
    private static final int NAMES_MAX = 8;

    /** Receives what must be signalled to the remote peer, on the loop. */
    public interface Signals {
        /** Reports a local candidate. */
        void gathered(Candidate candidate);

        /** Reports that no more candidates are expected. */
        default void gatheringComplete() {}
    }

    private final boolean offerer;
    private final boolean relayOnly;
    private final IceCredentials credentials;
    private final DtlsCertificate certificate;
    private final IceAgent agent;
    private final List<CandidateLine> candidates = new ArrayList<>();
    /** The DTLS datagrams that have arrived before the remote description or before a pair became valid. */
    private final List<byte[]> early = new ArrayList<>(0);

    private Signals signals = candidate -> {};
    private @Nullable SessionDescription remote;
    private @Nullable Sockets sockets;
    private Endpoint local;
    private int names;
    private int socket;
    private boolean gathered;
    private boolean started;

    /**
     * Creates a session. The offerer is the controlling agent.
     *
     * @param connectTimeout the limit until the remote description arrives, and again from then until the session is
     *     connected
     */
    public IceSession(
            SocketLoop loop, IceConfig config, IceCredentials credentials, boolean offerer, Duration connectTimeout) {
        super(loop, connectTimeout);
        this.offerer = offerer;
        relayOnly = config.relayOnly();
        this.credentials = credentials;
        local = new Endpoint(loop.ip(), 0);
        certificate = DtlsCertificate.generate(loop.random());
        agent = new IceAgent(config, credentials, offerer, loop.ip(), loop.pacer(), new FromAgent(), loop.random());
    }

    /**
     * Opens the socket for a dial by webrtc-direct, which needs no local candidates.
     *
     * @param trusted whether the application has supplied the address, so that no amplification limit applies
     */
    public void startDial(Handler handler, boolean trusted) {
        if (trusted) {
            agent.dialing();
        }
        open(handler, () -> {});
    }

    /** Opens the socket and gathers candidates. */
    public void start(Handler handler, Sockets owner, Signals listener) {
        signals = listener;
        sockets = owner;
        open(
                handler,
                () -> owner.localAddresses()
                        .scanned()
                        .onValue(known ->
                                loop.execute(() -> gather(owner.localAddresses().expand(local)))));
    }

    private void open(Handler handler, Runnable opened) {
        register(handler);
        socket = loop.openSocket(new DatagramEventLoop.SocketHandler() {
            @Override
            public void opened(Endpoint bound) {
                local = bound;
                opened.run();
                wake();
            }

            @Override
            public void failed(String reason) {
                abort("socket-failed", "the UDP socket of the WebRTC connection failed: " + reason);
            }

            @Override
            public void received(Endpoint from, byte[] datagram) {
                agent.receive(from, datagram, loop.env());
                wake();
            }
        });
    }

    private void gather(List<Endpoint> hosts) {
        if (!hasEnded()) {
            // The loopback address is a candidate only on a machine without a network (RFC 8445 §5.1.1.1).
            List<Endpoint> shared =
                    hosts.stream().filter(host -> !host.ip().isLoopback()).toList();
            agent.gather(shared.isEmpty() ? hosts : shared, loop.env());
            wake();
        }
    }

    /** Returns the offer or the answer with the candidates so far. An answer requires {@link #setRemote} first. */
    public SessionDescription description() {
        SessionDescription offer = offerer ? null : Objects.requireNonNull(remote);
        SessionDescription.Setup answered =
                isClient() ? SessionDescription.Setup.ACTIVE : SessionDescription.Setup.PASSIVE;
        return new SessionDescription(
                credentials,
                false,
                List.of(fingerprint()),
                offer == null ? SessionDescription.Setup.ACTPASS : answered,
                SctpConfig.PORT,
                SctpConfig.DEFAULT.messageBytesMax(),
                candidates,
                gathered,
                offer == null ? List.of(SessionDescription.Section.DATA) : offer.sections());
    }

    private boolean isClient() {
        return remote != null && remote.setup() != SessionDescription.Setup.ACTIVE;
    }

    /**
     * Sets the remote offer or answer.
     *
     * @param signalledBytes the size in which it has arrived, which limits the checks to addresses that do not respond
     * @throws IllegalArgumentException if one has been set, or if an offer is given in place of an answer
     */
    public void setRemote(SessionDescription description, int signalledBytes) {
        if (remote != null) {
            throw new IllegalArgumentException(
                    "the remote description is already set; ICE restart and renegotiation are not supported");
        }
        if (offerer && description.setup() == SessionDescription.Setup.ACTPASS) {
            throw new IllegalArgumentException("expected an answer, but a=setup:actpass marks an offer");
        }
        remote = description;
        if (!hasEnded()) {
            agent.setRemote(description.ice(), description.lite());
            agent.signalled(signalledBytes);
            description.candidates().forEach(candidate -> addCandidate(candidate, 0));
            restartConnectTimeout();
        }
    }

    /** Returns whether {@link #setRemote} has been called. */
    public boolean hasRemote() {
        return remote != null;
    }

    /** Adds a candidate that the remote peer has signalled, in a message of the given size. */
    public void addCandidate(CandidateLine line, int signalledBytes) {
        if (hasEnded()) {
            return;
        }
        agent.signalled(signalledBytes);
        switch (line) {
            case Candidate candidate -> agent.addCandidate(candidate, loop.env().nowNs());
            case CandidateLine.Named named -> resolve(named);
            case CandidateLine.Unsupported unsupported ->
                agent.skipCandidate(
                        "ice-candidate-unusable", "they use " + unsupported.feature() + ", which is not supported");
        }
        wake();
    }

    private void resolve(CandidateLine.Named named) {
        Sockets owner = Objects.requireNonNull(sockets);
        if (relayOnly) {
            agent.skipCandidate("ice-candidate-refused", "they have .local names, which relayOnly does not resolve");
        } else if (names >= NAMES_MAX) {
            agent.skipCandidate("ice-candidate-refused", "they exceed the limit of " + NAMES_MAX + " .local names");
        } else {
            names++;
            Runnable lookup = () -> loop.localNames()
                    .resolve(named.name(), owner.localAddresses().networks(), answer -> resolved(named, answer));
            owner.localAddresses().scanned().onValue(known -> loop.execute(lookup));
        }
    }

    private void resolved(CandidateLine.Named named, Optional<MdnsResolver.Answer> result) {
        if (hasEnded()) {
            return;
        }
        if (result.isEmpty()) {
            agent.skipCandidate("mdns-unresolved", "their .local names were not found in the local network");
            return;
        }
        loop.count("mdns-resolved");
        MdnsResolver.Answer answer = result.get();
        Candidate candidate = named.at(answer.ip());
        // The address comes from a neighbour, which may name other neighbours but not the services of this machine.
        boolean vouched = !answer.own()
                && PeerBook.acceptable(Multiaddr.of(candidate.address(), "udp"), Optional.of(answer.responder()));
        agent.addResolved(candidate, vouched, loop.env().nowNs());
        wake();
    }

    /** Returns whether the session passes through a TURN server. */
    public boolean isRelayed() {
        return agent.isRelayed();
    }

    private final class FromAgent implements IceAgent.Listener {
        @Override
        public void transmit(Endpoint to, byte[] datagram) {
            loop.send(socket, to, datagram);
        }

        @Override
        public void gathered(Candidate candidate) {
            candidates.add(candidate);
            signals.gathered(candidate);
        }

        @Override
        public void gatheringComplete() {
            if (relayOnly && candidates.isEmpty()) {
                String reason = "relayOnly leaves no candidate, because " + String.join("; ", agent.serverProblems());
                loop.execute(() -> abort("no-candidate", reason));
                return;
            }
            gathered = true;
            signals.gatheringComplete();
        }

        @Override
        public void connected() {
            SessionDescription description = Objects.requireNonNull(remote);
            SctpConfig config = SctpConfig.DEFAULT.remotePort(description.sctpPort());
            createSession(isClient(), certificate, description.fingerprints(), config)
                    .start(loop.env());
            started = true;
            early.forEach(IceSession.this::deliver);
            early.clear();
        }

        @Override
        public void received(byte[] datagram) {
            if (!DtlsMachine.isDtls(datagram)) {
                loop.count("not-dtls");
            } else if (started) {
                deliver(datagram);
            } else if (early.size() < EARLY_DATAGRAMS_MAX) {
                early.add(datagram);
            } else {
                loop.count("dtls-too-early");
            }
        }

        @Override
        public void disconnected(String reason) {
            abort("timeout", reason);
        }

        @Override
        public void count(String name) {
            loop.count(name);
        }
    }

    @Override
    void transmit(byte[] datagram) {
        agent.send(datagram, loop.env());
    }

    @Override
    String diagnosis() {
        return started ? remoteAddress() + " answers checks but did not complete the handshake" : agent.diagnosis();
    }

    /**
     * A webrtc-direct listener keeps no state for the checks before the handshake. It needs a later check to recognize
     * this session at another address.
     */
    @Override
    void established() {
        if (Objects.requireNonNull(remote).lite()) {
            agent.renewConsent();
            wake();
        }
    }

    @Override
    long tickPath() {
        if (local.port() == 0) {
            // A check would be dropped, because the socket is not open yet.
            return Env.NEVER;
        }
        agent.tick(loop.env());
        return agent.deadlineNs();
    }

    @Override
    void release() {
        agent.close(loop.env());
        loop.closeSocket(socket);
    }

    @Override
    public Endpoint remoteAddress() {
        return agent.remoteAddress().orElseThrow();
    }

    @Override
    public Endpoint localAddress() {
        return local;
    }

    @Override
    public Fingerprint fingerprint() {
        return certificate.fingerprint();
    }
}
