package dev.starling.internal.webrtc.datachannel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.internal.webrtc.dtls.DtlsCertificate;
import dev.starling.internal.webrtc.dtls.DtlsCookies;
import dev.starling.internal.webrtc.dtls.RecordingDtls;
import dev.starling.internal.webrtc.ice.Checks;
import dev.starling.testing.TestEnv;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;

final class DirectListenerTest implements DirectListener.Listener {
    private static final Endpoint CLIENT = Endpoint.parse("11.0.0.1:5000");
    private static final Endpoint MOVED = Endpoint.parse("11.0.9.9:6000");
    private static final DtlsCertificate CERTIFICATE = DtlsCertificate.generate(new SplittableRandom(1));

    private final RandomGenerator random = new SplittableRandom(2);
    private final DirectListener listener = new DirectListener(this, random);
    private final ArrayDeque<byte[]> responses = new ArrayDeque<>();
    private final List<DirectListener.Route> routes = new ArrayList<>();
    private final List<String> counted = new ArrayList<>();
    private long nowNs;

    @Override
    public void transmit(Endpoint to, byte[] datagram) {
        responses.add(datagram);
    }

    @Override
    public DirectListener.Receiver accept(DirectListener.Route route, DtlsCookies.Verdict.Verified hello) {
        routes.add(route);
        return datagram -> true;
    }

    @Override
    public void count(String name) {
        counted.add(name);
    }

    private Env<Object> env() {
        return new TestEnv<>(nowNs, any -> {}, random);
    }

    private byte[] check(String serverUfrag, String clientUfrag, String password) {
        return Checks.sign(Checks.request(serverUfrag, clientUfrag, true, 1, false, random), password);
    }

    private byte[] check(DirectCredentials credentials) {
        return check(
                credentials.server().ufrag(),
                credentials.client().ufrag(),
                credentials.server().password());
    }

    /** Runs the cookie exchange up to the second hello, which is returned. */
    private byte[] helloWithCookie(Endpoint from) {
        RecordingDtls client = new RecordingDtls(true, CERTIFICATE);
        client.machine.start(env());
        byte[] hello = client.sent.remove();
        listener.receive(from, hello, env());
        assertThat(responses.element().length).isLessThan(hello.length);
        client.machine.receive(responses.remove(), env());
        return client.sent.remove();
    }

    @Test
    void checks_of_both_versions_are_answered_with_fewer_bytes_and_without_state() {
        for (int version = 1; version <= 2; version++) {
            DirectCredentials credentials = DirectCredentials.generate(version, random);
            byte[] request = check(credentials);
            listener.receive(CLIENT, request, env());

            byte[] response = responses.remove();
            assertThat(response.length).isLessThan(request.length);
            assertThat(Checks.isSigned(response, credentials.server().password()))
                    .isTrue();
            assertThat(Checks.decode(response).mapped()).contains(CLIENT);
        }
        assertThat(listener.isEmpty()).isTrue();
    }

    @Test
    void checks_with_an_unknown_version_or_a_wrong_password_are_dropped() {
        String v3 = "libp2p+webrtc+v3/" + "a".repeat(24);
        String v1 = "libp2p+webrtc+v1/" + "a".repeat(24);
        String shortV2 = "libp2p+webrtc+v2/abcdefgh";
        listener.receive(CLIENT, check(v3, v3, v3), env());
        listener.receive(CLIENT, check(v1, v1, "another"), env());
        listener.receive(CLIENT, check(shortV2, "abcd", shortV2), env());

        assertThat(responses).isEmpty();
        assertThat(counted).hasSize(3).containsOnly("direct-unauthorized");
    }

    @Test
    void a_cookie_is_valid_only_at_its_address_and_for_two_minutes() {
        byte[] hello = helloWithCookie(CLIENT);
        listener.receive(MOVED, hello, env());
        nowNs = 120_000_000_000L;
        listener.receive(CLIENT, hello, env());
        assertThat(listener.isEmpty()).isTrue();

        nowNs = 119_000_000_000L;
        listener.receive(CLIENT, hello, env());
        assertThat(routes).hasSize(1);
    }

    @Test
    void handshakes_are_limited_for_each_network_and_in_total() {
        for (int i = 0; i < 6 * 40; i++) {
            Endpoint from = Endpoint.parse("11.0." + i / 40 + ".1:" + (2000 + i));
            listener.receive(from, helloWithCookie(from), env());
            assertThat(routes).hasSize(Math.min(128, 32 * (i / 40) + Math.min(32, i % 40 + 1)));
        }
        routes.getFirst().established();
        listener.receive(MOVED, helloWithCookie(MOVED), env());
        assertThat(routes).hasSize(129);

        routes.forEach(DirectListener.Route::close);
        assertThat(listener.isEmpty()).isTrue();
    }

    @Test
    void a_client_is_followed_to_a_new_address_only_after_that_address_has_responded() {
        DirectCredentials credentials = DirectCredentials.generate(2, random);
        listener.receive(CLIENT, helloWithCookie(CLIENT), env());
        listener.receive(CLIENT, check(credentials), env());
        listener.receive(MOVED, check(credentials), env());
        responses.clear();
        listener.receive(MOVED, record(65), env());
        assertThat(routes.getFirst().address()).isEqualTo(CLIENT);

        byte[] probe = responses.remove();
        String password = credentials.client().password();
        assertThat(Checks.isSigned(probe, password)).isTrue();
        listener.receive(MOVED, Checks.sign(Checks.success(Checks.decode(probe), CLIENT), password), env());
        assertThat(routes.getFirst().address()).isEqualTo(MOVED);
    }

    private static byte[] record(int bytes) {
        byte[] record = new byte[bytes];
        record[0] = 23;
        return record;
    }

    @Test
    void an_address_that_has_not_responded_gets_at_most_three_times_its_bytes() {
        String longest = "libp2p+webrtc+v1/" + "a".repeat(239);
        listener.receive(CLIENT, helloWithCookie(CLIENT), env());
        listener.receive(CLIENT, check(longest, longest, longest), env());
        listener.receive(MOVED, check(longest, longest, longest), env());
        responses.clear();
        for (int i = 0; i < 20; i++) {
            nowNs += 1_000_000_000L;
            listener.receive(MOVED, record(37), env());
        }
        assertThat(responses.stream().mapToInt(probe -> probe.length).sum()).isBetween(1, 3 * 20 * 37);
    }
}
