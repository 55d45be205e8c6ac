package dev.starling.internal.http.websocket;

import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.http.HttpUrl;
import dev.starling.internal.http.SocketInput;
import dev.starling.internal.http.TcpConnector;
import java.io.IOException;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.security.SecureRandom;
import java.util.function.Supplier;
import javax.net.ssl.SSLSocketFactory;

/**
 * Opens WebSocket connections to {@code ws://} and {@code wss://} URLs. An HTTP proxy is always asked for a tunnel (RFC 6455 §4.1).
 *
 * @param tls is called only for {@code wss://}, because loading the trusted certificates is slow
 */
public record WebSocketClient(TcpConnector connector, Supplier<SSLSocketFactory> tls, int messageBytesMax) {
    private static final int QUEUED_BYTES_MAX = 1 << 30;

    /** Connects and completes the handshake. Blocks. The caller must {@linkplain WebSocketConnection#start start} the connection. */
    public WebSocketConnection connect(HttpUrl url) throws IOException {
        Socket tcp = connector.connect(url).socket();
        boolean upgraded = false;
        try {
            Socket socket = url.secure() ? connector.withTls(tcp, url, tls.get()) : tcp;
            SecureRandom random = new SecureRandom();
            String key = WsHandshake.newKey(random);
            String request = WsHandshake.request(url.authority(), url.target(), key);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.ISO_8859_1));
            WsHandshake.checkResponse(readResponse(socket), key);
            upgraded = true;
            return new WebSocketConnection(
                    socket, messageBytesMax, new MemoryBudget(QUEUED_BYTES_MAX, QUEUED_BYTES_MAX), random);
        } catch (HttpException refused) {
            throw new IOException(refused.reason, refused);
        } finally {
            if (!upgraded) {
                tcp.close();
            }
        }
    }

    private Head readResponse(Socket socket) throws IOException {
        try {
            return WsHandshake.newReader().read(SocketInput.unbuffered(socket, connector.timeout()));
        } catch (HttpException malformed) {
            throw new IOException(
                    "the server did not answer in HTTP, so check the port (" + malformed.reason + ")", malformed);
        }
    }
}
