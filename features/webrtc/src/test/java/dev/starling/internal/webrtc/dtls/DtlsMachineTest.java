package dev.starling.internal.webrtc.dtls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.identity.Identity;
import dev.starling.internal.libp2p.security.struct.TlsStructWriter;
import dev.starling.testing.TestEnv;
import java.io.ByteArrayInputStream;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class DtlsMachineTest {
    private static final DtlsCertificate CERTIFICATE = DtlsCertificate.derive(Identity.ofSeed(Bytes.of(new byte[32])));

    private final Env<Object> env = new TestEnv<>(1, any -> {});
    private final RecordingDtls client = new RecordingDtls(true, CERTIFICATE);
    private final RecordingDtls server = new RecordingDtls(false, CERTIFICATE);

    private void exchange() {
        while (!client.sent.isEmpty() || !server.sent.isEmpty()) {
            RecordingDtls from = client.sent.isEmpty() ? server : client;
            (from == client ? server : client).machine.receive(from.sent.remove(), env);
        }
    }

    private void connect() {
        client.machine.start(env);
        exchange();
        assertThat(List.of(client.events, server.events)).containsOnly(List.of("secured"));
        server.events.clear();
    }

    private byte[] record(String text) {
        client.machine.send(Bytes.utf8(text).toArray(), text.length());
        return client.sent.remove();
    }

    @Test
    void the_certificate_of_an_identity_never_changes_and_is_valid_x509() throws Exception {
        assertThat(CERTIFICATE.fingerprint().digest().hex())
                .isEqualTo("a5dc23136f418df90f71b684e5befdc7f804a71cbb465c2d8f22152ed203bb95");

        X509Certificate parsed = (X509Certificate) CertificateFactory.getInstance("X.509")
                .generateCertificate(new ByteArrayInputStream(CERTIFICATE.der().toArray()));
        parsed.verify(parsed.getPublicKey());
        parsed.checkValidity();
    }

    @ParameterizedTest
    @CsvSource({
        "c02bc02f, c02cc030, TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256",
        "0004001d0017, 000400180019, neither X25519 nor P-256",
        "00170000ff01, 00160000ff01, extended master secret",
        "000404030401, 000408070401, ECDSA signatures",
        "000e000700040007000100, 002b000706fefcfefcfefc, DTLS 1.3",
    })
    void a_missing_feature_is_named(String offered, String replacement, String named) {
        client.machine.start(env);
        String hello = Bytes.wrap(client.sent.remove()).hex();
        assertThat(hello).contains(offered);
        client.sent.add(Bytes.fromHex(hello.replace(offered, replacement)).toArray());
        exchange();

        assertThat(server.events)
                .singleElement()
                .asString()
                .startsWith("dtls-unsupported")
                .contains(named);
        assertThat(client.events).singleElement().asString().startsWith("dtls-alert");
    }

    @Test
    void a_hello_that_was_altered_in_transit_is_detected() {
        client.machine.start(env);
        String hello = Bytes.wrap(client.sent.remove()).hex();
        client.sent.add(
                Bytes.fromHex(hello.replace("0004001d0017", "000400170017")).toArray());
        exchange();

        assertThat(server.events.getFirst()).startsWith("dtls-bad-signature");
        assertThat(client.events).doesNotContain("secured");
    }

    @Test
    void a_key_exchange_with_a_wrong_signature_is_refused() {
        client.machine.start(env);
        server.machine.receive(client.sent.remove(), env);
        // The first byte of the server's random value, which the signature covers.
        server.sent.element()[13 + 12 + 2] ^= 1;
        exchange();

        assertThat(client.events.getFirst()).startsWith("dtls-bad-signature");
    }

    @Test
    void a_hello_in_overlapping_fragments_is_reassembled_in_any_order() {
        client.machine.start(env);
        byte[] whole = client.sent.remove();
        byte[] body = Arrays.copyOfRange(whole, 25, whole.length);
        for (int[] range : new int[][] {{40, body.length}, {0, 30}, {20, 50}}) {
            byte[] fragment = new TlsStructWriter()
                    .bytes(Arrays.copyOfRange(whole, 13, 19))
                    .number(3, range[0])
                    .opaque(3, Arrays.copyOfRange(body, range[0], range[1]))
                    .toArray();
            client.sent.add(RecordLayer.plain(RecordLayer.HANDSHAKE, RecordLayer.DTLS_1_0, range[0], fragment));
        }
        exchange();

        assertThat(server.events).containsExactly("secured");
    }

    @Test
    void reordered_records_are_delivered_once_and_altered_ones_never() {
        connect();
        byte[] first = record("first");
        byte[] second = record("second");
        byte[] altered = record("third");
        altered[altered.length - 1] ^= 1;
        for (byte[] datagram : List.of(second, first, second, altered)) {
            server.machine.receive(datagram, env);
        }

        assertThat(server.events).containsExactly("second", "first", "dtls-replayed", "dtls-bad-mac");
    }

    @Test
    void after_the_handshake_unencrypted_records_have_no_effect() {
        connect();
        server.machine.receive(RecordLayer.plain(RecordLayer.ALERT, RecordLayer.DTLS_1_2, 9, new byte[] {2, 40}), env);
        server.machine.receive(
                RecordLayer.plain(RecordLayer.APPLICATION_DATA, RecordLayer.DTLS_1_2, 10, new byte[] {65}), env);
        assertThat(server.events).isEmpty();

        client.machine.close();
        exchange();
        assertThat(server.events).singleElement().asString().startsWith(DtlsMachine.CLOSED_BY_REMOTE);
    }

    @Test
    void a_handshake_message_above_the_limit_is_named() {
        client.machine.start(env);
        // The middle byte of the message's length.
        client.sent.element()[13 + 2] = 0x41;
        exchange();

        assertThat(server.events)
                .singleElement()
                .asString()
                .startsWith("dtls-unsupported")
                .contains("at most 16384");
    }

    @ParameterizedTest
    @CsvSource({"false, 11", "false, 12", "false, 13", "true, 11", "true, 16", "true, 15"})
    void no_handshake_message_can_be_skipped(boolean ofClient, int type) {
        client.machine.start(env);
        server.machine.receive(client.sent.remove(), env);
        if (ofClient) {
            client.machine.receive(server.sent.remove(), env);
        }
        RecordingDtls from = ofClient ? client : server;
        RecordingDtls to = ofClient ? server : client;
        byte[] flight = from.sent.remove();
        int skipped = 0;
        // Each record holds one message. Those after the skipped one are renumbered, so that no gap remains.
        for (int at = 0, end; at < flight.length && flight[at] == RecordLayer.HANDSHAKE; at = end) {
            end = at + 13 + ((flight[at + 11] & 0xff) << 8) + (flight[at + 12] & 0xff);
            byte[] message = Arrays.copyOfRange(flight, at, end);
            message[13 + 5] = (byte) (message[13 + 5] - skipped);
            if (message[13] == type) {
                skipped = 1;
            } else {
                to.machine.receive(message, env);
            }
        }
        if (type == HandshakeMessage.CERTIFICATE_VERIFY) {
            byte[] finished = new HandshakeMessage(HandshakeMessage.FINISHED, 3, new byte[12]).encoded();
            to.machine.receive(RecordLayer.plain(RecordLayer.HANDSHAKE, RecordLayer.DTLS_1_2, 9, finished), env);
            to.machine.receive(Arrays.copyOfRange(flight, flight.length - 61, flight.length), env);
            assertThat(to.events).isEmpty();
        } else {
            assertThat(to.events).singleElement().asString().startsWith("dtls-unexpected");
        }
    }
}
