package dev.starling.fuzz;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.internal.webrtc.datachannel.DirectListener;
import dev.starling.internal.webrtc.dtls.DtlsCertificate;
import dev.starling.internal.webrtc.dtls.DtlsCookies;
import dev.starling.internal.webrtc.dtls.DtlsMachine;
import dev.starling.internal.webrtc.dtls.Fingerprint;
import dev.starling.testing.TestEnv;
import java.util.ArrayDeque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;

/** Damages, repeats and drops the datagrams of a DTLS handshake, and sends arbitrary ones to a listener. */
final class DtlsScript implements DtlsMachine.Listener {
    static final DtlsCertificate CERTIFICATE = DtlsCertificate.generate(new SplittableRandom(1));

    private static final int STEPS_MAX = 12;

    private final DtlsMachine machine;
    private final ArrayDeque<byte[]> sent = new ArrayDeque<>();
    private boolean secured;
    private boolean ended;

    private DtlsScript(boolean client) {
        machine = new DtlsMachine(client, CERTIFICATE, List.of(CERTIFICATE.fingerprint()), this);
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
        throw new AssertionError("neither side has sent data");
    }

    @Override
    public void ended(String code, String reason) {
        assertThat(ended).isFalse();
        ended = true;
    }

    @Override
    public void count(String name) {}
}
