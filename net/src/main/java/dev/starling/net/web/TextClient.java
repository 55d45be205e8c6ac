package dev.starling.net.web;

import dev.starling.peer.PeerException;
import dev.starling.peer.link.TextLink;
import java.net.URI;
import java.net.UnknownHostException;
import java.net.http.HttpClient;
import java.net.http.WebSocket;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedChannelException;
import java.nio.channels.UnresolvedAddressException;
import java.time.Duration;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLParameters;

/** A conversation with a WebSocket server by the JDK's client, which knows TLS, proxies and names. */
public final class TextClient implements TextLink {
    private static final Duration CONNECTED_WITHIN = Duration.ofSeconds(10);
    private static final int HTTP3_SINCE = 26;
    private static final int MESSAGE_CHARS_MAX = 16 << 20;
    /** Routers forget connections on which nothing is said, and do not tell. */
    private static final Duration ASKS_EVERY = Duration.ofSeconds(30);

    private static final Executor LATER =
            CompletableFuture.delayedExecutor(ASKS_EVERY.toMillis(), TimeUnit.MILLISECONDS);

    private final Handler handler;
    /** Ends with the conversation: the JVM's exit would wait 300 ms for its thread. */
    private final HttpClient client;

    private final StringBuilder message = new StringBuilder();
    private final AtomicBoolean over = new AtomicBoolean();
    private final CompletableFuture<WebSocket> socket;
    /** The last thing that is being sent: the client takes one at a time. */
    private CompletionStage<WebSocket> last;

    private volatile boolean answered = true;

    private TextClient(URI server, Handler handler) {
        this.handler = handler;
        client = clientFor(server);
        socket = client.newWebSocketBuilder().connectTimeout(CONNECTED_WITHIN).buildAsync(server, new Ears());
        last = socket;
        socket.whenComplete((opened, failed) -> {
            if (failed != null) {
                end("cannot reach " + server + ": " + text(failed));
            }
        });
    }

    /**
     * Begins to connect.
     *
     * @throws PeerException with BAD_ADDRESS for what is no such server
     */
    public static TextClient open(URI server, Handler handler) {
        String scheme = String.valueOf(server.getScheme()).toLowerCase(Locale.ROOT);
        if ((!scheme.equals("ws") && !scheme.equals("wss")) || server.getHost() == null) {
            throw new PeerException(
                    PeerException.Code.BAD_ADDRESS, server + " is no WebSocket server; one is like ws://HOST:4000/v1");
        }
        return new TextClient(server, handler);
    }

    private static HttpClient clientFor(URI server) {
        HttpClient.Builder builder = HttpClient.newBuilder().connectTimeout(CONNECTED_WITHIN);
        // Later clients ask the context whether it suits HTTP/3.
        if (server.getScheme().equalsIgnoreCase("ws") && Runtime.version().feature() < HTTP3_SINCE) {
            builder.sslContext(new NoTls()).sslParameters(new SSLParameters());
        }
        return builder.build();
    }

    /** The client wants one where it uses none; a real one would set up all suites, and read all certificates that the JDK trusts. */
    private static final class NoTls extends SSLContext {
        NoTls() {
            super(null, null, "none");
        }
    }

    private static String text(Throwable failed) {
        Throwable cause = failed;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof UnresolvedAddressException || cause instanceof UnknownHostException) {
            return "the host name cannot be resolved: there is no such name, or the name servers do not answer";
        }
        if (cause instanceof ClosedChannelException) {
            return "no connection comes about";
        }
        String said = cause.getMessage();
        return said == null ? cause.getClass().getSimpleName() : said;
    }

    private void end(String reason) {
        if (over.compareAndSet(false, true)) {
            handler.closed(reason);
            client.shutdownNow();
        }
    }

    @Override
    public synchronized void send(String text) {
        last = last.thenCompose(open -> open.sendText(text, true));
        last.exceptionally(failed -> {
            end(text(failed));
            return null;
        });
    }

    @Override
    public synchronized void close() {
        if (over.compareAndSet(false, true)) {
            last.thenCompose(open -> open.sendClose(WebSocket.NORMAL_CLOSURE, ""))
                    .whenComplete((closed, gone) -> client.shutdownNow());
        }
    }

    private void ask(WebSocket opened) {
        if (over.get()) {
            return;
        }
        if (!answered) {
            opened.abort();
            end("the server does not answer any more");
            return;
        }
        answered = false;
        synchronized (this) {
            last = last.thenCompose(open -> open.sendPing(ByteBuffer.allocate(0)));
        }
        LATER.execute(() -> ask(opened));
    }

    /** What the client tells. */
    private final class Ears implements WebSocket.Listener {
        @Override
        public void onOpen(WebSocket opened) {
            handler.opened();
            opened.request(1);
            LATER.execute(() -> ask(opened));
        }

        @Override
        public CompletionStage<?> onPong(WebSocket from, ByteBuffer payload) {
            answered = true;
            from.request(1);
            return CompletableFuture.completedStage(null);
        }

        @Override
        public CompletionStage<?> onText(WebSocket from, CharSequence part, boolean whole) {
            answered = true;
            message.append(part);
            if (message.length() > MESSAGE_CHARS_MAX) {
                from.abort();
                end("the server sends a message of more than " + MESSAGE_CHARS_MAX + " characters");
                return CompletableFuture.completedStage(null);
            }
            if (whole) {
                String text = message.toString();
                message.setLength(0);
                if (!over.get()) {
                    handler.received(text);
                }
            }
            from.request(1);
            return CompletableFuture.completedStage(null);
        }

        @Override
        public CompletionStage<?> onClose(WebSocket from, int code, String reason) {
            end("the server has closed the connection" + (reason.isEmpty() ? "" : ": " + reason));
            return CompletableFuture.completedStage(null);
        }

        @Override
        public void onError(WebSocket from, Throwable error) {
            end(text(error));
        }
    }
}
