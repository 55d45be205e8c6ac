package dev.starling.net.tcp;

import dev.starling.net.http.HttpException;
import dev.starling.net.http.HttpHead;
import dev.starling.net.loop.DriverLoop;
import dev.starling.net.websocket.WsHandshake;
import io.netty.channel.socket.SocketChannel;
import io.netty.handler.ssl.SslHandler;

/** The dialer's side. */
final class ClientUpgrade extends Upgrade {
    private static final int PATIENCE = 12;
    /** The length of the line that multistream-select begins with. */
    private static final int MULTISTREAM = 19;
    /** The type of a TLS record that says what is wrong. */
    private static final int TLS_ALERT = 21;

    private final TcpDialing dialing;
    private final LinkAddress to;
    private final String key;

    ClientUpgrade(SocketLinks driver, DriverLoop loop, SocketChannel channel, TcpDialing dialing, LinkAddress to) {
        super(driver, loop, channel, to.kind());
        this.dialing = dialing;
        this.to = to;
        key = WsHandshake.newKey(loop.random());
    }

    /** The connection stands: asks. How long the answer may take is the caller's to say; this ends what nobody does. */
    void ask() {
        begin(PATIENCE);
        send(WsHandshake.request(to.host(), to.path(), key));
    }

    @Override
    void complete(HttpHead head) throws HttpException {
        WsHandshake.checkAnswer(head, key);
        dialing.connected(upgraded(true));
    }

    @Override
    void refuse(HttpException why) {
        TcpLink.reset(channel);
        channel.close();
        dialing.failed(Fault.NOT_WEBSOCKET, explain(why.reason));
    }

    @Override
    void failed(Fault fault, String reason) {
        dialing.failed(fault, fault == Fault.RESET ? explain(reason) : reason);
    }

    /** What comes in place of an HTTP answer, or that nothing does, often tells what the address should end with. */
    private String explain(String reason) {
        SslHandler tls = channel.pipeline().get(SslHandler.class);
        if (tls != null) {
            return tls.handshakeFuture().isSuccess()
                    ? reason
                    : "the other side closed the connection before TLS was agreed on; without TLS the address ends"
                            + " with /ws, and without a WebSocket with neither";
        }
        return switch (firstByte()) {
            case MULTISTREAM -> "libp2p is spoken there without a WebSocket: the address may want no /ws at its end";
            case TLS_ALERT -> "TLS is spoken there: the address may want /tls/ws at its end";
            case -1 ->
                "the other side closed the connection without an answer in HTTP; over TLS the address ends with /tls/ws,"
                        + " and without a WebSocket with neither";
            default -> reason;
        };
    }
}
