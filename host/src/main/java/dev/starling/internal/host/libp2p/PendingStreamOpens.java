package dev.starling.internal.host.libp2p;

import dev.starling.internal.core.util.CloseCode;
import dev.starling.internal.core.util.Sparse;
import dev.starling.internal.host.libp2p.resources.ConnectionResources;
import dev.starling.internal.libp2p.resources.StreamScope;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The outbound streams that have been requested but are not open yet, by token. It holds no map while there are no
 * requests. Confined to the connection's event loop.
 */
final class PendingStreamOpens {
    /** The requester of a stream: an application or a host protocol. */
    sealed interface OpenRequest {
        record ForApplication(Pending<HostedStream> pending, Thread opener, StreamScope scope) implements OpenRequest {}

        /** A stream that the application already holds. */
        record ForRequest(HostedStream stream, Thread opener, StreamScope scope, Consumer<PeerException> failed)
                implements OpenRequest {}

        record ForProtocol(MachineStream<?> stream, StreamScope scope) implements OpenRequest {}

        StreamScope scope();
    }

    private Map<Long, OpenRequest> byToken = Map.of();
    private long tokens;

    PendingStreamOpens() {}

    /** Registers a request and returns its token. */
    long add(OpenRequest request) {
        byToken = Sparse.with(byToken, ++tokens, request);
        return tokens;
    }

    @Nullable
    OpenRequest take(long token) {
        OpenRequest request = byToken.get(token);
        byToken = Sparse.without(byToken, token);
        return request;
    }

    /** Fails a request and releases its resources. */
    void refuse(long token, String code, String reason) {
        OpenRequest request = take(token);
        if (request != null) {
            request.scope().release();
            fail(request, code, reason);
        }
    }

    void refuseAll(String code, String reason) {
        List.copyOf(byToken.keySet()).forEach(token -> refuse(token, code, reason));
    }

    static void fail(OpenRequest request, String code, String reason) {
        switch (request) {
            case OpenRequest.ForApplication waiting -> waiting.pending().fail(new PeerException(cause(code), reason));
            case OpenRequest.ForRequest sent -> sent.failed().accept(new PeerException(cause(code), reason));
            case OpenRequest.ForProtocol(MachineStream<?> stream, StreamScope scope) ->
                stream.connectionLost(code, reason);
        }
    }

    private static PeerException.Code cause(String code) {
        return switch (CloseCode.of(code)) {
            case CLOSED, GONE_AWAY -> PeerException.Code.CLOSED;
            case TOO_MANY, TOO_MANY_WAITING, FULL -> PeerException.Code.BUSY;
            case RESET -> PeerException.Code.RESET;
            case TIMEOUT -> PeerException.Code.TIMEOUT;
            default -> code.equals(ConnectionResources.CODE) ? PeerException.Code.BUSY : PeerException.Code.PROTOCOL;
        };
    }
}
