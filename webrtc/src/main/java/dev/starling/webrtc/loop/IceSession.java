package dev.starling.webrtc.loop;

import dev.starling.core.Endpoint;
import dev.starling.dtls.DtlsCertificate;
import dev.starling.dtls.DtlsMachine;
import dev.starling.dtls.Fingerprint;
import dev.starling.ice.Candidate;
import dev.starling.ice.IceAgent;
import dev.starling.ice.IceConfig;
import dev.starling.ice.IceCredentials;
import dev.starling.sctp.SctpConfig;
import dev.starling.sdp.SessionDescription;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** A session with its own socket, ICE agent and certificate, which is negotiated by offer and answer (RFC 8829). */
public final class IceSession extends SessionRunner {
    private static final int EARLY_DATAGRAMS_MAX = 4;

    /** Receives what must be signalled to the remote peer, on the loop. */
    public interface Signals {
        /** Reports a local candidate. */
        void gathered(Candidate candidate);

        /** Reports that no more candidates are expected. */
        default void gatheringComplete() {}
    }

    private final boolean offerer;
    private final IceCredentials credentials;
    private final DtlsCertificate certificate;
    private final IceAgent agent;
    private final List<Candidate> candidates = new ArrayList<>();
    /** The DTLS datagrams that have arrived before the remote description or before a pair became valid. */
    private final List<byte[]> early = new ArrayList<>(0);

    private Signals signals = candidate -> {};
    private @Nullable SessionDescription remote;
    private Endpoint local;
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
        this.credentials = credentials;
        local = new Endpoint(loop.ip(), 0);
        certificate = DtlsCertificate.generate(loop.random());
        agent = new IceAgent(config, credentials, offerer, loop.ip(), new FromAgent(), loop.random());
    }

    /** Opens the socket without gathering candidates, for a remote peer that needs none. */
    public void start(Handler handler) {
        open(handler, () -> {});
    }

    /** Opens the socket and gathers candidates. */
    public void start(Handler handler, Sockets sockets, Signals listener) {
        signals = listener;
        open(handler, () -> sockets.scanned().onValue(known -> loop.execute(() -> gather(sockets.expand(local)))));
    }

    private void open(Handler handler, Runnable opened) {
        register(handler);
        socket = loop.openSocket(new SocketLoop.SocketHandler() {
            @Override
            public void opened(Endpoint bound) {
                local = bound;
                opened.run();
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
            agent.gather(hosts.size() > 1 ? hosts.subList(0, hosts.size() - 1) : hosts, loop.env());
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
     * @throws IllegalArgumentException if one has been set, or if an offer is given in place of an answer
     */
    public void setRemote(SessionDescription description) {
        if (remote != null) {
            throw new IllegalArgumentException("the remote description is already set; renegotiation is not supported");
        }
        if (offerer && description.setup() == SessionDescription.Setup.ACTPASS) {
            throw new IllegalArgumentException("expected an answer, but a=setup:actpass marks an offer");
        }
        remote = description;
        if (!hasEnded()) {
            agent.setRemote(description.ice(), description.lite());
            description.candidates().forEach(this::addCandidate);
            restartConnectTimeout();
        }
    }

    /** Adds a candidate that the remote peer has signalled. */
    public void addCandidate(Candidate candidate) {
        agent.addCandidate(candidate, loop.env().nowNs());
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

    @Override
    long tickPath() {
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
