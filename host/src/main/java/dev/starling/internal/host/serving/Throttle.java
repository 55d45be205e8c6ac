package dev.starling.internal.host.serving;

import dev.starling.core.Env;
import dev.starling.internal.core.util.FairRate;
import dev.starling.peer.protocol.LinkLoop;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Passes on what a relay has received from one client, in small parts and as fast as the client's own limit and the total one allow. It runs
 * on one event loop. The limits are shared with other loops, so the monitor of the total one guards both.
 */
public final class Throttle {
    private final LinkLoop loop;
    private final FairRate lock;
    private final FairRate.Flow own;
    private final FairRate.Flow total;
    private final Consumer<ByteBuffer> output;
    private final Runnable changed;
    private final Deque<ByteBuffer> held = new ArrayDeque<>(1);
    private LinkLoop.@Nullable Timer timer;
    private @Nullable Runnable afterData;
    private boolean paused;

    /**
     * Creates a throttle.
     *
     * @param changed runs when {@link #isPaused} has changed
     */
    public Throttle(
            LinkLoop loop, FairRate ownRate, FairRate totalRate, Consumer<ByteBuffer> output, Runnable changed) {
        this.loop = loop;
        this.output = output;
        this.changed = changed;
        lock = totalRate;
        synchronized (lock) {
            own = ownRate.newFlow();
            total = totalRate.newFlow();
        }
    }

    /** Returns whether the caller must stop reading, because earlier data has not been paid for. */
    public boolean isPaused() {
        return paused;
    }

    /** Takes over a buffer. */
    public void add(ByteBuffer data) {
        held.add(data);
        if (!paused) {
            release();
        }
    }

    /** Runs an action once all data has been passed on. */
    public void afterData(Runnable action) {
        if (held.isEmpty()) {
            action.run();
        } else {
            afterData = action;
        }
    }

    private void release() {
        long nowNs = loop.nowNs();
        long delayNs = delayNs(nowNs);
        while (delayNs == 0 && !held.isEmpty()) {
            int quantum;
            synchronized (lock) {
                quantum = Math.min(own.quantumBytes(nowNs), total.quantumBytes(nowNs));
            }
            pass(quantum, nowNs);
            delayNs = delayNs(nowNs);
        }
        if (delayNs > 0) {
            timer = timer == null ? loop.timer(this::release) : timer;
            timer.at(nowNs + delayNs);
        }
        if (paused != delayNs > 0) {
            paused = !paused;
            changed.run();
        }
        Runnable action = afterData;
        if (action != null && held.isEmpty()) {
            afterData = null;
            action.run();
        }
    }

    private long delayNs(long nowNs) {
        synchronized (lock) {
            return Math.max(own.delayAfterQuantumNs(nowNs), total.delayAfterQuantumNs(nowNs));
        }
    }

    private void pass(int bytesMax, long nowNs) {
        ByteBuffer data = held.element();
        int count = Math.min(bytesMax, data.remaining());
        ByteBuffer part = data.slice(data.position(), count);
        if (!data.position(data.position() + count).hasRemaining()) {
            held.remove();
        }
        synchronized (lock) {
            own.charge(count, nowNs);
            total.charge(count, nowNs);
        }
        output.accept(part);
    }

    /** Passes on the remaining data at once, because the client has failed and its partner must learn that soon. */
    public void close() {
        if (timer != null) {
            timer.at(Env.NEVER);
        }
        afterData = null;
        while (!held.isEmpty()) {
            pass(Integer.MAX_VALUE, loop.nowNs());
        }
    }
}
