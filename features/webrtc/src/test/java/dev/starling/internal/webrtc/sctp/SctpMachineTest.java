package dev.starling.internal.webrtc.sctp;

import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.core.Bytes;
import dev.starling.testing.TestEnv;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;

/** Tests an association against hand-written chunks. */
final class SctpMachineTest implements SctpMachine.Listener {
    /** The remote initial TSN, just before the wrap-around. */
    private static final int TSN = -2;

    private static final int WHOLE = Chunk.BEGINNING | Chunk.END;

    private final SctpConfig config = new SctpConfig(5000, 1188, 8192, 4096, 4, 30_000_000_000L);
    private final SctpMachine machine = new SctpMachine(config, this, new TestEnv<>(1, any -> {}));
    private final List<String> chunks = new ArrayList<>();
    private final List<String> events = new ArrayList<>();
    private final int tag;
    private final int localTsn;
    private long nowNs = 1;

    SctpMachineTest() {
        machine.flush(nowNs);
        ByteBuffer init =
                ByteBuffer.wrap(Bytes.fromHex(chunks.getFirst().substring(2)).toArray());
        tag = init.getInt(0);
        localTsn = init.getInt(12);
        receive(Chunk.INIT_ACK, 0, "00000007 00100000 ffffffff %08x 00070008 01020304 c0000004".formatted(TSN));
        receive(Chunk.COOKIE_ACK, 0, "");
        assertThat(events).containsExactly("established");
        events.clear();
        chunks.clear();
    }

    private void receive(int type, int flags, String hex) {
        byte[] value = Bytes.fromHex(hex.replace(" ", "")).toArray();
        ByteBuffer packet = ByteBuffer.allocate(16 + Chunk.padded(value.length))
                .putInt(0x13881388)
                .putInt(tag)
                .putInt(0)
                .put((byte) type)
                .put((byte) flags)
                .putChar((char) (4 + value.length))
                .put(value);
        CRC32C crc = new CRC32C();
        crc.update(packet.array());
        machine.receive(
                packet.order(ByteOrder.LITTLE_ENDIAN)
                        .putInt(8, (int) crc.getValue())
                        .array(),
                nowNs);
    }

    private void data(int offset, int flags, int stream, int sequence, int bytes) {
        receive(
                Chunk.DATA,
                flags,
                "%08x %04x %04x 00000035".formatted(TSN + offset, stream, sequence) + "ab".repeat(bytes));
    }

    @Override
    public void transmit(byte[] packet, int length) {
        ByteBuffer in = ByteBuffer.wrap(packet, 12, length - 12);
        while (in.hasRemaining()) {
            int type = in.getChar() >> 8;
            chunks.add("%02x".formatted(type)
                    + Bytes.wrap(Chunk.rest(Chunk.value(in))).hex());
        }
    }

    @Override
    public void established() {
        events.add("established");
    }

    @Override
    public void received(int stream, int protocol, byte[] message) {
        events.add(message.length + " on " + stream);
    }

    @Override
    public void dequeued(int stream, int protocol, int bytes) {}

    @Override
    public void streamReset(int stream) {
        events.add("reset " + stream);
    }

    @Override
    public void ended(String code, String reason) {
        events.add(reason);
    }

    @Override
    public void count(String name) {
        events.add(name);
    }

    @Test
    void gaps_and_duplicates_are_reported_across_the_wrap_around_of_tsns() {
        data(0, WHOLE, 1, 0, 1);
        data(2, WHOLE, 1, 2, 3);
        data(3, WHOLE, 1, 3, 4);
        data(2, WHOLE, 1, 2, 3);
        assertThat(chunks.getLast()).matches("03fffffffe.{8}00010001" + "00020003" + "00000000");

        data(1, WHOLE, 1, 1, 2);
        assertThat(events).containsExactly("1 on 1", "2 on 1", "3 on 1", "4 on 1");
        assertThat(chunks.getLast()).isEqualTo("03" + "00000001" + "00002000" + "00000000");
    }

    @Test
    void a_full_window_still_takes_the_chunk_that_frees_it() {
        for (int i = 1; i <= 10; i++) {
            data(i, WHOLE, 1, i, 1000);
        }
        assertThat(events).containsExactly("sctp-beyond-window");

        data(0, WHOLE, 1, 0, 1000);
        assertThat(events).filteredOn("1000 on 1"::equals).hasSize(10);
    }

    @Test
    void a_reset_waits_for_the_data_before_it() {
        receive(Chunk.RE_CONFIG, 0, "000d0012 %08x 00000000 %08x 0001".formatted(TSN, TSN));
        assertThat(chunks).containsExactly("82" + "0010000c" + "fffffffe" + "00000006");

        data(0, WHOLE, 1, 0, 5);
        data(1, WHOLE, 1, 0, 6);
        assertThat(events).containsExactly("5 on 1", "reset 1", "6 on 1");
        assertThat(chunks).contains("82" + "0010000c" + "fffffffe" + "00000001");
    }

    @Test
    void forward_tsn_discards_fragments_and_releases_later_messages() {
        data(0, Chunk.BEGINNING, 1, 0, 100);
        data(2, WHOLE, 1, 1, 7);
        receive(Chunk.FORWARD_TSN, 0, "%08x 0001 0000".formatted(TSN + 1));

        assertThat(events).containsExactly("7 on 1");
        assertThat(chunks.getLast()).isEqualTo("03" + "00000000" + "00002000" + "00000000");
    }

