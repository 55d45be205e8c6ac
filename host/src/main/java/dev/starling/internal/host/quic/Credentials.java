package dev.starling.internal.host.quic;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.identity.Identity;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.core.crypto.HostCertificates;
import dev.starling.internal.core.crypto.ProofVerifier;
import dev.starling.internal.host.CachingProofVerifier;
import dev.starling.internal.libp2p.security.handshake.HandshakeSetup;
import dev.starling.peer.protocol.LinkLoop;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The certificates and keys of a peer's QUIC sockets. They are created on first use, on the transport's loop. */
final class Credentials {
    private final Identity identity;
    private final LinkLoop loop;
    private final ProofVerifier verifier = new CachingProofVerifier();
    private @Nullable HostCertificates own;
    private @Nullable HostCertificates anonymous;

    Credentials(Identity identity, LinkLoop loop) {
        this.identity = identity;
        this.loop = loop;
    }

    HandshakeSetup server() {
        return setup(own(), false);
    }

    HandshakeSetup client() {
        return setup(own(), true);
    }

    HandshakeSetup anonymousClient() {
        if (anonymous == null) {
            anonymous = HostCertificates.make(Identity.generate(loop.random()), loop.random());
        }
        return setup(anonymous, true);
    }

    private HostCertificates own() {
        if (own == null) {
            own = HostCertificates.make(identity, loop.random());
        }
        return own;
    }

    /** The host compares the server's peer id while the client's last flight is held. */
    private HandshakeSetup setup(HostCertificates certificates, boolean client) {
        return new HandshakeSetup(certificates, verifier, client, Optional.empty(), List.of());
    }

    /** Returns the key for a socket's stateless resets. All releases derive the same one, so resets also work after an upgrade. */
    Bytes resetKey(Endpoint local) {
        return Bytes.wrap(Hashes.hmacSha256(
                identity.seed().toArray(),
                Bytes.utf8("starling quic stateless reset").toArray(),
                ByteBuffer.allocate(Long.BYTES).putLong(local.port()).array(),
                local.ip().toArray()));
    }
}
