package dev.starling.resumable;

import static dev.starling.internal.core.util.Nanos.SECOND;

import dev.starling.core.Env;
import dev.starling.internal.core.util.BoundedMap;
import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.host.driver.LoopEnv;
import dev.starling.internal.host.libp2p.StreamExceptions;
import dev.starling.internal.libp2p.resume.CloseReason;
import dev.starling.internal.libp2p.resume.ResumeCodec;
import dev.starling.internal.libp2p.resume.ResumeFrame;
import dev.starling.internal.libp2p.resume.ResumeInput;
import dev.starling.internal.libp2p.resume.ResumeMachine;
import dev.starling.internal.libp2p.resume.ResumeOutput;
import dev.starling.peer.PeerException;
import dev.starling.peer.protocol.HostConnection;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link ResumeMachine} of one stream on its carriers. The application's threads, the carriers' event loops and the host's
 * event loop all call the machine, so this object is its lock.
 */
final class StreamDriver implements Carrier.Owner {
    private static final ByteBuffer NOTHING = ByteBuffer.allocate(0);

    private static final int OTHER_PROCESSES_MAX = 64;

    /** A shorter wait is not reported, because every move between connections has one. */
    private static final long REPORTED_WAIT_NS = SECOND;

    /** A longer time between two ticks means that the machine has slept. */
    private static final long SLEEP_MS = 10_000;

    /** The application's side of the stream. All methods but {@link #signal} are called under the lock. */
    interface Application {
        /** Copies written bytes that have not been acknowledged. */
        void copy(long offset, int length, ByteBuffer into);

        void acknowledged(long offset);

        /** Takes received bytes, or returns false if they are discarded. */
        boolean deliver(ByteBuffer data);

        void finished();

        void waiting(boolean waiting);

        /** Fails the application's calls, unless they already fail. */
        void fail(PeerException cause, boolean discardUnread);

        void ended(CloseReason reason);

        /** Wakes the threads whose conditions have changed. The caller must not hold the lock. */
        void signal();
    }

    /**
     * The carriers of a stream at one moment. Either connection is null if the stream has no such carrier.
     *
     * @param newBytes the bytes that have arrived since the previous snapshot
     */
    record Attachment(
            @Nullable HostConnection current, @Nullable HostConnection candidate, boolean accepted, long newBytes) {}

    private final ResumeService service;
    private final ResumeMachine machine;
    private final String protocol;
    private final Application application;
    private final LoopEnv<ResumeOutput> env;
    private final List<Carrier> carriers = new ArrayList<>(2);
    private final Map<Long, Boolean> otherProcesses = BoundedMap.fifo(OTHER_PROCESSES_MAX);
    private volatile Carrier latest;
    /** The buffer of the current input: the data of a received frame, or the room for polled frames. */
    private ByteBuffer frames = NOTHING;

    private long newBytes;
    private int discardedBytes;
    private boolean dropsCarriers;
    private long tickedEpochMs;

    StreamDriver(
            ResumeService service, ResumeMachine machine, Carrier first, String protocol, Application application) {
        this.service = service;
        this.machine = machine;
        this.protocol = protocol;
        this.application = application;
        latest = first;
        env = new LoopEnv<>(service.loop(), this::perform);
    }

    synchronized void handle(ResumeInput input) {
        machine.handle(input, env.refreshTime());
    }

    private void perform(ResumeOutput output) {
        switch (output) {
            case ResumeOutput.Wake(long carrier) -> carrier(carrier).wake();
            case ResumeOutput.Send(ResumeFrame frame) -> {
                ResumeCodec.encode(frame, frames);
                if (frame instanceof ResumeFrame.Data data) {
                    application.copy(data.offset(), data.length(), frames);
                }
            }
            case ResumeOutput.Deliver(int bytes) -> {
                newBytes += bytes;
                discardedBytes = application.deliver(frames.position(frames.limit() - bytes)) ? 0 : bytes;
            }
            case ResumeOutput.Finished() -> application.finished();
            case ResumeOutput.Acknowledged(long offset) -> application.acknowledged(offset);
            case ResumeOutput.Drop(long id, boolean graceful) -> {
                Carrier dropped = carrier(id);
                carriers.remove(dropped);
                dropped.drop(graceful);
            }
            case ResumeOutput.Ended(CloseReason reason) -> application.ended(reason);
        }
    }

    private Carrier carrier(long id) {
        for (Carrier carrier : carriers) {
            if (carrier.id == id) {
                return carrier;
            }
        }
        throw new IllegalStateException("the stream has no carrier " + id);
    }

    /** Returns the connection of the current carrier, or of the last one. */
    HostConnection connection() {
        return latest.connection;
    }

    long carrierNumber() {
        return latest.number();
    }

    synchronized int sendRoom() {
        return machine.sendRoom();
    }

    synchronized long timeoutNs() {
        return machine.timeoutNs();
    }

    /** Returns the time since which the stream has had no working carrier, or {@link Env#NEVER}. */
    synchronized long waitingSinceNs() {
        return machine.waitingSinceNs();
    }

    /** Makes the acceptor reset its carrier in each outage, so that the stream continues only after a RESUME frame. */
    synchronized void dropCarriersInOutages() {
        dropsCarriers = true;
        tickedEpochMs = service.loop().epochMs();
    }

    /** A stream on a limited circuit cannot resume. */
    private void dropCarrier() {
        if (machine.carrier() != ResumeMachine.NONE && connection().relayLimit().isEmpty()) {
            Carrier current = carrier(machine.carrier());
            carriers.remove(current);
            current.drop(/* graceful= */ false);
            handle(new ResumeInput.Lost(current.id));
        }
    }

