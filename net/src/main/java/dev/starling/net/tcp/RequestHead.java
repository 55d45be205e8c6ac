package dev.starling.net.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.io.OutputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.util.Map;

/**
 * The head of a browser's request, read by a thread that may wait.
 *
 * @param more what came behind it
 */
record RequestHead(HttpHead head, byte[] more) {
    private static final int HEAD_MS_MAX = 10_000;
    private static final int READ_BYTES = 16 << 10;
    /** So many times what nobody wants is read, before the connection is closed in spite of it. */
    private static final int UNWANTED_READS_MAX = 8;

    static RequestHead read(Socket socket) throws IOException, HttpException {
        HttpHead.Collector collector = new HttpHead.Collector();
        long end = System.nanoTime() + HEAD_MS_MAX * 1_000_000L;
        byte[] bytes = new byte[READ_BYTES];
        while (true) {
            int leftMs = (int) ((end - System.nanoTime()) / 1_000_000);
            if (leftMs <= 0) {
                throw new SocketTimeoutException("no whole request within " + HEAD_MS_MAX + " ms");
            }
            socket.setSoTimeout(leftMs);
            int count = socket.getInputStream().read(bytes);
            if (count < 0) {
                throw new IOException("it ended before its request did");
            }
            ByteBuf in = Unpooled.wrappedBuffer(bytes, 0, count);
            if (collector.take(in)) {
                byte[] more = new byte[in.readableBytes()];
                in.readBytes(more);
                return new RequestHead(collector.head(), more);
            }
        }
    }

    /** Writes the head of an answer, after which the connection ends; {@code length} says how its end is found. */
    static void answer(Socket socket, int status, Map<String, String> headers, String length) throws IOException {
        StringBuilder head =
                new StringBuilder("HTTP/1.1 ").append(status).append(' ').append(status < 400 ? "OK" : "No");
        headers.forEach(
                (name, value) -> head.append("\r\n").append(name).append(": ").append(value));
        head.append("\r\n").append(length).append("\r\nConnection: close\r\n\r\n");
        OutputStream out = socket.getOutputStream();
        out.write(head.toString().getBytes(StandardCharsets.ISO_8859_1));
    }

    /**
     * Says that nothing more comes, and waits for the other side to say the same: what is closed with something unread takes the answer back on its way.
     *
     * @return whether it has, which it does once it has read all
     */
    static boolean linger(Socket socket, int ms) throws IOException {
        socket.shutdownOutput();
        byte[] bytes = new byte[READ_BYTES];
        socket.setSoTimeout(ms);
        try {
            for (int i = 0; i < UNWANTED_READS_MAX; i++) {
                if (socket.getInputStream().read(bytes) < 0) {
                    return true;
                }
            }
        } catch (SocketTimeoutException enough) {
            // He keeps it open.
        }
        return false;
    }
}
