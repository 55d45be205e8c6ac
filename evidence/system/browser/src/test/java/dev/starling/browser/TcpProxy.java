package dev.starling.browser;

import java.io.Closeable;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import javax.net.ssl.SSLContext;

/** Forwards the connections to a loopback port to another port. */
final class TcpProxy implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final ServerSocket server;
    private final long bytesPerSecond;
    private final List<Closeable> connections = new CopyOnWriteArrayList<>();

    private TcpProxy(ServerSocket server, long bytesPerSecond) {
        this.server = server;
        this.bytesPerSecond = bytesPerSecond;
    }

    /** Opens a proxy that limits each direction of each connection to a rate. */
    static TcpProxy limited(long bytesPerSecond) throws IOException {
        return new TcpProxy(new ServerSocket(0, 0, LOOPBACK), bytesPerSecond);
    }

    /** Opens a proxy that terminates TLS. */
    static TcpProxy secure(SSLContext tls) throws IOException {
        return new TcpProxy(tls.getServerSocketFactory().createServerSocket(0, 0, LOOPBACK), Long.MAX_VALUE);
    }

    int port() {
        return server.getLocalPort();
    }

    /** Starts to forward to a port on a host's loopback interface. */
    void forwardTo(Host host, int port) {
        Thread.ofPlatform().daemon().start(() -> {
            try {
                while (true) {
                    connect(server.accept(), host, port);
                }
            } catch (IOException closed) {
                // The proxy was closed.
            }
        });
    }

    private void connect(Socket front, Host host, int port) throws IOException {
        connections.add(front);
        try {
            front.setTcpNoDelay(true);
            if (host.equals(Host.LOCAL)) {
                Socket back = new Socket(LOOPBACK, port);
                connections.add(back);
                copy(front.getInputStream(), back.getOutputStream(), back::shutdownOutput);
                copy(back.getInputStream(), front.getOutputStream(), front);
            } else {
                // A JVM cannot open a socket in another network namespace.
                String pipe =
                        "process.stdin.pipe(net.connect(" + port + ", '127.0.0.1').setNoDelay()).pipe(process.stdout)";
                Process back = host.command("node", "-e", pipe).start();
                copy(front.getInputStream(), back.getOutputStream(), back::destroy);
                copy(back.getInputStream(), front.getOutputStream(), front);
            }
        } catch (IOException refused) {
            front.close();
        }
    }

    private void copy(InputStream from, OutputStream to, Closeable atEnd) {
        Thread.ofPlatform().daemon().start(() -> {
            byte[] buffer = new byte[1 << 16];
            try (atEnd) {
                for (int count = from.read(buffer); count >= 0; count = from.read(buffer)) {
                    to.write(buffer, 0, count);
                    to.flush();
                    LockSupport.parkNanos(count * 1_000_000_000L / bytesPerSecond);
                }
            } catch (IOException reset) {
                // The other side sees the end of the connection.
            }
        });
    }

    @Override
    public void close() throws IOException {
        server.close();
        for (Closeable connection : connections) {
            connection.close();
        }
    }
}
