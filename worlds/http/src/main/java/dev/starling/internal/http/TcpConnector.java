package dev.starling.internal.http;

import dev.starling.core.IpAddress;
import dev.starling.internal.core.text.SettingHint;
import dev.starling.peer.PeerException;
import java.io.EOFException;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.UnknownHostException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnsupportedAddressTypeException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/**
 * Opens a TCP connection to the host of a URL, directly or through a proxy. The addresses of a name are tried in a staggered race (RFC
 * 8305). A name is resolved once, and only addresses that passed the filter are used.
 *
 * @param allowed the filter for the destination's addresses; it does not apply to the proxy, which the user has chosen
 * @param from the local address of direct connections, or empty for any
 * @param timeout the limit for connecting, and for each read from a proxy
 */
public record TcpConnector(
        ProxySettings proxies, Predicate<IpAddress> allowed, Optional<IpAddress> from, Duration timeout) {
    private static final long ATTEMPT_DELAY_MS = 250;
    private static final IpAddress LOOPBACK = IpAddress.parse("127.0.0.1");

    /**
     * Returns a connected channel in blocking mode, without TLS.
     *
     * @throws IOException with a reason for the user; an {@link UnknownHostException} if the name does not resolve
     * @throws PeerException with BAD_ADDRESS if the filter rejects the host
     */
    public SocketChannel connect(HttpUrl url) throws IOException {
        Optional<HttpUrl> proxy = proxies.proxyFor(url);
        if (proxy.isEmpty()) {
            return race(allowedAddresses(url.host()), url.port(), from);
        }
        if (!isFiltered() && !proxy.get().scheme().equals("socks5")) {
            return tunnel(proxy.get(), url.host(), url.port());
        }
        List<InetAddress> addresses = allowedAddresses(url.host());
        for (int i = 0; ; i++) {
            try {
                return tunnel(proxy.get(), addresses.get(i).getHostAddress(), url.port());
            } catch (IOException e) {
                if (i == addresses.size() - 1) {
                    throw e;
                }
            }
        }
    }

    /** Adds TLS to a connection to the URL's host, whose name the certificate must have. The first write performs the handshake. */
    public Socket withTls(Socket tcp, HttpUrl url, SSLSocketFactory factory) throws IOException {
        tcp.setSoTimeout((int) timeout.toMillis());
        SSLSocket socket = (SSLSocket) factory.createSocket(tcp, url.host(), url.port(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        return socket;
    }

    /** Connects to an HTTP proxy that will resolve the URL's host itself, so every address of that host must pass the filter. */
    SocketChannel connectToForwarder(HttpUrl proxy, HttpUrl url) throws IOException {
        if (isFiltered()) {
            for (InetAddress address : resolve(url.host())) {
                if (!isAllowed(address)) {
                    throw forbidden(url.host(), address);
                }
            }
        }
        return connectToProxy(proxy);
    }

    /** Returns whether the filter protects local addresses. If it does, no name may go to a proxy unchecked. */
    private boolean isFiltered() {
        return !allowed.test(LOOPBACK);
    }

    boolean isAllowed(InetAddress address) {
        return allowed.test(IpAddress.of(address.getAddress()));
    }

    private List<InetAddress> allowedAddresses(String host) throws UnknownHostException {
        List<InetAddress> all = resolve(host);
        List<InetAddress> usable = all.stream().filter(this::isAllowed).toList();
        if (usable.isEmpty()) {
            throw forbidden(host, all.getFirst());
        }
        return usable;
    }

    private static PeerException forbidden(String host, InetAddress address) {
        return new PeerException(
                PeerException.Code.BAD_ADDRESS,
                host + " is " + address.getHostAddress()
                        + SettingHint.PRIVATE_ADDRESSES.after(
                                ", a private address; to contact it, allow private addresses"));
    }

    private static List<InetAddress> resolve(String host) throws UnknownHostException {
        try {
            return List.of(InetAddress.getAllByName(host));
        } catch (UnknownHostException e) {
            throw new UnknownHostException("the name " + host + " was not found");
        }
    }

    private SocketChannel connectToProxy(HttpUrl proxy) throws IOException {
        try {
            return race(resolve(proxy.host()), proxy.port(), Optional.empty());
        } catch (IOException e) {
            throw proxyFailure(proxy, e);
        }
    }

    private SocketChannel tunnel(HttpUrl proxy, String host, int port) throws IOException {
        SocketChannel channel = connectToProxy(proxy);
        try {
            channel.socket().setSoTimeout((int) timeout.toMillis());
            if (proxy.scheme().equals("http")) {
                ProxyHandshake.httpConnect(channel.socket(), proxy, host, port, timeout);
            } else {
                ProxyHandshake.socks5(channel.socket(), proxy, host, port);
            }
            channel.socket().setSoTimeout(0);
            return channel;
        } catch (IOException | IllegalArgumentException e) {
            channel.close();
            throw proxyFailure(proxy, e);
        }
    }

    private static IOException proxyFailure(HttpUrl proxy, Exception cause) {
        String reason = cause instanceof EOFException ? "it closed the connection" : cause.getMessage();
        return new IOException("proxy " + proxy.host() + ":" + proxy.port() + ": " + reason, cause);
    }

    /** Returns the first connection that succeeds, and closes the other attempts. */
    SocketChannel race(List<InetAddress> addresses, int port, Optional<IpAddress> local) throws IOException {
        List<SocketChannel> attempts = new ArrayList<>();
        try {
            SocketChannel winner;
            try (Selector selector = Selector.open()) {
                winner = firstConnected(selector, new ArrayDeque<>(addresses), port, local, attempts);
            }
            winner.configureBlocking(true);
            winner.socket().setTcpNoDelay(true);
            attempts.remove(winner);
            return winner;
        } finally {
            for (SocketChannel attempt : attempts) {
                attempt.close();
            }
        }
    }

    private SocketChannel firstConnected(
            Selector selector,
            ArrayDeque<InetAddress> waiting,
            int port,
            Optional<IpAddress> local,
            List<SocketChannel> attempts)
            throws IOException {
        long deadlineNs = System.nanoTime() + timeout.toNanos();
        while (deadlineNs - System.nanoTime() > 0) {
            if (Thread.currentThread().isInterrupted()) {
                throw new InterruptedIOException("interrupted");
            }
            try {
                if (!waiting.isEmpty()) {
                    SocketChannel attempt = SocketChannel.open();
                    attempts.add(attempt);
                    if (begin(attempt, new InetSocketAddress(waiting.remove(), port), local)) {
                        return attempt;
                    }
                    attempt.register(selector, SelectionKey.OP_CONNECT);
                }
                selector.selectedKeys().clear();
                selector.select(ATTEMPT_DELAY_MS);
                for (SelectionKey key : selector.selectedKeys()) {
                    if (key.channel() instanceof SocketChannel attempt && attempt.finishConnect()) {
                        return attempt;
                    }
                }
            } catch (IOException e) {
                if (waiting.isEmpty() && attempts.stream().noneMatch(SocketChannel::isConnectionPending)) {
                    throw e;
                }
            }
        }
        throw new SocketTimeoutException("no connection within " + timeout.toSeconds() + " s");
    }

    private static boolean begin(SocketChannel attempt, InetSocketAddress to, Optional<IpAddress> local)
            throws IOException {
        try {
            attempt.configureBlocking(false);
            if (local.isPresent()) {
                attempt.bind(new InetSocketAddress(
                        InetAddress.getByAddress(local.get().toArray()), 0));
            }
            return attempt.connect(to);
        } catch (UnsupportedAddressTypeException e) {
            throw new IOException("this machine has no IPv6", e);
        }
    }
}
