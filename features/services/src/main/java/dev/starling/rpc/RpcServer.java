package dev.starling.rpc;

import dev.starling.encoding.PeerId;
import dev.starling.internal.host.flow.ByteBudget;
import dev.starling.internal.host.flow.DefaultSwarmConfig;
import dev.starling.internal.host.flow.HeapBudgets;
import dev.starling.internal.host.problems.Limit;
import dev.starling.internal.host.problems.MemoryLimits;
import dev.starling.internal.host.spi.InternalHost;
import dev.starling.internal.host.spi.InternalStream;
import dev.starling.internal.services.Deadline;
import dev.starling.internal.services.Failures;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.StreamHandler;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Predicate;

/** Serves the calls of one method, each on the thread of its stream. */
final class RpcServer<Q, R> implements StreamHandler {
    /** The time that a caller may stall while it sends the request or receives the response. */
    static final Duration IDLE_TIMEOUT = Duration.ofSeconds(30);

    /** A request of at most this size is served even if memory is exhausted. */
    private static final int SMALL_BYTES = 16 << 10;

    /** By default, each client that the host can hold may have this many calls at once. */
    private static final int CALLS_PER_CONNECTION = 2;

    private final ProtocolHost host;
    private final ByteBudget requests;
    private final ByteBudget responses;
    private final RpcMethod<Q, R> method;
    private final Predicate<? super PeerId> allowed;
    private final RpcHandler<Q, R> handler;
    private final int callsMax;
    private final AtomicInteger calls = new AtomicInteger();

    RpcServer(ProtocolHost host, RpcMethod<Q, R> method, Predicate<? super PeerId> allowed, RpcHandler<Q, R> handler) {
        this.host = host;
        this.method = method;
        this.allowed = allowed;
        this.handler = handler;
        callsMax = method.callsMax.orElse(CALLS_PER_CONNECTION
                * DefaultSwarmConfig.inboundConnections(
                        InternalHost.of(host).budgets().heapBytes()));
        requests = InternalHost.of(host).budgets().get(HeapBudgets.Use.MESSAGES);
        responses = InternalHost.of(host).budgets().get(HeapBudgets.Use.BACKLOGS);
    }

    @Override
    public void serve(Stream stream) {
        stream.timeout(IDLE_TIMEOUT);
        try {
            PeerId caller = stream.connection().remote();
            if (!allowed.test(caller)) {
                throw error(RpcException.DENIED, caller + " is not allowed to call " + method.protocol);
            }
            serveWithinLimit(stream);
        } catch (RpcException e) {
            RpcFrames.writeError(stream, e);
        }
    }

    @Override
    public void refuse(Stream stream) {
        stream.timeout(IDLE_TIMEOUT);
        RpcFrames.writeError(
                stream,
                error(
                        RpcException.UNAVAILABLE,
                        "the server of " + method.protocol + " is shutting down; try again later"));
    }

    private void serveWithinLimit(Stream stream) {
        try {
            if (calls.incrementAndGet() > callsMax) {
                report(new Limit(
                        "rpc-calls",
                        "refused a call of " + method.protocol,
                        callsMax + " concurrent calls",
                        "raise the limit (RpcMethod.callsMax)"));
                throw error(
                        RpcException.BUSY,
                        method.protocol + " is at its limit of " + callsMax + " calls; try again later");
            }
            serveUntilDeadline(stream, new Deadline(host, readTimeout(stream)));
        } finally {
            calls.decrementAndGet();
        }
    }

    private void serveUntilDeadline(Stream stream, Deadline deadline) {
        Runnable cancelReset = deadline.resetOnExpiry(stream);
        RpcCall call = new RpcCall(host, stream.connection(), deadline);
        InternalStream.of(stream).outgoing().onStreamEnd(call::cancel);
        try {
            byte[] response;
            try (ByteBudget.Lease memory = requests.lease()) {
                response = respond(readRequest(stream, memory), call);
            } finally {
                call.finish();
            }
            if (call.isCancelled()) {
                host.incrementCounter(deadline.isExpired() ? "rpc-expired" : "rpc-cancelled");
                stream.reset();
            } else {
                writeResponse(stream, response);
            }
        } finally {
            cancelReset.run();
        }
    }