    @Test
    void data_that_the_receiver_has_discarded_after_acknowledging_it_is_sent_again() {
        machine.send(1, 53, new byte[] {1}, Delivery.RELIABLE, nowNs);
        machine.send(1, 53, new byte[] {2}, Delivery.RELIABLE, nowNs);
        machine.flush(nowNs);
        receive(Chunk.SACK, 0, "%08x 00100000 00010000 00020002".formatted(localTsn - 1));
        receive(Chunk.SACK, 0, "%08x 00100000 00000000".formatted(localTsn));
        chunks.clear();
        machine.flush(nowNs + 1_000_000_000L);

        assertThat(chunks).singleElement().asString().startsWith("00%08x".formatted(localTsn + 1));
    }

    @Test
    void acknowledging_data_that_was_never_sent_aborts_the_association() {
        receive(Chunk.SACK, 0, "%08x 00100000 00000000".formatted(localTsn));

        assertThat(events).containsExactly("the remote peer acknowledged data that was never sent");
        assertThat(chunks).containsExactly("06000d0004");
    }

    @Test
    void the_streams_with_state_are_limited() {
        for (int stream = 0; stream < 5; stream++) {
            data(stream, WHOLE, stream, 0, 1);
        }
        assertThat(events.getLast()).isEqualTo("the remote peer uses more than 4 streams at once");
    }

    @Test
    void a_packet_with_a_wrong_checksum_is_counted() {
        machine.receive(new byte[16], nowNs);
        machine.receive(new byte[3], nowNs);

        assertThat(events).containsExactly("sctp-bad-checksum", "sctp-bad-checksum");
    }

    private void requestReset(int offset, int lastTsn, int stream) {
        receive(Chunk.RE_CONFIG, 0, "000d0012 %08x 00000000 %08x %04x".formatted(TSN + offset, lastTsn, stream));
    }

    private static String resetResult(int offset, int result) {
        return "820010000c%08x%08x".formatted(TSN + offset, result);
    }

    @Test
    void several_resets_wait_for_their_data_and_a_renumbered_one_is_performed_once() {
        requestReset(0, TSN, 1);
        requestReset(1, TSN, 2);
        requestReset(2, TSN, 2);
        requestReset(0, TSN, 1);
        assertThat(chunks.getLast()).isEqualTo(resetResult(0, 6));

        data(0, WHOLE, 1, 0, 5);
        assertThat(events).containsExactly("5 on 1", "reset 1", "reset 2");
    }

    @Test
    void resets_are_performed_once_in_any_order_across_the_wrap_around_of_their_numbers() {
        for (int offset : new int[] {2, 2, 0, 1, 0, 3}) {
            requestReset(offset, TSN - 1, offset);
            assertThat(chunks.getLast()).isEqualTo(resetResult(offset, 1));
        }
        requestReset(5000, TSN - 1, 9);

        assertThat(chunks.getLast()).isEqualTo(resetResult(5000, 5));
        assertThat(events).containsExactly("reset 2", "reset 0", "reset 1", "reset 3");
    }

    @Test
    void the_streams_of_deferred_resets_are_limited() {
        for (int i = 0; i < 9; i++) {
            String streams = "%04x".formatted(i).repeat(512);
            receive(Chunk.RE_CONFIG, 0, "000d0410 %08x 00000000 %08x %s".formatted(TSN + i, TSN, streams));
        }
        assertThat(chunks).hasSize(8);
        assertThat(events).containsExactly("sctp-too-many-resets");
    }

    @Test
    void a_message_whose_sequence_number_would_look_old_is_not_acknowledged() {
        data(0x8000, WHOLE, 1, 0x8000, 1);

        assertThat(events).containsExactly("sctp-beyond-window");
        assertThat(chunks).containsExactly("03" + "fffffffd" + "00002000" + "00000000");
    }

    @Test
    void data_that_overtakes_a_deferred_reset_of_its_stream_is_not_acknowledged_and_lost() {
        data(0, WHOLE, 1, 0, 4);
        requestReset(0, TSN + 1, 1);
        data(2, WHOLE, 1, 0, 6);
        assertThat(chunks.getLast()).isEqualTo("03" + "fffffffe" + "00002000" + "00000000");

        data(3, WHOLE, 2, 0, 7);
        data(1, WHOLE, 1, 1, 5);
        data(2, WHOLE, 1, 0, 6);
        assertThat(events).containsExactly("4 on 1", "sctp-data-during-reset", "7 on 2", "5 on 1", "reset 1", "6 on 1");
    }

    @Test
    void data_during_a_shutdown_is_answered_with_shutdown_and_prolongs_it_for_a_limited_time() {
        machine.shutdown();
        machine.flush(nowNs);
        int received = 0;
        for (; received < 30; received++) {
            nowNs += 100_000_000L;
            data(received, WHOLE, 1, received, 1);
            assertThat(chunks.getLast()).isEqualTo("07%08x".formatted(TSN + received));
        }
        assertThat(events).containsOnly("1 on 1");

        for (; received < 60; received++) {
            nowNs += 100_000_000L;
            data(received, WHOLE, 1, received, 1);
        }
        assertThat(events.getLast()).isEqualTo("the connection was shut down");
    }
}
