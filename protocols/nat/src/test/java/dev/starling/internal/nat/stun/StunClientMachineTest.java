package dev.starling.internal.nat.stun;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.DatagramInput;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a client takes for an answer, and how long it asks. */
class StunClientMachineTest {
    private static final Endpoint SERVER = Endpoint.parse("192.0.2.1:3478");
    private static final Endpoint SEEN = Endpoint.parse("203.0.113.9:50000");
    private static final long MS = 1_000_000;

    private final Bench<StunClientMachine.Event> bench = new Bench<>();
    private final StunClientMachine client = new StunClientMachine();

    private StunMessage asked() {
        client.handle(new DatagramInput.Command<>(SERVER), bench);
        DatagramOutput.Send<StunClientMachine.Event> request = bench.sent().getFirst();
        assertThat(request.to()).isEqualTo(SERVER);
        return StunCodec.decode(request.data());
    }

    private static byte[] answerTo(StunMessage request, Endpoint seen) {
        return StunCodec.encode(request.answer(
                StunMessage.Type.SUCCESS,
                List.of(StunAttribute.xorAddress(StunAttribute.XOR_MAPPED_ADDRESS, seen, request.transaction()))));
    }

    private List<StunClientMachine.Event> given(int socket, Endpoint from, byte[] data) {
        client.handle(new DatagramInput.Received<>(socket, from, data), bench);
        return bench.told();
    }

    @Test
    void the_answer_tells_what_the_server_has_seen() {
        assertThat(given(0, SERVER, answerTo(asked(), SEEN)))
                .containsExactly(new StunClientMachine.Event.Seen(SERVER, SEEN));
        assertThat(client.deadlineNs()).isEqualTo(Env.NEVER);
    }

    @Test
    void an_answer_counts_once() {
        byte[] answer = answerTo(asked(), SEEN);
        given(0, SERVER, answer);
        assertThat(given(0, SERVER, answer)).isEmpty();
        assertThat(client.counters()).containsEntry("rejected.unknown-transaction", 1L);
    }

    @Test
    void forged_answers_are_refused_and_the_true_one_still_counts() {
        StunMessage request = asked();
        byte[] answer = answerTo(request, Endpoint.parse("198.51.100.66:6666"));
        assertThat(given(0, Endpoint.parse("192.0.2.1:3479"), answer)).isEmpty();
        assertThat(given(0, Endpoint.parse("192.0.2.2:3478"), answer)).isEmpty();
        assertThat(given(1, SERVER, answer)).isEmpty();
        assertThat(client.counters()).containsEntry("rejected.wrong-source", 3L);
        for (int bit = 0; bit < 96; bit++) {
            byte[] guess = answer.clone();
            guess[8 + bit / 8] ^= (byte) (1 << bit % 8);
            assertThat(given(0, SERVER, guess)).isEmpty();
        }
        assertThat(client.counters()).containsEntry("rejected.unknown-transaction", 96L);
        assertThat(given(0, SERVER, StunCodec.encode(request)))
                .as("our own request")
                .isEmpty();
        assertThat(given(0, SERVER, new byte[] {1, 2, 3})).isEmpty();
        assertThat(client.counters()).containsEntry("rejected.unexpected", 1L).containsEntry("rejected.malformed", 1L);
        assertThat(given(0, SERVER, answerTo(request, SEEN)))
                .containsExactly(new StunClientMachine.Event.Seen(SERVER, SEEN));
    }

    @Test
    void two_questions_have_nothing_in_common() {
        assertThat(asked().transaction()).isNotEqualTo(asked().transaction());
    }

    @Test
    void a_refusal_is_told_with_its_reason() {
        StunMessage request = asked();
        byte[] refusal = StunCodec.encode(
                request.answer(StunMessage.Type.ERROR, List.of(StunAttribute.error(401, "Unauthorized"))));
        assertThat(given(0, SERVER, refusal))
                .containsExactly(new StunClientMachine.Event.Refused(SERVER, 401, "Unauthorized"));
        byte[] empty = StunCodec.encode(asked().answer(StunMessage.Type.SUCCESS, List.of()));
        assertThat(given(0, SERVER, empty)).singleElement().isInstanceOf(StunClientMachine.Event.Refused.class);
    }

    /** RFC 8489 §6.2.1. */
    @Test
    void a_request_is_sent_seven_times_in_growing_pauses_and_given_up_after_39_5_s() {
        byte[] first = StunCodec.encode(asked());
        List<Long> sentMs = new ArrayList<>(List.of(0L));
        while (client.deadlineNs() != Env.NEVER) {
            bench.nowNs = client.deadlineNs();
            client.handle(new DatagramInput.Tick<>(), bench);
            for (DatagramOutput.Send<StunClientMachine.Event> again : bench.sent()) {
                assertThat(again.data()).isEqualTo(first);
                sentMs.add(bench.nowNs / MS);
            }
        }
        assertThat(sentMs).containsExactly(0L, 500L, 1500L, 3500L, 7500L, 15_500L, 31_500L);
        assertThat(bench.nowNs / MS).isEqualTo(39_500);
        assertThat(bench.told()).containsExactly(new StunClientMachine.Event.Silent(SERVER));
    }

    @Test
    void questions_beyond_the_limit_are_given_up_at_once() {
        for (int i = 0; i < StunClientMachine.QUESTIONS_MAX; i++) {
            asked();
        }
        client.handle(new DatagramInput.Command<>(SERVER), bench);
        assertThat(bench.sent()).isEmpty();
        assertThat(bench.told()).containsExactly(new StunClientMachine.Event.Silent(SERVER));
    }
}
