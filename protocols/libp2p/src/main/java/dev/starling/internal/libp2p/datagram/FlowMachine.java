package dev.starling.internal.libp2p.datagram;

import static dev.starling.internal.core.util.Nanos.MS;
import static dev.starling.internal.core.util.Nanos.SECOND;
import static dev.starling.internal.libp2p.datagram.FlowCodec.FRAGMENT_BYTES;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.util.SuspensionDetector;
import dev.starling.internal.libp2p.datagram.FlowRecord.Fragment;
import dev.starling.internal.libp2p.datagram.FlowRecord.Hello;
import dev.starling.internal.libp2p.datagram.FlowRecord.Ping;
import dev.starling.internal.libp2p.datagram.FlowRecord.Pong;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * One side of a flow: it fragments and reassembles datagrams, drops those that are late, and detects a silent path. It holds only the
 * datagram that is being sent, so that the others can still take another flow.
 *
 * <p>A datagram may spend half of the maximum delay at the sender. If it could spend all of it, every datagram would leave an overloaded
 * queue just in time to be dropped by the receiver.
 */
public final class FlowMachine implements Machine<FlowMachine.Input, FlowMachine.Output> {
    /** The bytes that the stream must be able to buffer. */
    public static final int STREAM_BYTES_MAX = SendWindow.BYTES_MAX + (64 << 10);

    private static final long PING_INTERVAL_NS = 250 * MS;

    /** The time beyond three round trips after which an unanswered PING makes the flow silent. */
    private static final long SILENCE_NS = 750 * MS;

    private static final long FIRST_ROUND_TRIP_NS = 750 * MS;
    private static final long RESPONSE_TIMEOUT_NS = 15 * SECOND;
    private static final long IDLE_TIMEOUT_NS = 120 * SECOND;

    public enum State {
        OPENING,
        READY,
        /** A response is overdue. The flow still sends, because the path may only be slow. */
        SILENT,
        CLOSED
    }

    /** An input. Buffers are valid only during the call. */
    public sealed interface Input {
        /** The stream is open. */
        record Begin() implements Input {}

        record StreamData(ByteBuffer data) implements Input {}

        /** A DATAGRAM frame has arrived. The buffer begins after the flow id. */
        record Frame(ByteBuffer data) implements Input {}

        /** Takes the next datagram. It is allowed only if {@link FlowMachine#acceptsDatagram} is true. */
        record Send(byte[] payload, long submittedNs) implements Input {}

        /** The connection can take one DATAGRAM frame. */
        record FrameCredit() implements Input {}

        /** The connection has not taken the last {@link Output.Frame}, so the rest of its datagram is useless. */
        record FrameRefused() implements Input {}

        /** The stream has ended or is being closed. */
        record End() implements Input {}

        record Tick() implements Input {}
    }

    public sealed interface Output {
        record StreamData(ByteBuffer data) implements Output {}

        /** @param last whether it completes a datagram */
        record Frame(ByteBuffer data, boolean last) implements Output {}

        /** All fragments of a datagram have been written to the stream. */
        record Sent() implements Output {}

        /** @param expiryNs the time after which the application must not receive it */
        record Received(byte[] payload, long expiryNs) implements Output {}

        record Dropped(DatagramDrop reason) implements Output {}

        /** The flow has been idle, and its stream must be finished. */
        record Idle() implements Output {}

        /** The stream must be reset. */
        record Failed(String reason) implements Output {}
    }

    private record Probe(long sentNs, long offset) {}

    private final int flowId;
    private final long epochNs;
    private final FlowCodec codec = new FlowCodec();
    private final DelayEstimator delay = new DelayEstimator();
    private final SuspensionDetector suspension = new SuspensionDetector();
    private final Reassembler reassembler;
    private final SendWindow window = new SendWindow();
    private final Deque<Probe> unanswered = new ArrayDeque<>(4);

    private State state = State.OPENING;
    private long maxDelayNs;
    private @Nullable Hello remote;
    /** Whether the remote side has answered, and thus knows this side's HELLO. */
    private boolean established;

    private Input.@Nullable Send sending;
    private int nextIndex;
    private int nextId;

    private Probe lastProbe;
    private boolean probeWanted;
    /** The number of unanswered probes that were sent before a suspension, so that their round trips are unknown. */
    private int probesBeforeSuspension;

    private long roundTripNs = FIRST_ROUND_TRIP_NS;
    private long usedNs;

    /**
     * @param flowId the prefix with which the connection passes DATAGRAM frames to this flow, or {@link FlowCodec#NO_FRAMES}
     * @param memory the memory for incomplete datagrams
     */
    public FlowMachine(int flowId, long maxDelayNs, MemoryShare memory, long nowNs) {
        reassembler = new Reassembler(memory);
        this.flowId = flowId;
        this.maxDelayNs = maxDelayNs;
        epochNs = nowNs;
        usedNs = nowNs;
        lastProbe = new Probe(nowNs, 0);
        // The first PING waits for the stream to open, and that time counts.
        unanswered.add(lastProbe);
    }

