package dev.starling.internal.http;

import dev.starling.internal.core.http.HeadReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;

/** An HTTP proxy for tests. It records each CONNECT request, and always tunnels to one port on loopback. */
public final class LoopbackProxy implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 8, InetAddress.getByName("127.0.0.1"));
    private final List<String> requests = new CopyOnWriteArrayList<>();

    public LoopbackProxy(int targetPort) throws IOException {
        Thread.ofVirtual().start(() -> accept(targetPort));
    }

    public String url() {
        return "http://127.0.0.1:" + listener.getLocalPort();
    }

    /** Returns the request lines. */
    public List<String> requests() {
        return requests;
    }

    private void accept(int targetPort) {
        while (!listener.isClosed()) {
            try (Socket client = listener.accept();
                    Socket target = new Socket(listener.getInetAddress(), targetPort)) {
                requests.add(new HeadReader()
                        .read(SocketInput.unbuffered(client, Duration.ofSeconds(30)))
                        .line());
                client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                Thread.ofVirtual().start(() -> copy(target, client));
                copy(client, target);
            } catch (IOException ended) {
                // The test sees that its connection has failed.
            }
        }
    }

    private static void copy(Socket from, Socket to) {
        try {
            from.getInputStream().transferTo(to.getOutputStream());
            to.shutdownOutput();
        } catch (IOException ended) {
            // One side has closed the tunnel.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
