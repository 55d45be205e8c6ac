package dev.starling.internal.webrtc.dtls;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.libp2p.security.struct.TlsStructWriter;
import dev.starling.testing.Seeds;
import dev.starling.testing.TestEnv;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.UnaryOperator;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The alert for each error that RFC 5246, RFC 6347 and the implemented extensions name, and for each message in each state. */
final class DtlsAlertsTest {
    private static final DtlsCertificate CERTIFICATE = DtlsCertificate.generate(new SplittableRandom(1));

    /** The handshake types of DTLS 1.2 that travel without encryption, and some that it lacks. */
    private static final int[] TYPES = {1, 2, 3, 4, 8, 11, 12, 13, 14, 15, 16, 22, 24};

    /** The messages of a handshake. Each defines a state of its receiver. */
    enum Step {
        CLIENT_HELLO(true, 1),
        SERVER_HELLO(false, 2),
        SERVER_CERTIFICATE(false, 11),
        SERVER_KEY_EXCHANGE(false, 12),
        CERTIFICATE_REQUEST(false, 13),
        SERVER_HELLO_DONE(false, 14),
        CLIENT_CERTIFICATE(true, 11),
        CLIENT_KEY_EXCHANGE(true, 16),
        CERTIFICATE_VERIFY(true, 15),
        CLIENT_FINISHED(true, 20),
        SERVER_FINISHED(false, 20);

        final boolean fromClient;
        final int type;

        Step(boolean fromClient, int type) {
            this.fromClient = fromClient;
            this.type = type;
        }
    }

    /** A machine, and a peer with valid keys that changes its messages after it has hashed them. */
    private static final class Session {
        final Env<Object> env = new TestEnv<>(1, any -> {}, new SplittableRandom(2));
        final RecordLayer records = new RecordLayer();
        final RecordingDtls machine;

        /** The level and the description of each alert from the machine. */
        final List<String> alerts = new ArrayList<>();

        private final HandshakeInbox inbox = new HandshakeInbox();
        private final Handshake peer;

        Session(boolean peerIsClient, UnaryOperator<List<HandshakeMessage>> tamper) throws DtlsException {
            machine = new RecordingDtls(!peerIsClient, CERTIFICATE);
            peer = peerIsClient
                    ? new ClientHandshake(CERTIFICATE, List.of(), records)
                    : new ServerHandshake(CERTIFICATE, List.of(), records);
            machine.machine.start(env);
            peer.start(env.random());
            int sequence = 0;
            for (int flight = 0; flight < 3; flight++) {
                listen();
                for (HandshakeMessage message : tamper.apply(peer.takeFlight())) {
                    byte[] encoded = new HandshakeMessage(message.type(), sequence++, message.body()).encoded();
                    send(
                            message.type() == HandshakeMessage.FINISHED
                                    ? records.seal(RecordLayer.HANDSHAKE, encoded, encoded.length)
                                    : records.plain(RecordLayer.HANDSHAKE, encoded));
                }
            }
        }

        static Session changing(Step step, UnaryOperator<HandshakeMessage> change) throws DtlsException {
            return new Session(
                    step.fromClient,
                    flight -> flight.stream()
                            .map(message -> message.type() == step.type ? change.apply(message) : message)
                            .toList());
        }

        static Session withBody(Step step, UnaryOperator<byte[]> change) throws DtlsException {
            return changing(step, message -> new HandshakeMessage(step.type, 0, change.apply(message.body())));
        }

        static Session secured(boolean peerIsClient) throws DtlsException {
            Session session = new Session(peerIsClient, UnaryOperator.identity());
            assertThat(session.machine.events).containsExactly("secured");
            session.machine.events.clear();
            return session;
        }

        void send(byte[] record) throws DtlsException {
            machine.machine.receive(record, env);
            listen();
        }

        void sendSealed(int type, byte[] content) throws DtlsException {
            send(records.seal(type, content, content.length));
        }

        private void listen() throws DtlsException {
            while (!machine.sent.isEmpty()) {
                for (byte[] record : split(machine.sent.remove())) {
                    boolean sealed = record[RecordLayer.EPOCH_AT + 1] == 1;
                    byte[] content = sealed
                            ? records.open(record, 0, record.length)
                            : Arrays.copyOfRange(record, RecordLayer.HEADER_BYTES, record.length);
                    if (content != null && record[0] == RecordLayer.ALERT) {
                        alerts.add(content[0] + " " + content[1]);
                    } else if (content != null && record[0] == RecordLayer.HANDSHAKE) {
                        inbox.add(new StructReader(content), sealed);
                        advance();
                    }
                }
            }
        }

