package dev.starling.internal.libp2p.resume;

import static dev.starling.internal.core.util.Nanos.HOUR;
import static dev.starling.internal.core.util.Nanos.MS;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.core.Machine;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * One side of a resumable stream. It numbers and acknowledges the bytes of both directions, and repeats the unacknowledged ones on a
 * new carrier. It never repeats data on the same carrier, which is reliable while it lasts.
 */
public final class ResumeMachine implements Machine<ResumeInput, ResumeOutput> {
    /** The value of {@link #carrier} and {@link #candidate} if there is no such carrier. */
    public static final long NONE = 0;

    /** The smallest room in which a poll can send every kind of frame. */
    public static final int POLL_BYTES_MIN = ResumeCodec.FRAME_BYTES_MAX;

    /** The longest timeout, ten years. */
    public static final long TIMEOUT_NS_MAX = 3650 * 24 * HOUR;

    /** An acknowledgement that the sender has not requested waits this long for data that it can accompany. */
    private static final long ACK_DELAY_NS = 200 * MS;

    private final boolean opener;
    private final Bytes id;
    private final SendState sending = new SendState();
    private final ReceiveState receiving;
    private long timeoutNs;

    private long carrier = NONE;
    private long candidate = NONE;
    private long generation = -1;
    /** The carrier on which this side has not sent its first frame yet. */
    private long greetingDue = NONE;

    private boolean accepted;
    private long waitingSinceNs = Env.NEVER;
    private boolean ackDue;
    private long ackDeadlineNs = Env.NEVER;
    private long lingerNs = Env.NEVER;
    private long lingerEndNs = Env.NEVER;
    private @Nullable CloseReason closing;
    private boolean closeDue;
    private boolean ended;

    /**
     * Creates one side of a stream that has no carrier yet.
     *
     * @param timeoutNs the time for which this side waits for a new carrier
     * @param reserveWindow reserves memory for a receive window that exceeds the initial one by this many bytes, or returns false
     */
    public ResumeMachine(boolean opener, Bytes id, long timeoutNs, int windowBytesMax, IntPredicate reserveWindow) {
        this.opener = opener;
        this.id = id;
        this.timeoutNs = Math.min(timeoutNs, TIMEOUT_NS_MAX);
        receiving = new ReceiveState(windowBytesMax, reserveWindow);
    }

    /** Returns the carrier on which this side sends. */
    public long carrier() {
        return carrier;
    }

    /** Returns the carrier on which the opener is waiting for the response to a RESUME frame. */
    public long candidate() {
        return candidate;
    }

    /** Returns whether the acceptor is known to have the stream. */
    public boolean isAccepted() {
        return accepted;
    }

    /** Returns the time since which the stream has had no working carrier, or {@link Env#NEVER}. */
    public long waitingSinceNs() {
        return waitingSinceNs;
    }

    /** Returns the timeout, which is the smaller of both sides' once the stream is accepted. */
    public long timeoutNs() {
        return timeoutNs;
    }

    /** Returns the number of bytes that the application may write now. */
    public int sendRoom() {
        return sending.room();
    }

    @Override
    public long deadlineNs() {
        return ended ? Env.NEVER : Math.min(expiryNs(), Math.min(ackDeadlineNs, lingerEndNs));
    }

    private long expiryNs() {
        return waitingSinceNs == Env.NEVER ? Env.NEVER : waitingSinceNs + timeoutNs;
    }

    @Override
    public void handle(ResumeInput input, Env<? super ResumeOutput> env) {
        if (ended) {
            return;
        }
        switch (input) {
            case ResumeInput.Written(int bytes) -> sending.write(bytes);
            case ResumeInput.Consumed(int bytes) -> ackDue |= receiving.consume(bytes);
            case ResumeInput.Finish() -> sending.finish();
            case ResumeInput.Release(long linger) -> {
                sending.finish();
                lingerNs = Math.min(lingerNs, linger);
            }
            case ResumeInput.Abort(CloseReason reason) -> close(reason);
            case ResumeInput.Abandon(CloseReason reason) -> end(reason, NONE, env);
            case ResumeInput.Attach(long next) -> attach(next, env);
            case ResumeInput.Received(long from, ResumeFrame frame) -> receive(from, frame, env);
            case ResumeInput.Poll(long polled, int roomBytes) -> {
                poll(polled, roomBytes, env);
                return;
            }
            case ResumeInput.Lost(long lost) -> lose(lost, env.nowNs());
            case ResumeInput.Silence(boolean silent) -> setWaiting(silent || carrier == NONE, env.nowNs());
            case ResumeInput.Heartbeat() -> ackDue = true;
            case ResumeInput.Tick() -> {}
        }
        if (!ended) {
            advance(env);
        }
    }

