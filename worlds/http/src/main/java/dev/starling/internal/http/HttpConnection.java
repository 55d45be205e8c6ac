package dev.starling.internal.http;

import dev.starling.internal.core.retry.Timeouts;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledByteBufAllocator;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http.HttpContent;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpRequestEncoder;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseDecoder;
import io.netty.handler.codec.http.HttpStatusClass;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.LastHttpContent;
import io.netty.util.ReferenceCountUtil;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.channels.SocketChannel;
import java.time.Duration;
import java.util.Optional;
import javax.net.ssl.SSLParameters;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.SSLSocketFactory;

/** One HTTP/1.1 connection on a blocking socket. As a stream it yields the body of the current response. Not thread-safe. */
final class HttpConnection extends InputStream {

    private static final int HEAD_BYTES_MAX = 32 << 10;
    private static final int READ_BYTES = 64 << 10;
    private static final int INTERIM_RESPONSES_MAX = 8;
    /** A server must average a kilobyte a second, or it could hold the caller forever. */
    private static final long NS_PER_BYTE = 1_000_000;

    private final SocketChannel channel;
    private final Socket socket;
    private final Optional<HttpUrl> forwarder;
    private final Duration timeout;
    private final EmbeddedChannel codec;
    private final byte[] input = new byte[READ_BYTES];
    private ByteBuffer content = ByteBuffer.allocate(0);
    private boolean lastContent = true;
    private boolean keepAlive;
    private long position;
    private long deadlineNs;

    private HttpConnection(SocketChannel channel, Socket socket, Optional<HttpUrl> forwarder, Duration timeout) {
        this.channel = channel;
        this.socket = socket;
        this.forwarder = forwarder;
        this.timeout = timeout;
        // Small trackers end lines with a bare LF.
        HttpDecoderConfig config = new HttpDecoderConfig()
                .setMaxHeaderSize(HEAD_BYTES_MAX)
                .setMaxChunkSize(READ_BYTES)
                .setStrictLineParsing(false);
        codec = new EmbeddedChannel(new HttpRequestEncoder(), new HttpResponseDecoder(config));
        codec.config().setAllocator(new UnpooledByteBufAllocator(false));
    }

    /** Connects to the URL's origin. Plain HTTP goes to an HTTP proxy without a tunnel, because proxies refuse CONNECT to port 80. */
    static HttpConnection open(HttpUrl url, TcpConnector connector) throws IOException {
        Optional<HttpUrl> forwarder = connector
                .proxies()
                .proxyFor(url)
                .filter(proxy -> !url.secure() && proxy.scheme().equals("http"));
        SocketChannel channel =
                forwarder.isPresent() ? connector.connectToForwarder(forwarder.get(), url) : connector.connect(url);
        try {
            channel.socket().setSoTimeout((int) connector.timeout().toMillis());
            return new HttpConnection(
                    channel,
                    url.secure() ? tls(channel.socket(), url) : channel.socket(),
                    forwarder,
                    connector.timeout());
        } catch (IOException | RuntimeException e) {
            channel.close();
            throw e;
        }
    }

    private static Socket tls(Socket plain, HttpUrl url) throws IOException {
        SSLSocketFactory factory = (SSLSocketFactory) SSLSocketFactory.getDefault();
        SSLSocket socket = (SSLSocket) factory.createSocket(plain, url.host(), url.port(), true);
        SSLParameters parameters = socket.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        socket.setSSLParameters(parameters);
        return socket;
    }

    /** Sends a request without a body, and returns the head of the final response. */
    HttpResponse send(HttpUrl url, HttpRequest request) throws IOException {
        restartDeadline();
        if (forwarder.isPresent()) {
            request.setUri(url.toString());
            forwarder
                    .get()
                    .basicAuthorization()
                    .ifPresent(value -> request.headers().set("Proxy-Authorization", value));
        }
        codec.writeOutbound(request, LastHttpContent.EMPTY_LAST_CONTENT);
        for (ByteBuf bytes = codec.readOutbound(); bytes != null; bytes = codec.readOutbound()) {
            try {
                bytes.readBytes(socket.getOutputStream(), bytes.readableBytes());
            } finally {
                bytes.release();
            }
        }
        // An interim response is a head and an empty body.
        for (int parts = 0; parts <= 2 * INTERIM_RESPONSES_MAX; parts++) {
            if (next() instanceof HttpResponse response
                    && response.status().codeClass() != HttpStatusClass.INFORMATIONAL) {
                keepAlive = HttpUtil.isKeepAlive(response);
                lastContent = false;
                position = 0;
                return response;
            }
        }
        throw new IOException("it sends interim responses without end");
    }

    /** Starts a new time allowance, after the connection has been idle. */
    void restartDeadline() {
        deadlineNs = System.nanoTime() + 2 * timeout.toNanos();
    }

    /** Decodes the next part of a response; its bytes become {@link #content}. */
    private HttpObject next() throws IOException {
        HttpObject part = codec.readInbound();
        while (part == null) {
            receive();
            part = codec.readInbound();
        }
        try {
            if (part.decoderResult().isFailure()) {
                throw new IOException(
                        "its answer is incomplete or not HTTP",
                        part.decoderResult().cause());
            }
            if (part instanceof HttpContent chunk) {
                byte[] bytes = new byte[chunk.content().readableBytes()];
                chunk.content().readBytes(bytes);
                content = ByteBuffer.wrap(bytes);
                lastContent = part instanceof LastHttpContent;
                deadlineNs += bytes.length * NS_PER_BYTE;
            }
            return part;
        } finally {
            ReferenceCountUtil.release(part);
        }
    }

    private void receive() throws IOException {
        if (!codec.isOpen()) {
            throw new EOFException("it closed the connection before its answer was complete");
        }
        if (System.nanoTime() - deadlineNs > 0) {
            throw new SocketTimeoutException("it answers too slowly");
        }
        int count;
        try {
            count = socket.getInputStream().read(input);
        } catch (SocketTimeoutException e) {
            throw new SocketTimeoutException("no answer within " + Timeouts.text(timeout));
        }
        if (count < 0) {
            keepAlive = false;
            codec.finish();
        } else {
            codec.writeInbound(Unpooled.copiedBuffer(input, 0, count));
        }
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        while (length > 0 && !content.hasRemaining()) {
            if (lastContent) {
                return -1;
            }
            next();
        }
        int count = Math.min(length, content.remaining());
        content.get(into, offset, count);
        position += count;
        return count;
    }

    /** Returns how many bytes of the current body have been read. */
    long position() {
        return position;
    }

    /** Returns whether the current body has been read to its end. */
    boolean isAtEnd() {
        return lastContent && !content.hasRemaining();
    }

    /** Drops the part of the body that has already arrived, and returns whether another request can follow. It does not wait. */
    boolean finishResponse() throws IOException {
        while (!lastContent && !codec.inboundMessages().isEmpty()) {
            next();
        }
        content = ByteBuffer.allocate(0);
        return keepAlive && lastContent && codec.inboundMessages().isEmpty();
    }

    /** Closes the socket, which ends a blocked read. Any thread may call this. */
    void abort() {
        try {
            channel.close();
        } catch (IOException ignored) {
            // Nothing was left to send.
        }
    }

    @Override
    public void close() {
        abort();
        codec.finishAndReleaseAll();
    }
}
