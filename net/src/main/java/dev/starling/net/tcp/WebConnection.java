package dev.starling.net.tcp;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A connection of a browser: one request for something to read, or for a WebSocket of whole messages. A thread that may wait reads it, first
 * {@link #request}, then {@link #answer} or {@link #messages}; another one writes, {@link #write}. Anybody sends.
 */
public final class WebConnection implements AutoCloseable {
    private static final int READ_BYTES = 16 << 10;
    private static final int WRITE_BYTES = 64 << 10;
    private static final int FRAGMENT_BYTES = 32 << 10;
    /** The memory that a waiting frame takes beside its payload. */
    private static final int FRAME_BYTES = 48;

    private static final int TRY_LATER = 1013;
    /** Once this side has said its Close the other has so long to say its own. */
    private static final int CLOSE_MS_MAX = 1_000;

    /**
     * What was asked for.
     *
     * @param target path and query as they came
     * @param headers values by name in lower case
     * @param upgrade whether a WebSocket is wanted
     */
    public record Request(String method, String target, Map<String, List<String>> headers, boolean upgrade) {
        /** The value of a header that is there exactly once. */
        public Optional<String> header(String name) {
            List<String> values = headers.getOrDefault(name, List.of());
            return values.size() == 1 ? Optional.of(values.getFirst()) : Optional.empty();
        }
    }

    /** A request that is not answered as it wants to be, with the status that says so. */
    public static final class Refused extends Exception {
        private static final long serialVersionUID = 1L;

        private final int status;
        private final String why;

        Refused(int status, String why) {
            super(why);
            this.status = status;
            this.why = why;
        }

        /** For people. */
        public String why() {
            return why;
        }

        public int status() {
            return status;
        }
    }

    /** Takes the messages of a WebSocket, one at a time. */
    public interface Messages {
        void binary(byte[] message);

        void text(String message);

        /** The connection is about to end with this close code, for what the other side has sent; it may be dismissed with another. */
        default void refused(int code, String why) {}
    }

    private record Frame(int opcode, byte[] payload) {}

    private final Socket socket;
    private final int messageBytesMax;
    private final Backlog backlog;
    private String key = "";
    private String subprotocol = "";
    /** Written since the last ping; the writing thread's. */
    private int unaskedBytes;

    /** Guards what waits to be sent. */
    private final Object lock = new Object();

    private final Deque<Frame> waiting = new ArrayDeque<>();
    /** The latest ping alone is answered (RFC 6455, 5.5.3). */
    private @Nullable Frame pong;
    /** Waiting, being written and half received. */
    private int held;

    private boolean closing;
    private boolean leftBehind;
    private boolean closed;

    /**
     * A connection that was accepted.
     *
     * @param messageBytesMax the longest message that is taken
     * @param backlog what may wait to be sent; whoever is further behind is dropped
     */
    public WebConnection(Socket socket, int messageBytesMax, Backlog backlog) {
        this.socket = socket;
        this.messageBytesMax = messageBytesMax;
        this.backlog = backlog;
        backlog.joins(this);
    }

    public InetSocketAddress remote() {
        return (InetSocketAddress) socket.getRemoteSocketAddress();
    }

    /**
     * Reads the head of the one request that is answered.
     *
     * @throws Refused for what is no request, or one with a body
     */
    public Request request() throws IOException, Refused {
        socket.setTcpNoDelay(true);
        try {
            RequestHead request = RequestHead.read(socket);
            // Nothing may come before the answer: neither a body nor frames nor another request.
            if (request.more().length > 0) {
                throw new HttpException(400, "more than a request");
            }
            return request(request.head());
        } catch (HttpException wrong) {
            throw new Refused(wrong.status, wrong.reason);
        }
    }

    private Request request(HttpHead head) throws HttpException {
        String[] line = head.line().split(" ", -1);
        if (line.length != 3 || !line[2].equals("HTTP/1.1") || !line[1].startsWith("/")) {
            throw new HttpException(400, "a request line that is none");
        }
        boolean body = head.headers().containsKey("transfer-encoding")
                || !head.headers().getOrDefault("content-length", List.of("0")).equals(List.of("0"));
        if (body) {
            throw new HttpException(400, "a request with a body");
        }
        boolean upgrade = head.headers().containsKey("upgrade");
        if (upgrade) {
            key = WsHandshake.checkRequest(head, "/");
            subprotocol = WsHandshake.subprotocol(head);
        }
        return new Request(line[0], line[1], head.headers(), upgrade);
    }

    /** Answers, and ends the connection. */
    public void answer(int status, Map<String, String> headers, byte[] body, boolean withBody) throws IOException {
        RequestHead.answer(socket, status, headers, "Content-Length: " + body.length);
        if (withBody) {
            socket.getOutputStream().write(body);
        }
        RequestHead.linger(socket, CLOSE_MS_MAX);
    }

    /**
     * Reads the messages of the WebSocket until it ends. Where nothing comes for so long the other side is asked whether it is there, and
     * given up when it says nothing to that either.
     */
    public void messages(Messages messages, int quietMs) throws IOException {
        socket.setSoTimeout(quietMs);
        Collected collected = new Collected(messages);
        FrameReader frames = new FrameReader(true, true, collected);
        InputStream in = socket.getInputStream();
        byte[] bytes = new byte[READ_BYTES];
        boolean asked = false;
        try {
            while (!collected.over) {
                int count;
                try {
                    count = in.read(bytes);
                } catch (SocketTimeoutException quiet) {
                    if (asked || isLeftBehind()) {
                        return;
                    }
                    asked = true;
                    put(new Frame(FrameHead.PING, new byte[0]));
                    continue;
                }
                if (count < 0) {
                    return;
                }
                asked = false;
                ByteBuffer piece = ByteBuffer.wrap(bytes, 0, count);
                while (piece.hasRemaining()) {
                    frames.read(piece);
                }
            }
        } catch (FrameException wrong) {
            messages.refused(wrong.closeCode, wrong.reason);
            dismiss(wrong.closeCode, wrong.reason);
        } finally {
            held(-collected.message.size());
        }
    }

    /** Puts pieces together. */
    private final class Collected implements FrameReader.Sink {
        private final Messages messages;
        private ByteArrayOutputStream message = new ByteArrayOutputStream();
        private boolean over;

        Collected(Messages messages) {
            this.messages = messages;
        }

        @Override
        public void data(ByteBuffer piece) {
            if (!over && message.size() + piece.remaining() > messageBytesMax) {
                over = true;
                String why = "a message has at most " + messageBytesMax + " bytes here";
                messages.refused(FrameException.TOO_BIG, why);
                dismiss(FrameException.TOO_BIG, why);
            } else if (!over) {
                held(piece.remaining());
                message.write(piece.array(), piece.arrayOffset() + piece.position(), piece.remaining());
            }
        }

        @Override
        public void end(boolean text) {
            if (over) {
                return;
            }
            byte[] whole = message.toByteArray();
            held(-whole.length);
            // One that is used again stays as large as its longest message, which no limit counts.
            message = new ByteArrayOutputStream();
            if (text) {
                messages.text(new String(whole, StandardCharsets.UTF_8));
            } else {
                messages.binary(whole);
            }
        }

        @Override
        public void ping(byte[] payload) {
            synchronized (lock) {
                pong = new Frame(FrameHead.PONG, payload);
                lock.notifyAll();
            }
        }

        @Override
        public void close(int code, String reason) {
            over = true;
            dismiss(FrameHead.NORMAL, "");
        }
    }

    // ---- from any thread

    /** Sends a message when its turn comes. */
    public void send(byte[] message) {
        put(new Frame(FrameHead.BINARY, message));
    }

    public void send(String message) {
        put(new Frame(FrameHead.TEXT, message.getBytes(StandardCharsets.UTF_8)));
    }

    /** Says why it ends, and ends it. */
    public void dismiss(int code, String why) {
        put(new Frame(FrameHead.CLOSE, FrameHead.closing(code, why)));
    }

    private void put(Frame frame) {
        synchronized (lock) {
            if (closing || closed) {
                return;
            }
            waiting.add(frame);
            hold(frame);
            closing = frame.opcode == FrameHead.CLOSE;
            lock.notifyAll();
        }
        if (held() > backlog.eachMax()) {
            leaveBehind();
        }
        backlog.relieve();
    }

    /** Whether it was given up since it took too little. */
    public boolean isLeftBehind() {
        synchronized (lock) {
            return leftBehind;
        }
    }

    /** What could be had back by giving it up. */
    int held() {
        synchronized (lock) {
            return leftBehind ? 0 : held;
        }
    }

    /** What will be free when it is closed, which is soon. */
    int heldForNothing() {
        synchronized (lock) {
            return leftBehind ? held : 0;
        }
    }

    /** Forgets what waits, and says so, if the other side still listens. */
    void leaveBehind() {
        synchronized (lock) {
            if (leftBehind || closed) {
                return;
            }
            leftBehind = true;
            closing = true;
            waiting.forEach(this::release);
            waiting.clear();
            Frame why = new Frame(FrameHead.CLOSE, FrameHead.closing(TRY_LATER, "too far behind"));
            waiting.add(why);
            hold(why);
            lock.notifyAll();
        }
        Thread.ofVirtual().name("a browser left behind").start(this::end);
    }

    /** What it was being sent is held as long as it is connected. */
    private void end() {
        try {
            Thread.sleep(CLOSE_MS_MAX);
            close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException gone) {
            // So it is.
        }
    }

    private void hold(Frame frame) {
        held += FRAME_BYTES + frame.payload.length;
        backlog.hold(FRAME_BYTES);
        backlog.hold(frame.payload);
    }

    private void release(Frame frame) {
        held -= FRAME_BYTES + frame.payload.length;
        backlog.hold(-FRAME_BYTES);
        backlog.release(frame.payload);
    }

    /** Of a message that is coming. */
    private void held(int bytes) {
        synchronized (lock) {
            held += bytes;
        }
        backlog.hold(bytes);
        if (bytes > 0) {
            backlog.relieve();
        }
    }

    /** Agrees to the WebSocket, and writes what is sent until the end; several messages at once where several wait. */
    public void write() throws IOException, InterruptedException {
        OutputStream out = socket.getOutputStream();
        out.write(WsHandshake.answer(key, subprotocol).getBytes(StandardCharsets.ISO_8859_1));
        boolean last = false;
        while (!last) {
            List<Frame> some = new ArrayList<>();
            synchronized (lock) {
                while (waiting.isEmpty() && pong == null && !closed) {
                    lock.wait();
                }
                if (closed) {
                    return;
                }
                Frame answer = pong;
                if (answer != null) {
                    pong = null;
                    hold(answer);
                    some.add(answer);
                }
                for (int bytes = 0; !waiting.isEmpty() && bytes < WRITE_BYTES; ) {
                    Frame frame = waiting.remove();
                    some.add(frame);
                    bytes += frame.payload.length;
                    last |= frame.opcode == FrameHead.CLOSE;
                }
            }
            try {
                write(some, out);
            } finally {
                synchronized (lock) {
                    some.forEach(this::release);
                }
            }
        }
        socket.shutdownOutput();
        socket.setSoTimeout(CLOSE_MS_MAX);
    }

    /**
     * Short ones together, long ones in fragments. Pings stand between them: one that is sent only when the other side is quiet waits behind
     * all that the network holds, while these are answered as fast as it reads.
     */
    private void write(List<Frame> frames, OutputStream out) throws IOException {
        ByteArrayOutputStream some = new ByteArrayOutputStream();
        for (Frame frame : frames) {
            int at = 0;
            do {
                if (unaskedBytes >= FRAGMENT_BYTES && frame.opcode != FrameHead.CLOSE) {
                    unaskedBytes = 0;
                    some.writeBytes(FrameHead.head(FrameHead.PING, 0));
                    some.writeTo(out);
                    some.reset();
                }
                int length = Math.min(FRAGMENT_BYTES, frame.payload.length - at);
                int opcode = at == 0 ? frame.opcode : FrameHead.CONTINUATION;
                some.writeBytes(FrameHead.head(opcode, length, at + length == frame.payload.length));
                some.write(frame.payload, at, length);
                at += length;
                unaskedBytes += length;
            } while (at < frame.payload.length);
        }
        some.writeTo(out);
    }

    @Override
    public void close() throws IOException {
        backlog.leaves(this);
        synchronized (lock) {
            closed = true;
            waiting.forEach(this::release);
            waiting.clear();
            lock.notifyAll();
        }
        socket.close();
    }
}
