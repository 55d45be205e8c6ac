package dev.starling.resumable;

import dev.starling.internal.libp2p.resume.ResumeFrame;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import java.nio.ByteBuffer;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The owner of an opener's first carrier until the application has the stream. If the remote peer has announced the protocol, that is
 * as soon as the carrier is open. Otherwise, it is when that peer has responded. An empty result tells the caller to open an ordinary
 * stream, which also gives it the usual error. Runs on the connection's event loop.
 */
final class StreamOpening implements Carrier.Owner {
    private final ResumeService service;
    private final String protocol;
    private final long timeoutNs;
    private final boolean announced;
    private final Pending<Optional<ResumingStream>> result;
    private @Nullable ResumingStream stream;

    StreamOpening(
            ResumeService service,
            String protocol,
            long timeoutNs,
            boolean announced,
            Pending<Optional<ResumingStream>> result) {
        this.service = service;
        this.protocol = protocol;
        this.timeoutNs = timeoutNs;
        this.announced = announced;
        this.result = result;
    }

    @Override
    public void opened(Carrier carrier) {
        if (result.isDone()) {
            carrier.drop(/* graceful= */ false);
            return;
        }
        ResumingStream created = service.newOutbound(carrier, protocol, timeoutNs);
        stream = created;
        created.driver.attach(carrier);
        if (announced) {
            complete(carrier, created);
        }
    }

    @Override
    public void poll(Carrier carrier, ByteBuffer into) {
        if (stream != null) {
            stream.driver.poll(carrier, into);
        }
    }

    @Override
    public void received(Carrier carrier, ResumeFrame frame, ByteBuffer data) {
        ResumingStream created = stream;
        if (created != null) {
            complete(carrier, created);
            created.driver.received(carrier, frame, data);
        }
    }

    private void complete(Carrier carrier, ResumingStream created) {
        carrier.handOver(created.driver);
        service.register(created);
        if (!result.complete(Optional.of(created))) {
            created.reset();
        }
    }

    @Override
    public void lost(Carrier carrier, String code, String reason) {
        if (stream != null) {
            stream.abandon(new PeerException(PeerException.Code.CLOSED, reason));
        }
        result.complete(Optional.empty());
    }
}
