package dev.starling.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.internal.webrtc.datachannel.DirectListener;
import dev.starling.internal.webrtc.dtls.DtlsCertificate;
import dev.starling.internal.webrtc.dtls.DtlsCookies;
import dev.starling.internal.webrtc.dtls.DtlsMachine;
import dev.starling.internal.webrtc.dtls.Fingerprint;
import dev.starling.testing.TestEnv;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Damages, repeats and drops the datagrams of a DTLS handshake, and sends arbitrary ones to a listener. */
final class DtlsScript implements DtlsMachine.Listener {
    static final DtlsCertificate CERTIFICATE = DtlsCertificate.generate(new SplittableRandom(1));

    private static final int STEPS_MAX = 12;
    private static final int RECORD_HEADER_BYTES = 13;
    private static final int MESSAGE_HEADER_BYTES = 12;

    private final DtlsMachine machine;
    private final ArrayDeque<byte[]> sent = new ArrayDeque<>();
    private final List<Bytes> undelivered = new ArrayList<>();
    private boolean secured;
    private boolean ended;

    private DtlsScript(boolean client) {
        this(client, List.of(CERTIFICATE.fingerprint()));
    }

    private DtlsScript(boolean client, List<Fingerprint> trusted) {
        machine = new DtlsMachine(client, CERTIFICATE, trusted, this);
    }

    /** No damage makes a side throw, accept another certificate, or deliver data that was not sent. */
    static void handshake(byte[] input) {
        Script script = new Script(input);
        RandomGenerator random = new SplittableRandom(2);
        List<DtlsScript> sides = List.of(new DtlsScript(true), new DtlsScript(false));
        sides.getFirst().machine.start(new TestEnv<>(0, any -> {}, random));
        for (int step = 0; step < STEPS_MAX && script.more(); step++) {
            Env<Object> env = new TestEnv<>(step * 300_000_000L, any -> {}, random);
            DtlsScript from = sides.get(step % 2);
            from.machine.tick(env);
            byte[] datagram = from.sent.isEmpty() ? script.text().toArray() : from.sent.removeLast();
            from.sent.clear();
            for (int changes = script.number() % 4; changes > 0 && datagram.length > 0; changes--) {
                datagram[script.u16() % datagram.length] = (byte) script.number();
            }
            sides.get(1 - step % 2).machine.receive(datagram, env);
        }
    }

    /** Injects whole handshake messages of any type and length into each state. No message makes a side throw or deliver data. */
    static void messages(byte[] input) {
        Script script = new Script(input);
        Env<Object> env = new TestEnv<>(0, any -> {}, new SplittableRandom(2));
        List<DtlsScript> sides = List.of(new DtlsScript(true, List.of()), new DtlsScript(false, List.of()));
        sides.getFirst().machine.start(env);
        for (int step = 0; step < STEPS_MAX; step++) {
            DtlsScript from = sides.get(step % 2);
            ByteBuffer flight = ByteBuffer.wrap(from.sent.isEmpty() ? new byte[0] : from.sent.remove());
            while (flight.hasRemaining()) {
                byte[] record =
                        new byte[RECORD_HEADER_BYTES + flight.getChar(flight.position() + RECORD_HEADER_BYTES - 2)];
                flight.get(record);
                boolean plainMessage = record[0] == 22 && record[4] == 0;
                sides.get(1 - step % 2)
                        .machine
                        .receive(plainMessage && script.flag() ? spliced(record, script) : record, env);
            }
        }
    }

    /** Replaces the type and the end of a record's message, and corrects all lengths. */
    private static byte[] spliced(byte[] record, Script script) {
        int type = record[RECORD_HEADER_BYTES] ^ script.number();
        Bytes original = Bytes.of(record).slice(RECORD_HEADER_BYTES + MESSAGE_HEADER_BYTES, record.length);
        Bytes body = Bytes.concat(original.slice(0, Math.min(script.u16(), original.length())), script.text());
        return ByteBuffer.allocate(RECORD_HEADER_BYTES + MESSAGE_HEADER_BYTES + body.length())
                .put(record, 0, RECORD_HEADER_BYTES - 2)
                .putShort((short) (MESSAGE_HEADER_BYTES + body.length()))
                .putInt(type << 24 | body.length())
                .put(record, RECORD_HEADER_BYTES + 4, 4) // The sequence number, and two zeros of the offset.
                .putInt(body.length())
                .put(body.toArray())
                .array();
    }

    /** Replays, reorders and damages the records of a secured connection. Each is delivered at most once, and only unaltered. */
    static void records(byte[] input) {
        Script script = new Script(input);
        Env<Object> env = new TestEnv<>(0, any -> {}, new SplittableRandom(2));
        DtlsScript client = new DtlsScript(true);
        DtlsScript server = new DtlsScript(false);
        client.machine.start(env);
        while (!client.sent.isEmpty()) {
            server.machine.receive(client.sent.remove(), env);
            client.machine.receive(server.sent.remove(), env);
        }
        List<byte[]> records = new ArrayList<>();
        // There are more records than the replay window has bits.
        for (int i = 0; i < 100; i++) {
            server.undelivered.add(Bytes.of((byte) i));
            client.machine.send(new byte[] {(byte) i}, 1);
            records.add(client.sent.remove());
        }
        while (script.more()) {
            byte[] original = script.of(records);
            byte[] record = original.clone();
            if (script.flag()) {
                record[script.number() % record.length] = (byte) script.number();
            }
            boolean accepted = server.machine.receive(record, env);
            assertThat(!accepted || Arrays.equals(record, original)).isTrue();
        }
        assertThat(server.ended).isFalse();
    }

    /** Without a cookie, a sender gets no state and no more bytes than it has sent. */
    static void listener(byte[] input) {
        DirectListener listener = new DirectListener(
                new DirectListener.Listener() {
                    @Override
                    public void transmit(Endpoint to, byte[] datagram) {
                        assertThat(datagram.length).isLessThanOrEqualTo(input.length);
                    }

                    @Override
                    public DirectListener.Receiver accept(
                            DirectListener.Route route, DtlsCookies.Verdict.Verified hello) {
                        throw new AssertionError("a cookie was guessed");
                    }

                    @Override
                    public void count(String name) {}
                },
                new SplittableRandom(3));
        listener.receive(Endpoint.parse("[2001:db8::1]:5000"), input.clone(), new TestEnv<>(0, any -> {}));
        assertThat(listener.isEmpty()).isTrue();
    }

    @Override
    public void transmit(byte[] datagram) {
        assertThat(ended).isFalse();
        sent.add(datagram);
    }

    @Override
    public void secured(Fingerprint remote) {
        assertThat(secured || ended).isFalse();
        assertThat(remote).isEqualTo(CERTIFICATE.fingerprint());
        secured = true;
    }

    @Override
    public void decrypted(byte[] content) {
        assertThat(undelivered.remove(Bytes.of(content)))
                .as("the data was sent, and is new")
                .isTrue();
    }

    @Override
    public void ended(String code, String reason) {
        assertThat(ended).isFalse();
        ended = true;
    }

    @Override
    public void count(String name) {}
}
