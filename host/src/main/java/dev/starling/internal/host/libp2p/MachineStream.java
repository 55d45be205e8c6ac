package dev.starling.internal.host.libp2p;

import dev.starling.core.LayerInput;
import dev.starling.core.LayerOutput;
import dev.starling.core.Machine;
import dev.starling.internal.host.driver.DeadlineTimer;
import dev.starling.internal.host.driver.LoopEnv;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.libp2p.resources.ConnectionResources;
import dev.starling.internal.host.libp2p.stream.ReceiveBuffer;
import dev.starling.internal.host.libp2p.stream.SendBuffer;
import dev.starling.internal.host.spi.InternalOpenedStream;
import dev.starling.internal.libp2p.swarm.ConnectionInput;
import dev.starling.peer.protocol.StreamUse;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import org.jspecify.annotations.Nullable;

/**
 * A stream that is driven by a protocol's state machine, such as identify or ping. Output beyond the stream's credit is
 * buffered here, up to the protocol's limit. If the remote peer lets more accumulate, the stream is reset.
 */
final class MachineStream<R> implements StreamListener, InternalOpenedStream {
    private final HostedConnection connection;
    private final Machine<LayerInput, LayerOutput<R>> machine;
    private final StreamUse.Result<R> result;
    private final LoopEnv<LayerOutput<R>> env;
    private final DeadlineTimer deadlineTimer;
    /** The machine's output that waits for credit. */
    private final SendBuffer out = new SendBuffer();
    /** The machine's input that has arrived while reading was suspended. */
    private final ReceiveBuffer in = new ReceiveBuffer();

    /** The messages that the protocol wrote before the machine was ready, or while it was busy. A machine may frame each of them. */
    private final Deque<byte[]> pendingWrites = new ArrayDeque<>(0);

    private int pendingWriteBytes;
    private boolean ready;
    private boolean handling;
    private boolean finishRequested;
    private boolean finishGiven;
    /**
     * The number of unsent handshake bytes, which the machine emitted before it was ready and which are not reported to
     * the protocol.
     */
    private int handshakeBytes;

    /** The messages that the machine has emitted since reading was suspended. They are delivered first. */
    private final Deque<byte[]> pendingDeliveries = new ArrayDeque<>(0);

    private final ByteBudget.Backlog backlog;

    private boolean reading = true;
    private boolean endHeld;
    /** The multiplexer's stream number, or 0 until the stream is open. */
    private long number;

    private int credit;
    private @Nullable Runnable onCredit;
    private boolean carriesLink;
    private boolean ended;
    private boolean finishSent;
    private boolean over;

    /** Creates a stream that is not open yet. */
    MachineStream(HostedConnection connection, StreamUse<R> use) {
        this.connection = connection;
        machine = use.machine();
        backlog = connection
                .host()
                .budgets()
                .get(HeapBudgets.Use.BACKLOGS)
                .backlog(() -> connection.loop().execute(this::evict));
        result = use.result();
        env = new LoopEnv<>(connection.loop(), this::perform);
        deadlineTimer = new DeadlineTimer(connection.loop(), machine::deadlineNs, () -> feed(new LayerInput.Tick()));
    }

    /** Starts the machine when the stream has been opened with the given number. */
    void begin(long stream) {
        number = stream;
        guarded(() -> result.opened(this));
        feed(new LayerInput.Begin());
    }

    @Override
    public void write(ByteBuffer data) {
        if (ready && !handling) {
            feed(new LayerInput.FromAbove(data));
            return;
        }
        byte[] copy = copyOf(data);
        pendingWriteBytes += copy.length;
        if (pendingWriteBytes > result.waitingBytesMax()) {
            reset("not-ready", "too much data was written before the protocol handshake finished");
        } else if (!over) {
            pendingWrites.add(copy);
        }
    }

    private static byte[] copyOf(ByteBuffer message) {
        byte[] copy = new byte[message.remaining()];
        message.get(copy);
        return copy;
    }

    @Override
    public boolean isExpendable() {
        return result.isExpendable();
    }

    @Override
    public long number() {
        return number;
    }

    @Override
    public int credit() {
        return over ? 0 : credit;
    }

    @Override
    public void onCredit(Runnable listener) {
        onCredit = listener;
    }

    @Override
    public void writeInPlace(ByteBuffer data) {
        credit -= data.remaining();
        connection.feed(new ConnectionInput.Write(number, data, data.position()));
    }

    @Override
    public void finish() {
        finishRequested = true;
        if (ready && !handling && !over) {
            guarded(this::flushPendingWrites);
            deadlineTimer.update();
            connection.flushSoon();
        }
    }

    @Override
    public void reset() {
        reset("reset-here", "the stream was reset locally");
    }

    private void evict() {
        if (!over) {
            connection.host().streamEvicted();
            reset(ConnectionResources.CODE, "the stream " + StreamExceptions.NO_MEMORY);
        }
    }

    private void updateBacklog() {
        backlog.update((long) in.size() + out.size());
    }

    private void reset(String code, String reason) {
        if (over) {
            return;
        }
        if (number == 0) {
            connectionLost(code, reason);
        } else {
            fail(code, reason);
        }
    }

    @Override
    public void reading(boolean wanted) {
        if (wanted && !reading) {
            connection.loop().execute(this::resumeReading);
        }
        reading = wanted;
    }

    private void resumeReading() {
        guarded(() -> {
            for (byte[] next = reading ? pendingDeliveries.poll() : null;
                    next != null;
                    next = reading ? pendingDeliveries.poll() : null) {
                result.received(ByteBuffer.wrap(next));
            }
        });
        while (reading && in.size() > 0) {
            ReceiveBuffer.Piece next = in.takeFirst();
            updateBacklog();
            next.lendTo(this::take);
        }
        endIfRead();
        // Pass on any data that the callbacks above have written.
        if (ready && !over) {
            guarded(this::flushPendingWrites);
        }
    }