    /** A frame can arrive before the first tick after a sleep. */
    private void dropCarrierAfterSleep() {
        if (dropsCarriers && service.loop().epochMs() - tickedEpochMs > SLEEP_MS) {
            tickedEpochMs = service.loop().epochMs();
            dropCarrier();
        }
    }

    // ---- the event loops of the carriers

    @Override
    public void received(Carrier from, ResumeFrame frame, ByteBuffer data) {
        synchronized (this) {
            dropCarrierAfterSleep();
            if (frame instanceof ResumeFrame.Close(CloseReason reason)
                    && reason == CloseReason.UNKNOWN
                    && skipOtherProcess(from)) {
                return;
            }
            frames = frame instanceof ResumeFrame.Data part ? data.slice(data.position(), part.length()) : NOTHING;
            handle(new ResumeInput.Received(from.id, frame));
            frames = NOTHING;
            if (discardedBytes > 0) {
                handle(new ResumeInput.Consumed(discardedBytes));
                discardedBytes = 0;
            }
            if (from.id == machine.carrier() && from.id != latest.id) {
                latest = from;
                service.resumed();
            }
        }
        application.signal();
    }

    /** Handles the first frame of an inbound carrier. */
    void adopt(Carrier carrier, ResumeFrame first) {
        synchronized (this) {
            carriers.add(carrier);
        }
        carrier.handOver(this);
        received(carrier, first, NOTHING);
        synchronized (this) {
            // The stream has just ended, or the frame was invalid.
            if (machine.carrier() != carrier.id && carriers.remove(carrier)) {
                carrier.refuse(CloseReason.UNKNOWN);
            }
        }
    }

    @Override
    public void poll(Carrier carrier, ByteBuffer into) {
        synchronized (this) {
            frames = into;
            for (int before = -1; into.position() > before; ) {
                before = into.position();
                handle(new ResumeInput.Poll(carrier.id, into.remaining()));
            }
            frames = NOTHING;
        }
        application.signal();
    }

    @Override
    public void lost(Carrier carrier, String code, String reason) {
        boolean wasCurrent;
        synchronized (this) {
            if ((CloseCode.REFUSED.is(code) && skipOtherProcess(carrier)) || !carriers.remove(carrier)) {
                return;
            }
            wasCurrent = carrier.id == machine.carrier();
            handle(new ResumeInput.Lost(carrier.id));
            endIfHopeless(code, reason);
        }
        application.signal();
        if (wasCurrent) {
            service.checkSoon();
        }
    }

    /**
     * Drops a candidate that does not know the stream although its current carrier works, and returns whether it did. That connection
     * leads to another process with the same identity.
     */
    private boolean skipOtherProcess(Carrier refused) {
        if (refused.id != machine.candidate() || machine.waitingSinceNs() != Env.NEVER) {
            return false;
        }
        otherProcesses.put(refused.connection.number(), true);
        carriers.remove(refused);
        refused.drop(/* graceful= */ false);
        handle(new ResumeInput.Lost(refused.id));
        return true;
    }

    /** Returns whether a connection has refused this stream while another one carried it. */
    synchronized boolean wasRefusedOn(HostConnection connection) {
        return otherProcesses.containsKey(connection.number());
    }

    private void endIfHopeless(String code, String reason) {
        if (code.equals(Carrier.MALFORMED)) {
            handle(new ResumeInput.Abandon(CloseReason.VIOLATION));
        } else if (CloseCode.REFUSED.is(code)) {
            if (!machine.isAccepted()) {
                application.fail(
                        new PeerException(
                                PeerException.Code.PROTOCOL, connection().remote() + " does not support " + protocol),
                        /* discardUnread= */ true);
            }
            handle(new ResumeInput.Abandon(CloseReason.UNKNOWN));
        } else if (carriers.isEmpty() && connection().relayLimit().isPresent()) {
            // Another circuit would get around the relay's limit.
            application.fail(StreamExceptions.connectionLost(code, reason), /* discardUnread= */ false);
            handle(new ResumeInput.Abandon(CloseReason.EXPIRED));
        }
    }

    // ---- the host's event loop

    /** Gives the opener's machine a carrier, and returns false if the stream has ended. */
    synchronized boolean attach(Carrier carrier) {
        carriers.add(carrier);
        handle(new ResumeInput.Attach(carrier.id));
        boolean used = machine.carrier() == carrier.id || machine.candidate() == carrier.id;
        if (!used) {
            carriers.remove(carrier);
        }
        return used;
    }

    synchronized Attachment attachment() {
        Attachment snapshot = new Attachment(
                connectionOf(machine.carrier()), connectionOf(machine.candidate()), machine.isAccepted(), newBytes);
        newBytes = 0;
        return snapshot;
    }

    private @Nullable HostConnection connectionOf(long id) {
        return id == ResumeMachine.NONE ? null : carrier(id).connection;
    }

    /** Runs the machine's timers, which need no more precision than the rounds of {@link PathKeeper}. */
    void tick(boolean silent, boolean heartbeat) {
        synchronized (this) {
            handle(new ResumeInput.Silence(silent));
            if (heartbeat) {
                handle(new ResumeInput.Heartbeat());
            }
            long sinceNs = machine.waitingSinceNs();
            boolean waiting = sinceNs != Env.NEVER && env.nowNs() - sinceNs >= REPORTED_WAIT_NS;
            application.waiting(waiting);
            if (dropsCarriers) {
                dropCarrierAfterSleep();
                tickedEpochMs = service.loop().epochMs();
                if (waiting) {
                    dropCarrier();
                }
            }
        }
        application.signal();
    }
}
