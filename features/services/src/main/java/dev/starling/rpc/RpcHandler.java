package dev.starling.rpc;

/**
 * The server's side of an {@link RpcMethod}. Each call runs on its own thread, so a handler must be thread-safe.
 *
 * @param <Q> the type of the request
 * @param <R> the type of the response
 */
@FunctionalInterface
public interface RpcHandler<Q, R> {
    /**
     * Computes the response, and may block. The handler is not interrupted when the call is cancelled or its deadline
     * passes, so a long task should check {@link RpcCall#isCancelled} or call {@link RpcCall#interruptOnCancel}.
     *
     * @return the response, which must not be null
     * @throws RpcException to send its code and message to the caller
     * @throws Exception for any other failure. The caller gets {@link RpcException#INTERNAL} without details. A
     *     {@link dev.starling.peer.PeerException} and the {@code RpcException} of a nested call are only counted; other
     *     exceptions also go to the world's failure handler, at most one per minute
     */
    R handle(Q request, RpcCall call) throws Exception;
}
