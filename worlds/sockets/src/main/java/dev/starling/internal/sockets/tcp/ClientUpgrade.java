package dev.starling.internal.sockets.tcp;

import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.http.websocket.WsHandshake;
import dev.starling.internal.sockets.loop.DriverLoop;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;

/** The client side of the WebSocket opening handshake. */
final class ClientUpgrade extends WebSocketUpgrade {
    private static final int TIMEOUT_FACTOR = 12;
    /** The first byte of multistream-select, which is the length of its header line. */
    private static final int MULTISTREAM = 19;
    /** The content type of a TLS alert record. */
    private static final int TLS_ALERT = 21;

    private final TcpDialAttempt dialing;
    private final TcpAddress to;
    private final String key;

    ClientUpgrade(
            SocketLinkDriver driver, DriverLoop loop, SocketChannel channel, TcpDialAttempt dialing, TcpAddress to) {
        super(driver, loop, channel, to.kind());
        this.dialing = dialing;
        this.to = to;
        key = WsHandshake.newKey(loop.random());
    }

    /** Sends the upgrade request. The caller has its own timeout; the generous one here only prevents leaks. */
    void sendRequest() {
        begin(TIMEOUT_FACTOR);
        send(WsHandshake.request(to.host(), to.path(), key));
    }

    @Override
    void complete(Head head) throws HttpException {
        WsHandshake.checkResponse(head, key);
        dialing.connected(upgraded(true));
    }

    @Override
    void refuse(HttpException why) {
        TcpLink.reset(channel);
        channel.close();
        dialing.failed(LinkFault.NOT_WEBSOCKET, explain(why.reason));
    }

    @Override
    void failed(LinkFault fault, String reason) {
        dialing.failed(fault, fault == LinkFault.RESET ? explain(reason) : reason);
    }

    /** Adds a hint about the address suffix, based on what the server sent instead of an HTTP response. */
    private String explain(String reason) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls != null) {
            return tls.handshakeFuture().isSuccess()
                    ? reason
                    : "the other side closed the connection before TLS was agreed on; without TLS the address ends"
                            + " with /ws, and without a WebSocket with neither";
        }
        return switch (firstByte()) {
            case MULTISTREAM -> "the server uses libp2p without a WebSocket: try the address without /ws";
            case TLS_ALERT -> "the server uses TLS: try the address with /tls/ws";
            case -1 ->
                "the other side closed the connection without an answer in HTTP; over TLS the address ends with /tls/ws,"
                        + " and without a WebSocket with neither";
            default -> reason;
        };
    }
}
