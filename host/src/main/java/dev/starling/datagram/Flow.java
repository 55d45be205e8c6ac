package dev.starling.datagram;

import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.driver.MachineDriver;
import dev.starling.internal.host.flow.DatagramFrames;
import dev.starling.internal.libp2p.datagram.DatagramDrop;
import dev.starling.internal.libp2p.datagram.FlowCodec;
import dev.starling.internal.libp2p.datagram.FlowMachine;
import dev.starling.internal.libp2p.datagram.FlowMachine.Input;
import dev.starling.internal.libp2p.datagram.FlowMachine.Output;
import dev.starling.internal.libp2p.datagram.FlowMachine.State;
import dev.starling.internal.libp2p.resume.CarrierLayer;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.OpenedStream;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;

/**
 * Runs a {@link FlowMachine} on a stream and on its connection's unreliable frames. It runs on the connection's event loop, except for the
 * package-private methods, which may be called from any thread.
 */
final class Flow implements StreamUse.Result<Boolean>, DatagramFrames.Receiver {
    /** The number of datagrams and frames after which other tasks of the event loop have their turn. */
    private static final int STEPS_MAX = 128;

    final long id;
    final HostConnection connection;

    private final DatagramService service;
    private final Route route;
    private final LinkLoop loop;
    private final @Nullable DatagramFrames frames;

    private final AtomicBoolean pumpScheduled = new AtomicBoolean();
    private volatile State state = State.OPENING;

    private @Nullable FlowMachine machine;
    /** The outputs wait until the machine has returned, because a write can end the stream within the call. */
    private @Nullable MachineDriver<Input, Output> driver;

    private @Nullable OpenedStream stream;
    private int frameId = FlowCodec.NO_FRAMES;
    private boolean everReady;

    Flow(DatagramService service, Route route, HostConnection connection) {
        this.service = service;
        this.route = route;
        this.connection = connection;
        id = service.nextFlowId();
        loop = connection.loop();
        frames = Route.framesOf(connection);
    }

    /** Returns the use of an inbound stream that is reset at once. */
    static StreamUse<Boolean> refusal() {
        return new StreamUse<>(new CarrierLayer(), new StreamUse.Result<>() {
            @Override
            public void opened(OpenedStream refused) {
                refused.reset();
            }

            @Override
            public void ended(String code, String reason) {}
        });
    }

    StreamUse<Boolean> use() {
        return new StreamUse<>(new CarrierLayer(), this);
    }

    State state() {
        return state;
    }

    void open() {
        loop.execute(() -> {
            if (state != State.CLOSED) {
                feed(new Input.Tick());
                stream = connection.open(List.of(service.streamProtocol), use());
            }
        });
    }

    /** Makes the flow look at its route's queue. */
    void wake() {
        if (pumpScheduled.compareAndSet(false, true)) {
            loop.execute(() -> {
                pumpScheduled.set(false);
                pump();
            });
        }
    }

    /** Sends what can be sent at once, and finishes the stream. */
    void close() {
        loop.execute(() -> {
            pump();
            finished();
        });
    }

    // ---- the machine

    private FlowMachine machine() {
        if (machine == null) {
            frameId = frames == null ? FlowCodec.NO_FRAMES : frames.register(this);
            machine = new FlowMachine(frameId, service.maxDelayNs, service.memory.newShare(0), loop.nowNs());
            driver = MachineDriver.of(loop, machine, this::onTimer, this::perform);
        }
        return machine;
    }

    private void feed(Input input) {
        if (state == State.CLOSED) {
            return;
        }
        FlowMachine flow = machine();
        Objects.requireNonNull(driver).feed(input);
        if (state != State.CLOSED && flow.state() != State.CLOSED && flow.state() != state) {
            state = flow.state();
            everReady |= state == State.READY;
            route.surveySoon();
        }
    }

    private void onTimer() {
        feed(new Input.Tick());
        pump();
    }

    private void pump() {
        for (int step = 0; step < STEPS_MAX; step++) {
            Input next = state == State.CLOSED ? null : nextStep(machine());
            if (next == null) {
                return;
            }
            feed(next);
        }
        wake();
    }

    private @Nullable Input nextStep(FlowMachine flow) {
        if (flow.usesFrames() && !Objects.requireNonNull(frames).isWritable()) {
            return null;
        }
        if (flow.needsFrameCredit()) {
            return new Input.FrameCredit();
        }
        return flow.acceptsDatagram() ? route.poll(this) : null;
    }

    private void perform(Output output) {
        switch (output) {
            case Output.StreamData(ByteBuffer data) ->
                Objects.requireNonNull(stream).write(data);
            case Output.Frame(ByteBuffer data, boolean last) -> {
                if (!Objects.requireNonNull(frames).send(data)) {
                    feed(new Input.FrameRefused());
                } else if (last) {
                    countSent();
                }
            }
            case Output.Sent() -> countSent();
            case Output.Received(byte[] payload, long expiryNs) -> {
                if (service.allows(route.peer)) {
                    service.received.add(new Datagram(route.peer, payload), expiryNs);
                } else {
                    service.countDrop(DatagramDrop.REFUSED);
                }
            }
            case Output.Dropped(DatagramDrop reason) -> service.countDrop(reason, route.peer);
            case Output.Idle() -> finished();
            case Output.Failed failed -> {
                service.host.incrementCounter("datagram-flow-failed");
                end(null);
                Objects.requireNonNull(stream).reset();
            }
        }
    }

    private void countSent() {
        service.host.incrementCounter("datagram-sent");
    }

    private void end(@Nullable PeerException refusal) {
        if (state == State.CLOSED) {
            return;
        }
        feed(new Input.End());
        state = State.CLOSED;
        Objects.requireNonNull(driver).stop();
        if (frames != null) {
            frames.unregister(frameId);
        }
        route.flowEnded(this, refusal);
    }

    // ---- the stream and the frames

    @Override
    public void opened(OpenedStream open) {
        stream = open;
        feed(new Input.Begin());
    }

    @Override
    public void received(ByteBuffer data) {
        feed(new Input.StreamData(data));
        data.position(data.limit());
        pump();
    }

    @Override
    public int waitingBytesMax() {
        return FlowMachine.STREAM_BYTES_MAX;
    }

    @Override
    public void finished() {
        end(null);
        if (stream != null) {
            stream.finish();
        }
    }

    @Override
    public void ended(String code, String reason) {
        end(everReady || !connection.isOpen() ? null : refusal(code));
    }

    private @Nullable PeerException refusal(String code) {
        return switch (CloseCode.of(code)) {
            case REFUSED -> service.noSocketAt(route.peer);
            case RESET ->
                new PeerException(
                        PeerException.Code.RESET,
                        route.peer + " refuses datagrams of " + service.protocol
                                + "; it does not allow this peer, or has too many peers");
            default -> null;
        };
    }

    @Override
    public void onFrame(ByteBuffer data) {
        feed(new Input.Frame(data));
    }

    @Override
    public void onWritable() {
        pump();
    }
}
