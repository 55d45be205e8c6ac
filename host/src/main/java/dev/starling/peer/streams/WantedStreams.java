package dev.starling.peer.streams;

import dev.starling.core.Sparse;
import dev.starling.peer.PeerException;
import dev.starling.peer.Pending;
import dev.starling.peer.streams.share.Shares;
import dev.starling.resources.StreamScope;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The streams that were asked for and are not open yet, by their tokens. On the connection's loop. A connection that opens
 * none keeps nothing for it.
 */
final class WantedStreams {
    /** What a stream was opened for. */
    sealed interface Wanted {
        record App(Pending<HostedStream> pending, StreamScope scope) implements Wanted {}

        record Layered(LayerStream<?> stream, StreamScope scope) implements Wanted {}

        StreamScope scope();
    }

    private Map<Long, Wanted> byToken = Map.of();
    private long tokens;

    WantedStreams() {}

    /** Notes what a stream is for; the token to ask with. */
    long add(Wanted wanted) {
        byToken = Sparse.with(byToken, ++tokens, wanted);
        return tokens;
    }

    @Nullable
    Wanted take(long token) {
        Wanted wanted = byToken.get(token);
        byToken = Sparse.without(byToken, token);
        return wanted;
    }

    /** There will be no such stream. */
    void refuse(long token, String code, String reason) {
        Wanted wanted = take(token);
        if (wanted != null) {
            wanted.scope().release();
            tell(wanted, code, reason);
        }
    }

    void refuseAll(String code, String reason) {
        List.copyOf(byToken.keySet()).forEach(token -> refuse(token, code, reason));
    }

    static void tell(Wanted wanted, String code, String reason) {
        switch (wanted) {
            case Wanted.App(Pending<HostedStream> pending, StreamScope scope) ->
                pending.fail(new PeerException(cause(code), reason));
            case Wanted.Layered(LayerStream<?> stream, StreamScope scope) -> stream.lost(code, reason);
        }
    }

    /** The stream that was asked for; should it come too late, nobody keeps it. */
    static HostedStream await(Pending<HostedStream> pending, List<String> protocols, Duration timeout) {
        try {
            Optional<HostedStream> stream = pending.await(timeout);
            if (stream.isPresent()) {
                return stream.get();
            }
            PeerException late = new PeerException(
                    PeerException.Code.TIMEOUT,
                    "no stream for " + protocols + " within " + timeout
                            + ": as many as one connection may have are open, or the other side does not answer");
            pending.fail(late);
            // Unless it has come in this moment.
            return pending.await(Duration.ZERO).orElseThrow(() -> late);
        } catch (PeerException e) {
            if (e.code() == PeerException.Code.INTERRUPTED && !pending.fail(e)) {
                pending.onValue(HostedStream::reset);
            }
            throw e;
        }
    }

    private static PeerException.Code cause(String code) {
        return switch (code) {
            case "closed", "gone-away" -> PeerException.Code.CLOSED;
            case "too-many", "too-many-waiting", "full", Shares.CODE -> PeerException.Code.BUSY;
            case "reset" -> PeerException.Code.RESET;
            case "timeout" -> PeerException.Code.TIMEOUT;
            default -> PeerException.Code.PROTOCOL;
        };
    }
}