    /** Returns the time for which a datagram may wait at the sender. */
    public static long senderDelayNs(long maxDelayNs) {
        return maxDelayNs / 2;
    }

    public State state() {
        return state;
    }

    public boolean acceptsDatagram() {
        return established && state != State.CLOSED && sending == null && window.isOpen();
    }

    /** Returns whether a fragment waits for {@link Input.FrameCredit}. */
    public boolean needsFrameCredit() {
        return sending != null && usesFrames();
    }

    public boolean usesFrames() {
        return flowId != FlowCodec.NO_FRAMES && remote != null && remote.flowId() != FlowCodec.NO_FRAMES;
    }

    @Override
    public void handle(Input input, Env<? super Output> env) {
        if (state == State.CLOSED) {
            return;
        }
        detectSuspension(env);
        if (sending != null && env.nowNs() > sendExpiryNs(sending) && !(input instanceof Input.FrameRefused)) {
            sending = null;
            env.out(new Output.Dropped(DatagramDrop.EXPIRED));
        }
        switch (input) {
            case Input.Begin() -> {
                write(new Hello(flowId, (int) (maxDelayNs / MS)), env);
                write(new Ping(timestamp(env.nowNs())), env);
            }
            case Input.StreamData(ByteBuffer data) -> onStreamData(data, env);
            case Input.Frame(ByteBuffer data) -> onFrame(data, env);
            case Input.Send send -> onSend(send, env);
            case Input.FrameCredit() -> {
                if (sending != null && remote != null) {
                    ByteBuffer frame = FlowCodec.encodeFrame(remote.flowId(), nextFragment(sending));
                    env.out(new Output.Frame(frame, /* last= */ sending == null));
                }
            }
            case Input.FrameRefused() -> {
                sending = null;
                env.out(new Output.Dropped(DatagramDrop.UNSENT));
            }
            case Input.End() -> close(env);
            case Input.Tick() -> onTick(env);
        }
        if (state != State.CLOSED) {
            writeFragments(env);
            if (env.nowNs() >= probeNs()) {
                probe(env);
            }
            dropIncomplete(env.nowNs(), env);
        }
    }

    private void detectSuspension(Env<?> env) {
        long sleptNs = suspension.sleptNs(env.nowNs(), env.epochMs());
        if (sleptNs > 0) {
            delay.onSuspension(sleptNs);
            probesBeforeSuspension = unanswered.size();
            // The response shows whether the wall clock has merely been set.
            probeWanted = true;
        }
    }

    // ---- sending

    private long sendExpiryNs(Input.Send send) {
        return send.submittedNs() + senderDelayNs(maxDelayNs);
    }

    private void onSend(Input.Send send, Env<? super Output> env) {
        usedNs = env.nowNs();
        // The remote side's maximum delay may be shorter than the one that the queue applies.
        if (env.nowNs() > sendExpiryNs(send)) {
            env.out(new Output.Dropped(DatagramDrop.EXPIRED));
            return;
        }
        sending = send;
        nextIndex = 0;
        nextId = (nextId + 1) & 0xffff;
        probeWanted = true;
    }

    private Fragment nextFragment(Input.Send send) {
        byte[] payload = send.payload();
        int count = Math.max(1, Math.ceilDiv(payload.length, FRAGMENT_BYTES));
        int index = nextIndex++;
        int from = index * FRAGMENT_BYTES;
        byte[] data = Arrays.copyOfRange(payload, from, Math.min(payload.length, from + FRAGMENT_BYTES));
        if (nextIndex == count) {
            sending = null;
        }
        return new Fragment(timestamp(send.submittedNs()), nextId, index, count, data);
    }

    private void writeFragments(Env<? super Output> env) {
        while (sending != null && !usesFrames() && window.isOpen()) {
            ByteBuffer record = FlowCodec.encode(nextFragment(sending));
            window.onWrite(record.remaining());
            env.out(new Output.StreamData(record));
            if (sending == null) {
                env.out(new Output.Sent());
            }
            if (window.needsConfirmation(lastProbe.offset())) {
                probe(env);
            }
        }
    }

    private int timestamp(long timeNs) {
        return (int) Math.floorDiv(timeNs - epochNs, MS);
    }

    private static void write(FlowRecord record, Env<? super Output> env) {
        env.out(new Output.StreamData(FlowCodec.encode(record)));
    }

    // ---- receiving

    private void onStreamData(ByteBuffer data, Env<? super Output> env) {
        while (state != State.CLOSED) {
            FlowRecord record;
            try {
                record = codec.next(data);
            } catch (IllegalArgumentException e) {
                fail("the remote peer has violated the datagram protocol: " + e.getMessage(), env);
                return;
            }
            if (record == null) {
                return;
            }
            onRecord(record, env);
        }
    }

