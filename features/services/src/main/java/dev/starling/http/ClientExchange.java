package dev.starling.http;

import dev.starling.encoding.Multibase;
import dev.starling.internal.core.http.Framing;
import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.Response;
import dev.starling.internal.core.http.Syntax;
import dev.starling.internal.host.http.BodyOutput;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.services.Deadline;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The client's side of one request. A separate thread sends the body, because a server may respond before it has read
 * it, and both sides would otherwise block in their writes.
 */
final class ClientExchange {
    private static final Set<String> METHODS_WITH_CONTENT = Set.of("POST", "PUT", "PATCH");

    private final ProtocolHost host;
    private final Stream stream;
    private final StreamWire wire;
    private final PeerHttpRequest request;
    private final HttpLimits limits;
    private final Deadline deadline;
    private final Runnable cancelReset;

    private volatile boolean uploading;
    private volatile boolean uploaded;
    private volatile @Nullable PeerException writerFailure;
    private volatile @Nullable ReceivedBody responseBody;

    ClientExchange(ProtocolHost host, Stream stream, PeerHttpRequest request, HttpLimits limits, Deadline deadline) {
        this.host = host;
        this.stream = stream;
        wire = new StreamWire(host, stream, this::read);
        this.request = request;
        this.limits = limits;
        this.deadline = deadline;
        cancelReset = request.timeout.equals(Deadline.FOREVER) ? () -> {} : deadline.resetOnExpiry(stream);
    }

    /** Sends the request and blocks until the head of the final response has arrived. */
    PeerHttpResponse run() {
        try {
            stream.timeout(limits.idleTimeout());
            send();
            return receive();
        } catch (PeerException e) {
            close();
            throw deadline.explain(e, request.toString());
        }
    }

    /** The stream is not half-closed afterwards, because some servers take that for a cancellation. */
    private void send() {
        PeerHttpRequest.Body body = request.body;
        List<Head.Header> headers = new ArrayList<>();
        if (!Fields.contains(request.headers, "Host")) {
            headers.add(
                    new Head.Header("Host", stream.connection().remote().toCid().text(Multibase.BASE36)));
        }
        headers.addAll(request.headers);
        if (body != null || METHODS_WITH_CONTENT.contains(request.method)) {
            (body == null ? Framing.EMPTY : body.framing()).header().ifPresent(headers::add);
        }
        headers.add(Head.Header.CLOSE);
        stream.write(new Head(request.method + " " + request.target + " HTTP/1.1", headers).encode());
        if (body == null) {
            uploaded = true;
        } else {
            uploading = true;
            // The routes of @libp2p/http 2.0.6 lose body bytes that share a frame with the head. The connection's event
            // loop runs this task after it has framed the head.
            InternalConnection.of(stream.connection())
                    .loop()
                    .execute(() -> host.spawn("HTTP request body", () -> upload(body)));
        }
    }

    private void upload(PeerHttpRequest.Body body) {
        BodyOutput out = new BodyOutput(wire, body.framing(), /* discard= */ false);
        try {
            body.writer().writeTo(out);
            out.finish();
            uploaded = true;
        } catch (IOException | RuntimeException e) {
            PeerException cause = out.failure().orElse(null);
            if (cause == null) {
                abort(new PeerException(PeerException.Code.RESET, "the body of " + request + " failed: " + e, e));
            } else if (cause.code() == PeerException.Code.LIMITED) {
                abort(cause);
            }
            // After any other failure of the stream, the reader gets the server's early response or fails by itself.
        } finally {
            uploading = false;
        }
    }

    private void abort(PeerException cause) {
        writerFailure = cause;
        stream.reset();
    }

    private PeerHttpResponse receive() {
        try {
            Response response =
                    Response.read(wire, request.method, Syntax.LENIENT, limits.head(), limits.bodyBytesMax());
            ReceivedBody body = new ReceivedBody(response.body(), this::close);
            responseBody = body;
            return new PeerHttpResponse(stream.connection().remote(), response.status(), response.head(), body);
        } catch (IOException e) {
            throw StreamWire.failure(e);
        }
    }

    /** Reads from the stream. A server that is silent during the upload is not idle; the writes have their own timeout. */
    private byte[] read() {
        while (true) {
            boolean wasUploading = uploading;
            try {
                return stream.read();
            } catch (PeerException e) {
                PeerException failure = writerFailure;
                if (failure != null) {
                    throw new PeerException(failure.code(), String.valueOf(failure.getMessage()), failure);
                }
                if (e.code() != PeerException.Code.TIMEOUT || !wasUploading) {
                    throw deadline.explain(e, request.toString());
                }
            }
        }
    }

    private void close() {
        cancelReset.run();
        ReceivedBody body = responseBody;
        if (uploaded && body != null && body.isComplete()) {
            stream.close();
        } else {
            stream.reset();
        }
    }
}
