package dev.starling.internal.nat.turn;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramInput;
import dev.starling.core.Endpoint;
import dev.starling.internal.nat.stun.Bench;
import dev.starling.internal.nat.stun.StunAttribute;
import dev.starling.internal.nat.stun.StunCodec;
import dev.starling.internal.nat.stun.StunMessage;
import dev.starling.internal.nat.stun.StunSeal;
import dev.starling.internal.nat.turn.TurnClientMachine.Command;
import dev.starling.internal.nat.turn.TurnClientMachine.Event;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** What a client believes of a server (RFC 8489 §9.2.5, RFC 8656). */
class TurnClientMachineTest {
    private static final Endpoint SERVER = Endpoint.parse("192.0.2.1:3478");
    private static final Endpoint PEER = Endpoint.parse("203.0.113.9:5000");
    private static final Bytes KEY = StunSeal.longTermKey("ann", "starling", "secret");

    private final Bench<Event> bench = new Bench<>();
    private final TurnClientMachine client = new TurnClientMachine(SERVER, "ann", "secret");
    private final StunMessage allocate;

    TurnClientMachineTest() {
        client.handle(new DatagramInput.SocketOpened<>(0, Endpoint.parse("10.0.0.2:40000")), bench);
        give(error(
                asked(),
                401,
                StunAttribute.text(StunAttribute.REALM, "starling"),
                StunAttribute.text(StunAttribute.NONCE, "n")));
        allocate = asked();
    }

    private StunMessage asked() {
        return StunCodec.decode(bench.sent().getLast().data());
    }

    private void give(byte[] data) {
        client.handle(new DatagramInput.Received<>(0, SERVER, data), bench);
    }

    private static byte[] error(StunMessage request, int code, StunAttribute... more) {
        List<StunAttribute> all = new ArrayList<>(List.of(more));
        all.add(StunAttribute.error(code, "no"));
        return StunCodec.encode(request.answer(StunMessage.Type.ERROR, all));
    }

    private byte[] lent(int alsoAttribute) {
        StunAttribute relayed =
                StunAttribute.xorAddress(StunAttribute.XOR_RELAYED_ADDRESS, SERVER, allocate.transaction());
        return StunCodec.encode(
                allocate.answer(StunMessage.Type.SUCCESS, List.of(relayed, StunAttribute.text(alsoAttribute, "x"))));
    }

    private static byte[] signed(byte[] message) {
        return StunSeal.SHA1.sign(message, KEY);
    }

    private void borrow() {
        give(signed(lent(StunAttribute.SOFTWARE)));
        assertThat(bench.told()).singleElement().isInstanceOf(Event.Borrowed.class);
    }

    private StunMessage bind(Endpoint peer) {
        client.handle(new DatagramInput.Command<>(new Command.Allow(peer)), bench);
        return asked();
    }

    private List<Event> untilTold() {
        List<Event> told = bench.told();
        while (told.isEmpty()) {
            bench.nowNs = client.deadlineNs();
            client.handle(new DatagramInput.Tick<>(), bench);
            told = bench.told();
        }
        return told;
    }

    @Test
    void answers_that_are_not_signed_or_not_understood_end_nothing() {
        give(lent(StunAttribute.SOFTWARE));
        give(error(allocate, 486));
        give(signed(lent(0x7777)));
        assertThat(bench.told()).isEmpty();
        assertThat(client.counters())
                .containsEntry("rejected.unsigned", 2L)
                .containsEntry("rejected.unknown-attribute", 1L);
        borrow();
    }

    @Test
    void where_no_others_come_that_is_the_reason() {
        give(lent(StunAttribute.SOFTWARE));
        assertThat(untilTold())
                .containsExactly(new Event.Ended(0, "the server's response is not signed with the password"));
    }

    @Test
    void a_peer_gets_its_old_number_while_the_server_may_remember_it() {
        borrow();
        StunMessage first = bind(PEER);
        assertThat(untilTold()).singleElement().isInstanceOf(Event.Refused.class);
        assertThat(bind(new Endpoint(PEER.ip(), 6000)).port(StunAttribute.CHANNEL_NUMBER))
                .isNotEqualTo(first.port(StunAttribute.CHANNEL_NUMBER));
        assertThat(bind(PEER).port(StunAttribute.CHANNEL_NUMBER)).isEqualTo(first.port(StunAttribute.CHANNEL_NUMBER));
    }

    @Test
    void a_server_that_knows_no_allocation_has_taken_the_address_back() {
        borrow();
        give(signed(error(bind(PEER), 437)));
        assertThat(bench.told()).containsExactly(new Event.Ended(437, "no"));
    }

    @Test
    void an_address_is_given_back_also_when_the_nonce_has_become_stale() {
        borrow();
        client.handle(new DatagramInput.Command<>(new Command.Leave()), bench);
        give(error(asked(), 438, StunAttribute.text(StunAttribute.NONCE, "fresh")));
        StunMessage again = asked();
        assertThat(again.text(StunAttribute.NONCE)).contains("fresh");
        assertThat(again.number(StunAttribute.LIFETIME)).contains(0);
    }

    @Test
    void nothing_comes_from_a_peer_that_was_not_named() {
        borrow();
        Bytes id = allocate.transaction();
        byte[] data = StunCodec.encode(new StunMessage(
                StunMessage.Type.INDICATION,
                TurnCodec.DATA,
                id,
                List.of(
                        StunAttribute.xorAddress(StunAttribute.XOR_PEER_ADDRESS, PEER, id),
                        StunAttribute.text(StunAttribute.DATA, "hi"))));
        give(data);
        assertThat(bench.told()).isEmpty();
        bind(PEER);
        give(data);
        assertThat(bench.told()).singleElement().isInstanceOf(Event.Came.class);
    }
}
