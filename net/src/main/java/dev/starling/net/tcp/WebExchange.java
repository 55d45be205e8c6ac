package dev.starling.net.tcp;

import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.FilterOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.SequenceInputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** One request of a browser and its answer, either of which may be longer than memory, read and written by a thread that may wait. The connection ends with it. */
public final class WebExchange implements AutoCloseable {
    /** Who moves nothing for so long has gone. */
    private static final int QUIET_MS_MAX = 60_000;

    private final Socket socket;
    private final HttpHead head;
    private final String[] line;
    private final long bodyBytes;
    private final InputStream body;
    private volatile long movedNs = System.nanoTime();

    private WebExchange(Socket socket, RequestHead request) throws HttpException {
        this.socket = socket;
        head = request.head();
        line = head.line().split(" ", -1);
        if (line.length == 3) {
            // As for a proxy, which every server has to understand (RFC 9112 §3.2.2).
            line[1] = line[1].replaceFirst("^(?i:http)://[^/]+", "");
        }
        if (line.length != 3 || !line[2].startsWith("HTTP/1.") || !line[1].startsWith("/")) {
            throw new HttpException(400, "a request line that is none");
        }
        if (!isOld() && head.headers().getOrDefault("host", List.of()).size() != 1) {
            throw new HttpException(400, "a request without a host, or with several");
        }
        if (head.headers().containsKey("transfer-encoding")) {
            throw new HttpException(411, "a body that does not say how long it is");
        }
        List<String> lengths = head.headers().getOrDefault("content-length", List.of("0"));
        if (lengths.size() != 1 || !lengths.getFirst().matches("[0-9]{1,18}")) {
            throw new HttpException(400, "a length that is none");
        }
        bodyBytes = Long.parseLong(lengths.getFirst());
        body = new Body(request.more());
    }

    /**
     * Reads the head of a request.
     *
     * @throws WebConnection.Refused for what is none; {@link #refuse} tells it
     */
    public static WebExchange of(Socket socket) throws IOException, WebConnection.Refused {
        socket.setTcpNoDelay(true);
        try {
            WebExchange exchange = new WebExchange(socket, RequestHead.read(socket));
            socket.setSoTimeout(QUIET_MS_MAX);
            return exchange;
        } catch (HttpException wrong) {
            throw new WebConnection.Refused(wrong.status, wrong.reason);
        }
    }

    /** Answers what was no request. */
    public static void refuse(Socket socket, WebConnection.Refused why) throws IOException {
        byte[] text = (why.why() + "\n").getBytes(StandardCharsets.UTF_8);
        Map<String, String> headers = Map.of("Content-Type", "text/plain; charset=utf-8");
        RequestHead.answer(socket, why.status(), headers, "Content-Length: " + text.length);
        socket.getOutputStream().write(text);
        RequestHead.linger(socket, 1_000);
    }

    public String method() {
        return line[0];
    }

    /** Path and query as they came. */
    public String target() {
        return line[1];
    }

    /** The value of a header that is there exactly once. */
    public Optional<String> header(String name) {
        String value = head.only(name);
        return value.isEmpty() ? Optional.empty() : Optional.of(value);
    }

    public InetSocketAddress remote() {
        return (InetSocketAddress) socket.getRemoteSocketAddress();
    }

    /** How long the body is. */
    public long bodyBytes() {
        return bodyBytes;
    }

    /**
     * The body, to be read to its end; one that breaks off ends with an exception.
     *
     * @throws IOException where the other side cannot be told to begin
     */
    public InputStream body() throws IOException {
        if (!isOld() && head.has("expect", "100-continue")) {
            socket.getOutputStream().write("HTTP/1.1 100 Continue\r\n\r\n".getBytes(StandardCharsets.ISO_8859_1));
        }
        return body;
    }

    private final class Body extends FilterInputStream {
        private long left = bodyBytes;

        Body(byte[] first) {
            super(new SequenceInputStream(new ByteArrayInputStream(first), new FromSocket()));
        }

        @Override
        public int read() throws IOException {
            byte[] one = new byte[1];
            return read(one, 0, 1) < 0 ? -1 : one[0] & 0xff;
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            if (left == 0) {
                return -1;
            }
            int count = super.read(into, offset, (int) Math.min(left, length));
            if (count < 0) {
                throw new IOException("it broke off " + left + " bytes before its end");
            }
            left -= count;
            movedNs = System.nanoTime();
            return count;
        }
    }

    /** Asked for only once what came first is read. */
    private final class FromSocket extends InputStream {
        @Override
        public int read() throws IOException {
            return socket.getInputStream().read();
        }

        @Override
        public int read(byte[] into, int offset, int length) throws IOException {
            return socket.getInputStream().read(into, offset, length);
        }
    }

    /** Answers with so many bytes, which are to be written to what this returns. A HEAD is told their number and gets none. */
    public OutputStream answer(int status, Map<String, String> headers, long bytes) throws IOException {
        RequestHead.answer(socket, status, headers, "Content-Length: " + bytes);
        return out();
    }

    /** Answers with as many bytes as come; closing what this returns says that they are all there. */
    public OutputStream answer(Map<String, String> headers) throws IOException {
        RequestHead.answer(socket, 200, headers, isOld() ? "Accept-Ranges: none" : "Transfer-Encoding: chunked");
        return method().equals("HEAD") ? OutputStream.nullOutputStream() : isOld() ? out() : new Chunks(out());
    }

    /** HTTP/1.0 has no chunks and no 100: there the end of the connection is the end. */
    private boolean isOld() {
        return line[2].equals("HTTP/1.0");
    }

    /** A short answer. */
    public void answer(int status, Map<String, String> headers, byte[] bytes) throws IOException {
        answer(status, headers, bytes.length).write(bytes);
        RequestHead.linger(socket, 1_000);
    }

    private OutputStream out() throws IOException {
        return method().equals("HEAD") ? OutputStream.nullOutputStream() : new Out(socket.getOutputStream());
    }

    private final class Out extends FilterOutputStream {
        Out(OutputStream to) {
            super(to);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            out.write(bytes, offset, length);
            movedNs = System.nanoTime();
        }
    }

    /** A body whose length is known only at its end (RFC 9112 §7.1). */
    private static final class Chunks extends FilterOutputStream {
        Chunks(OutputStream to) {
            super(to);
        }

        @Override
        public void write(int one) throws IOException {
            write(new byte[] {(byte) one}, 0, 1);
        }

        @Override
        public void write(byte[] bytes, int offset, int length) throws IOException {
            if (length > 0) {
                line(Integer.toHexString(length));
                out.write(bytes, offset, length);
                line("");
            }
        }

        private void line(String text) throws IOException {
            byte[] line = (text + "\r\n").getBytes(StandardCharsets.ISO_8859_1);
            out.write(line, 0, line.length);
        }

        @Override
        public void close() throws IOException {
            line("0");
            line("");
        }
    }

    /** Waits until the other side has read the answer; whether it has. */
    public boolean isTaken() throws IOException {
        return RequestHead.linger(socket, QUIET_MS_MAX);
    }

    /** Whether nothing has moved for longer than anybody waits: a write waits for ever. */
    public boolean isStuck() {
        return System.nanoTime() - movedNs > 2L * QUIET_MS_MAX * 1_000_000;
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
