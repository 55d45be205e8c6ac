package dev.starling.http;

import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.HeadReader;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.core.http.Syntax;
import dev.starling.internal.core.text.VisibleText;
import dev.starling.internal.host.http.BodyOutput;
import dev.starling.internal.host.http.Exchange;
import dev.starling.internal.host.http.ResponseHead;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.services.Deadline;
import dev.starling.internal.services.Failures;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.ProtocolHost;
import java.io.IOException;
import java.util.Optional;

/** The server's side of one stream: it reads the request, runs a handler, and turns failures into responses or a reset. */
final class ServerExchange {
    private final ProtocolHost host;
    private final Stream stream;
    private final HttpLimits limits;

    ServerExchange(ProtocolHost host, Stream stream, HttpLimits limits) {
        this.host = host;
        this.stream = stream;
        this.limits = limits;
        stream.timeout(limits.idleTimeout());
    }

    /** Responds with an error before there is a valid request. */
    void refuse(int status, String reason) {
        host.incrementCounter("http-" + status);
        stream.write(ResponseHead.rejection(
                new HttpException(status, reason),
                /* isHead= */ false,
                host.eventLoop().epochMs()));
    }

    /** @throws PeerException if the stream fails, which the host counts */
    void serve(PeerHttpHandler handler) {
        StreamWire wire = new StreamWire(host, stream, stream::read);
        PeerHttpExchange exchange;
        try {
            exchange = new PeerHttpExchange(
                    host,
                    stream,
                    limits,
                    new Exchange(wire, readHead(wire), limits.bodyBytesMax(), /* keepAlive= */ false));
        } catch (HttpException invalid) {
            // One limit covers the request line and the headers.
            int status = invalid.status == 414 ? 431 : invalid.status;
            if (status == 413 || status == 431) {
                reportSize(/* ofHead= */ status == 431);
            }
            refuse(status, invalid.reason);
            return;
        }
        try {
            handler.handle(exchange);
            exchange.response()
                    .orElseThrow(() -> new IllegalStateException("the handler returned without a response"))
                    .finish();
        } catch (Exception e) {
            recover(exchange, e);
        }
    }

    private Head readHead(StreamWire wire) throws HttpException {
        Deadline deadline = new Deadline(host, limits.idleTimeout());
        Runnable cancelReset = deadline.resetOnExpiry(stream);
        try {
            return new HeadReader(Syntax.LENIENT, limits.head()).read(wire);
        } catch (HttpException invalid) {
            throw invalid;
        } catch (IOException truncated) {
            throw deadline.explain(StreamWire.failure(truncated), "the head of an HTTP request");
        } catch (PeerException e) {
            throw deadline.explain(e, "the head of an HTTP request");
        } finally {
            cancelReset.run();
        }
    }

    private void recover(PeerHttpExchange exchange, Exception failure) {
        Optional<PeerException> ofRequest = exchange.requestFailure();
        Optional<BodyOutput> response = exchange.response();
        boolean streamFailed =
                ofRequest.isPresent() || response.flatMap(BodyOutput::failure).isPresent();
        // A remote peer can cause failures of streams at will, including those of a handler's own requests.
        if (!streamFailed && !(failure instanceof PeerException) && !(failure.getCause() instanceof PeerException)) {
            Failures.report(host, "the HTTP handler of " + exchange.routePath() + "/", failure);
        }
        if (response.isEmpty()) {
            int status = ofRequest.map(this::statusFor).orElse(500);
            host.incrementCounter("http-" + status);
            try {
                exchange.respondWithError(
                        status,
                        ofRequest
                                        .map(PeerException::getMessage)
                                        .map(VisibleText::inline)
                                        .orElse("the handler failed") + "\n");
            } catch (IOException e) {
                abort();
            }
        } else if (!response.get().isComplete()) {
            abort();
        }
    }

    private void abort() {
        host.incrementCounter("http-aborted");
        stream.reset();
    }

    private void reportSize(boolean ofHead) {
        InternalHost.of(host)
                .reached(new Limit(
                        "http-request-size",
                        "refused an HTTP request",
                        ofHead
                                ? limits.headBytesMax() + " bytes in a head"
                                : limits.bodyBytesMax() + " bytes in a body",
                        "raise the limit (HttpLimits." + (ofHead ? "headBytesMax" : "bodyBytesMax") + ")"));
    }

    /** Returns the status for a request whose body could not be read, and reports a limit that was the cause. */
    private int statusFor(PeerException ofRequest) {
        return switch (ofRequest.code()) {
            case TOO_LARGE -> {
                reportSize(/* ofHead= */ false);
                yield 413;
            }
            case TIMEOUT -> 408;
            default -> 400;
        };
    }
}
