package dev.starling.internal.webrtc.ice;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.nat.stun.StunAttribute;
import dev.starling.internal.nat.stun.StunMessage;
import dev.starling.testing.TestEnv;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.random.RandomGenerator;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class IceAgentTest {
    private static final long SECOND = 1_000_000_000L;

    private final RandomGenerator random = new SplittableRandom(1);
    private final ArrayDeque<Runnable> link = new ArrayDeque<>();
    private final List<Side> sides = new ArrayList<>();
    private final Pacer pacer = new Pacer();
    private long nowNs = 1;
    private boolean cut;

    private final class Side implements IceAgent.Listener {
        final IceCredentials credentials = IceCredentials.generate(random);
        final List<String> events = new ArrayList<>();
        final List<byte[]> sent = new ArrayList<>();
        final List<Endpoint> destinations = new ArrayList<>();
        final Endpoint address = Endpoint.parse("11.0.0." + (sides.size() + 1) + ":5000");
        final IceAgent agent;

        Side(boolean controlling) {
            IceConfig config =
                    new IceConfig(List.of(), List.of(), false, to -> !to.ip().isLoopback());
            agent = new IceAgent(config, credentials, controlling, IpAddress.ANY, pacer, this, random);
            sides.add(this);
        }

        void signal(Endpoint candidate) {
            signal(candidate, 1000);
        }

        int sentBytes() {
            return sent.stream().mapToInt(datagram -> datagram.length).sum();
        }

        void signal(Endpoint candidate, int bytes) {
            agent.signalled(bytes);
            agent.addCandidate(Candidate.of(Candidate.Type.HOST, 0, candidate), nowNs);
        }

        long nominations() {
            return sent.stream()
                    .map(Checks::decode)
                    .filter(message ->
                            message.value(StunAttribute.USE_CANDIDATE).isPresent())
                    .count();
        }

        @Override
        public void transmit(Endpoint to, byte[] datagram) {
            sent.add(datagram);
            destinations.add(to);
            sides.stream()
                    .filter(side -> side.address.equals(to) && !cut)
                    .forEach(side -> link.add(() -> side.agent.receive(address, datagram, env())));
        }

        @Override
        public void connected() {
            events.add("connected");
        }

        @Override
        public void received(byte[] datagram) {
            events.add("data");
        }

        @Override
        public void disconnected(String reason) {
            events.add("disconnected");
        }

        @Override
        public void count(String name) {
            events.add(name);
        }
    }

    private Env<Object> env() {
        return new TestEnv<>(nowNs, any -> {}, random);
    }

    private void run(long ns) {
        for (long endNs = nowNs + ns; nowNs < endNs; ) {
            sides.forEach(side -> side.agent.tick(env()));
            while (!link.isEmpty()) {
                link.remove().run();
            }
            long nextNs = sides.stream()
                    .mapToLong(side -> side.agent.deadlineNs())
                    .min()
                    .orElseThrow();
            nowNs = Math.min(endNs, Math.max(nowNs + 1, nextNs));
        }
    }

    private static void introduce(Side one, Side other) {
        one.agent.setRemote(other.credentials, false);
        other.agent.setRemote(one.credentials, false);
        one.signal(other.address);
    }

    @ParameterizedTest
    @CsvSource({"true, false", "false, true", "true, true", "false, false"})
    void one_candidate_is_enough_and_exactly_one_side_nominates(boolean firstControls, boolean secondControls) {
        Side first = new Side(firstControls);
        Side second = new Side(secondControls);
        introduce(first, second);
        run(SECOND);

        assertThat(List.of(first.events, second.events)).containsOnly(List.of("connected"));
        assertThat(second.agent.remoteAddress()).contains(first.address);
        assertThat(List.of(first.nominations(), second.nominations())).containsExactlyInAnyOrder(0L, 1L);
    }

    @Test
    void a_relayed_candidate_that_is_signalled_after_its_first_check_is_nominated_only_after_two_seconds() {
        Side offerer = new Side(true);
        Side answerer = new Side(false);
        answerer.agent.setRemote(offerer.credentials, false);
        answerer.signal(offerer.address);
        run(SECOND);
        offerer.agent.setRemote(answerer.credentials, false);
        offerer.agent.addCandidate(Candidate.of(Candidate.Type.RELAYED, 0, answerer.address), nowNs);
        run(SECOND);
        assertThat(offerer.agent.isRelayed()).isTrue();
        assertThat(offerer.nominations()).isZero();

        run(2 * SECOND);
        assertThat(offerer.nominations()).isOne();
    }

    @Test
    void consent_is_refreshed_and_expires_thirty_seconds_after_the_last_response() {
        Side first = new Side(true);
        introduce(first, new Side(false));
        run(100 * SECOND);
        cut = true;
        run(23 * SECOND);
        assertThat(first.events).containsExactly("connected");

        run(9 * SECOND);
        assertThat(first.events).containsExactly("connected", "disconnected");
    }

    @Test
    void a_refused_candidate_gets_no_check_and_a_silent_one_sixteen() {
        Side side = new Side(true);
        side.agent.setRemote(IceCredentials.generate(random), false);
        side.signal(Endpoint.parse("127.0.0.1:6379"));
        side.signal(Endpoint.parse("11.0.0.9:5000"));
        run(100 * SECOND);

        assertThat(side.sent).hasSize(16);
        assertThat(side.agent.diagnosis())
                .contains("no response from [11.0.0.9:5000]", "1 candidates were not checked");
    }

    @Test
    void a_sender_without_the_password_gets_no_response_and_cannot_deliver_data() {
        Side side = new Side(false);
        Endpoint from = Endpoint.parse("11.0.0.9:5000");
        StunMessage request = Checks.request(side.credentials.ufrag(), "abcd", true, 1, true, random);
        side.agent.receive(from, Checks.sign(request, "another password"), env());
        side.agent.receive(from, new byte[] {22}, env());

        assertThat(side.sent).isEmpty();
        assertThat(side.events).containsExactly("ice-unauthorized", "ice-unknown-source");
    }

    @Test
    void a_request_from_a_signalled_candidate_does_not_reduce_its_checks() {
        Side side = new Side(true);
        IceCredentials remote = IceCredentials.generate(random);
        Endpoint from = Endpoint.parse("11.0.0.9:5000");
        side.agent.setRemote(remote, false);
        side.signal(from);
        StunMessage request = Checks.request(side.credentials.ufrag(), remote.ufrag(), false, 1, false, random);
        side.agent.receive(from, Checks.sign(request, side.credentials.password()), env());
        run(100 * SECOND);

        assertThat(side.sent).hasSize(1 + 16);
    }

    @Test
    void a_short_request_from_a_silent_address_draws_at_most_three_times_its_bytes() {
        Side side = new Side(true);
        side.agent.setRemote(new IceCredentials("abcd", "a".repeat(22)), false);
        StunAttribute username = StunAttribute.text(StunAttribute.USERNAME, side.credentials.ufrag() + ":abcd");
        byte[] request = Checks.sign(StunMessage.binding(random, username), side.credentials.password());
        side.agent.receive(Endpoint.parse("11.0.0.9:5000"), request, env());
        run(100 * SECOND);

        assertThat(side.sent).hasSize(2);
        assertThat(side.sent.stream().mapToInt(sent -> sent.length).sum()).isLessThanOrEqualTo(3 * request.length);
    }

    @ParameterizedTest
    @CsvSource({"4, 1, 500, 16", "4, 32, 60, 62", "256, 1, 700, 6", "256, 32, 60, 16", "4, 32, 1000, 100"})
    void silent_candidates_receive_at_most_three_times_the_signalled_bytes_and_a_hundred_checks(
            int ufragChars, int candidates, int bytesEach, int checks) {
        Side side = new Side(true);
        side.agent.setRemote(new IceCredentials("a".repeat(ufragChars), "a".repeat(22)), false);
        for (int i = 0; i < candidates; i++) {
            side.signal(Endpoint.parse("11.0.0.9:" + (5000 + i)), bytesEach);
        }
        run(100 * SECOND);

        assertThat(side.sent).hasSize(checks);
        assertThat(side.sentBytes()).isLessThanOrEqualTo(3 * candidates * bytesEach);
    }

    @Test
    void a_late_candidate_gets_the_checks_that_its_signalling_has_paid_for() {
        Side side = new Side(true);
        side.agent.setRemote(IceCredentials.generate(random), false);
        side.signal(Endpoint.parse("11.0.0.8:5000"), 192);
        run(20 * SECOND);
        side.destinations.clear();
        side.signal(Endpoint.parse("11.0.0.9:5000"), 128);
        run(20 * SECOND);

        assertThat(side.destinations).hasSize(4).containsOnly(Endpoint.parse("11.0.0.9:5000"));
    }

    @Test
    void the_agents_of_one_loop_together_send_one_unsolicited_check_per_five_milliseconds() {
        for (int i = 0; i < 50; i++) {
            Side side = new Side(true);
            side.agent.setRemote(IceCredentials.generate(random), false);
            side.signal(Endpoint.parse("11.0.1.9:5000"));
        }
        run(SECOND / 10);

        assertThat(sides.stream().mapToInt(side -> side.sent.size()).sum()).isEqualTo(20);
    }

    @Test
    void a_short_request_before_the_description_does_not_pay_for_a_long_check() {
        Side side = new Side(true);
        StunAttribute username = StunAttribute.text(StunAttribute.USERNAME, side.credentials.ufrag() + ":");
        byte[] request = Checks.sign(StunMessage.binding(random, username), side.credentials.password());
        side.agent.receive(Endpoint.parse("11.0.0.9:5000"), request, env());
        side.agent.setRemote(new IceCredentials("a".repeat(256), "a".repeat(22)), false);
        side.agent.signalled(1000);
        run(100 * SECOND);

        assertThat(side.sent).hasSize(1);
    }

    @Test
    void consent_expires_at_thirty_seconds_and_not_at_the_next_check() {
        Side first = new Side(false);
        Side second = new Side(false);
        first.agent.setRemote(second.credentials, true);
        first.signal(second.address);
        run(1);
        cut = true;
        run(30 * SECOND - 1);
        assertThat(first.events).containsExactly("connected");

        run(1);
        assertThat(first.events).containsExactly("connected", "disconnected");
    }

    @Test
    void a_role_conflict_response_changes_the_role_and_the_tie_breaker() {
        Side side = new Side(true);
        IceCredentials remote = IceCredentials.generate(random);
        Endpoint address = Endpoint.parse("11.0.0.9:5000");
        side.agent.setRemote(remote, false);
        side.signal(address);
        run(1);
        StunMessage first = Objects.requireNonNull(Checks.decode(side.sent.getFirst()));
        StunMessage conflict = first.answer(StunMessage.Type.ERROR, List.of(StunAttribute.error(487, "Role Conflict")));
        side.agent.receive(address, Checks.sign(conflict, remote.password()), env());
        run(SECOND);

        assertThat(Objects.requireNonNull(Checks.decode(side.sent.getLast())).value(StunAttribute.ICE_CONTROLLED))
                .isPresent()
                .isNotEqualTo(first.value(StunAttribute.ICE_CONTROLLING));
    }
}
