package dev.starling.resumable;

import dev.starling.internal.libp2p.resume.ResumeFrame;
import java.nio.ByteBuffer;
import java.util.Objects;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * Holds the RESUME frame of an inbound stream while a step of the application runs. Only the newest request waits, so a stream never needs
 * more than one thread. This class is thread-safe.
 */
final class ResumptionHold implements Carrier.Owner {
    private record Request(Carrier carrier, ResumeFrame.Resume frame) {}

    private final ResumeService service;
    private final Runnable step;
    private final BiConsumer<Carrier, ResumeFrame> next;
    private @Nullable Request waiting;

    /** @param next receives a request after the step, on its carrier's event loop */
    ResumptionHold(ResumeService service, Runnable step, BiConsumer<Carrier, ResumeFrame> next) {
        this.service = service;
        this.step = step;
        this.next = next;
    }

    /** Takes over a carrier. Runs on its event loop. */
    synchronized void add(Carrier carrier, ResumeFrame.Resume frame) {
        carrier.handOver(this);
        Request before = waiting;
        if (before == null) {
            waiting = new Request(carrier, frame);
            service.spawn("resumption", this::runStep);
        } else if (frame.generation() > before.frame().generation()) {
            waiting = new Request(carrier, frame);
            before.carrier().drop(/* graceful= */ false);
        } else {
            carrier.drop(/* graceful= */ false);
        }
    }

    private void runStep() {
        try {
            step.run();
        } catch (RuntimeException e) {
            take().carrier().drop(/* graceful= */ false);
            throw e;
        }
        Request request = take();
        request.carrier().connection.loop().execute(() -> {
            if (request.carrier().belongsTo(this)) {
                next.accept(request.carrier(), request.frame());
            }
        });
    }

    private synchronized Request take() {
        Request request = Objects.requireNonNull(waiting);
        waiting = null;
        return request;
    }

    /** An opener that still wants the carrier sends nothing before it has the response. */
    @Override
    public void received(Carrier carrier, ResumeFrame frame, ByteBuffer data) {
        carrier.drop(/* graceful= */ false);
    }

    @Override
    public void poll(Carrier carrier, ByteBuffer into) {}

    @Override
    public void lost(Carrier carrier, String code, String reason) {}
}
