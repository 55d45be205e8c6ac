package dev.starling.internal.libp2p.security.handshake;

import dev.starling.core.Env;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/** The client side of the TLS handshake (RFC 8446 §2, appendix A.1). */
public final class TlsClient implements TlsHandshake.Role {
    private enum Stage {
        SERVER_HELLO,
        ENCRYPTED_EXTENSIONS,
        CERTIFICATE_REQUEST,
        CERTIFICATE,
        CERTIFICATE_VERIFY,
        FINISHED,
        DONE
    }

    private final TlsHandshake common;
    private Stage stage = Stage.SERVER_HELLO;
    private byte[] random = {};
    private @Nullable TlsKeyShare share;
    private boolean retried;
    private Optional<String> protocol = Optional.empty();

    public TlsClient(TlsHandshake common) {
        this.common = common;
    }

    @Override
    public void begin(Env<?> env) {
        random = new byte[TlsHello.RANDOM_BYTES];
        env.random().nextBytes(random);
        hello(TlsKeyShare.generate(TlsKeyShare.GROUPS.getFirst(), env), null);
    }

    private void hello(TlsKeyShare offered, byte @Nullable [] cookie) {
        share = offered;
        common.send(TlsHello.client(random, offered, common, cookie));
    }

    @Override
    public void message(byte[] message, Env<?> env) throws TlsException {
        switch (stage) {
            case SERVER_HELLO -> serverHello(message, env);
            case ENCRYPTED_EXTENSIONS -> encryptedExtensions(message);
            case CERTIFICATE_REQUEST -> certificateRequest(message);
            case CERTIFICATE -> {
                common.certificate(message, env);
                stage = Stage.CERTIFICATE_VERIFY;
            }
            case CERTIFICATE_VERIFY -> {
                common.certificateVerify(message);
                stage = Stage.FINISHED;
            }
            case FINISHED -> finished(message);
            case DONE -> throw TlsException.unexpected("received a handshake message after Finished");
        }
    }

    private void serverHello(byte[] message, Env<?> env) throws TlsException {
        TlsHandshake.require(message, TlsHandshakeMessages.SERVER_HELLO);
        TlsHello.ServerHello hello =
                TlsHello.ServerHello.read(message, retried ? List.of(common.suite()) : common.suites());
        common.selectSuite(hello.suite());
        TlsKeyShare offered = share;
        if (offered == null) {
            throw new IllegalStateException("received a ServerHello before the ClientHello was sent");
        }
        if (hello.retry()) {
            retry(message, hello, offered, env);
            return;
        }
        if (hello.group() != offered.group) {
            throw TlsException.illegal(
                    "the server's key share uses the wrong group 0x" + Integer.toHexString(hello.group()));
        }
        byte[] shared = offered.agree(hello.keyExchange());
        share = null;
        common.received(message);
        common.deriveHandshakeSecrets(shared);
        common.wire.setReadSecret(common.secrets().serverHandshake);
        common.wire.setWriteSecret(common.secrets().clientHandshake);
        stage = Stage.ENCRYPTED_EXTENSIONS;
    }

    /** Answers a HelloRetryRequest, which must ask for another key share or carry a cookie (RFC 8446 §4.1.4). */
    private void retry(byte[] message, TlsHello.ServerHello request, TlsKeyShare offered, Env<?> env)
            throws TlsException {
        if (retried) {
            throw TlsException.unexpected("received a second HelloRetryRequest");
        }
        boolean keepsShare = request.group() == TlsHello.NO_GROUP;
        if (keepsShare && request.cookie() == null) {
            throw TlsException.illegal("the HelloRetryRequest asks for no change");
        }
        if (!keepsShare && (request.group() == offered.group || !TlsKeyShare.GROUPS.contains(request.group()))) {
            throw TlsException.illegal(
                    "the HelloRetryRequest selects the invalid group 0x" + Integer.toHexString(request.group()));
        }
        retried = true;
        common.replaceFirstHello();
        common.received(message);
        hello(keepsShare ? offered : TlsKeyShare.generate(request.group(), env), request.cookie());
    }

    private void encryptedExtensions(byte[] message) throws TlsException {
        TlsHandshake.require(message, TlsHandshakeMessages.ENCRYPTED_EXTENSIONS);
        TlsStructReader in = TlsStructReader.body(message);
        SortedMap<Integer, byte[]> extensions = in.extensions();
        in.finish();
        byte[] alpn = extensions.remove(TlsHello.ALPN);
        if (alpn != null) {
            List<String> chosen = TlsHello.names(alpn);
            if (chosen.size() != 1 || !common.protocols().contains(chosen.getFirst())) {
                throw new TlsException(
                        common.wrongProtocolAlert(),
                        "illegal-parameter",
                        "the server selected an ALPN protocol that was not offered");
            }
            protocol = Optional.of(chosen.getFirst());
        }
        common.readQuicExtension(extensions, protocol);
        extensions.remove(TlsHello.SUPPORTED_GROUPS); // This is only a hint for later connections.
        TlsHello.requireNone(extensions);
        common.received(message);
        stage = Stage.CERTIFICATE_REQUEST;
    }

    private void certificateRequest(byte[] message) throws TlsException {
        if (TlsHandshake.type(message) == TlsHandshakeMessages.CERTIFICATE) {
            throw new TlsException(
                    TlsAlert.HANDSHAKE_FAILURE,
                    "no-client-auth",
                    "the server did not request a client certificate, which libp2p requires");
        }
        TlsHandshake.require(message, TlsHandshakeMessages.CERTIFICATE_REQUEST);
        TlsStructReader in = TlsStructReader.body(message);
        if (in.opaque(1, 0).length != 0) {
            throw TlsException.illegal("the CertificateRequest has a non-empty context");
        }
        SortedMap<Integer, byte[]> extensions = in.extensions();
        in.finish();
        byte[] schemes = extensions.remove(TlsHello.SIGNATURE_ALGORITHMS);
        TlsHello.requireUnrecognized(extensions);
        if (schemes == null) {
            throw new TlsException(
                    TlsAlert.MISSING_EXTENSION,
                    "missing-extension",
                    "the CertificateRequest lacks the signature_algorithms extension");
        }
        common.selectCertificate(schemes);
        common.received(message);
        stage = Stage.CERTIFICATE;
    }

    private void finished(byte[] message) throws TlsException {
        TlsKeySchedule secrets = common.secrets();
        common.finished(message, secrets.serverHandshake);
        byte[] hash = common.transcriptHash();
        common.wire.setReadSecret(secrets.serverTraffic(hash));
        // The client reveals its identity only now, and under encryption.
        common.authenticate(secrets.clientHandshake);
        common.wire.setWriteSecret(secrets.clientTraffic(hash));
        stage = Stage.DONE;
        common.complete(protocol);
    }
}
