package dev.starling.filesharing.gnutella.transfer;

import dev.starling.core.Env;
import dev.starling.core.Machine;
import dev.starling.internal.core.http.Head;
import dev.starling.internal.core.http.HeadReader;
import dev.starling.internal.core.http.HttpException;
import java.net.URLEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;

/**
 * The state machine that downloads a file over one connection. A server may return less than the requested range
 * (gtk-gnutella sends 512 KiB at a time), so the machine requests the remainder until the file is complete.
 */
public final class DownloadMachine implements Machine<TransferInput, TransferOutput> {
    private static final int RETRY_SECONDS = 60;

    private final long index;
    private final String name;
    private final long size;
    private final String host;
    private final String userAgent;
    private final HeadReader reader = new HeadReader();
    private long offset;
    /** The number of body bytes of the current response that have not arrived yet. */
    private long left;

    private boolean finished;

    /**
     * Creates a download.
     *
     * @param host the server as {@code address:port}, which HTTP/1.1 requires in each request
     * @param index the file index from the QueryHit
     * @param name the file name from the QueryHit
     * @param size the size of the whole file in bytes
     * @param offset the number of bytes that were downloaded earlier
     */
    public DownloadMachine(String host, long index, String name, long size, long offset, String userAgent) {
        if (offset < 0 || offset > size) {
            throw new IllegalArgumentException(
                    "the offset must be from 0 to the file size " + size + ", not " + offset);
        }
        this.host = host;
        this.index = index;
        this.name = name;
        this.size = size;
        this.offset = offset;
        this.userAgent = userAgent;
    }

    /** Returns the number of bytes downloaded so far, which is the offset at which a later download resumes. */
    public long offset() {
        return offset;
    }

    @Override
    public void handle(TransferInput input, Env<? super TransferOutput> env) {
        if (finished) {
            return;
        }
        switch (input) {
            case TransferInput.Begin in -> requestRemainder(env);
            case TransferInput.Received in -> received(in.data(), env);
            case TransferInput.Served in ->
                throw new IllegalStateException("Served is not a valid input for a download");
            case TransferInput.Ended in -> fail("closed", "the connection ended after " + offset + " bytes", env);
        }
    }

    private void requestRemainder(Env<? super TransferOutput> env) {
        if (offset == size) {
            finished = true;
            env.out(new TransferOutput.Done());
            return;
        }
        String path = URLEncoder.encode(name, StandardCharsets.UTF_8).replace("+", "%20");
        env.out(new TransferOutput.Send(new Head("GET /get/" + index + "/" + path + " HTTP/1.1")
                .with("Host", host)
                .with("User-Agent", userAgent)
                .with("Connection", "Keep-Alive")
                .with("Range", "bytes=" + offset + "-" + (size - 1))
                .encode(Head.LineEnd.CR_LF)));
    }

    private void received(ByteBuffer data, Env<? super TransferOutput> env) {
        while (data.hasRemaining() && !finished) {
            if (left > 0) {
                content(data, env);
                continue;
            }
            try {
                Head head = reader.read(data);
                if (head != null) {
                    onResponse(head, env);
                }
            } catch (HttpException | IllegalArgumentException e) {
                fail("bad-head", String.valueOf(e.getMessage()), env);
            }
        }
    }

    private void content(ByteBuffer data, Env<? super TransferOutput> env) {
        int length = (int) Math.min(left, data.remaining());
        env.out(new TransferOutput.Content(offset, data.slice(data.position(), length)));
        data.position(data.position() + length);
        offset += length;
        left -= length;
        if (left == 0) {
            requestRemainder(env);
        }
    }

    private void onResponse(Head head, Env<? super TransferOutput> env) {
        String status = status(head.line());
        if (status.equals("503")) {
            finished = true;
            env.out(new TransferOutput.Busy((int)
                    Math.min(Integer.MAX_VALUE, number(head, "Retry-After").orElse((long) RETRY_SECONDS))));
            return;
        }
        if (!status.equals("200") && !status.equals("206")) {
            fail("refused", "HTTP " + status, env);
            return;
        }
        long from = 0;
        Optional<Long> length = number(head, "Content-Length");
        Optional<String> range = head.value("Content-Range");
        if (range.isPresent()) {
            Optional<ByteRange> contentRange = ByteRange.parseContentRange(range.get());
            if (contentRange.isEmpty()) {
                fail("bad-range", "invalid Content-Range header", env);
                return;
            }
            from = contentRange.get().from();
            length = Optional.of(contentRange.get().length());
        }
        if (from != offset || length.isEmpty() || length.get() < 1 || length.get() > size - offset) {
            fail(
                    "bad-range",
                    "requested offset " + offset + ", but got " + length.orElse(-1L) + " bytes at offset " + from,
                    env);
            return;
        }
        left = length.get();
    }

    private static String status(String line) {
        String[] words = line.split(" ", 3);
        return words.length >= 2 && words[0].startsWith("HTTP/1.") && words[1].matches("\\d{3}") ? words[1] : "?";
    }

    private static Optional<Long> number(Head head, String name) {
        return head.value(name).filter(value -> value.matches("\\d{1,18}")).map(Long::parseLong);
    }

    private void fail(String code, String reason, Env<? super TransferOutput> env) {
        finished = true;
        env.out(new TransferOutput.Failed(code, reason));
    }
}
