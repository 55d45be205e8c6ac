package dev.starling.internal.http;

import dev.starling.internal.core.http.BodyInput;
import dev.starling.internal.core.http.Framing;
import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.HeadLimits;
import dev.starling.internal.core.http.Response;
import dev.starling.internal.core.http.Syntax;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.Socket;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLSocketFactory;
import org.jspecify.annotations.Nullable;

/**
 * A client's HTTP/1.1 connection on a blocking socket. As a stream it yields the body of the current response. Only {@link #close} is
 * thread-safe.
 */
public final class HttpConnection extends InputStream {
    private static final int HEAD_BYTES_MAX = 32 << 10;

    /** The limits of a response from a web server or a proxy. Some servers send an empty line after a body. */
    static final HeadLimits LIMITS = new HeadLimits(HEAD_BYTES_MAX, HEAD_BYTES_MAX, HEAD_BYTES_MAX, HEAD_BYTES_MAX, 8);

    private static final int READ_BYTES = 64 << 10;

    /** A server must average a kilobyte a second, or it could hold the caller forever. */
    private static final long NS_PER_BYTE = 1_000_000;

    private final SocketChannel channel;
    private final OutputStream output;
    private final SocketInput input;
    private final Optional<HttpUrl> forwarder;
    private @Nullable Response response;

    private HttpConnection(SocketChannel channel, OutputStream output, SocketInput input, Optional<HttpUrl> forwarder) {
        this.channel = channel;
        this.output = output;
        this.input = input;
        this.forwarder = forwarder;
    }

    /** Connects to the URL's origin. Plain HTTP goes to an HTTP proxy without a tunnel, because proxies refuse CONNECT to port 80. */
    public static HttpConnection open(HttpUrl url, TcpConnector connector) throws IOException {
        Optional<HttpUrl> forwarder = connector
                .proxies()
                .proxyFor(url)
                .filter(proxy -> !url.secure() && proxy.scheme().equals("http"));
        SocketChannel channel =
                forwarder.isPresent() ? connector.connectToForwarder(forwarder.get(), url) : connector.connect(url);
        try {
            Socket socket = url.secure()
                    ? connector.withTls(channel.socket(), url, (SSLSocketFactory) SSLSocketFactory.getDefault())
                    : channel.socket();
            return new HttpConnection(
                    channel,
                    socket.getOutputStream(),
                    new SocketInput(socket, connector.timeout(), READ_BYTES),
                    forwarder);
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    /**
     * Sends a request with the URL's host and credentials, and returns the final response. The caller reads its body from this stream.
     *
     * @param body the body of a POST request, or null for GET
     */
    public Response send(HttpUrl url, List<Head.Header> given, byte @Nullable [] body) throws IOException {
        List<Head.Header> headers = new ArrayList<>(List.of(new Head.Header("Host", url.authority())));
        headers.addAll(given);
        url.basicAuthorization().ifPresent(value -> headers.add(new Head.Header("Authorization", value)));
        forwarder
                .flatMap(HttpUrl::basicAuthorization)
                .ifPresent(value -> headers.add(new Head.Header("Proxy-Authorization", value)));
        if (body != null) {
            Framing.ofLength(body.length).header().ifPresent(headers::add);
        }
        String method = body == null ? "GET" : "POST";
        String target = forwarder.isPresent() ? url.toString() : url.target();
        output.write(new Head(method + " " + target + " HTTP/1.1", headers).encode());
        if (body != null) {
            output.write(body);
        }
        restartDeadline();
        response = Response.read(input, method, Syntax.TOLERANT, LIMITS, Long.MAX_VALUE);
        return response;
    }

    /** Starts a new time allowance, after the connection has been idle. */
    void restartDeadline() {
        input.restartDeadline();
    }

    /** Returns the body of the current response, for its position. */
    BodyInput body() {
        return Objects.requireNonNull(response).body();
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        int count = body().read(into, offset, length);
        input.extendDeadline(Math.max(0, count) * NS_PER_BYTE);
        return count;
    }

    /** Drops the part of the body that has already arrived, and returns whether another request can follow. It does not wait. */
    public boolean finishResponse() {
        input.expireDeadline();
        try {
            if (!body().isComplete()) {
                body().transferTo(OutputStream.nullOutputStream());
            }
            return Objects.requireNonNull(response).isPersistent() && !input.hasBuffered();
        } catch (IOException incompleteOrMalformed) {
            return false;
        }
    }

    /** Closes the socket, which ends a blocked read or write. */
    @Override
    public void close() {
        try {
            channel.close();
        } catch (IOException ignored) {
            // Nothing was left to send.
        }
    }
}
