package dev.starling.net.quic;

import dev.starling.core.IpAddress;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.quic.QuicTokenHandler;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Who may begin a handshake at a listening socket: so many at a time, and so many of one address. When there are many, further ones
 * have to prove their address before anything is computed for them. On the socket's loop.
 */
final class Doorkeeper implements QuicTokenHandler {
    /** A sender's address may be forged: so many of an address's places go to those who have not proven it. */
    private static final int UNPROVEN_PER_IP = 8;

    private final QuicOptions options;
    private final RetryTokens tokens;
    private final LongSupplier clock;
    private final Map<IpAddress, Integer> byIp = new HashMap<>();
    private int handshakes;

    Doorkeeper(QuicOptions options, RetryTokens tokens, LongSupplier clock) {
        this.options = options;
        this.tokens = tokens;
        this.clock = clock;
    }

    /** Whoever has one address of IPv6 has its whole /64. */
    private static IpAddress place(IpAddress ip) {
        return ip.v4() ? ip : ip.prefix();
    }

    /** Counts a handshake that has begun, until {@link #over}; false, and not counted, where there are too many. */
    boolean admits(IpAddress from) {
        int own = byIp.getOrDefault(place(from), 0);
        if (handshakes >= options.handshakesMax() || own >= options.handshakesPerIp()) {
            return false;
        }
        handshakes++;
        byIp.put(place(from), own + 1);
        return true;
    }

    /** A handshake that was admitted has ended, one way or another. */
    void over(IpAddress from) {
        handshakes--;
        byIp.computeIfPresent(place(from), (ip, count) -> count == 1 ? null : count - 1);
    }

    @Override
    public boolean writeToken(ByteBuf out, ByteBuf destinationId, InetSocketAddress from) {
        int own = byIp.getOrDefault(place(IpAddress.of(from.getAddress().getAddress())), 0);
        if (handshakes < options.retryFrom() && own < UNPROVEN_PER_IP) {
            return false;
        }
        byte[] id = new byte[destinationId.readableBytes()];
        destinationId.getBytes(destinationId.readerIndex(), id);
        tokens.write(out, id, from, clock.getAsLong());
        return true;
    }

    @Override
    public int validateToken(ByteBuf token, InetSocketAddress from) {
        return tokens.holds(token, from, clock.getAsLong()) ? RetryTokens.idAt() : -1;
    }

    @Override
    public int maxTokenLength() {
        return RetryTokens.BYTES_MAX;
    }
}