        private void advance() {
            try {
                for (HandshakeMessage next = inbox.poll(); next != null; next = inbox.poll()) {
                    peer.receive(next, env.random());
                }
            } catch (DtlsException transcriptsDiffer) {
                // Only the reaction of the machine is tested.
            }
        }

        void assertFatal(int alert, Object input) {
            assertThat(alerts).as("%s, with %s", input, machine.events).containsExactly("2 " + alert);
            assertThat(machine.events).hasSize(1).doesNotContain("secured");
        }
    }

    private static List<byte[]> split(byte[] datagram) {
        List<byte[]> records = new ArrayList<>();
        for (int at = 0; at < datagram.length; at += records.getLast().length) {
            int end = at + RecordLayer.HEADER_BYTES + ByteBuffer.wrap(datagram).getChar(at + RecordLayer.LENGTH_AT);
            records.add(Arrays.copyOfRange(datagram, at, end));
        }
        return records;
    }

    /** Encodes a template, in which brackets enclose a vector with a length of two bytes. */
    private static byte[] encode(String template) {
        String text = template.replace("CH", "fefd RANDOM 00 00 [c02b] 0100")
                .replace("SH", "fefd RANDOM 00 c02b 00")
                .replace("RANDOM", "07".repeat(32))
                .replace("EMS", "0017[]")
                .replace("SIGS", "000d[[0403]]")
                .replace(" ", "");
        for (int open = text.lastIndexOf('['); open >= 0; open = text.lastIndexOf('[')) {
            int close = text.indexOf(']', open);
            byte[] vector = new TlsStructWriter()
                    .opaque(2, Bytes.fromHex(text.substring(open + 1, close)).toArray())
                    .toArray();
            text = text.substring(0, open) + Bytes.of(vector).hex() + text.substring(close + 1);
        }
        return Bytes.fromHex(text).toArray();
    }

    @ParameterizedTest(name = "{0}")
    @CsvSource(delimiter = '|', textBlock = """
            DTLS 1.0                   | CLIENT_HELLO        | feff RANDOM 00 00 [c02b] 0100 [EMS SIGS]            | 70
            no common suite            | CLIENT_HELLO        | fefd RANDOM 00 00 [c02c] 0100 [EMS SIGS]            | 40
            only compression           | CLIENT_HELLO        | fefd RANDOM 00 00 [c02b] 0101 [EMS SIGS]            | 40
            a long session id          | CLIENT_HELLO        | fefd RANDOM 21 RANDOM aa 00 [c02b] 0100 [EMS SIGS]  | 50
            a repeated extension       | CLIENT_HELLO        | CH [EMS EMS SIGS]                                   | 50
            bytes after the schemes    | CLIENT_HELLO        | CH [EMS 000d[[0403] aa]]                            | 50
            8422: bytes after groups   | CLIENT_HELLO        | CH [EMS SIGS 000a[[001d] aa]]                       | 50
            bytes after the versions   | CLIENT_HELLO        | CH [EMS SIGS 002b[02fefd aa]]                       | 50
            5764: no key identifier    | CLIENT_HELLO        | CH [EMS SIGS 000e[[0007]]]                          | 50
            no common scheme           | CLIENT_HELLO        | CH [EMS 000d[[0203]]]                               | 40
            7627: no extension         | CLIENT_HELLO        | CH [SIGS]                                           | 40
            7627: content              | CLIENT_HELLO        | CH [0017[aa] SIGS]                                  | 50
            5746: an earlier handshake | CLIENT_HELLO        | CH [EMS SIGS ff01[01aa]]                            | 40
            8422: no common group      | CLIENT_HELLO        | CH [EMS SIGS 000a[[0018]]]                          | 40
            8422: compressed points    | CLIENT_HELLO        | CH [EMS SIGS 000b[0101]]                            | 47
            a server of DTLS 1.0       | SERVER_HELLO        | feff RANDOM 00 c02b 00 [EMS]                        | 70
            another suite              | SERVER_HELLO        | fefd RANDOM 00 c02c 00 [EMS]                        | 47
            compression                | SERVER_HELLO        | fefd RANDOM 00 c02b 01 [EMS]                        | 47
            a long id of a server      | SERVER_HELLO        | fefd RANDOM 21 RANDOM aa c02b 00 [EMS]              | 50
            a suite of another key     | SERVER_HELLO        | fefd RANDOM 00 c02f 00 [EMS]                        | 40
            an unrequested extension   | SERVER_HELLO        | SH [EMS 0023[]]                                     | 110
            7627: a server without it  | SERVER_HELLO        | SH                                                  | 40
            5746: a renegotiation      | SERVER_HELLO        | SH [EMS ff01[01aa]]                                 | 40
            5764: another profile      | SERVER_HELLO        | SH [EMS 000e[[0002] 00]]                            | 47
            5764: two profiles         | SERVER_HELLO        | SH [EMS 000e[[0007 0001] 00]]                       | 47
            5764: a key identifier     | SERVER_HELLO        | SH [EMS 000e[[0007] 01aa]]                          | 47
            no server certificate      | SERVER_CERTIFICATE  | 00[]                                                | 40
            8422: explicit parameters  | SERVER_KEY_EXCHANGE | 01 001d 20 RANDOM 0403 [aa]                         | 47
            8422: another group        | SERVER_KEY_EXCHANGE | 03 0018 20 RANDOM 0403 [aa]                         | 47
            another scheme             | SERVER_KEY_EXCHANGE | 03 001d 20 RANDOM 0203 [aa]                         | 47
            a wrong signature          | SERVER_KEY_EXCHANGE | 03 001d 20 RANDOM 0403 [aa]                         | 51
            no scheme for our key      | CERTIFICATE_REQUEST | 0140 [0401] []                                      | 40
            no client certificate      | CLIENT_CERTIFICATE  | 00[]                                                | 40
            a malformed certificate    | CLIENT_CERTIFICATE  | 00[00[aa]]                                          | 42
            a truncated chain          | CLIENT_CERTIFICATE  | 00[000002aa]                                        | 50
            an Ed25519 key             | CLIENT_CERTIFICATE  | 00[00[3015 3013 0500 0500 0500 0500 0500 3007 3005 06032b6570]] | 43
            8422: an invalid point     | CLIENT_KEY_EXCHANGE | 01aa                                                | 47
            an unrequested scheme      | CERTIFICATE_VERIFY  | 0203 [aa]                                           | 47
            a wrong proof              | CERTIFICATE_VERIFY  | 0403 [aa]                                           | 51
            a client's wrong Finished  | CLIENT_FINISHED     | 000000000000000000000000                            | 51
            a server's wrong Finished  | SERVER_FINISHED     | 000000000000000000000000                            | 51
            """)
    void an_invalid_message_gets_its_alert(String fault, Step step, String template, int alert) throws DtlsException {
        Session.withBody(step, body -> encode(template)).assertFatal(alert, fault);
    }

