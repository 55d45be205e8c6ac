package dev.starling.internal.libp2p.resume;

import static dev.starling.internal.core.util.Nanos.HOUR;
import static dev.starling.internal.core.util.Nanos.MINUTE;
import static dev.starling.internal.core.util.Nanos.MS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.starling.core.Bytes;
import dev.starling.testing.TestEnv;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class ResumeMachineTest {
    private static final Bytes ID = Bytes.wrap(HexFormat.of().parseHex("000102030405060708090a0b0c0d0e0f"));
    private static final int WINDOW = 256 << 10;

    private long nowNs;
    private long carriers;
    private Side opener = new Side(true, HOUR);
    private Side acceptor = new Side(false, MINUTE);

    /** A machine, with the frames that it has sent on each carrier and that are still in flight. */
    private final class Side {
        final ResumeMachine machine;
        final Map<Long, Deque<ResumeFrame>> inFlight = new TreeMap<>();
        final Set<Long> dropped = new HashSet<>();
        long written;
        long delivered;
        int unread;
        boolean finished;

        @Nullable
        CloseReason ended;

        Side(boolean opens, long timeoutNs) {
            machine = new ResumeMachine(opens, ID, timeoutNs, 16 << 20, bytes -> true);
        }

        void feed(ResumeInput input) {
            machine.handle(input, new TestEnv<ResumeOutput>(nowNs, output -> perform(input, output)));
        }

        private void perform(ResumeInput input, ResumeOutput output) {
            assertThat(ended).isNull();
            switch (output) {
                case ResumeOutput.Send(ResumeFrame frame) ->
                    queue(((ResumeInput.Poll) input).carrier()).add(frame);
                case ResumeOutput.Deliver(int bytes) -> {
                    ResumeFrame.Data data = (ResumeFrame.Data) ((ResumeInput.Received) input).frame();
                    assertThat(data.offset() + data.length() - bytes).isEqualTo(delivered);
                    delivered += bytes;
                    unread += bytes;
                }
                case ResumeOutput.Finished() -> finished = true;
                case ResumeOutput.Drop(long carrier, boolean graceful) -> dropped.add(carrier);
                case ResumeOutput.Ended(CloseReason reason) -> ended = reason;
                case ResumeOutput.Wake wake -> {}
                case ResumeOutput.Acknowledged acknowledged -> {}
            }
        }

        Deque<ResumeFrame> queue(long carrier) {
            return inFlight.computeIfAbsent(carrier, first -> new ArrayDeque<>());
        }

        void write(int wanted) {
            int bytes = Math.min(wanted, machine.sendRoom());
            written += bytes;
            feed(new ResumeInput.Written(bytes));
        }

        void read() {
            feed(new ResumeInput.Consumed(unread));
            unread = 0;
        }

        /** Sends one frame if one is due, and returns whether it did. */
        boolean poll(long carrier, int room) {
            int before = queue(carrier).size();
            feed(new ResumeInput.Poll(carrier, room));
            return queue(carrier).size() > before;
        }

        boolean deliverTo(Side other, long carrier) {
            ResumeFrame frame = queue(carrier).poll();
            if (frame != null && !other.dropped.contains(carrier)) {
                other.feed(new ResumeInput.Received(carrier, frame));
            }
            return frame != null;
        }
    }

    private void attach() {
        opener.feed(new ResumeInput.Attach(++carriers));
    }

    private void cut(long carrier) {
        for (Side side : List.of(opener, acceptor)) {
            side.queue(carrier).clear();
            side.dropped.add(carrier);
            side.feed(new ResumeInput.Lost(carrier));
        }
    }

    /** Exchanges frames on the newest carrier until nothing is due. */
    private void settle() {
        for (boolean busy = true; busy; ) {
            busy = opener.poll(carriers, 65_000);
            busy |= acceptor.poll(carriers, 65_000);
            busy |= opener.deliverTo(acceptor, carriers);
            busy |= acceptor.deliverTo(opener, carriers);
        }
    }

    private void open() {
        attach();
        settle();
    }

    @Test
    void every_byte_arrives_once_and_in_order_however_carriers_are_lost_replaced_and_delayed() {
        for (int seed = 0; seed < 200; seed++) {
            SplittableRandom random = new SplittableRandom(seed);
            opener = new Side(true, HOUR);
            acceptor = new Side(false, HOUR);
            open();
            for (int step = 0; step < 1500; step++) {
                takeRandomStep(random);
            }
            opener.feed(new ResumeInput.Finish());
            acceptor.feed(new ResumeInput.Finish());
            attach();
            for (int round = 0; round < 10; round++) {
                settle();
                opener.read();
                acceptor.read();
            }
            assertThat(opener.ended).as("seed %d", seed).isEqualTo(CloseReason.FINISHED);
            assertThat(acceptor.ended).isEqualTo(CloseReason.FINISHED);
            assertThat(acceptor.delivered).isEqualTo(opener.written);
            assertThat(opener.delivered).isEqualTo(acceptor.written);
        }
    }

    private void takeRandomStep(SplittableRandom random) {
        Side side = random.nextBoolean() ? opener : acceptor;
        long carrier = carriers - (random.nextInt(3) == 0 ? random.nextLong(Math.min(3, carriers)) : 0);
        int choice = random.nextInt(100);
        nowNs += MS;
        if (choice < 2) {
            attach();
        } else if (choice < 3) {
            cut(carrier);
        } else if (choice < 15) {
            side.write(random.nextInt(100_000));
        } else if (choice < 20) {
            side.read();
        } else if (choice < 60) {
            side.poll(carrier, random.nextInt(65_000));
        } else {
            side.deliverTo(side.equals(opener) ? acceptor : opener, carrier);
        }
    }

    @Test
    void a_reader_that_stalls_stops_the_writer_but_not_the_other_direction() {
        open();
        opener.write(1 << 20);
        settle();
        assertThat(acceptor.delivered).isEqualTo(WINDOW);
        assertThat(opener.machine.sendRoom()).isZero();
        for (int round = 0; round < 4; round++) {
            acceptor.write(WINDOW);
            settle();
            opener.read();
            settle();
        }
        assertThat(opener.delivered).isEqualTo(4L * WINDOW);
    }

    @Test
    void the_window_grows_only_when_it_holds_up_a_reader() {
        open();
        for (int round = 0; round < 8; round++) {
            opener.write(WINDOW / 2);
            settle();
            acceptor.read();
            settle();
        }
        assertThat(opener.machine.sendRoom()).isLessThan(2 * WINDOW);
        opener.write(2 * WINDOW);
        settle();
        acceptor.read();
        settle();
        assertThat(opener.machine.sendRoom()).isGreaterThan(3 * WINDOW);
    }

    @Test
    void both_sides_give_up_after_the_smaller_timeout() {
        open();
        cut(1);
        assertThat(opener.machine.deadlineNs()).isEqualTo(MINUTE);
        assertThat(acceptor.machine.deadlineNs()).isEqualTo(MINUTE);
        nowNs = MINUTE;
        opener.feed(new ResumeInput.Tick());
        assertThat(opener.ended).isEqualTo(CloseReason.EXPIRED);
    }

    @Test
    void a_reset_during_an_outage_reaches_the_acceptor_on_the_next_carrier() {
        open();
        cut(1);
        opener.write(10);
        opener.feed(new ResumeInput.Abort(CloseReason.RESET));
        open();
        assertThat(acceptor.ended).isEqualTo(CloseReason.RESET);
        assertThat(acceptor.delivered).isZero();
    }

    @Test
    void a_close_frame_that_is_lost_with_its_carrier_is_repeated_on_the_next_one() {
        open();
        opener.feed(new ResumeInput.Abort(CloseReason.RESET));
        assertThat(opener.poll(1, 65_000)).isTrue();
        cut(1);
        open();
        assertThat(acceptor.ended).isEqualTo(CloseReason.RESET);
    }

    @Test
    void a_delayed_attempt_does_not_displace_a_later_one() {
        open();
        attach();
        opener.poll(2, 100);
        open();
        opener.deliverTo(acceptor, 2);
        assertThat(acceptor.machine.carrier()).isEqualTo(3);
        assertThat(acceptor.dropped).containsExactlyInAnyOrder(1L, 2L);
    }

    @Test
    void gaps_overruns_and_false_claims_end_the_stream() {
        for (ResumeFrame frame : List.of(
                new ResumeFrame.Data(1, 1, false, false),
                new ResumeFrame.Data(0, WINDOW + 1, false, false),
                new ResumeFrame.Ack(1, WINDOW),
                new ResumeFrame.Fin(5),
                new ResumeFrame.Open(ID, 1),
                new ResumeFrame.Accept(1, new ResumeFrame.Ack(0, 0)),
                new ResumeFrame.Close(CloseReason.FINISHED))) {
            opener = new Side(true, HOUR);
            acceptor = new Side(false, HOUR);
            open();
            opener.feed(new ResumeInput.Received(carriers, frame));
            acceptor.feed(new ResumeInput.Received(carriers, frame));
            acceptor.poll(carriers, 100);
            acceptor.poll(carriers, 100);
            assertThat(opener.ended).as("%s", frame).isEqualTo(CloseReason.VIOLATION);
            assertThat(acceptor.ended).as("%s", frame).isEqualTo(CloseReason.VIOLATION);
            assertThat(acceptor.finished).isFalse();
        }
    }

    @Test
    void frames_have_the_documented_bytes_and_decode_from_single_bytes() {
        ResumeFrame.Ack ack = new ResumeFrame.Ack(2, 3);
        String ackHex = "0000000000000002" + "0000000000000003";
        Map<ResumeFrame, String> vectors = Map.of(
                new ResumeFrame.Open(ID, 1),
                "01" + ID.hex() + "0000000000000001",
                new ResumeFrame.Resume(ID, 1, ack),
                "02" + ID.hex() + "0000000000000001" + ackHex,
                new ResumeFrame.Accept(1, ack),
                "03" + "0000000000000001" + ackHex,
                new ResumeFrame.Data(7, 1, true, true),
                "0403" + "0000000000000007" + "00000001",
                ack,
                "05" + ackHex,
                new ResumeFrame.Fin(9),
                "06" + "0000000000000009",
                new ResumeFrame.Close(CloseReason.BUSY),
                "0706");
        vectors.forEach((frame, hex) -> {
            ByteBuffer out = ByteBuffer.allocate(ResumeCodec.FRAME_BYTES_MAX);
            ResumeCodec.encode(frame, out);
            assertThat(HexFormat.of().formatHex(out.array(), 0, out.position())).isEqualTo(hex);
            assertThat(decode(frame instanceof ResumeFrame.Data ? hex + "ff" : hex))
                    .containsExactly(frame);
        });
    }

    @Test
    void a_data_frame_is_decoded_as_it_arrives_with_its_flags_at_the_end() {
        assertThat(decode("0401" + "0000000000000007" + "00000002" + "aabb" + "07ff"))
                .containsExactly(
                        new ResumeFrame.Data(7, 1, false, false),
                        new ResumeFrame.Data(8, 1, true, false),
                        new ResumeFrame.Close(CloseReason.RESET));
    }

    @Test
    void unknown_types_empty_data_and_huge_numbers_are_malformed() {
        for (String hex : List.of("00", "08", "0400" + "0000000000000000" + "00000000", "06" + "ffffffffffffffff")) {
            assertThatIllegalArgumentException().isThrownBy(() -> decode(hex));
        }
    }

    private static List<ResumeFrame> decode(String hex) {
        ResumeDecoder decoder = new ResumeDecoder();
        List<ResumeFrame> frames = new ArrayList<>();
        for (byte one : HexFormat.of().parseHex(hex)) {
            ResumeFrame frame = decoder.next(ByteBuffer.wrap(new byte[] {one}));
            if (frame != null) {
                frames.add(frame);
            }
        }
        return frames;
    }
}
