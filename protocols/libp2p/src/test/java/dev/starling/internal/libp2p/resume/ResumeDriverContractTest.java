package dev.starling.internal.libp2p.resume;

import static dev.starling.internal.core.util.Nanos.HOUR;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalStateException;

import dev.starling.core.Bytes;
import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.testing.TestEnv;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** The promises to a driver, which polls a carrier only after a wake-up and reads bytes in arbitrary portions. */
class ResumeDriverContractTest {
    private static final Bytes ID = Bytes.wrap(new byte[ResumeCodec.STREAM_ID_BYTES]);
    private static final int WINDOW = 256 << 10;
    private static final int FRAME_DATA_BYTES = 8 << 10;

    private final ResumeMachine opener = new ResumeMachine(true, ID, HOUR, WINDOW, bytes -> true);

    private List<ResumeOutput> feed(ResumeInput input) {
        List<ResumeOutput> outputs = new ArrayList<>();
        opener.handle(input, new TestEnv<ResumeOutput>(0, outputs::add));
        return outputs;
    }

    /** Returns the frames that the driver sends in response to an input. */
    private List<ResumeFrame> drive(ResumeInput input) {
        List<ResumeFrame> frames = new ArrayList<>();
        for (ResumeOutput output : feed(input)) {
            if (output instanceof ResumeOutput.Wake(long carrier)) {
                ResumeInput poll = new ResumeInput.Poll(carrier, ResumeCodec.DATA_HEADER_BYTES + FRAME_DATA_BYTES);
                for (List<ResumeOutput> sent = feed(poll); !sent.isEmpty(); sent = feed(poll)) {
                    frames.add(((ResumeOutput.Send) sent.getFirst()).frame());
                }
            }
        }
        return frames;
    }

    private List<ResumeFrame> accept(long carrier, long received) {
        return drive(new ResumeInput.Received(
                carrier, new ResumeFrame.Accept(60_000, new ResumeFrame.Ack(received, WINDOW))));
    }

    private void open() {
        assertThat(drive(new ResumeInput.Attach(1))).singleElement().isInstanceOf(ResumeFrame.Open.class);
        assertThat(accept(1, 0)).isEmpty();
    }

    @Test
    void data_the_fin_and_a_reset_are_each_sent_without_another_event() {
        open();
        assertThat(drive(new ResumeInput.Written(5))).containsExactly(new ResumeFrame.Data(0, 5, false, false));
        assertThat(drive(new ResumeInput.Finish())).containsExactly(new ResumeFrame.Fin(5));
        assertThat(drive(new ResumeInput.Abort(CloseReason.RESET)))
                .containsExactly(new ResumeFrame.Close(CloseReason.RESET));
    }

    @Test
    void the_driver_is_not_woken_while_the_stream_is_idle_or_its_window_is_used_up() {
        open();
        assertThat(feed(new ResumeInput.Tick())).isEmpty();
        drive(new ResumeInput.Written(WINDOW + 1));
        assertThat(feed(new ResumeInput.Finish())).isEmpty();
        assertThat(drive(new ResumeInput.Received(1, new ResumeFrame.Ack(WINDOW, 2L * WINDOW))))
                .containsExactly(new ResumeFrame.Data(WINDOW, 1, false, false), new ResumeFrame.Fin(WINDOW + 1));
        assertThat(feed(new ResumeInput.Tick())).isEmpty();
    }

    @Test
    void a_new_carrier_gets_a_resume_frame_at_once_and_then_the_data_that_has_not_arrived() {
        open();
        drive(new ResumeInput.Written(5));
        drive(new ResumeInput.Lost(1));
        assertThat(drive(new ResumeInput.Attach(2)))
                .containsExactly(new ResumeFrame.Resume(ID, 1, new ResumeFrame.Ack(0, WINDOW)));
        assertThat(accept(2, 3)).endsWith(new ResumeFrame.Data(3, 2, false, false));
    }

    @Test
    void a_sender_requests_an_acknowledgement_four_times_for_each_full_buffer() {
        open();
        assertThat(drive(new ResumeInput.Written(WINDOW)))
                .map(ResumeFrame.Data.class::cast)
                .filteredOn(ResumeFrame.Data::ackRequested)
                .map(data -> (data.offset() + data.length()) >> 10)
                .containsExactly(64L, 128L, 192L, 256L);
    }

    @Test
    void a_write_beyond_the_room_is_refused_and_sends_nothing() {
        open();
        ResumeInput write = new ResumeInput.Written(opener.sendRoom() + 1);
        assertThatIllegalStateException().isThrownBy(() -> feed(write));
        assertThat(drive(new ResumeInput.Tick())).isEmpty();
    }

    @Test
    void an_acceptor_cannot_open_a_carrier() {
        ResumeMachine acceptor = new ResumeMachine(false, ID, HOUR, WINDOW, bytes -> true);
        assertThatIllegalStateException()
                .isThrownBy(
                        () -> acceptor.handle(new ResumeInput.Attach(1), new TestEnv<ResumeOutput>(0, output -> {})));
        assertThat(acceptor.carrier()).isEqualTo(ResumeMachine.NONE);
    }

    @Test
    void frames_are_decoded_wherever_their_bytes_are_split() {
        List<ResumeFrame> frames = List.of(
                new ResumeFrame.Ack(2, 3),
                new ResumeFrame.Fin(9),
                new ResumeFrame.Resume(ID, 1, new ResumeFrame.Ack(4, 5)),
                new ResumeFrame.Close(CloseReason.BUSY));
        ByteBuffer wire = ByteBuffer.allocate(frames.size() * ResumeCodec.FRAME_BYTES_MAX);
        frames.forEach(frame -> ResumeCodec.encode(frame, wire));
        for (int split = 0; split < wire.position(); split++) {
            ResumeDecoder decoder = new ResumeDecoder();
            List<ResumeFrame> decoded = new ArrayList<>();
            for (ByteBuffer part : List.of(wire.slice(0, split), wire.slice(split, wire.position() - split))) {
                for (ResumeFrame frame = decoder.next(part); frame != null; frame = decoder.next(part)) {
                    decoded.add(frame);
                }
            }
            assertThat(decoded).as("split at %d", split).isEqualTo(frames);
        }
    }

    @Test
    void a_carrier_needs_no_handshake_and_passes_bytes_unchanged_in_both_directions() {
        ByteBuffer received = ByteBuffer.wrap(new byte[] {1});
        ByteBuffer sent = ByteBuffer.wrap(new byte[] {2});
        CarrierLayer layer = new CarrierLayer();
        List<LayerOutput<Boolean>> outputs = new ArrayList<>();
        for (LayerInput input : List.of(
                new LayerInput.Begin(),
                new LayerInput.FromBelow(received),
                new LayerInput.FromAbove(sent),
                new LayerInput.EndAbove())) {
            layer.handle(input, new TestEnv<LayerOutput<Boolean>>(0, outputs::add));
        }
        assertThat(outputs)
                .containsExactly(
                        new LayerOutput.Ready<>(true),
                        new LayerOutput.Up<>(received),
                        new LayerOutput.Down<>(sent),
                        new LayerOutput.End<>());
    }

    @Test
    void counters_name_a_close_reason_in_lower_case() {
        assertThat(CloseReason.VIOLATION.code()).isEqualTo("violation");
    }
}