    @ParameterizedTest
    @EnumSource
    void each_state_accepts_only_its_own_message(Step step) throws DtlsException {
        for (int type : TYPES) {
            if (type != step.type && !(step == Step.SERVER_HELLO && type == HandshakeMessage.HELLO_VERIFY_REQUEST)) {
                Session.changing(step, message -> new HandshakeMessage(type, 0, message.body()))
                        .assertFatal(DtlsException.UNEXPECTED_MESSAGE, type);
            }
        }
    }

    @Test
    void a_client_ignores_a_hello_request_during_the_handshake() throws DtlsException {
        Session session = new Session(false, flight -> {
            List<HandshakeMessage> messages = new ArrayList<>(flight);
            messages.addFirst(new HandshakeMessage(HandshakeMessage.HELLO_REQUEST, 0, new byte[0]));
            return messages;
        });
        // The client has answered the first flight. The request has shifted the sequence numbers, which the transcript
        // covers.
        assertThat(session.machine.events).isEmpty();
        assertThat(session.records.hasKeys()).isTrue();
    }

    @Seeds(200)
    void a_message_that_is_too_short_or_too_long_is_a_decode_error(RandomGenerator random) throws DtlsException {
        for (Step step : Step.values()) {
            int[] length = new int[1];
            Session session = Session.withBody(step, body -> {
                length[0] = body.length > 0 && random.nextBoolean()
                        ? random.nextInt(body.length)
                        : body.length + random.nextInt(1, 4);
                return Arrays.copyOf(body, length[0]);
            });
            // A hello may end before its extensions, but then it lacks the extended master secret.
            boolean bare =
                    (step == Step.CLIENT_HELLO && length[0] == 44) || (step == Step.SERVER_HELLO && length[0] == 38);
            session.assertFatal(bare ? 40 : step.type == HandshakeMessage.FINISHED ? 51 : 50, step);
        }
    }

    @Seeds(200)
    void no_handshake_completes_with_a_message_that_is_left_out_repeated_swapped_or_altered(RandomGenerator random)
            throws DtlsException {
        for (Step step : Step.values()) {
            int fault = random.nextInt(4);
            Session session = new Session(step.fromClient, flight -> {
                List<HandshakeMessage> messages = new ArrayList<>(flight);
                int at = flight.stream().map(HandshakeMessage::type).toList().indexOf(step.type);
                if (at < 0) {
                    return flight;
                }
                byte[] body = flight.get(at).body();
                if (fault == 0 && step.type != HandshakeMessage.FINISHED) {
                    messages.add(at, flight.get(at));
                } else if (fault == 1 && at > 0) {
                    Collections.swap(messages, at - 1, at);
                } else if (fault == 2 && body.length > 0) {
                    body[random.nextInt(body.length)] ^= (byte) (1 << random.nextInt(8));
                } else {
                    messages.remove(at);
                }
                return messages;
            });
            assertThat(session.machine.events).as("fault %d of %s", fault, step).doesNotContain("secured");
        }
    }

