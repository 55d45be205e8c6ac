package dev.starling.internal.host.http;

import dev.starling.internal.core.http.BodyInput;
import dev.starling.internal.core.http.Framing;
import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.HttpException;
import dev.starling.internal.core.http.RequestLine;
import dev.starling.internal.core.http.Syntax;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A server's side of one request, on any {@link Wire}. It decides how both bodies are framed, and whether another request may follow. It
 * is not thread-safe, except that one thread may read the request's body while another writes the response's.
 */
public class Exchange {
    /** The length of a body that is not known in advance. */
    public static final long UNKNOWN_LENGTH = -1;

    private static final byte[] NO_BODY = {};

    private final Wire wire;
    private final Head head;
    private final RequestLine line;
    private final Framing framing;
    private final BodyInput requestBody;
    private boolean isLast;
    private volatile boolean continueExpected;
    private volatile @Nullable BodyOutput response;

    /**
     * Begins the exchange for a head that has been read from the wire.
     *
     * @param keepAlive whether the wire may carry another request
     * @throws HttpException if the request line or the framing is invalid, or the declared body is too large
     */
    public Exchange(Wire wire, Head head, long bodyBytesMax, boolean keepAlive) throws HttpException {
        this.wire = wire;
        this.head = head;
        line = RequestLine.parse(head.line());
        framing = Framing.of(head, Syntax.STRICT).orElse(Framing.EMPTY);
        requestBody = new BodyInput(wire, framing, Syntax.STRICT, bodyBytesMax);
        isLast = !keepAlive || line.isHttp10() || head.has("Connection", "close");
        continueExpected = !line.isHttp10() && head.has("Expect", "100-continue");
    }

    public final Head head() {
        return head;
    }

    public final RequestLine line() {
        return line;
    }

    public final String method() {
        return line.method();
    }

    /** Returns the path and the query, not decoded. */
    public final String target() {
        return line.target();
    }

    /** Tests whether the method is HEAD, whose response has no body. */
    public final boolean isHead() {
        return line.method().equals("HEAD");
    }

    public final Framing requestFraming() {
        return framing;
    }

    /** Returns the request's body. A reader must call {@link #sendContinue} first. */
    public final BodyInput requestBody() {
        return requestBody;
    }

    /** Asks for the request's body, if the client waits for that and the response has not begun. */
    public final void sendContinue() throws IOException {
        if (continueExpected) {
            continueExpected = false;
            byte[] interim = new Head("HTTP/1.1 100 Continue").encode();
            wire.write(interim, 0, interim.length);
        }
    }

    /** Closes the connection after the response, so that nothing that follows this request is read as another one. */
    public final void closeAfterResponse() {
        isLast = true;
    }

    /** Sends a complete response. For HEAD, the body is left out. */
    public final void send(int status, List<Head.Header> headers, byte[] body) throws IOException {
        begin(status, headers, body.length, body);
    }

    /**
     * Sends the head of a response, and returns its body, which is discarded for HEAD.
     *
     * @param length the exact number of bytes, or {@link #UNKNOWN_LENGTH}
     * @throws IllegalArgumentException if the status is not that of a final response, or rules out this length
     */
    public final BodyOutput begin(int status, List<Head.Header> headers, long length) throws IOException {
        return begin(status, headers, length, NO_BODY);
    }

    /** Like {@link #begin(int, List, long)}, but sends the first bytes of a body of known length in one write with the head. */
    public final BodyOutput begin(int status, List<Head.Header> headers, long length, byte[] first) throws IOException {
        checkNotResponded();
        Framing chosen = responseFraming(status, length);
        isLast = isLast || !requestBody.isComplete();
        byte[] encoded = ResponseHead.encode(status, headers, chosen, isLast, wire.epochMs());
        BodyOutput body = new BodyOutput(wire, chosen, isHead());
        continueExpected = false;
        response = body;
        body.begin(encoded, first);
        return body;
    }

    private Framing responseFraming(int status, long length) {
        if (status < 200 || status > 599) {
            throw new IllegalArgumentException(
                    "the status of a response must be between 200 and 599, but is " + status);
        }
        Framing declared = Framing.ofDeclared(length);
        if (Framing.forbidsBody(status)) {
            if (length > 0) {
                throw new IllegalArgumentException("a response with the status " + status + " cannot have a body");
            }
            return Framing.EMPTY;
        }
        return length == UNKNOWN_LENGTH && line.isHttp10() ? Framing.END_OF_STREAM : declared;
    }

    /** @throws IllegalStateException if the response has begun */
    public final void checkNotResponded() {
        if (response != null) {
            throw new IllegalStateException("the response has already been started");
        }
    }

    /** Returns the response's body, once its head has been sent. */
    public final Optional<BodyOutput> response() {
        return Optional.ofNullable(response);
    }

    /** Returns whether the response is complete, and the wire can carry another request. */
    public final boolean isReusable() {
        BodyOutput body = response;
        return !isLast && body != null && body.isComplete();
    }
}
