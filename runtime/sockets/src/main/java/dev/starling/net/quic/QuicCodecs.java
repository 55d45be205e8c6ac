package dev.starling.net.quic;

import dev.starling.net.quic.datagram.QuicDatagrams;
import io.netty.channel.ChannelHandler;
import io.netty.handler.codec.quic.QuicClientCodecBuilder;
import io.netty.handler.codec.quic.QuicCodecBuilder;
import io.netty.handler.codec.quic.QuicCongestionControlAlgorithm;
import io.netty.handler.codec.quic.QuicConnectionIdGenerator;
import io.netty.handler.codec.quic.QuicServerCodecBuilder;
import java.nio.ByteBuffer;
import java.util.concurrent.TimeUnit;

/** Configures Netty's codecs: the transport parameters and the congestion controller. */
final class QuicCodecs {
    /**
     * The UDP payload that every path of QUIC must carry (RFC 9000 §14). quiche can
     * discover a larger MTU, but only once and only for a connection's first path, so it would send packets that are too
     * large after a change of the route or the address.
     */
    static final int PACKET_BYTES = 1200;

    /**
     * The number of addresses that the client of a connection can have in turn. quiche keeps every path that it has
     * used, and takes their limit from {@code active_connection_id_limit}.
     */
    static final int PATHS_MAX = 32;

    /** The UDP payload of a 1500-byte Ethernet frame. */
    private static final int RECEIVED_BYTES_MAX = 1452;

    private QuicCodecs() {}

    static ChannelHandler client(QuicOptions options, QuicTls tls) {
        return configured(new QuicClientCodecBuilder(), options)
                .sslEngineProvider(to -> tls.clientEngine(to.alloc()))
                .build();
    }

    /**
     * Connection ids are random. By default, Netty derives each id from the previous one, so a client that reused another
     * connection's retired id would be issued that connection's current id and its stateless reset token.
     *
     * @param connections the handler of each new connection
     */
    static ChannelHandler server(QuicSocket socket, QuicTls tls, HandshakeLimiter limiter, ChannelHandler connections) {
        return configured(new QuicServerCodecBuilder(), socket.transport.options())
                .sslEngineProvider(from -> tls.serverEngine(from.alloc(), socket.loop.random()))
                .tokenHandler(limiter)
                .connectionIdAddressGenerator(QuicConnectionIdGenerator.randomGenerator())
                .activeConnectionIdLimit(PATHS_MAX)
                .resetTokenGenerator(id -> ByteBuffer.wrap(socket.resets.token(id.getLong(id.position()))))
                .handler(connections)
                .build();
    }

    /** The controller is quiche's BBRv2. Its default, CUBIC, reaches a fifth of the rate on a long path with 1 % random loss. */
    private static <B extends QuicCodecBuilder<B>> B configured(B codec, QuicOptions options) {
        return codec.localConnectionIdLength(PacketDemultiplexer.ID_BYTES)
                .congestionControlAlgorithm(QuicCongestionControlAlgorithm.BBR)
                .maxIdleTimeout(options.idle().toMillis(), TimeUnit.MILLISECONDS)
                .initialMaxData(options.connectionBytes())
                .initialMaxStreamDataBidirectionalLocal(options.streamBytes())
                .initialMaxStreamDataBidirectionalRemote(options.streamBytes())
                .initialMaxStreamsBidirectional(options.inboundStreams())
                .initialMaxStreamsUnidirectional(FinNotices.STREAMS)
                .initialMaxStreamDataUnidirectional(FinNotices.WINDOW_BYTES)
                .maxRecvUdpPayloadSize(RECEIVED_BYTES_MAX)
                .maxSendUdpPayloadSize(PACKET_BYTES)
                .datagram(QuicDatagrams.RECEIVE_QUEUE_FRAMES, QuicDatagrams.SEND_QUEUE_FRAMES)
                .activeMigration(true);
    }
}
