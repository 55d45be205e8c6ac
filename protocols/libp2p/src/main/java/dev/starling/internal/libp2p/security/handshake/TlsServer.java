package dev.starling.internal.libp2p.security.handshake;

import static dev.starling.internal.libp2p.security.handshake.TlsHello.NO_GROUP;

import dev.starling.core.Env;
import dev.starling.internal.libp2p.security.struct.TlsStructWriter;
import java.util.List;
import java.util.Optional;

/** The server side of the TLS handshake (RFC 8446 §2, appendix A.2). */
public final class TlsServer implements TlsHandshake.Role {
    private enum Stage {
        CLIENT_HELLO,
        CERTIFICATE,
        CERTIFICATE_VERIFY,
        FINISHED,
        DONE
    }

    private final TlsHandshake common;
    private Stage stage = Stage.CLIENT_HELLO;
    /** The group that our HelloRetryRequest has requested. */
    private int wantedGroup = NO_GROUP;

    private Optional<String> protocol = Optional.empty();
    private byte[] clientTraffic = {};

    public TlsServer(TlsHandshake common) {
        this.common = common;
    }

    @Override
    public void begin(Env<?> env) {}

    @Override
    public void message(byte[] message, Env<?> env) throws TlsException {
        switch (stage) {
            case CLIENT_HELLO -> clientHello(message, env);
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

    private void clientHello(byte[] message, Env<?> env) throws TlsException {
        TlsHandshake.require(message, TlsHandshakeMessages.CLIENT_HELLO);
        TlsHello.ClientHello hello =
                TlsHello.ClientHello.read(message, wantedGroup == NO_GROUP ? common.suites() : List.of(common.suite()));
        common.selectSuite(hello.suite());
        common.selectCertificate(hello.required(TlsHello.SIGNATURE_ALGORITHMS));
        protocol = selectProtocol(hello);
        common.received(message);
        for (int group : TlsKeyShare.GROUPS) {
            byte[] clientKey = hello.share(group);
            if (clientKey != null && !hello.hasGroup(group)) {
                throw TlsException.illegal("the client sent a key share for group 0x" + Integer.toHexString(group)
                        + ", which it does not offer");
            }
            if (clientKey != null && (wantedGroup == NO_GROUP || wantedGroup == group)) {
                sendServerFlight(hello, group, clientKey, env);
                return;
            }
        }
        retry(hello);
    }

    /**
     * Selects the first ALPN protocol in the client's list that we support. Without a list, the multiplexer is
     * negotiated later.
     */
    private Optional<String> selectProtocol(TlsHello.ClientHello hello) throws TlsException {
        byte[] alpn = hello.extensions().get(TlsHello.ALPN);
        if (alpn == null) {
            return Optional.empty();
        }
        List<String> offered = TlsHello.names(alpn);
        List<String> ours = common.protocols();
        return Optional.of(offered.stream()
                .filter(ours::contains)
                .findFirst()
                .orElseThrow(() -> new TlsException(
                        TlsAlert.NO_APPLICATION_PROTOCOL,
                        "no-common-protocol",
                        "none of the " + offered.size() + " ALPN protocols that the client offers is supported")));
    }

    private void retry(TlsHello.ClientHello hello) throws TlsException {
        for (int group : TlsKeyShare.GROUPS) {
            if (wantedGroup == NO_GROUP && hello.hasGroup(group)) {
                wantedGroup = group;
                common.replaceFirstHello();
                common.send(TlsHello.retry(hello, group));
                return;
            }
        }
        throw new TlsException(
                TlsAlert.HANDSHAKE_FAILURE, "no-common-group", "the client offers no usable X25519 or P-256 key share");
    }

    private void sendServerFlight(TlsHello.ClientHello hello, int group, byte[] clientKey, Env<?> env)
            throws TlsException {
        common.readQuicExtension(hello.extensions(), protocol);
        TlsKeyShare share = TlsKeyShare.generate(group, env);
        byte[] shared = share.agree(clientKey);
        byte[] random = new byte[TlsHello.RANDOM_BYTES];
        env.random().nextBytes(random);
        common.send(TlsHello.server(random, hello, share));
        common.deriveHandshakeSecrets(shared);
        TlsKeySchedule secrets = common.secrets();
        common.wire.setReadSecret(secrets.clientHandshake);
        common.wire.setWriteSecret(secrets.serverHandshake);
        common.send(TlsStructWriter.message(
                TlsHandshakeMessages.ENCRYPTED_EXTENSIONS,
                body -> body.vector(2, extensions -> {
                    protocol.ifPresent(
                            name -> extensions.extension(TlsHello.ALPN, in -> TlsHello.names(in, List.of(name))));
                    common.writeQuicExtension(extensions);
                })));
        common.send(TlsStructWriter.message(
                TlsHandshakeMessages.CERTIFICATE_REQUEST,
                body -> body.opaque(1, TlsKeySchedule.NO_CONTEXT)
                        .vector(2, in -> in.extension(TlsHello.SIGNATURE_ALGORITHMS, TlsHello::signatureAlgorithms))));
        common.authenticate(secrets.serverHandshake);
        byte[] hash = common.transcriptHash();
        common.wire.setWriteSecret(secrets.serverTraffic(hash));
        clientTraffic = secrets.clientTraffic(hash);
        stage = Stage.CERTIFICATE;
    }

    private void finished(byte[] message) throws TlsException {
        common.finished(message, common.secrets().clientHandshake);
        common.wire.setReadSecret(clientTraffic);
        stage = Stage.DONE;
        common.complete(protocol);
    }
}
