package dev.starling.internal.quic;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.internal.core.collections.TokenBucket;
import dev.starling.internal.quic.crypto.AeadLimits;
import dev.starling.internal.quic.crypto.ConnectionKeys;
import dev.starling.internal.quic.crypto.RetryPacket;
import dev.starling.internal.quic.crypto.Tokens;
import dev.starling.internal.quic.wire.PacketHeader;
import dev.starling.internal.quic.wire.PacketNumbers;
import dev.starling.internal.quic.wire.Space;
import dev.starling.internal.quic.wire.TransportError;
import dev.starling.internal.quic.wire.TransportParameters;
import dev.starling.internal.quic.wire.WireWriter;

/** Responds to packets that have no connection. Each response is smaller than the datagram that caused it. */
final class StatelessResponder {
    static final int RESET_BYTES_MIN = 21;

    /** This size passes for a packet with the longest connection ID (RFC 9000 §10.3). */
    static final int RESET_BYTES_MAX = 42;

    private static final int RESPONSES_PER_SECOND = 2000;
    private static final int RESPONSES_BURST = 200;

    private final QuicEndpoint endpoint;
    private final Batch batch;
    private final Tokens tokens;
    private final QuicEndpoint.Driver driver;
    private final TokenBucket rate = TokenBucket.perSecond(RESPONSES_PER_SECOND, RESPONSES_BURST);

    StatelessResponder(QuicEndpoint endpoint) {
        this.endpoint = endpoint;
        batch = endpoint.batch;
        tokens = endpoint.tokens;
        driver = endpoint.driver;
    }

    /** Sends a Retry. It has no rate limit, which a flood would use up at the expense of real clients. */
    void retry(PacketHeader initial, Endpoint to, Env<?> env) {
        Bytes retryId = HandshakeIds.randomId(env.random());
        Bytes token = tokens.retryToken(to, retryId, initial.destinationId(), env.nowNs());
        RetryPacket.write(begin(), initial.destinationId(), initial.sourceId, retryId, token);
        send(to, QuicCounter.RETRIES_SENT);
    }

    void refuse(PacketHeader initial, Endpoint to, TransportError error, Env<?> env) {
        if (rate.take(1, env.nowNs())) {
            ConnectionKeys keys = new ConnectionKeys(AeadLimits.DEFAULT);
            keys.installInitial(initial.destinationId(), false);
            WireWriter out = begin();
            PacketBuilder packet = batch.builder(Space.INITIAL);
            packet.number(0, PacketNumbers.NONE);
            packet.begin(/* destinationId= */ initial.sourceId, /* sourceId= */ initial.destinationId(), Bytes.EMPTY);
            new Closure(Closure.Cause.LOCAL_ERROR, error.code(), "").write(out, Space.INITIAL);
            packet.end();
            packet.protect(keys);
            send(to, QuicCounter.HANDSHAKES_REFUSED);
        }
    }

    void negotiateVersion(PacketHeader packet, Endpoint to, Env<?> env) {
        if (rate.take(1, env.nowNs())) {
            WireWriter out = begin();
            PacketHeader.writeLong(
                    out,
                    env.random().nextInt(),
                    0,
                    /* destinationId= */ packet.sourceId,
                    /* sourceId= */ packet.destinationId());
            out.number(Integer.BYTES, PacketHeader.VERSION);
            send(to, QuicCounter.VERSION_NEGOTIATIONS_SENT);
        }
    }

    void reset(PacketHeader packet, Endpoint to, Env<?> env) {
        if (rate.take(1, env.nowNs())) {
            int length = Math.min(RESET_BYTES_MAX, packet.end - packet.start - 1);
            byte[] unpredictable = new byte[length - TransportParameters.RESET_TOKEN_BYTES];
            env.random().nextBytes(unpredictable);
            unpredictable[0] = (byte) ((unpredictable[0] & ~PacketHeader.LONG_BIT) | PacketHeader.FIXED_BIT);
            begin().bytes(Bytes.wrap(unpredictable)).bytes(tokens.resetToken(packet.localId()));
            send(to, QuicCounter.RESETS_SENT);
        }
    }

    private WireWriter begin() {
        return batch.begin(PacketHeader.BASE_DATAGRAM_BYTES);
    }

    private void send(Endpoint to, QuicCounter counter) {
        batch.commit(endpoint.destination, to, 1);
        driver.count(counter);
    }
}
