package dev.starling.http;

import dev.starling.encoding.Multibase;
import dev.starling.internal.core.headers.Head;
import dev.starling.internal.services.Deadline;
import dev.starling.peer.Connection;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import dev.starling.peer.protocol.HostConnection;
import dev.starling.peer.protocol.LinkLoop;
import dev.starling.peer.protocol.ProtocolHost;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The client's side of one request. A separate thread sends the body, because a server may respond before it has read
 * it, and both sides would otherwise block in their writes.
 */
final class ClientExchange {
    private static final Pattern STATUS_LINE = Pattern.compile("(?s)HTTP/1\\.[0-9] ([1-9][0-9]{2})( .*)?");
    private static final Set<String> METHODS_WITH_CONTENT = Set.of("POST", "PUT", "PATCH");
    private static final int INTERIM_RESPONSES_MAX = 8;

    private final ProtocolHost host;
    private final Stream stream;
    private final PeerHttpRequest request;
    private final HttpLimits limits;
    private final Deadline deadline;
    private final Runnable cancelReset;

    private volatile boolean uploading;
    private volatile boolean uploaded;
    private volatile @Nullable PeerException writerFailure;
    private volatile @Nullable BodyInput responseBody;

    ClientExchange(ProtocolHost host, Stream stream, PeerHttpRequest request, HttpLimits limits, Deadline deadline) {
        this.host = host;
        this.stream = stream;
        this.request = request;
        this.limits = limits;
        this.deadline = deadline;
        cancelReset = request.timeout.equals(Deadline.FOREVER) ? () -> {} : deadline.resetOnExpiry(stream);
    }

    /** Sends the request and blocks until the head of the final response has arrived. */
    PeerHttpResponse run() {
        try {
            stream.timeout(limits.idleTimeout());
            send();
            return receive();
        } catch (PeerException e) {
            close();
            throw deadline.explain(e, request.toString());
        }
    }

    /** The stream is not half-closed afterwards, because some servers take that for a cancellation. */
    private void send() {
        PeerHttpRequest.Body body = request.body;
        List<Head.Header> headers = new ArrayList<>();
        if (!Fields.contains(request.headers, "Host")) {
            headers.add(
                    new Head.Header("Host", stream.connection().remote().toCid().text(Multibase.BASE36)));
        }
        headers.addAll(request.headers);
        if (body != null || METHODS_WITH_CONTENT.contains(request.method)) {
            (body == null ? Framing.EMPTY : body.framing()).header().ifPresent(headers::add);
        }
        headers.add(Fields.CLOSE);
        stream.write(Fields.encode(request.method + " " + request.target + " HTTP/1.1", headers));
        if (body == null) {
            uploaded = true;
        } else {
            uploading = true;
            // The routes of @libp2p/http 2.0.6 lose body bytes that share a frame with the head. The connection's event
            // loop
            // runs this task after it has framed the head.
            loopOfStream().execute(() -> host.spawn("HTTP request body", () -> upload(body)));
        }
    }

    private LinkLoop loopOfStream() {
        Connection connection = stream.connection();
        if (connection instanceof HostConnection direct) {
            return direct.loop();
        }
        // A peer with tracing wraps its connections.
        return host.connections().stream()
                .filter(candidate -> candidate.number() == connection.number())
                .findFirst()
                .map(HostConnection::loop)
                .orElseGet(host::eventLoop);
    }

    private void upload(PeerHttpRequest.Body body) {
        BodyOutput out = new BodyOutput(stream, body.framing(), false);
        try {
            body.writer().writeTo(out);
            out.finish();
            uploaded = true;
        } catch (IOException | RuntimeException e) {
            PeerException cause = out.failure().orElse(null);
            if (cause == null) {
                abort(new PeerException(PeerException.Code.RESET, "the body of " + request + " failed: " + e, e));
            } else if (cause.code() == PeerException.Code.LIMITED) {
                abort(cause);
            }
            // After any other failure of the stream, the reader gets the server's early response or fails by itself.
        } finally {
            uploading = false;
        }
    }

    private void abort(PeerException cause) {
        writerFailure = cause;
        stream.reset();
    }

    private PeerHttpResponse receive() {
        MessageReader reader = new MessageReader(this::read, limits.headBytesMax());
        for (int interim = 0; interim <= INTERIM_RESPONSES_MAX; interim++) {
            Head head = reader.readHead();
            int status = statusOf(head);
            if (status >= 200) {
                Framing framing = request.method.equals("HEAD") || Framing.forbidsBody(status)
                        ? Framing.EMPTY
                        : Framing.of(head).orElse(Framing.END_OF_STREAM);
                BodyInput body = new BodyInput(reader, framing, limits.bodyBytesMax(), this::close);
                responseBody = body;
                return new PeerHttpResponse(stream.connection().remote(), status, head, body);
            }
        }
        throw MessageReader.malformed("more than " + INTERIM_RESPONSES_MAX + " interim responses precede it");
    }

    private static int statusOf(Head head) {
        Matcher line = STATUS_LINE.matcher(head.line());
        if (!line.matches()) {
            throw MessageReader.malformed(Fields.quote(head.line()) + " is not a status line");
        }
        int status = Integer.parseInt(line.group(1));
        if (status == 101) {
            throw MessageReader.malformed("it switches protocols, which the request did not ask for");
        }
        return status;
    }

    /** Reads from the stream. A server that is silent during the upload is not idle; the writes have their own timeout. */
    private byte[] read() {
        while (true) {
            boolean wasUploading = uploading;
            try {
                return stream.read();
            } catch (PeerException e) {
                PeerException failure = writerFailure;
                if (failure != null) {
                    throw new PeerException(failure.code(), String.valueOf(failure.getMessage()), failure);
                }
                if (e.code() != PeerException.Code.TIMEOUT || !wasUploading) {
                    throw deadline.explain(e, request.toString());
                }
            }
        }
    }

    private void close() {
        cancelReset.run();
        BodyInput body = responseBody;
        if (uploaded && body != null && body.isComplete()) {
            stream.close();
        } else {
            stream.reset();
        }
    }
}
