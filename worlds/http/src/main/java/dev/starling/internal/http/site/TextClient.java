package dev.starling.internal.http.site;

import dev.starling.internal.host.link.TextLink;
import dev.starling.internal.http.websocket.WebSocketTextLink;
import dev.starling.peer.PeerException;
import java.net.URI;

/**
 * A WebSocket client for text messages, with TLS for {@code wss://}. It uses the proxy that {@code http_proxy}, {@code https_proxy},
 * {@code ALL_PROXY} and {@code no_proxy} select, unless the server is on loopback. Thread-safe.
 */
public final class TextClient implements TextLink {
    private final TextLink link;

    private TextClient(TextLink link) {
        this.link = link;
    }

    /**
     * Starts to connect, without blocking.
     *
     * @throws PeerException with BAD_ADDRESS if the URL is not that of a WebSocket server
     */
    public static TextClient open(URI server, Handler handler) {
        return new TextClient(WebSocketTextLink.open(server, handler));
    }

    @Override
    public void send(String text) {
        link.send(text);
    }

    @Override
    public void close() {
        link.close();
    }
}
