package dev.starling.net.quic;

import dev.starling.core.IpAddress;
import io.netty.buffer.ByteBuf;
import io.netty.handler.codec.quic.QuicTokenHandler;
import java.net.InetSocketAddress;
import java.util.HashMap;
import java.util.Map;
import java.util.function.LongSupplier;

/**
 * Admission control for handshakes on a listening socket, with a total limit and a limit per address. Under load,
 * clients must validate their address with a Retry before the server does any cryptography. Confined to the socket's
 * loop.
 */
final class HandshakeLimiter implements QuicTokenHandler {
    /**
     * The number of handshakes per address that may be unvalidated. It is limited because a source address can be
     * spoofed.
     */
    private static final int UNVALIDATED_PER_IP = 8;

    private final QuicOptions options;
    private final RetryTokens tokens;
    private final LongSupplier clock;
    private final Map<IpAddress, Integer> byIp = new HashMap<>();
    private int handshakes;

    HandshakeLimiter(QuicOptions options, RetryTokens tokens, LongSupplier clock) {
        this.options = options;
        this.tokens = tokens;
        this.clock = clock;
    }

    /** Returns the key for the per-address limit. An IPv6 host controls its whole /64. */
    private static IpAddress limitKey(IpAddress ip) {
        return ip.v4() ? ip : ip.prefix();
    }

    /** Counts a new handshake until {@link #release}. Returns false, without counting, if a limit is reached. */
    boolean tryAdmit(IpAddress from) {
        int own = byIp.getOrDefault(limitKey(from), 0);
        if (handshakes >= options.handshakesMax() || own >= options.handshakesPerIp()) {
            return false;
        }
        handshakes++;
        byIp.put(limitKey(from), own + 1);
        return true;
    }

    /** Releases the slot of an admitted handshake that has succeeded or failed. */
    void release(IpAddress from) {
        handshakes--;
        byIp.computeIfPresent(limitKey(from), (ip, count) -> count == 1 ? null : count - 1);
    }

    @Override
    public boolean writeToken(ByteBuf out, ByteBuf destinationId, InetSocketAddress from) {
        int own = byIp.getOrDefault(limitKey(IpAddress.of(from.getAddress().getAddress())), 0);
        if (handshakes < options.retryFrom() && own < UNVALIDATED_PER_IP) {
            return false;
        }
        byte[] id = new byte[destinationId.readableBytes()];
        destinationId.getBytes(destinationId.readerIndex(), id);
        tokens.write(out, id, from, clock.getAsLong());
        return true;
    }

    @Override
    public int validateToken(ByteBuf token, InetSocketAddress from) {
        return tokens.isValid(token, from, clock.getAsLong()) ? RetryTokens.idAt() : -1;
    }

    /**
     * Accepts a token only with a connection id of the length that a Retry assigns. Netty would make the first bytes of a
     * longer id the new connection's id, even if they are the id of another connection.
     */
    @Override
    public TokenValidationResult validateToken(ByteBuf token, InetSocketAddress from, ByteBuf destinationId) {
        return destinationId.readableBytes() == PacketDemultiplexer.ID_BYTES
                ? QuicTokenHandler.super.validateToken(token, from, destinationId)
                : TokenValidationResult.invalidToken();
    }

    @Override
    public int maxTokenLength() {
        return RetryTokens.BYTES_MAX;
    }
}
