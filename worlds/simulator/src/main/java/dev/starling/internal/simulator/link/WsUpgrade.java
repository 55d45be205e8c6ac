package dev.starling.internal.simulator.link;

import dev.starling.peer.protocol.LinkHandler;
import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.function.Consumer;

/**
 * The WebSocket opening handshake (RFC 6455 §4). The request and the response have realistic content, so the handshake
 * costs a round trip and a plain TCP listener sees what it would see in reality. Keys are not checked, and the stream's
 * bytes follow without framing.
 */
public final class WsUpgrade implements LinkHandler {
    private static final int HEAD_BYTES_MAX = 4096;
    private static final String END = "\r\n\r\n";

    private final SimLink link;
    private final String expectedPrefix;
    private final Runnable opened;
    private final Consumer<String> failed;
    private final ByteArrayOutputStream head = new ByteArrayOutputStream();

    private WsUpgrade(SimLink link, String expectedPrefix, Runnable opened, Consumer<String> failed) {
        this.link = link;
        this.expectedPrefix = expectedPrefix;
        this.opened = opened;
        this.failed = failed;
    }

    /** Sends the request and returns the handler that waits for the response. */
    public static WsUpgrade dialer(SimLink link, Consumer<SimLink> opened, Consumer<String> failed) {
        byte[] key = new byte[16];
        link.loop().random().nextBytes(key);
        send(
                link,
                "GET / HTTP/1.1\r\nHost: " + link.connection().remote
                        + "\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                        + "Sec-WebSocket-Key: " + Base64.getEncoder().encodeToString(key)
                        + "\r\nSec-WebSocket-Version: 13" + END);
        return new WsUpgrade(link, "HTTP/1.1 101 ", () -> opened.accept(link), failed);
    }

    /** Returns the handler that waits for the request and responds. */
    public static WsUpgrade listener(SimLink link, Runnable opened) {
        return new WsUpgrade(
                link,
                "GET ",
                () -> {
                    send(
                            link,
                            "HTTP/1.1 101 Switching Protocols\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
                                    + "Sec-WebSocket-Accept: s3pPLMBiTxaQ9kYGzzhZRbK+xOo=" + END);
                    opened.run();
                },
                code -> {});
    }

    private static void send(SimLink link, String text) {
        link.write(ByteBuffer.wrap(text.getBytes(StandardCharsets.US_ASCII)));
        link.flush();
    }

    @Override
    public void received(ByteBuffer data) {
        while (data.hasRemaining() && head.size() < HEAD_BYTES_MAX) {
            head.write(data.get());
            String text = head.toString(StandardCharsets.US_ASCII);
            if (!text.startsWith(expectedPrefix.substring(0, Math.min(expectedPrefix.length(), text.length())))) {
                break;
            }
            if (text.endsWith(END)) {
                opened.run();
                link.deliverRemainder(data);
                return;
            }
        }
        failed.accept("no-websocket");
        link.abort();
    }

    @Override
    public void pause() {
        // The HTTP header may arrive in parts.
    }

    @Override
    public void sent(int bytes) {
        // The upgrade's own bytes are not reported.
    }

    @Override
    public void ended() {
        failed.accept("no-websocket");
        link.abort();
    }

    @Override
    public void closed(String code, String reason) {
        failed.accept(code);
    }
}
