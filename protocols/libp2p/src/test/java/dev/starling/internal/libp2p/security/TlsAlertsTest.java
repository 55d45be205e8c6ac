package dev.starling.internal.libp2p.security;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.HostCertificates;
import dev.starling.internal.libp2p.security.handshake.TlsAlert;
import dev.starling.internal.libp2p.security.handshake.TlsHello;
import dev.starling.internal.libp2p.security.struct.TlsStructWriter;
import dev.starling.testing.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The alert on the wire for each error that RFC 8446 and RFC 7301 name, and for each message in each state (RFC 8446 appendix A). */
final class TlsAlertsTest {
    /** The messages of a handshake. Each defines a state of its receiver. */
    enum Step {
        CLIENT_HELLO(true, 1),
        SERVER_HELLO(false, 2),
        ENCRYPTED_EXTENSIONS(false, 8),
        CERTIFICATE_REQUEST(false, 13),
        SERVER_CERTIFICATE(false, 11),
        SERVER_VERIFY(false, 15),
        SERVER_FINISHED(false, 20),
        CLIENT_CERTIFICATE(true, 11),
        CLIENT_VERIFY(true, 15),
        CLIENT_FINISHED(true, 20);

        final boolean fromClient;
        final int type;

        Step(boolean fromClient, int type) {
            this.fromClient = fromClient;
            this.type = type;
        }
    }

    /** The handshake types of TLS 1.3, and those of earlier versions. */
    private static final int[] TYPES = {0, 1, 2, 3, 4, 5, 6, 8, 11, 12, 13, 14, 15, 16, 20, 21, 22, 24, 254};

    private static final String VERSION = "002b 0002 0304";
    private static final String SCHEMES = "000d 0004 0002 0807";
    private static final String GROUPS = "000a 0004 0002 001d";
    private static final String SHARE = "001d 0020 09" + "00".repeat(31);

    private record Session(Side machine, TlsForger peer) {
        static Session of(boolean peerIsClient, UnaryOperator<byte[]> tamper) {
            Side machine = (peerIsClient ? TlsSides.bob(TlsSides.YAMUX) : TlsSides.alice(TlsSides.YAMUX)).begin();
            return new Session(machine, new TlsForger(peerIsClient, tamper).meet(machine));
        }

        static Session of(Step step, UnaryOperator<byte[]> change) {
            return of(step.fromClient, TlsForger.only(step.type, change));
        }

        Session then(Bytes records) {
            machine.receive(records);
            peer.hear(machine.takeSent());
            return this;
        }

        void assertAlert(TlsAlert alert, Object input) {
            assertThat(peer.alert)
                    .as("%s for %s, which failed with '%s'", alert, input, machine.code())
                    .isEqualTo(alert.number);
            assertThat(machine.code()).isNotEmpty();
        }
    }

    private static byte[] hex(String text) {
        return Bytes.fromHex(text.replace(" ", "")).toArray();
    }

    private static byte[] message(int type, byte[] body) {
        return TlsStructWriter.message(type, out -> out.bytes(body));
    }

    private static byte[] body(byte[] message) {
        return Arrays.copyOfRange(message, 4, message.length);
    }

