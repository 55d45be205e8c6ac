package dev.starling.internal.quic.recovery;

import static dev.starling.internal.core.util.Nanos.MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.starling.core.Env;
import dev.starling.internal.quic.wire.AckFrame;
import dev.starling.internal.quic.wire.FrameType;
import dev.starling.internal.quic.wire.Space;
import dev.starling.internal.quic.wire.TransportException;
import dev.starling.internal.quic.wire.WireReader;
import dev.starling.internal.quic.wire.WireWriter;
import dev.starling.testing.TestEnv;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

final class QuicRecoveryTest implements FrameOwner {
    private final Recovery recovery = new Recovery(false, 0);
    private final List<Long> lost = new ArrayList<>();
    private Space space = Space.HANDSHAKE;

    @Override
    public void onLost(int type, long value, int length) {
        lost.add(value);
    }

    private void send(long... timesMs) {
        for (long timeMs : timesMs) {
            SentPacket packet = recovery.draft(space);
            packet.add(this, FrameType.PING, packet.number(), 0);
            recovery.onSent(space, packet, 1200, at(timeMs));
        }
    }

    /** Its random source makes the first skipped packet number 41. */
    private static Env<?> at(long timeMs) {
        return new TestEnv<>(timeMs * MS, none -> {}, () -> 39L << 32);
    }

    private void ack(long number, long delayMs, long timeMs) throws TransportException {
        AckFrame ack = new AckFrame();
        ack.read(
                FrameType.ACK,
                WireReader.of(
                        new WireWriter(32).varint(number).varint(delayMs * 125).array()));
        recovery.onAck(space, ack, at(timeMs));
    }

    @Test
    void packets_are_lost_by_count_or_by_time() throws TransportException {
        send(0, 0, 0, 0);
        ack(3, 0, 80);
        assertThat(lost).containsExactly(0L);
        assertThat(recovery.deadlineNs(false)).isEqualTo(90 * MS);
        recovery.onTime(false, true, 90 * MS);
        assertThat(lost).containsExactly(0L, 1L, 2L);
        assertThat(recovery.bytesInFlight()).isZero();
    }

    @Test
    void a_spurious_loss_raises_the_thresholds() throws TransportException {
        send(0, 0, 0, 0, 0, 0, 0);
        ack(3, 0, 80);
        ack(0, 0, 80);
        ack(6, 0, 80);
        assertThat(lost).containsExactly(0L);
        assertThat(recovery.deadlineNs(false)).isEqualTo(100 * MS);
    }

    @Test
    void the_probe_timeout_doubles_and_declares_nothing_lost() {
        send(0);
        assertThat(recovery.deadlineNs(true)).isEqualTo(Env.NEVER);
        assertThat(recovery.deadlineNs(false)).isEqualTo(999 * MS);
        recovery.onTime(false, true, 999 * MS);
        assertThat(recovery.needsProbe(space)).isTrue();
        send(999, 999);
        assertThat(recovery.needsProbe(space)).isFalse();
        assertThat(recovery.deadlineNs(false)).isEqualTo(2997 * MS);
        assertThat(recovery.bytesInFlight()).isEqualTo(3600);
        recovery.discard(space);
        assertThat(recovery.bytesInFlight()).isZero();
        assertThat(recovery.deadlineNs(false)).isEqualTo(Env.NEVER);
        assertThat(lost).isEmpty();
    }

    @Test
    void application_data_is_probed_only_after_confirmation() {
        space = Space.APPLICATION;
        send(0);
        assertThat(recovery.deadlineNs(false)).isEqualTo(Env.NEVER);
        recovery.onHandshakeConfirmed();
        assertThat(recovery.deadlineNs(false)).isEqualTo(1024 * MS);
    }

    @Test
    void an_unvalidated_client_probes_with_nothing_in_flight() {
        Recovery client = new Recovery(true, 0);
        client.onTime(false, false, client.deadlineNs(false));
        assertThat(Space.ALL).filteredOn(client::needsProbe).containsExactly(Space.INITIAL);
        client.onTime(false, true, client.deadlineNs(false));
        assertThat(Space.ALL).filteredOn(client::needsProbe).containsExactly(Space.HANDSHAKE);
    }

    @Test
    void the_ack_delay_is_limited_by_its_maximum_and_the_minimum_rtt() throws TransportException {
        space = Space.APPLICATION;
        recovery.onHandshakeConfirmed();
        send(0, 0, 0);
        ack(0, 10, 100);
        ack(1, 20, 108);
        ack(1, 0, 120);
        assertThat(recovery.smoothedRttNs()).isEqualTo(101 * MS);
        ack(2, 33, 134);
        assertThat(recovery.smoothedRttNs()).isEqualTo(102 * MS);
    }

    @Test
    void persistent_congestion_leaves_the_minimum_window() throws TransportException {
        send(0);
        ack(0, 0, 10);
        send(20, 2000, 4000);
        ack(3, 0, 4010);
        assertThat(recovery.windowBytes()).isEqualTo(3000);
    }

    @Test
    void the_window_and_the_pacer_both_hold_packets_back() throws TransportException {
        send(new long[10]);
        assertThat(recovery.maySend(1200, 50 * MS)).isFalse();
        for (int number = 0; number < 10; number++) {
            ack(number, 0, 100);
        }
        while (recovery.maySend(1200, 100 * MS)) {
            send(100);
        }
        assertThat(recovery.bytesInFlight()).isEqualTo(12_000).isLessThan(recovery.windowBytes());
        assertThat(recovery.deadlineNs(false)).isBetween(101 * MS, 110 * MS);
        assertThat(recovery.maySend(1200, recovery.deadlineNs(false))).isTrue();
    }

    @Test
    void an_optimistic_acknowledgment_is_detected() throws TransportException {
        space = Space.APPLICATION;
        send(new long[50]);
        ack(42, 0, 10);
        assertThatThrownBy(() -> ack(41, 0, 10)).hasFieldOrPropertyWithValue("code", 0x0aL);
    }

    @Test
    void forgotten_packet_numbers_count_as_duplicates() {
        ReceivedPackets received = new ReceivedPackets();
        for (int number = 0; number <= 2000; number += 2) {
            received.add(number, false, false, 0);
        }
        assertThat(List.of(0L, 1L, 1001L, 1998L, 1999L, 2001L))
                .filteredOn(received::isDuplicate)
                .containsExactly(0L, 1L, 1998L);
        assertThat(received.deadlineNs()).isEqualTo(Env.NEVER);
    }

    @Test
    void acknowledgments_that_free_no_records_do_not_speed_up_probes_at_the_limit() throws TransportException {
        long unrecorded = recovery.takeNumber(space);
        send(new long[32_000]);
        recovery.onTime(false, true, 999 * MS);
        send(999, 999);
        ack(unrecorded, 0, 1000);
        assertThat(recovery.deadlineNs(false)).isEqualTo(2997 * MS);
        ack(10, 0, 1000);
        recovery.onTime(false, true, 1125 * MS);
        assertThat(recovery.deadlineNs(false)).isEqualTo(3999 * MS);
    }
}
