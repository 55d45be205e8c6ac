package dev.starling.internal.libp2p.datagram;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;
import static org.assertj.core.api.Assertions.assertThat;

import dev.starling.internal.libp2p.datagram.FlowMachine.Input;
import dev.starling.internal.libp2p.datagram.FlowMachine.Output;
import dev.starling.internal.libp2p.datagram.FlowMachine.State;
import dev.starling.internal.libp2p.datagram.FlowRecord.Fragment;
import dev.starling.testing.Allocated;
import dev.starling.testing.TestEnv;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class FlowMachineTest {
    private static final HexFormat HEX = HexFormat.of();
    private static final String HELLO = "010008" + "00000009" + "000001f4";
    private static final String PONG = "030008" + "00000000" + "00000000";

    private final FlowMachine machine = new FlowMachine(7, 500 * MS, MemoryShare.UNLIMITED, 0);
    private long nowNs;

    private List<Output> feed(Input input) {
        List<Output> outputs = new ArrayList<>();
        machine.handle(input, new TestEnv<Output>(nowNs, outputs::add));
        return outputs;
    }

    private List<Output> read(String hex) {
        return feed(new Input.StreamData(ByteBuffer.wrap(HEX.parseHex(hex))));
    }

    private void establish() {
        feed(new Input.Begin());
        read(HELLO + PONG);
    }

    private List<Output> frame(Fragment fragment) {
        return feed(new Input.Frame(FlowCodec.encodeFrame(7, fragment).position(Integer.BYTES)));
    }

    private static String hex(Output output) {
        return HEX.formatHex(
                (output instanceof Output.Frame frame ? frame.data() : ((Output.StreamData) output).data()).array());
    }

    @Test
    void the_records_and_frames_have_the_documented_encoding() {
        assertThat(feed(new Input.Begin()))
                .map(FlowMachineTest::hex)
                .containsExactly("01000800000007000001f4", "02000400000000");
        for (String octet : (HELLO + "7f0002abcd" + PONG).split("(?<=\\G..)", -1)) {
            read(octet);
        }
        nowNs = 16 * MS;
        feed(new Input.Send(new byte[] {42}, nowNs));
        assertThat(hex(feed(new Input.FrameCredit()).getLast()))
                .isEqualTo("00000009" + "00000010" + "0001" + "0001" + "2a");
    }

    @Test
    void the_largest_datagram_is_reassembled_from_shuffled_fragments() {
        establish();
        byte[] payload = new byte[FlowCodec.PAYLOAD_BYTES_MAX];
        Random random = new Random(1);
        random.nextBytes(payload);
        feed(new Input.Send(payload, 0));
        List<ByteBuffer> frames = new ArrayList<>();
        while (machine.needsFrameCredit()) {
            frames.add(((Output.Frame) feed(new Input.FrameCredit()).getLast()).data());
        }
        assertThat(frames).hasSize(58).allMatch(frame -> frame.remaining() <= FlowCodec.FRAME_BYTES_MAX);
        Collections.shuffle(frames, random);
        List<Output> outputs = new ArrayList<>();
        frames.forEach(frame -> outputs.addAll(feed(new Input.Frame(frame.position(Integer.BYTES)))));
        assertThat(outputs).hasSize(1);
        assertThat(((Output.Received) outputs.getFirst()).payload()).isEqualTo(payload);
    }

    @Test
    void a_datagram_is_dropped_once_the_connection_refuses_one_of_its_frames() {
        establish();
        feed(new Input.Send(new byte[3 * FlowCodec.FRAGMENT_BYTES], 0));
        assertThat(((Output.Frame) feed(new Input.FrameCredit()).getLast()).last())
                .isFalse();
        assertThat(feed(new Input.FrameRefused())).containsExactly(new Output.Dropped(DatagramDrop.UNSENT));
        assertThat(machine.acceptsDatagram()).isTrue();
    }

    @Test
    void incomplete_datagrams_are_limited_and_expire() {
        establish();
        List<Output> outputs = new ArrayList<>();
        for (int id = 0; id < 10; id++) {
            outputs.addAll(frame(new Fragment(0, id, 0, 58, new byte[FlowCodec.FRAGMENT_BYTES])));
        }
        assertThat(outputs).hasSize(6);
        nowNs = machine.deadlineNs();
        outputs.addAll(feed(new Input.Tick()));
        assertThat(nowNs).isEqualTo(500 * MS);
        assertThat(outputs).hasSize(10).containsOnly(new Output.Dropped(DatagramDrop.INCOMPLETE));
    }

    @Test
    void many_fragments_in_one_input_do_not_exceed_the_limit() {
        establish();
        ByteBuffer records = ByteBuffer.allocate(64 << 10);
        for (int id = 0; id < 5000; id++) {
            records.put(FlowCodec.encode(new Fragment(0, id, 57, 58, new byte[0])));
        }
        long before = Allocated.bytes();
        feed(new Input.StreamData(records.flip()));
        assertThat(Allocated.bytes() - before).isLessThan(16 << 20);
    }

    @Test
    void a_slow_clock_and_wrapping_timestamps_make_no_datagram_late() {
        establish();
        for (long hour = 1; hour <= 60 * 24; hour++) {
            nowNs = hour * 3600 * SECOND;
            int timestamp = (int) (hour * 3_598_200);
            assertThat(frame(new Fragment(timestamp, 0, 0, 1, new byte[0])).getFirst())
                    .isInstanceOf(Output.Received.class);
        }
        nowNs += 510 * MS;
        assertThat(frame(new Fragment((int) (60 * 24 * 3_598_200L), 0, 0, 1, new byte[0])))
                .startsWith(new Output.Dropped(DatagramDrop.LATE));
    }

    @Test
    void a_flow_without_responses_falls_silent_and_then_fails() {
        feed(new Input.Begin());
        nowNs = machine.deadlineNs();
        feed(new Input.Tick());
        assertThat(machine.state()).isEqualTo(State.SILENT);
        nowNs = machine.deadlineNs();
        assertThat(feed(new Input.Tick())).singleElement().isInstanceOf(Output.Failed.class);
        assertThat(nowNs).isEqualTo(15 * SECOND);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                PONG,
                HELLO + HELLO,
                HELLO + PONG + PONG,
                "01000400000009",
                "01000800000009ffffffff",
                HELLO + "04ffff",
                HELLO + "0400080000000000000101",
                HELLO + "0400090000000000000002ff",
                HELLO + "040008000000000000feff"
            })
    void a_malformed_or_unexpected_record_fails_the_flow(String hex) {
        feed(new Input.Begin());
        assertThat(read(hex)).last().isInstanceOf(Output.Failed.class);
        assertThat(machine.state()).isEqualTo(State.CLOSED);
    }

    @Test
    void a_malformed_frame_is_only_counted() {
        establish();
        assertThat(feed(new Input.Frame(ByteBuffer.allocate(7))))
                .containsExactly(new Output.Dropped(DatagramDrop.MALFORMED));
        assertThat(machine.state()).isEqualTo(State.READY);
    }
}
