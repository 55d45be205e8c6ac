package dev.starling.internal.host.libp2p;

import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.HostCertificates;
import dev.starling.internal.host.CachingProofVerifier;
import dev.starling.internal.libp2p.security.NoiseLimits;
import dev.starling.internal.libp2p.security.NoiseMachine;
import dev.starling.internal.libp2p.security.NoiseSetup;
import dev.starling.internal.libp2p.security.NoiseStaticKey;
import dev.starling.internal.libp2p.security.TlsLimits;
import dev.starling.internal.libp2p.security.TlsMachine;
import dev.starling.internal.libp2p.security.TlsSetup;
import dev.starling.internal.libp2p.swarm.ConnectionSetup;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.LinkLoop;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The Noise static key and the TLS certificates of an identity. They are created on first use and shared by all
 * connections. This class is thread-safe.
 */
final class HandshakeCredentials {
    private final Identity identity;
    private final CachingProofVerifier verified;
    private final Object lock = new Object();
    private @Nullable HostCertificates certificates;
    private @Nullable NoiseStaticKey staticKey;

    HandshakeCredentials(Identity identity, CachingProofVerifier verified) {
        this.identity = identity;
        this.verified = verified;
    }

    /** Returns the security protocol with the given name for one connection. Runs on the link's event loop. */
    ConnectionSetup.Security security(
            String name, LinkLoop loop, boolean dialer, Optional<PeerId> expected, long timeoutNs) {
        List<String> muxers = List.of(ConnectionSetup.YAMUX);
        return switch (name) {
            case "noise" -> {
                Optional<NoiseStaticKey> own = Optional.of(staticKey(loop));
                NoiseLimits usual = NoiseLimits.DEFAULT;
                NoiseLimits limits = timeoutNs == usual.handshakeNs()
                        ? usual
                        : new NoiseLimits(timeoutNs, usual.payloadBytesMax(), usual.muxersMax(), usual.framesMax());
                yield new ConnectionSetup.Security(
                        NoiseMachine.PROTOCOL,
                        () -> new NoiseMachine(
                                new NoiseSetup(identity, own, verified, dialer, expected, muxers, limits)));
            }
            // Creating certificates is the slowest part of startup, so it waits until TLS has been negotiated.
            case "tls" ->
                new ConnectionSetup.Security(
                        TlsMachine.PROTOCOL,
                        () -> new TlsMachine(new TlsSetup(
                                certificates(loop), verified, dialer, expected, muxers, TlsLimits.DEFAULT)));
            default ->
                throw new PeerException(
                        PeerException.Code.UNSUPPORTED, "unknown security protocol " + name + "; use noise or tls");
        };
    }

    private NoiseStaticKey staticKey(LinkLoop loop) {
        synchronized (lock) {
            NoiseStaticKey made = staticKey;
            if (made == null) {
                made = NoiseStaticKey.make(identity, loop.random());
                staticKey = made;
            }
            return made;
        }
    }

    private HostCertificates certificates(LinkLoop loop) {
        synchronized (lock) {
            HostCertificates made = certificates;
            if (made == null) {
                made = HostCertificates.make(identity, loop.random());
                certificates = made;
            }
            return made;
        }
    }
}
