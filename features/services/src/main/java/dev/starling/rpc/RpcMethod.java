package dev.starling.rpc;

import dev.starling.encoding.Multiaddr;
import dev.starling.encoding.PeerId;
import dev.starling.internal.host.spi.InternalConnection;
import dev.starling.internal.services.Deadline;
import dev.starling.peer.Peer;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.Stream;
import dev.starling.peer.Subscription;
import dev.starling.peer.protocol.ProtocolHost;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalInt;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A remote procedure: a protocol id, two codecs and limits. The server calls {@link #serve}, and clients call
 * {@link #call}. Each call uses a stream of its own, so a slow call does not delay others. Calls are never retried.
 *
 * <p>Instances are immutable and thread-safe, and one instance can be used with any number of peers.
 *
 * @param <Q> the type of the request
 * @param <R> the type of the response
 */
public final class RpcMethod<Q, R> {
    private static final int DEFAULT_BYTES_MAX = 1 << 20;

    final String protocol;
    final RpcCodec<Q> requests;
    final RpcCodec<R> responses;
    final int requestBytesMax;
    final int responseBytesMax;
    /** Empty for the default, which depends on the server's heap. */
    final OptionalInt callsMax;

    private RpcMethod(
            String protocol,
            RpcCodec<Q> requests,
            RpcCodec<R> responses,
            int requestBytesMax,
            int responseBytesMax,
            OptionalInt callsMax) {
        this.protocol = Objects.requireNonNull(protocol, "protocol");
        this.requests = Objects.requireNonNull(requests, "requests");
        this.responses = Objects.requireNonNull(responses, "responses");
        this.requestBytesMax = atLeast(0, requestBytesMax, "requestBytesMax");
        this.responseBytesMax = atLeast(0, responseBytesMax, "responseBytesMax");
        this.callsMax = callsMax;
    }

    private static int atLeast(int min, int value, String name) {
        if (value < min) {
            throw new IllegalArgumentException(name + " must be at least " + min + ", but is " + value);
        }
        return value;
    }

    /**
     * Defines a method with the default limits.
     *
     * @param protocol the protocol id, such as {@code /add/1.0.0}; change it when the codecs change incompatibly
     */
    public static <Q, R> RpcMethod<Q, R> of(String protocol, RpcCodec<Q> requests, RpcCodec<R> responses) {
        return new RpcMethod<>(
                protocol, requests, responses, DEFAULT_BYTES_MAX, DEFAULT_BYTES_MAX, OptionalInt.empty());
    }

    /** Returns the protocol id. */
    public String protocol() {
        return protocol;
    }

    /**
     * Returns a copy with this limit for an encoded request, which both sides enforce. The default is 1 MiB.
     *
     * @throws IllegalArgumentException if the limit is negative
     */
    public RpcMethod<Q, R> requestBytesMax(int bytes) {
        return new RpcMethod<>(protocol, requests, responses, bytes, responseBytesMax, callsMax);
    }

    /**
     * Returns a copy with this limit for an encoded response, which both sides enforce. The default is 1 MiB.
     *
     * @throws IllegalArgumentException if the limit is negative
     */
    public RpcMethod<Q, R> responseBytesMax(int bytes) {
        return new RpcMethod<>(protocol, requests, responses, requestBytesMax, bytes, callsMax);
    }

    /**
     * Returns a copy whose server runs at most this many calls at a time, and refuses more with
     * {@link RpcException#BUSY}. The default is 4,096, or less if the heap is smaller than 768 MiB.
     *
     * @throws IllegalArgumentException if the limit is less than 1
     */
    public RpcMethod<Q, R> callsMax(int calls) {
        return new RpcMethod<>(
                protocol,
                requests,
                responses,
                requestBytesMax,
                responseBytesMax,
                OptionalInt.of(atLeast(1, calls, "callsMax")));
    }

    /**
     * Serves this method until the subscription or the peer is closed. This method does not block. While the subscription
     * or the peer {@linkplain Subscription#drain drains}, new calls get {@link RpcException#UNAVAILABLE}.
     *
     * @param allowed decides for each call whether the caller may use the method, before the request is read. It must
     *     be thread-safe. Pass {@code friends::contains} for a set of peers, or {@code caller -> true} for all peers
     * @throws PeerException with the codes of {@link Peer#handle}
     */
    public Subscription serve(Peer peer, Predicate<? super PeerId> allowed, RpcHandler<Q, R> handler) {
        Objects.requireNonNull(allowed, "allowed");
        Objects.requireNonNull(handler, "handler");
        return peer.handle(protocol, new RpcServer<>(ProtocolHost.of(peer), this, allowed, handler));
    }

    /**
     * Calls a server that is looked up as in {@link Peer#connect(PeerId, Duration)}. Otherwise it blocks and fails like
     * {@link #call(Peer, Multiaddr, Object, Duration)}.
     */
    public R call(Peer peer, PeerId server, Q request, Duration timeout) {
        return call(peer, Multiaddr.of(server), request, timeout);
    }

    /**
     * Sends a request and blocks until the response has arrived. After a {@code TIMEOUT}, {@code RESET} or
     * {@code CLOSED}, the handler may or may not have run.
     *
     * @param peer the local peer
     * @param timeout the limit for the whole call, including the connection attempt. The handler learns what is left of
     *     it. If it is not positive, the call fails without being sent
     * @throws RpcException if the server responds with an error
     * @throws PeerException with {@code TIMEOUT}; {@code TOO_LARGE} if the request or the response exceeds this
     *     method's limit; {@code PROTOCOL} if the server does not serve this method or its response cannot be decoded;
     *     or another code of {@link Peer#open(Multiaddr, String...)} or {@link Stream}
     * @throws IllegalArgumentException if the request cannot be encoded
     */
    public R call(Peer peer, Multiaddr server, Q request, Duration timeout) {
        return call(peer, server, encodeRequest(request), new Deadline(ProtocolHost.of(peer), timeout));
    }

    /** Starts {@link #call(Peer, PeerId, Object, Duration)} without blocking. See {@link #callAsync(Peer, Multiaddr, Object, Duration)}. */
    public Pending<R> callAsync(Peer peer, PeerId server, Q request, Duration timeout) {
        return callAsync(peer, Multiaddr.of(server), request, timeout);
    }

    /**
     * Starts {@link #call(Peer, Multiaddr, Object, Duration)} without blocking. The request is encoded before this method returns,
     * and the result fails with the exception that the blocking call would throw. Cancelling it stops the connection attempt or
     * resets the stream, which the handler notices through {@link RpcCall#isCancelled}.
     */
    public Pending<R> callAsync(Peer peer, Multiaddr server, Q request, Duration timeout) {
        Objects.requireNonNull(server, "server");
        Supplier<R> call;
        try {
            byte[] payload = encodeRequest(request).clone();
            Deadline deadline = new Deadline(ProtocolHost.of(peer), timeout);
            call = () -> call(peer, server, payload, deadline);
        } catch (PeerException | IllegalArgumentException e) {
            call = () -> {
                throw e;
            };
        }
        return peer.supplyAsync(call, unused -> {});
    }

    private R call(Peer peer, Multiaddr server, byte[] payload, Deadline deadline) {
        AtomicBoolean sent = new AtomicBoolean();
        Stream stream = deadline.open(peer, server, protocol, (connection, left) -> {
            InternalConnection sender = InternalConnection.of(connection);
            // The shortcut would bypass a decorator. Over QUIC, an older server's refusal of the protocol is lost if
            // the
            // request arrives with the proposal.
            if (RpcFrames.isShort(payload) && sender.equals(connection) && sender.supportsProtocol(protocol)) {
                sent.set(true);
                return sender.sendRequest(protocol, RpcFrames.shortRequest(left, payload));
            }
            return connection.open(left, protocol);
        });
        Runnable cancelReset = deadline.resetOnExpiry(stream);
        try {
            if (!sent.get()) {
                upload(stream, deadline, payload);
            }
            RpcFrames.readResponseHeader(stream);
            return decodeResponse(RpcFrames.readFrame(stream, "response", responseBytesMax), server);
        } catch (PeerException e) {
            stream.reset();
            throw deadline.explain(e, "the call of " + protocol + " at " + server);
        } finally {
            cancelReset.run();
            stream.close();
        }
    }

    private static void upload(Stream stream, Deadline deadline, byte[] payload) {
        try {
            RpcFrames.writeRequest(stream, deadline.remaining(), payload);
            stream.closeWrite();
        } catch (PeerException e) {
            // A server that refuses the call may stop the upload. Its error response can still be read.
            if (e.code() != PeerException.Code.RESET) {
                throw e;
            }
        }
    }

    private byte[] encodeRequest(Q request) {
        byte[] payload;
        try {
            payload = requests.encode(request);
        } catch (Exception e) {
            throw new IllegalArgumentException("the request of " + protocol + " cannot be encoded: " + e, e);
        }
        if (payload.length > requestBytesMax) {
            throw RpcFrames.tooLarge("request", protocol, payload.length, requestBytesMax);
        }
        return payload;
    }

    private R decodeResponse(byte[] payload, Multiaddr server) {
        try {
            return Objects.requireNonNull(responses.decode(payload), "the codec returned null");
        } catch (Exception e) {
            // The codec's message may quote the remote bytes, so it appears only in the cause.
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "the response of " + protocol + " at " + server
                            + " cannot be decoded; both sides must use the same codec",
                    e);
        }
    }
}