    /** Encodes a template, in which brackets enclose a vector with a length of two bytes. */
    private static byte[] encode(String template) {
        String text = template.replace("RANDOM", "07".repeat(32))
                .replace("RETRY", Bytes.of(TlsHello.RETRY_RANDOM).hex())
                .replace("CH", "0303" + "07".repeat(32) + "00 [1301] 0100")
                .replace("SH", "0303" + "07".repeat(32) + "00 1301 00")
                .replace("HRR", "0303" + Bytes.of(TlsHello.RETRY_RANDOM).hex() + "00 1301 00")
                .replace("OFFER", "002b 0003 020304")
                .replace("VERSION", VERSION)
                .replace("SIGS", SCHEMES)
                .replace("GROUPS", GROUPS)
                .replace("KEY", SHARE)
                .replace(" ", "");
        for (int open = text.lastIndexOf('['); open >= 0; open = text.lastIndexOf('[')) {
            int close = text.indexOf(']', open);
            byte[] vector = new TlsStructWriter()
                    .opaque(2, hex(text.substring(open + 1, close)))
                    .toArray();
            text = text.substring(0, open) + Bytes.of(vector).hex() + text.substring(close + 1);
        }
        return hex(text);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            4.1.1 no common suite      | CLIENT_HELLO | 0303 RANDOM 00 [1305] 0100 [OFFER]            | HANDSHAKE_FAILURE
            4.1.1 no common group      | CLIENT_HELLO | CH [OFFER SIGS 000a[[0018]] 0033[[]]]         | HANDSHAKE_FAILURE
            4.1.1 no common scheme     | CLIENT_HELLO | CH [OFFER 000d[[0804]] GROUPS 0033[[KEY]]]    | HANDSHAKE_FAILURE
            4.1.2 compression          | CLIENT_HELLO | 0303 RANDOM 00 [1301] 020001 [OFFER]          | ILLEGAL_PARAMETER
            4.1.2 no suites            | CLIENT_HELLO | 0303 RANDOM 00 [] 0100 [OFFER]                | DECODE_ERROR
            4.2 a repeated extension   | CLIENT_HELLO | CH [OFFER OFFER]                              | ILLEGAL_PARAMETER
            4.2.1 only TLS 1.2         | CLIENT_HELLO | CH [002b[020303]]                             | PROTOCOL_VERSION
            4.2.1 surplus in versions  | CLIENT_HELLO | CH [002b[020304 00] SIGS GROUPS 0033[[KEY]]]  | DECODE_ERROR
            4.2.3 no schemes           | CLIENT_HELLO | CH [OFFER GROUPS 0033[[KEY]]]                 | MISSING_EXTENSION
            4.2.8 a repeated share     | CLIENT_HELLO | CH [OFFER SIGS GROUPS 0033[[KEY KEY]]]        | ILLEGAL_PARAMETER
            4.2.8 an unlisted share    | CLIENT_HELLO | CH [OFFER SIGS 000a[[0017]] 0033[[KEY]]]      | ILLEGAL_PARAMETER
            4.2.8.2 a short share      | CLIENT_HELLO | CH [OFFER SIGS GROUPS 0033[[001d[09]]]]       | ILLEGAL_PARAMETER
            4.2.8.2 off the curve      | CLIENT_HELLO | CH [OFFER SIGS 000a[[0017]] 0033[[0017[04 RANDOM RANDOM]]]] | ILLEGAL_PARAMETER
            9.2 shares without groups  | CLIENT_HELLO | CH [OFFER SIGS 0033[[KEY]]]                   | MISSING_EXTENSION
            9.2 groups without shares  | CLIENT_HELLO | CH [OFFER SIGS GROUPS]                        | MISSING_EXTENSION
            D.2 no extensions          | CLIENT_HELLO | CH                                            | PROTOCOL_VERSION
            D.5 SSL                    | CLIENT_HELLO | 0300 RANDOM 00 [1301] 0100 [OFFER]            | PROTOCOL_VERSION
            ALPN without a match       | CLIENT_HELLO | CH [OFFER SIGS GROUPS 0010[[026832]]]         | NO_APPLICATION_PROTOCOL
            ALPN with an empty name    | CLIENT_HELLO | CH [OFFER SIGS GROUPS 0010[[00 026832]]]      | DECODE_ERROR
            4.1.3 another session id   | SERVER_HELLO | 0303 RANDOM 01aa 1301 00 [VERSION 0033[KEY]]  | ILLEGAL_PARAMETER
            4.1.3 another suite        | SERVER_HELLO | 0303 RANDOM 00 1302 00 [VERSION 0033[KEY]]    | ILLEGAL_PARAMETER
            4.1.3 compression          | SERVER_HELLO | 0303 RANDOM 00 1301 01 [VERSION 0033[KEY]]    | ILLEGAL_PARAMETER
            4.2 an unrequested one     | SERVER_HELLO | SH [VERSION 0033[KEY] 0029[0000]]             | UNSUPPORTED_EXTENSION
            4.2 ALPN in the clear      | SERVER_HELLO | SH [VERSION 0033[KEY] 0010[[026832]]]         | ILLEGAL_PARAMETER
            4.2 a cookie, no retry     | SERVER_HELLO | SH [VERSION 0033[KEY] 002c[[aa]]]             | ILLEGAL_PARAMETER
            4.2.1 another version      | SERVER_HELLO | SH [002b[0303] 0033[KEY]]                     | ILLEGAL_PARAMETER
            4.2.8 another group        | SERVER_HELLO | SH [VERSION 0033[0017[04]]]                   | ILLEGAL_PARAMETER
            9.2 no share               | SERVER_HELLO | SH [VERSION]                                  | MISSING_EXTENSION
            D.1 an older server        | SERVER_HELLO | SH                                            | PROTOCOL_VERSION
            D.5 an SSL server          | SERVER_HELLO | 0300 RANDOM 00 1301 00 [VERSION 0033[KEY]]    | PROTOCOL_VERSION
            4.1.4 a retry, no change   | SERVER_HELLO | HRR [VERSION]                                 | ILLEGAL_PARAMETER
            4.2.2 an empty cookie      | SERVER_HELLO | HRR [VERSION 002c[[]]]                        | DECODE_ERROR
            4.2.8 a retry, same group  | SERVER_HELLO | HRR [VERSION 0033[001d]]                      | ILLEGAL_PARAMETER
            4.2.8 a retry, other group | SERVER_HELLO | HRR [VERSION 0033[0018]]                      | ILLEGAL_PARAMETER
            4.2 an unrequested name    | ENCRYPTED_EXTENSIONS | [0000[]]                              | UNSUPPORTED_EXTENSION
            4.3.1 a forbidden one      | ENCRYPTED_EXTENSIONS | [0033[KEY]]                           | ILLEGAL_PARAMETER
            ALPN with another name     | ENCRYPTED_EXTENSIONS | [0010[[026832]]]                      | ILLEGAL_PARAMETER
            4.2 a misplaced extension  | CERTIFICATE_REQUEST  | 00 [SIGS VERSION]                     | ILLEGAL_PARAMETER
            4.3.2 a context            | CERTIFICATE_REQUEST  | 01aa [SIGS]                           | ILLEGAL_PARAMETER
            4.3.2 no schemes           | CERTIFICATE_REQUEST  | 00 [002f[]]                           | MISSING_EXTENSION
            4.4.2 an unrequested one   | SERVER_CERTIFICATE   | 00 00[00[aa] [0005[]]]                | UNSUPPORTED_EXTENSION
            4.4.2 a misplaced one      | CLIENT_CERTIFICATE   | 00 00[00[aa] [GROUPS]]                | ILLEGAL_PARAMETER
            4.4.2.4 none of a server   | SERVER_CERTIFICATE   | 00 00[]                               | DECODE_ERROR
            4.4.2.4 none of a client   | CLIENT_CERTIFICATE   | 00 00[]                               | CERTIFICATE_REQUIRED
            6.2 a corrupt certificate  | CLIENT_CERTIFICATE   | 00 00[00[aa] []]                      | BAD_CERTIFICATE
            4.4.3 a wrong signature    | SERVER_VERIFY        | 0807 [RANDOM RANDOM]                  | DECRYPT_ERROR
            4.4.3 PKCS 1 v1.5          | CLIENT_VERIFY        | 0401 [RANDOM]                         | ILLEGAL_PARAMETER
            4.4.4 of a server          | SERVER_FINISHED      | RANDOM                                | DECRYPT_ERROR
            4.4.4 of a client          | CLIENT_FINISHED      | RANDOM                                | DECRYPT_ERROR
            """)
    void an_invalid_message_gets_its_alert(String rule, Step step, String template, TlsAlert alert) {
        Session.of(step, original -> message(step.type, encode(template))).assertAlert(alert, rule);
    }

    @ParameterizedTest
    @EnumSource
    void each_state_accepts_only_its_own_message(Step step) {
        for (int type : TYPES) {
            if (type != step.type) {
                // TLS lets a server omit its CertificateRequest, but libp2p does not.
                boolean noRequest = step == Step.CERTIFICATE_REQUEST && type == Step.SERVER_CERTIFICATE.type;
                Session.of(step, original -> message(type, body(original)))
                        .assertAlert(noRequest ? TlsAlert.HANDSHAKE_FAILURE : TlsAlert.UNEXPECTED_MESSAGE, type);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void after_the_handshake_only_key_updates_and_the_tickets_of_a_server_are_accepted(boolean fromClient) {
        for (int type : TYPES) {
            Session session = Session.of(fromClient, UnaryOperator.identity());
            session.then(session.peer
                    .record(22, Bytes.of(message(type, new byte[1])).hex())
                    .takeSent());
            if (type == 24 || (type == 4 && !fromClient)) {
                assertThat(session.machine.code()).isEmpty();
            } else {
                session.assertAlert(TlsAlert.UNEXPECTED_MESSAGE, type);
            }
        }
    }

    @Seeds(300)
    void a_message_that_is_too_short_or_too_long_is_a_decode_error(RandomGenerator random) {
        for (Step step : Step.values()) {
            int[] length = new int[1];
            Session session = Session.of(step, original -> {
                byte[] body = body(original);
                length[0] = random.nextBoolean() ? random.nextInt(body.length) : body.length + random.nextInt(1, 4);
                return message(step.type, Arrays.copyOf(body, length[0]));
            });
            // A hello that ends before its extensions is one of TLS 1.2.
            boolean older =
                    (step == Step.CLIENT_HELLO && length[0] == 41) || (step == Step.SERVER_HELLO && length[0] == 38);
            session.assertAlert(
                    older
                            ? TlsAlert.PROTOCOL_VERSION
                            : step.type == 20 ? TlsAlert.DECRYPT_ERROR : TlsAlert.DECODE_ERROR,
                    step);
        }
    }

    @Seeds(300)
    void no_handshake_completes_with_a_message_that_is_dropped_repeated_delayed_or_altered(RandomGenerator random) {
        for (Step step : Step.values()) {
            int fault = random.nextInt(4);
            List<Bytes> delayed = new ArrayList<>();
            Session session = Session.of(step.fromClient, message -> {
                Bytes sent = Bytes.of(message);
                if (message[0] != step.type) {
                    return (delayed.isEmpty() ? sent : Bytes.concat(sent, delayed.removeFirst())).toArray();
                }
                byte[] changed = sent.toArray();
                switch (fault) {
                    case 0 -> changed = new byte[0];
                    case 1 -> changed = Bytes.concat(sent, sent).toArray();
                    case 2 -> changed[random.nextInt(changed.length)] ^= (byte) (1 << random.nextInt(8));
                    default -> {
                        delayed.add(sent);
                        changed = new byte[0];
                    }
                }
                return changed;
            });
            assertThat(session.machine.secured)
                    .as("fault %d of %s", fault, step)
                    .isNull();
        }
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            change_cipher_spec before the hello | 14 0303 0001 01     | UNEXPECTED_MESSAGE
            application data                    | 17 0303 0001 aa     | UNEXPECTED_MESSAGE
            an unknown type                     | 18 0303 0001 aa     | UNEXPECTED_MESSAGE
            an empty handshake record           | 16 0303 0000        | UNEXPECTED_MESSAGE
            an alert inside a message           | 16 0303 0001 01 15 0303 0002 015a | UNEXPECTED_MESSAGE
            half an alert                       | 15 0303 0001 02     | DECODE_ERROR
            an overlong record                  | 16 0303 4101        | RECORD_OVERFLOW
            """)
    void an_invalid_first_record_gets_its_alert(String fault, String record, TlsAlert alert) {
        Session.of(Step.CLIENT_HELLO, hello -> new byte[0])
                .then(Bytes.wrap(hex(record)))
                .assertAlert(alert, fault);
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            another change_cipher_spec | 14 0303 [02]        | UNEXPECTED_MESSAGE
            a handshake in the clear   | 16 0303 [14000000]  | UNEXPECTED_MESSAGE
            a record without a tag     | 17 0303 [aa]        | BAD_RECORD_MAC
            a record with a wrong tag  | 17 0303 [RANDOM]    | BAD_RECORD_MAC
            an overlong record         | 17 0303 4101        | RECORD_OVERFLOW
            """)
    void an_invalid_record_gets_its_alert_in_every_state_with_keys(String fault, String record, TlsAlert alert) {
        for (Session session : List.of(
                stalledAt(Step.SERVER_FINISHED),
                stalledAt(Step.CLIENT_FINISHED),
                Session.of(true, UnaryOperator.identity()),
                Session.of(false, UnaryOperator.identity()))) {
            session.then(Bytes.wrap(encode(record))).assertAlert(alert, fault);
        }
    }

    private static Session stalledAt(Step step) {
        return Session.of(step, message -> new byte[0]);
    }

    @Test
    void every_alert_but_two_is_fatal_whatever_its_level_and_gets_no_answer() {
        for (int description = 1; description < 256; description++) {
            Session session = stalledAt(Step.CLIENT_HELLO)
                    .then(Bytes.of((byte) 21, (byte) 3, (byte) 3, (byte) 0, (byte) 2, (byte) 1, (byte) description));
            assertThat(session.machine.code())
                    .isEqualTo(description == TlsAlert.USER_CANCELED.number ? "" : TlsAlert.code(description));
            assertThat(session.peer.alert).isEqualTo(-1);
        }
    }

    @Test
    void a_retry_with_only_a_cookie_keeps_the_key_share_and_may_not_be_repeated() {
        Side client = TlsSides.alice(TlsSides.YAMUX).begin();
        String first = client.takeSent().hex();
        Bytes retry = Bytes.wrap(encode("16 0303 [02 00[HRR [VERSION 002c[[aabb]]]]]"));
        client.receive(retry);
        int share = first.indexOf("001d0020");
        assertThat(client.takeSent().hex()).contains(first.substring(share, share + 72), "002c00040002aabb");
        client.receive(retry);
        assertThat(client.takeSent().hex()).isEqualTo("1503030002020a");
    }

    @Test
    void a_certificate_that_is_not_valid_yet_or_has_another_kind_of_key_gets_its_alert() {
        HostCertificates future = HostCertificates.make(Side.ALICE, new SplittableRandom(1), 2 * TlsSides.NOW_MS);
        withCertificate(future.preferred(0x0807).der().hex())
                .assertAlert(TlsAlert.CERTIFICATE_EXPIRED, "a later start");
        // This changes the algorithm to Ed448.
        withCertificate(TlsSides.ALICE.preferred(0x0807).der().hex().replace("06032b6570", "06032b6571"))
                .assertAlert(TlsAlert.UNSUPPORTED_CERTIFICATE, "Ed448");
    }

    private static Session withCertificate(String der) {
        return Session.of(Step.CLIENT_CERTIFICATE, original -> message(11, encode("00 00[00[" + der + "] []]")));
    }
}
