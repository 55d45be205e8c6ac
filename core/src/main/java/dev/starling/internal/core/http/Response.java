package dev.starling.internal.core.http;

import java.io.IOException;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** A final response whose head has been read, and whose body is still to be read. */
public record Response(int status, Head head, Framing framing, BodyInput body) {
    private static final Pattern STATUS_LINE = Pattern.compile("(?s)HTTP/1\\.[0-9] +([1-9][0-9]{2})([ \t].*)?");
    private static final int INTERIM_RESPONSES_MAX = 8;

    /**
     * Skips interim responses, and reads the head of the final one. It consumes no byte beyond that head.
     *
     * @param method the method of the request, which decides whether the response can have a body
     */
    public static Response read(Input in, String method, Syntax syntax, HeadLimits limits, long bodyBytesMax)
            throws IOException {
        HeadReader reader = new HeadReader(syntax, limits);
        for (int interim = 0; interim <= INTERIM_RESPONSES_MAX; interim++) {
            Head head = readHead(reader, in);
            int status = statusOf(head);
            if (status >= 200) {
                Framing framing = method.equals("HEAD") || method.equals("CONNECT") || Framing.forbidsBody(status)
                        ? Framing.EMPTY
                        : Framing.of(head, syntax).orElse(Framing.END_OF_STREAM);
                return new Response(status, head, framing, new BodyInput(in, framing, syntax, bodyBytesMax));
            }
        }
        throw HttpException.malformed("more than " + INTERIM_RESPONSES_MAX + " interim responses precede it");
    }

    /** A server of another protocol may send a greeting and then wait, so its first byte decides. */
    private static Head readHead(HeadReader reader, Input in) throws IOException {
        Head head = null;
        while (head == null) {
            if (reader.firstByte() >= 0 && reader.firstByte() != 'H') {
                throw HttpException.malformed("it does not begin with an HTTP status line");
            }
            head = reader.read(HeadReader.more(in));
        }
        return head;
    }

    private static int statusOf(Head head) throws HttpException {
        Matcher line = STATUS_LINE.matcher(head.line());
        if (!line.matches()) {
            throw HttpException.malformed(Head.quote(head.line()) + " is not an HTTP status line");
        }
        int status = Integer.parseInt(line.group(1));
        if (status == 101) {
            throw HttpException.malformed("it switches protocols, which the request did not ask for");
        }
        return status;
    }

    /** Returns whether the connection can carry another request after this body (RFC 9112 §9.3). */
    public boolean isPersistent() {
        return !framing.equals(Framing.END_OF_STREAM)
                && !head.has("Connection", "close")
                && (!head.line().startsWith("HTTP/1.0") || head.has("Connection", "keep-alive"));
    }
}
