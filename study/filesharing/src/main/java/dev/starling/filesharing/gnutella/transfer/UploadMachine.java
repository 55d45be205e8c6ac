package dev.starling.filesharing.gnutella.transfer;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.HeadReader;
import dev.starling.internal.core.http.HttpException;
import java.net.URLDecoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * The state machine that serves files over one connection. It parses requests, sends the response headers, and asks the
 * driver to send the file contents.
 */
public final class UploadMachine implements Machine<TransferInput, TransferOutput> {
    private static final Pattern REQUEST =
            Pattern.compile("(GET|HEAD) /get/(\\d{1,10})/(.{1,1024}?)/? HTTP/1\\.([01])");

    /**
     * A shared file.
     *
     * @param name the name as it appears in QueryHits
     * @param size the size in bytes
     */
    public record Offered(String name, long size) {}

    private static final Pattern BY_DIGEST =
            Pattern.compile("(GET|HEAD) /uri-res/N2R\\?(urn:sha1:[A-Za-z2-7]{32}) HTTP/1\\.([01])");

    private final Map<Long, Offered> files;
    private final Function<String, OptionalLong> indexByUrn;
    private final boolean busy;
    private final int retrySeconds;
    private final HeadReader reader = new HeadReader();
    private boolean serving;
    private boolean keepAlive;
    private boolean finished;

    /**
     * Creates the server side of a connection.
     *
     * @param files the shared files by index
     * @param busy whether all upload slots are taken
     * @param retrySeconds the {@code RetryTimer-After} value for a client that is refused because the slots are taken
     */
    public UploadMachine(Map<Long, Offered> files, boolean busy, int retrySeconds) {
        this(files, urn -> OptionalLong.empty(), busy, retrySeconds);
    }

    /**
     * Creates the server side of a connection on which files can also be requested by SHA-1 URN.
     *
     * @param indexByUrn maps {@code urn:sha1:…}, with the digest in upper case, to the file index, or to empty if there
     *     is no such file
     */
    public UploadMachine(
            Map<Long, Offered> files, Function<String, OptionalLong> indexByUrn, boolean busy, int retrySeconds) {
        this.files = Map.copyOf(files);
        this.indexByUrn = indexByUrn;
        this.busy = busy;
        this.retrySeconds = retrySeconds;
    }

    @Override
    public void handle(TransferInput input, Env<? super TransferOutput> env) {
        if (finished) {
            return;
        }
        switch (input) {
            case TransferInput.Begin in -> {}
            case TransferInput.Received in -> received(in.data(), env);
            case TransferInput.Served in -> {
                serving = false;
                if (!keepAlive) {
                    end(env);
                }
            }
            case TransferInput.Ended in -> {
                if (!serving) {
                    end(env);
                }
            }
        }
    }

    private void received(ByteBuffer data, Env<? super TransferOutput> env) {
        while (data.hasRemaining() && !finished) {
            if (serving) {
                fail("pipelined", "a request arrived before the previous response was complete", env);
                return;
            }
            try {
                Head head = reader.read(data);
                if (head != null) {
                    request(head, env);
                }
            } catch (HttpException | IllegalArgumentException e) {
                refuse("400 Bad Request", env);
                fail("bad-head", String.valueOf(e.getMessage()), env);
            }
        }
    }

    private void request(Head head, Env<? super TransferOutput> env) {
        Matcher request = REQUEST.matcher(head.line());
        Matcher digest = BY_DIGEST.matcher(head.line());
        if (!request.matches() && !digest.matches()) {
            refuse("400 Bad Request", env);
            end(env);
            return;
        }
        boolean byDigest = digest.matches();
        String connection = head.value("Connection").orElse("").toLowerCase(Locale.ROOT);
        boolean modern = (byDigest ? digest.group(3) : request.group(4)).equals("1");
        keepAlive = modern ? !connection.contains("close") : connection.contains("keep-alive");
        long index = byDigest
                ? indexByUrn.apply(upperCaseDigest(digest.group(2))).orElse(-1)
                : Long.parseLong(request.group(2));
        Offered file = files.get(index);
        if (busy) {
            env.out(new TransferOutput.Send(new Head("HTTP/1.1 503 Busy")
                    .with("Retry-After", String.valueOf(retrySeconds))
                    .with("Content-Length", "0")
                    .encode(Head.LineEnd.CR_LF)));
            afterRefusal(env);
        } else if (file == null || (!byDigest && !file.name().equals(decoded(request.group(3))))) {
            refuse("404 Not Found", env);
            afterRefusal(env);
        } else {
            respond(head, head.line().startsWith("GET"), index, file, env);
        }
    }

    private void respond(Head head, boolean body, long index, Offered file, Env<? super TransferOutput> env) {
        Optional<String> wanted = head.value("Range");
        Optional<ByteRange> range = wanted.isEmpty()
                ? Optional.of(new ByteRange(0, file.size() - 1))
                : ByteRange.parseRange(wanted.get(), file.size());
        if (range.isEmpty()) {
            env.out(new TransferOutput.Send(new Head("HTTP/1.1 416 Range Not Satisfiable")
                    .with("Content-Range", "bytes */" + file.size())
                    .with("Content-Length", "0")
                    .encode(Head.LineEnd.CR_LF)));
            afterRefusal(env);
            return;
        }
        ByteRange part = range.get();
        Head response = new Head(wanted.isEmpty() ? "HTTP/1.1 200 OK" : "HTTP/1.1 206 Partial Content")
                .with("Content-Type", "application/binary")
                .with("Content-Length", String.valueOf(part.length()));
        if (wanted.isPresent()) {
            response = response.with("Content-Range", "bytes " + part.from() + "-" + part.to() + "/" + file.size());
        }
        env.out(new TransferOutput.Send(response.encode(Head.LineEnd.CR_LF)));
        if (body && part.length() > 0) {
            serving = true;
            env.out(new TransferOutput.Serve(index, part.from(), part.length()));
        } else {
            afterRefusal(env);
        }
    }

    private static String upperCaseDigest(String urn) {
        int digits = urn.lastIndexOf(':') + 1;
        return urn.substring(0, digits) + urn.substring(digits).toUpperCase(Locale.ROOT);
    }

    private static String decoded(String name) {
        try {
            // In a URL path, a plus sign is literal.
            return URLDecoder.decode(name.replace("+", "%2B"), StandardCharsets.UTF_8);
        } catch (IllegalArgumentException e) {
            return name;
        }
    }

    private void refuse(String status, Env<? super TransferOutput> env) {
        env.out(new TransferOutput.Send(
                new Head("HTTP/1.1 " + status).with("Content-Length", "0").encode(Head.LineEnd.CR_LF)));
    }

    private void afterRefusal(Env<? super TransferOutput> env) {
        if (!keepAlive) {
            end(env);
        }
    }

    private void end(Env<? super TransferOutput> env) {
        finished = true;
        env.out(new TransferOutput.Done());
    }

    private void fail(String code, String reason, Env<? super TransferOutput> env) {
        finished = true;
        env.out(new TransferOutput.Failed(code, reason));
    }
}