    private void advance(Env<? super ResumeOutput> env) {
        long nowNs = env.nowNs();
        if (nowNs >= ackDeadlineNs) {
            ackDeadlineNs = Env.NEVER;
            ackDue = true;
        }
        if (sending.isComplete() && closing == null) {
            if (lingerNs != Env.NEVER) {
                lingerEndNs = Math.min(lingerEndNs, nowNs + lingerNs);
            }
            if (receiving.isComplete() && !opener) {
                close(CloseReason.FINISHED);
            } else if (nowNs >= lingerEndNs) {
                close(CloseReason.CLOSED);
            }
        }
        // The opener learns of the acceptor's end when it tries to resume, but the acceptor cannot ask.
        if (nowNs >= expiryNs() || (closing != null && !opener && carrier == NONE)) {
            end(CloseReason.EXPIRED, NONE, env);
        } else if (carrier != NONE && hasFrames()) {
            env.out(new ResumeOutput.Wake(carrier));
        }
    }

    private boolean hasFrames() {
        return greetingDue == carrier || ackDue || (closing == null ? sending.hasFrame() : closeDue);
    }

    private void close(CloseReason reason) {
        if (closing == null) {
            closing = reason;
            closeDue = true;
            lingerEndNs = Env.NEVER;
        }
    }

    /** Ends the stream, and lets the frames on the carrier {@code graceful} arrive. */
    private void end(CloseReason cause, long graceful, Env<? super ResumeOutput> env) {
        ended = true;
        drop(candidate, graceful, env);
        drop(carrier, graceful, env);
        carrier = NONE;
        candidate = NONE;
        boolean complete = sending.isComplete() && receiving.isComplete();
        env.out(new ResumeOutput.Ended(complete ? CloseReason.FINISHED : closing == null ? cause : closing));
    }

    private static void drop(long dropped, long graceful, Env<? super ResumeOutput> env) {
        if (dropped != NONE) {
            env.out(new ResumeOutput.Drop(dropped, dropped == graceful));
        }
    }

    // ---- carriers

    private void attach(long next, Env<? super ResumeOutput> env) {
        if (!opener) {
            throw new IllegalStateException("only the opener opens carriers");
        }
        if (++generation == 0) {
            carrier = next;
        } else {
            if (greetingDue == carrier) {
                // The OPEN frame was never sent, and the acceptor would refuse it after the RESUME frame.
                drop(carrier, NONE, env);
                lose(carrier, env.nowNs());
            }
            drop(candidate, NONE, env);
            candidate = next;
            env.out(new ResumeOutput.Wake(next));
        }
        greetingDue = next;
    }

    private void lose(long lost, long nowNs) {
        if (lost == candidate) {
            candidate = NONE;
        }
        if (lost == carrier) {
            carrier = NONE;
            setWaiting(true, nowNs);
        }
    }

    private void setWaiting(boolean waiting, long nowNs) {
        waitingSinceNs = waiting ? Math.min(waitingSinceNs, nowNs) : Env.NEVER;
    }

    private void switchTo(long next, Env<? super ResumeOutput> env) {
        drop(carrier, NONE, env);
        carrier = next;
        waitingSinceNs = Env.NEVER;
        closeDue = closing != null;
        sending.rewind();
    }

    // ---- receiving

    private void receive(long from, ResumeFrame frame, Env<? super ResumeOutput> env) {
        boolean known = from == carrier || from == candidate;
        boolean valid = switch (frame) {
            case ResumeFrame.Open open -> !known && onOpen(from, open, env);
            case ResumeFrame.Resume resume -> !known && onResume(from, resume, env);
            case ResumeFrame.Accept accept -> !known || onAccept(from, accept, env);
            case ResumeFrame.Close(CloseReason reason) -> !known || onClose(from, reason, env);
            // What was in flight on a replaced carrier is repeated on the new one.
            case ResumeFrame.Data data -> !known || (isEstablished(from) && onData(data, env));
            case ResumeFrame.Ack ack -> !known || (isEstablished(from) && onAck(ack, env));
            case ResumeFrame.Fin(long offset) -> !known || (isEstablished(from) && onFin(offset, env));
        };
        if (!valid) {
            close(CloseReason.VIOLATION);
            if (opener || !known) {
                end(CloseReason.VIOLATION, NONE, env);
            }
        }
    }