    @Seeds(200)
    void a_handshake_completes_although_records_are_lost_repeated_and_reordered(RandomGenerator random) {
        List<RecordingDtls> sides =
                List.of(new RecordingDtls(true, CERTIFICATE), new RecordingDtls(false, CERTIFICATE));
        sides.getFirst().machine.start(new TestEnv<>(0, any -> {}, random));
        for (int turn = 0; turn < 60; turn++) {
            Env<Object> env = new TestEnv<>(turn * 1_000_000_000L, any -> {}, random);
            RecordingDtls from = sides.get(turn % 2);
            from.machine.tick(env);
            List<byte[]> records = new ArrayList<>();
            while (!from.sent.isEmpty()) {
                for (byte[] record : split(from.sent.remove())) {
                    records.addAll(Collections.nCopies(turn < 40 ? random.nextInt(3) : 1, record));
                }
            }
            while (!records.isEmpty()) {
                sides.get(1 - turn % 2)
                        .machine
                        .receive(records.remove(turn < 40 ? random.nextInt(records.size()) : 0), env);
            }
        }
        for (RecordingDtls side : sides) {
            assertThat(side.events)
                    .containsOnlyOnce("secured")
                    .isSubsetOf("secured", "dtls-wrong-epoch", "dtls-replayed");
            assertThat(side.machine.deadlineNs()).isEqualTo(Env.NEVER);
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_renegotiation_is_declined_and_the_connection_continues(boolean fromClient) throws DtlsException {
        Session session = Session.secured(fromClient);
        int type = fromClient ? HandshakeMessage.CLIENT_HELLO : HandshakeMessage.HELLO_REQUEST;
        session.sendSealed(RecordLayer.HANDSHAKE, new HandshakeMessage(type, 0, new byte[0]).encoded());
        session.sendSealed(RecordLayer.APPLICATION_DATA, Bytes.utf8("data").toArray());
        assertThat(session.alerts).containsExactly("1 100");
        assertThat(session.machine.events).containsExactly("data");
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 20, 21, 22, 30, 40, 42, 43, 44, 45, 46, 47, 48, 49, 50, 51, 70, 71, 80, 90, 100, 110, 255})
    void a_fatal_alert_ends_the_connection_without_an_answer_and_a_warning_does_not(int description)
            throws DtlsException {
        Session session = Session.secured(description % 2 == 0);
        session.sendSealed(RecordLayer.ALERT, new byte[] {1, (byte) description});
        assertThat(session.machine.events).isEmpty();
        session.sendSealed(RecordLayer.ALERT, new byte[] {2, (byte) description});
        session.sendSealed(RecordLayer.APPLICATION_DATA, new byte[1]);
        assertThat(session.machine.events).singleElement().asString().startsWith("dtls-alert");
        assertThat(session.alerts).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"46, certificate_unknown", "80, internal_error", "255, number 255"})
    void the_reason_names_the_alert_of_the_remote_peer(int description, String name) throws DtlsException {
        Session session = Session.secured(true);
        session.sendSealed(RecordLayer.ALERT, new byte[] {2, (byte) description});
        assertThat(session.machine.events).singleElement().asString().endsWith(name);
    }

    @Test
    void close_notify_is_answered_once() throws DtlsException {
        Session session = Session.secured(true);
        session.sendSealed(RecordLayer.ALERT, new byte[] {1, 0});
        session.sendSealed(RecordLayer.ALERT, new byte[] {1, 0});
        assertThat(session.alerts).containsExactly("1 0");
    }

    @Test
    void an_invalid_record_is_discarded_without_an_alert() throws DtlsException {
        Session session = Session.secured(true);
        byte[] record = session.records.seal(
                RecordLayer.APPLICATION_DATA, Bytes.utf8("data").toArray(), 4);
        for (int at = 0; at < record.length; at++) {
            session.send(Arrays.copyOf(record, at));
            byte[] altered = record.clone();
            altered[at] ^= 1;
            session.send(altered);
        }
        session.sendSealed(RecordLayer.APPLICATION_DATA, new byte[(1 << 14) + 1]);
        session.sendSealed(24, new byte[1]);
        assertThat(session.machine.events).allMatch(event -> event.startsWith("dtls-"));
        session.send(record);
        assertThat(session.machine.events).endsWith("data");
        assertThat(session.alerts).isEmpty();
    }
}