    private void onRecord(FlowRecord record, Env<? super Output> env) {
        if ((remote == null) != (record instanceof Hello) || (record instanceof Pong && unanswered.isEmpty())) {
            fail("the remote peer has violated the datagram protocol: a record is out of order", env);
            return;
        }
        switch (record) {
            case Hello hello -> {
                remote = hello;
                maxDelayNs = Math.min(maxDelayNs, hello.maxDelayMs() * MS);
            }
            case Ping(int timestamp) -> {
                long delayMs = Math.min(Integer.MAX_VALUE, delay.delayNs(timestamp, env.nowNs()) / MS);
                write(new Pong(timestamp(env.nowNs()), (int) delayMs), env);
            }
            case Pong pong -> onPong(pong, env.nowNs());
            case Fragment fragment -> onFragment(fragment, env);
        }
    }

    private void onFrame(ByteBuffer data, Env<? super Output> env) {
        Fragment fragment;
        try {
            fragment = FlowCodec.decodeFragment(data);
        } catch (IllegalArgumentException e) {
            env.out(new Output.Dropped(DatagramDrop.MALFORMED));
            return;
        }
        onFragment(fragment, env);
    }

    private void onFragment(Fragment fragment, Env<? super Output> env) {
        long nowNs = env.nowNs();
        usedNs = nowNs;
        long expiryNs = nowNs + maxDelayNs - delay.delayNs(fragment.timestamp(), nowNs);
        if (expiryNs < nowNs) {
            // The response shows whether the path is slow or the remote clock has jumped.
            probeWanted = true;
            // If the first fragment was in time, the datagram is counted as incomplete.
            if (fragment.index() == 0) {
                env.out(new Output.Dropped(DatagramDrop.LATE));
            }
            return;
        }
        byte[] payload = reassembler.add(fragment, expiryNs);
        if (payload != null) {
            env.out(new Output.Received(payload, expiryNs));
        }
        // One input can have thousands of fragments.
        dropIncomplete(nowNs, env);
    }

    private void dropIncomplete(long nowNs, Env<? super Output> env) {
        for (int left = reassembler.evict(nowNs); left > 0; left--) {
            env.out(new Output.Dropped(DatagramDrop.INCOMPLETE));
        }
    }

    // ---- liveness

    private void probe(Env<? super Output> env) {
        probeWanted = false;
        lastProbe = new Probe(env.nowNs(), window.written());
        unanswered.add(lastProbe);
        write(new Ping(timestamp(env.nowNs())), env);
    }

    private void onPong(Pong pong, long nowNs) {
        Probe probe = unanswered.remove();
        long sampleNs = nowNs - probe.sentNs();
        // A sample may include an outage, after which the flow must still notice the next one quickly.
        roundTripNs = established ? Math.min(sampleNs, 2 * roundTripNs + MS) : sampleNs;
        if (probesBeforeSuspension > 0) {
            probesBeforeSuspension--;
        } else {
            delay.onResponse(pong.timestamp(), sampleNs, nowNs);
        }
        window.onConfirmation(probe.offset(), pong.delayMs() * MS > maxDelayNs / 4);
        established = true;
        state = nowNs < silenceNs() ? State.READY : state;
    }

    private long probeNs() {
        return probeWanted && established ? lastProbe.sentNs() + PING_INTERVAL_NS : Env.NEVER;
    }

    private long silenceNs() {
        return unanswered.isEmpty() ? Env.NEVER : unanswered.element().sentNs() + SILENCE_NS + 3 * roundTripNs;
    }

    private long timeoutNs() {
        return unanswered.isEmpty()
                ? usedNs + IDLE_TIMEOUT_NS
                : unanswered.element().sentNs() + RESPONSE_TIMEOUT_NS;
    }

    private void onTick(Env<? super Output> env) {
        if (env.nowNs() < timeoutNs()) {
            state = env.nowNs() < silenceNs() ? state : State.SILENT;
        } else if (unanswered.isEmpty()) {
            close(env);
            env.out(new Output.Idle());
        } else {
            fail("the remote peer has not responded for " + RESPONSE_TIMEOUT_NS / SECOND + " s", env);
        }
    }

    private void fail(String reason, Env<? super Output> env) {
        close(env);
        env.out(new Output.Failed(reason));
    }

    private void close(Env<? super Output> env) {
        state = State.CLOSED;
        if (sending != null) {
            sending = null;
            env.out(new Output.Dropped(DatagramDrop.CLOSED));
        }
        dropIncomplete(Env.NEVER, env);
    }

    @Override
    public long deadlineNs() {
        if (state == State.CLOSED) {
            return Env.NEVER;
        }
        long livenessNs = Math.min(timeoutNs(), state == State.SILENT ? Env.NEVER : silenceNs());
        long sendNs = sending == null ? Env.NEVER : sendExpiryNs(sending) + 1;
        return Math.min(Math.min(livenessNs, probeNs()), Math.min(sendNs, reassembler.deadlineNs()));
    }
}