    private boolean isEstablished(long from) {
        return accepted && from == carrier;
    }

    private boolean onOpen(long from, ResumeFrame.Open open, Env<? super ResumeOutput> env) {
        if (opener || accepted) {
            return false;
        }
        accepted = true;
        generation = 0;
        lowerTimeout(open.timeoutMs());
        switchTo(from, env);
        greetingDue = from;
        return true;
    }

    private boolean onResume(long from, ResumeFrame.Resume resume, Env<? super ResumeOutput> env) {
        if (opener || !accepted) {
            return false;
        }
        if (resume.generation() <= generation) {
            drop(from, NONE, env);
            return true;
        }
        generation = resume.generation();
        boolean valid = onAck(resume.ack(), env);
        switchTo(from, env);
        greetingDue = from;
        return valid;
    }

    private boolean onAccept(long from, ResumeFrame.Accept accept, Env<? super ResumeOutput> env) {
        if (!opener || isEstablished(from) || from == greetingDue || !onAck(accept.ack(), env)) {
            return false;
        }
        accepted = true;
        lowerTimeout(accept.timeoutMs());
        if (from == candidate) {
            candidate = NONE;
            switchTo(from, env);
            // More may have arrived on the old carrier since the RESUME frame was sent.
            ackDue = true;
        }
        return true;
    }

    private void lowerTimeout(long remoteMs) {
        if (remoteMs < timeoutNs / MS) {
            timeoutNs = remoteMs * MS;
        }
    }

    private boolean onClose(long from, CloseReason reason, Env<? super ResumeOutput> env) {
        // The result is FINISHED only if this side has seen both directions complete.
        end(reason == CloseReason.FINISHED ? CloseReason.VIOLATION : reason, from, env);
        return true;
    }

    private boolean onData(ResumeFrame.Data data, Env<? super ResumeOutput> env) {
        int fresh = receiving.receive(data);
        if (fresh > 0 && closing == null) {
            env.out(new ResumeOutput.Deliver(fresh));
        }
        ackDue |= data.ackRequested();
        ackDeadlineNs = Math.min(ackDeadlineNs, env.nowNs() + ACK_DELAY_NS);
        return fresh >= 0;
    }

    private boolean onAck(ResumeFrame.Ack ack, Env<? super ResumeOutput> env) {
        long before = sending.acknowledgedBytes();
        boolean valid = sending.acknowledge(ack);
        if (sending.acknowledgedBytes() > before) {
            env.out(new ResumeOutput.Acknowledged(sending.acknowledgedBytes()));
        }
        return valid;
    }

    private boolean onFin(long offset, Env<? super ResumeOutput> env) {
        boolean first = !receiving.isComplete();
        if (closing != null) {
            // Data has been discarded, so the stream must not count as complete.
            return true;
        }
        if (!receiving.finish(offset)) {
            return false;
        }
        ackDue = true;
        if (first) {
            env.out(new ResumeOutput.Finished());
        }
        return true;
    }

    // ---- sending

    private void poll(long polled, int roomBytes, Env<? super ResumeOutput> env) {
        if (roomBytes < POLL_BYTES_MIN) {
            return;
        }
        if (polled == greetingDue && (polled == carrier || polled == candidate)) {
            greetingDue = NONE;
            env.out(new ResumeOutput.Send(greeting()));
        } else if (polled == carrier && (ackDue || (ackDeadlineNs != Env.NEVER && hasFrames()))) {
            ackDue = false;
            ackDeadlineNs = Env.NEVER;
            env.out(new ResumeOutput.Send(receiving.ack()));
        } else if (polled == carrier) {
            sendNext(roomBytes, env);
        }
    }

    private ResumeFrame greeting() {
        if (!opener) {
            return new ResumeFrame.Accept(timeoutNs / MS, receiving.ack());
        }
        return generation == 0
                ? new ResumeFrame.Open(id, timeoutNs / MS)
                : new ResumeFrame.Resume(id, generation, receiving.ack());
    }

    private void sendNext(int roomBytes, Env<? super ResumeOutput> env) {
        CloseReason reason = closing;
        if (reason == null) {
            ResumeFrame frame = sending.next(roomBytes - ResumeCodec.DATA_HEADER_BYTES);
            if (frame != null) {
                env.out(new ResumeOutput.Send(frame));
            }
        } else if (closeDue) {
            closeDue = false;
            env.out(new ResumeOutput.Send(new ResumeFrame.Close(reason)));
            if (!opener) {
                end(reason, carrier, env);
            }
        }
    }
}