    private Duration readTimeout(Stream stream) {
        try {
            return RpcFrames.readRequestHeader(stream);
        } catch (PeerException e) {
            throw asErrorResponse(e);
        }
    }

    /** The response stays in memory until the caller has read it. */
    private void writeResponse(Stream stream, byte[] response) {
        try (ByteBudget.Backlog backlog =
                responses.backlog(() -> host.eventLoop().execute(() -> evict(stream)))) {
            // A single message of the size that the application allows always fits.
            backlog.update(Math.min(response.length, responses.limitBytes() / 2));
            InternalStream.of(stream).outgoing().onProgress(backlog::progressed);
            RpcFrames.writeResponse(stream, response);
        }
    }

    private void evict(Stream stream) {
        host.incrementCounter("stream-evicted");
        report(MemoryLimits.stalledStream(responses));
        stream.reset();
    }

    private void reserve(ByteBudget.Lease memory, int bytes) {
        // The buffer doubles as it grows, and the decoded request is a second copy.
        if (bytes > SMALL_BYTES && !memory.resize(Math.min(2L * bytes, requests.limitBytes()))) {
            report(MemoryLimits.of("rpc-memory", "refused a large call of " + method.protocol, requests));
            throw error(
                    RpcException.BUSY, method.protocol + " has no memory for another large request; try again later");
        }
    }

    private Q readRequest(Stream stream, ByteBudget.Lease memory) {
        byte[] payload;
        try {
            payload = RpcFrames.readFrame(stream, "request", method.requestBytesMax, bytes -> reserve(memory, bytes));
        } catch (PeerException e) {
            throw asErrorResponse(e);
        }
        try {
            return Objects.requireNonNull(method.requests.decode(payload));
        } catch (Exception e) {
            throw error(
                    RpcException.BAD_REQUEST,
                    "the request of " + method.protocol + " cannot be decoded; both sides must use the same codec");
        }
    }

    /** Turns the caller's mistakes into error responses. A failure of the stream cannot be answered. */
    private RuntimeException asErrorResponse(PeerException failure) {
        return switch (failure.code()) {
            case TOO_LARGE -> {
                report(new Limit(
                        "rpc-request-size",
                        "refused a call of " + method.protocol,
                        method.requestBytesMax + " bytes in a request",
                        "raise the limit on both sides (RpcMethod.requestBytesMax)"));
                yield error(RpcException.TOO_LARGE, String.valueOf(failure.getMessage()));
            }
            case PROTOCOL -> error(RpcException.BAD_REQUEST, String.valueOf(failure.getMessage()));
            default -> failure;
        };
    }

    private byte[] respond(Q request, RpcCall call) {
        try {
            R response = Objects.requireNonNull(handler.handle(request, call), "the handler returned null");
            byte[] payload = method.responses.encode(response);
            if (payload.length > method.responseBytesMax) {
                throw new IllegalStateException("the response has " + payload.length
                        + " bytes, but RpcMethod.responseBytesMax is " + method.responseBytesMax);
            }
            return payload;
        } catch (Exception e) {
            boolean expected = e instanceof RpcException || e instanceof PeerException;
            if (call.isCancelled() && (expected || e instanceof CancellationException || call.wasInterrupted())) {
                // The caller of this method discards the response.
                return new byte[0];
            }
            if (!expected) {
                Failures.report(host, "the handler of " + method.protocol, e);
            }
            // The error of a nested call is about this server, so the caller would misread a code such as "denied".
            throw e instanceof RpcException own && !own.isRemote() ? own : internalError();
        }
    }

    private RpcException internalError() {
        return error(RpcException.INTERNAL, "the handler of " + method.protocol + " failed");
    }

    private void report(Limit limit) {
        InternalHost.of(host).reached(limit);
    }

    /** Counts and returns one of the built-in errors. */
    private RpcException error(String code, String message) {
        host.incrementCounter("rpc-" + code);
        return new RpcException(code, message);
    }
}
