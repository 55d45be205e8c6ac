package dev.starling.internal.libp2p.relay;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.config.CircuitLimit;
import dev.starling.core.Bytes;
import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.identity.Identity;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** The numbers of circuit-v2.md: HopMessage and StopMessage differ in them. */
final class RelayCodecTest {
    private static final PeerId PEER = Identity.generate(new Random(1)).peerId();
    private static final CircuitLimit LIMIT = new CircuitLimit(120, 131_072);

    @Test
    void a_request_for_a_reservation_is_its_type_alone() {
        assertThat(RelayCodec.HOP.encode(RelayMessage.reserve()).hex()).isEqualTo("0800");
    }

    @Test
    void a_status_has_field_5_for_the_relay_and_field_4_for_the_one_called() {
        RelayMessage refused = RelayMessage.answer(RelayStatus.NO_RESERVATION, CircuitLimit.NONE);
        assertThat(RelayCodec.HOP.encode(refused).hex()).isEqualTo("080228cc01");
        assertThat(RelayCodec.STOP.encode(refused).hex()).isEqualTo("080120cc01");
        RelayMessage granted = RelayMessage.answer(RelayStatus.OK, LIMIT);
        assertThat(RelayCodec.HOP.encode(granted).hex()).isEqualTo("0802" + "22060878" + "10808008" + "2864");
        assertThat(RelayCodec.STOP.encode(granted).hex()).isEqualTo("0801" + "1a060878" + "10808008" + "2064");
    }

    @Test
    void what_is_written_is_read_back() {
        Identity relay = Identity.generate(new Random(2));
        Reservation reservation = Reservation.granted(
                relay,
                PEER,
                1_800_000_000L,
                List.of(Multiaddr.parse("/ip4/198.18.0.1/tcp/4001").withPeerId(relay.peerId())));
        for (RelayMessage message : List.of(
                RelayMessage.reserve(),
                RelayMessage.granted(reservation, LIMIT),
                RelayMessage.connect(PEER, CircuitLimit.NONE, List.of()),
                RelayMessage.answer(RelayStatus.CONNECTION_FAILED, CircuitLimit.NONE))) {
            assertThat(RelayCodec.HOP.decode(RelayCodec.HOP.encode(message))).isEqualTo(message);
        }
        RelayMessage called =
                RelayMessage.connect(PEER, LIMIT, List.of(Multiaddr.parse("/ip4/11.0.1.1/udp/4001/quic-v1")));
        assertThat(RelayCodec.STOP.decode(RelayCodec.STOP.encode(called))).isEqualTo(called);
        assertThat(reservation.voucher().orElseThrow().verify(Reservation.VOUCHER_DOMAIN))
                .isTrue();
    }

    @Test
    void messages_without_type_or_peer_and_of_unknown_types_are_refused() {
        assertThatThrownBy(() -> RelayCodec.HOP.decode(Bytes.EMPTY)).hasMessageContaining("has no type");
        assertThatThrownBy(() -> RelayCodec.HOP.decode(Bytes.fromHex("0801"))).hasMessageContaining("names no peer");
        assertThatThrownBy(() -> RelayCodec.STOP.decode(Bytes.fromHex("0802")))
                .hasMessageContaining("unknown message type 2");
    }

    @Test
    void a_status_that_is_not_known_is_no_success() {
        assertThat(RelayCodec.HOP.decode(Bytes.fromHex("080228e707")).status()).isEqualTo(RelayStatus.UNKNOWN);
        assertThat(RelayCodec.HOP.decode(Bytes.fromHex("0802")).status()).isEqualTo(RelayStatus.UNKNOWN);
    }
}
