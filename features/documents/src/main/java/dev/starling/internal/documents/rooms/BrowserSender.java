package dev.starling.internal.documents.rooms;

import dev.starling.core.Bytes;
import dev.starling.core.Env;
import dev.starling.internal.documents.rooms.PresenceSource.Visitor;
import dev.starling.internal.documents.wire.ByteWriter;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;

/**
 * Sends messages to browsers. A page sees only complete WebSocket messages and cannot distinguish a long one from a
 * dead peer, so it may request fragments.
 */
final class BrowserSender {
    private static final int PIECE_BYTES = 16 << 10;

    private BrowserSender() {}

    static void send(Visitor to, Bytes message, Env<? super RoomOutput> env) {
        if (message.length() <= PIECE_BYTES) {
            env.out(new RoomOutput.Send(List.of(to.number), message));
        } else {
            send(List.of(to), any -> true, message, env);
        }
    }

    static void send(Collection<Visitor> all, Predicate<Visitor> which, Bytes message, Env<? super RoomOutput> env) {
        Predicate<Visitor> inPieces = visitor -> visitor.acceptsFragments && message.length() > PIECE_BYTES;
        List<Long> whole = numbers(all, which.and(inPieces.negate()));
        if (!whole.isEmpty()) {
            env.out(new RoomOutput.Send(whole, message));
        }
        List<Long> others = numbers(all, which.and(inPieces));
        for (int at = 0; !others.isEmpty() && at < message.length(); at += PIECE_BYTES) {
            int end = Math.min(message.length(), at + PIECE_BYTES);
            env.out(new RoomOutput.Send(others, piece(message.slice(at, end), end == message.length())));
        }
    }

    /**
     * Sends an unsolicited keep-alive. A page cannot probe the peer itself, because its probe would wait behind any
     * long upload.
     */
    static void sendKeepAlive(Collection<Visitor> all, Env<? super RoomOutput> env) {
        send(all, visitor -> visitor.acceptsFragments, piece(Bytes.EMPTY, false), env);
    }

    private static List<Long> numbers(Collection<Visitor> all, Predicate<Visitor> which) {
        return all.stream().filter(which).map(visitor -> visitor.number).toList();
    }

    private static Bytes piece(Bytes part, boolean last) {
        ByteWriter out = new ByteWriter(part.length() + 2);
        out.varUint(RoomMachine.PIECE);
        out.varUint(last ? 1 : 0);
        out.raw(part.backingArray());
        return Bytes.wrap(out.toBytes());
    }
}
