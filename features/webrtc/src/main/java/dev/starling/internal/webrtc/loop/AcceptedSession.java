package dev.starling.internal.webrtc.loop;

import dev.starling.core.Endpoint;
import dev.starling.internal.webrtc.datachannel.DirectListener;
import dev.starling.internal.webrtc.dtls.DtlsCertificate;
import dev.starling.internal.webrtc.dtls.DtlsCookies;
import dev.starling.internal.webrtc.dtls.Fingerprint;
import dev.starling.internal.webrtc.sctp.SctpConfig;
import java.time.Duration;
import java.util.List;

/** A session that a webrtc-direct listener has accepted. It accepts any certificate, which Noise then authenticates. */
public final class AcceptedSession extends SessionRunner {
    /** The time for DTLS and SCTP. At 20 % loss, browsers need up to 8 seconds. */
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(15);

    private final DirectListener.Route route;
    private final DtlsCertificate certificate;
    private final Runnable released;

    /**
     * Creates the session for a client.
     *
     * @param released runs when the session has ended
     */
    public AcceptedSession(
            SocketLoop loop, DirectListener.Route route, DtlsCertificate certificate, Runnable released) {
        super(loop, CONNECT_TIMEOUT);
        this.route = route;
        this.certificate = certificate;
        this.released = released;
    }

    /** Starts the handshake, and returns the receiver for the client's datagrams. */
    public DirectListener.Receiver start(DtlsCookies.Verdict.Verified hello, Handler handler) {
        register(handler);
        createSession(false, certificate, List.of(), SctpConfig.DEFAULT).continueAfter(hello);
        return this::deliver;
    }

    @Override
    void transmit(byte[] datagram) {
        loop.send(SocketLoop.FIRST_SOCKET, route.address(), datagram);
    }

    @Override
    String diagnosis() {
        return route.address() + " did not complete the handshake";
    }

    @Override
    void established() {
        route.established();
    }

    @Override
    void release() {
        route.close();
        released.run();
    }

    @Override
    public Endpoint remoteAddress() {
        return route.address();
    }

    @Override
    public Endpoint localAddress() {
        return loop.firstAddress();
    }

    @Override
    public Fingerprint fingerprint() {
        return certificate.fingerprint();
    }
}