    /**
     * Passes received data to the machine. The multiplexer forgets a stream once all its data is consumed, so the end
     * of the stream must be delivered first.
     */
    private void take(ByteBuffer data) {
        int bytes = data.remaining();
        feed(new LayerInput.FromBelow(data));
        endIfRead();
        connection.feed(new ConnectionInput.Consumed(number, bytes));
    }

    private void endIfRead() {
        if (endHeld && reading && in.size() == 0 && pendingDeliveries.isEmpty()) {
            endHeld = false;
            endBelow(false);
        }
    }

    private void endBelow(boolean held) {
        if (held) {
            endHeld = true;
            return;
        }
        feed(new LayerInput.EndBelow());
        if (!over) {
            guarded(result::finished);
        }
    }

    /** Runs protocol code. An exception resets this stream and does not affect the connection. */
    private void guarded(Runnable action) {
        try {
            action.run();
        } catch (RuntimeException e) {
            connection.host().protocolFailed("a protocol's stream", e);
            if (!over) {
                fail("protocol-failed", "the local protocol of this stream threw an exception");
            }
        }
    }

    @Override
    public boolean isApplication() {
        return false;
    }

    @Override
    public boolean isBackground() {
        return result.isBackground();
    }

    @Override
    public void markAsLink() {
        carriesLink = true;
    }

    @Override
    public boolean delaysClose() {
        return carriesLink;
    }

    @Override
    public long waitingBytes() {
        return (long) out.size() + pendingWriteBytes;
    }

    boolean hasEnded() {
        return over;
    }

    private void ready(R value) {
        ready = true;
        result.ready(value);
    }

    private void feed(LayerInput input) {
        if (!over) {
            guarded(() -> {
                handle(input);
                if (ready) {
                    flushPendingWrites();
                }
            });
            deadlineTimer.update();
            connection.flushSoon();
        }
    }

    private void handle(LayerInput input) {
        handling = true;
        try {
            machine.handle(input, env.refreshTime());
        } finally {
            handling = false;
        }
    }

    /** Passes the buffered writes to the machine in order, and never re-entrantly. */
    private void flushPendingWrites() {
        for (byte[] next = pendingWrites.poll(); next != null && !over; next = pendingWrites.poll()) {
            pendingWriteBytes -= next.length;
            handle(new LayerInput.FromAbove(ByteBuffer.wrap(next)));
        }
        if (finishRequested && !finishGiven && !over) {
            finishGiven = true;
            handle(new LayerInput.EndAbove());
        }
    }

    private void perform(LayerOutput<R> output) {
        if (over) {
            return;
        }
        switch (output) {
            case LayerOutput.Down<R>(ByteBuffer data) -> bufferAndSend(data);
            case LayerOutput.Up<R>(ByteBuffer data) -> {
                if (reading && pendingDeliveries.isEmpty()) {
                    result.received(data);
                } else {
                    pendingDeliveries.add(copyOf(data));
                }
            }
            case LayerOutput.Ready<R>(R value) -> ready(value);
            case LayerOutput.End<R>() -> {
                ended = true;
                finishIfDrained();
            }
            case LayerOutput.Fail<R>(String code, String reason) -> fail(code, reason);
        }
    }

    private void bufferAndSend(ByteBuffer data) {
        if (!ready) {
            handshakeBytes += data.remaining();
        }
        out.put(data);
        if (out.size() > result.waitingBytesMax()) {
            fail("not-reading", "the send buffer is full because the remote peer does not read");
        } else {
            send();
        }
    }

    private void send() {
        // A write can call this method again, so each call reports only the bytes that it has written itself.
        int reported = 0;
        for (SendBuffer.Chunk next = out.poll(credit()); next != null; next = out.poll(credit())) {
            int bytes = next.length();
            credit -= bytes;
            int own = Math.min(handshakeBytes, bytes);
            handshakeBytes -= own;
            reported += bytes - own;
            connection.write(number, next);
        }
        updateBacklog();
        if (reported > 0) {
            result.sent(reported);
        }
    }

    private void finishIfDrained() {
        if (ended && !finishSent && out.size() == 0) {
            finishSent = true;
            connection.feed(new ConnectionInput.Finish(number));
        }
    }

    private void fail(String code, String reason) {
        markOver();
        connection.feed(new ConnectionInput.Reset(number));
        connection.forget(number);
        result.ended(code, reason);
    }

    private void markOver() {
        over = true;
        backlog.close();
        deadlineTimer.stop();
    }

    @Override
    public void data(ByteBuffer data) {
        if (reading && in.size() == 0) {
            take(data);
        } else if (!over) {
            in.put(data);
            updateBacklog();
        }
    }

    @Override
    public void finished() {
        endBelow(!reading || in.size() > 0 || !pendingDeliveries.isEmpty());
    }

    @Override
    public void writable(int bytes) {
        credit += bytes;
        if (!over) {
            send();
            finishIfDrained();
            if (onCredit != null) {
                onCredit.run();
            }
        }
    }

    @Override
    public void wasReset(String code) {
        if (!over) {
            markOver();
            result.ended(code, "the other side has reset the stream");
        }
    }

    @Override
    public void connectionLost(String code, String reason) {
        if (!over) {
            markOver();
            result.ended(code, reason);
        }
    }

    @Override
    public void released() {
        if (!over) {
            markOver();
            result.ended(StreamUse.DONE, "the stream ended");
        }
    }
}
