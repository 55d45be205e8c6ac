package dev.starling.internal.core.http;

import java.util.List;
import java.util.Optional;
import java.util.regex.Pattern;

/**
 * How the end of a body is recognized (RFC 9112 §6).
 *
 * @param length the number of bytes if the kind is {@code LENGTH}
 */
public record Framing(Kind kind, long length) {
    public enum Kind {
        LENGTH,
        CHUNKED,
        END_OF_STREAM
    }

    public static final Framing EMPTY = ofLength(0);
    public static final Framing CHUNKED = new Framing(Kind.CHUNKED, 0);
    public static final Framing END_OF_STREAM = new Framing(Kind.END_OF_STREAM, 0);

    private static final Pattern DIGITS = Pattern.compile("[0-9]{1,18}");

    public static Framing ofLength(long length) {
        return new Framing(Kind.LENGTH, length);
    }

    /** Returns the framing for a length from an application, where −1 means unknown. */
    public static Framing ofDeclared(long length) {
        if (length < -1) {
            throw new IllegalArgumentException("a body's length must be -1 (unknown) or more, but is " + length);
        }
        return length == -1 ? CHUNKED : ofLength(length);
    }

    /** Returns whether a response with this status never has a body. */
    public static boolean forbidsBody(int status) {
        return status == 204 || status == 304;
    }

    /**
     * Returns the framing that a received head declares.
     *
     * @throws HttpException with 400 if it is ambiguous, or 501 for another transfer coding
     */
    public static Optional<Framing> of(Head head, Syntax syntax) throws HttpException {
        Optional<String> coding = head.value("Transfer-Encoding");
        List<String> lengths = head.values("Content-Length");
        if (syntax == Syntax.TOLERANT) {
            // RFC 2616 had the coding "identity", and RFC 9110 §8.6 lets a recipient accept a repeated length.
            coding = coding.filter(name -> !name.equalsIgnoreCase("identity"));
            lengths =
                    coding.isPresent() ? List.of() : lengths.stream().distinct().toList();
        }
        if (coding.isPresent() && !lengths.isEmpty()) {
            throw HttpException.malformed("it has both Transfer-Encoding and Content-Length");
        }
        if (coding.isPresent() && !coding.get().equalsIgnoreCase("chunked")) {
            throw new HttpException(
                    501, "the transfer coding " + Head.quote(coding.get()) + " is not supported; use chunked");
        }
        if (lengths.isEmpty()) {
            return coding.map(chunked -> CHUNKED);
        }
        if (lengths.size() > 1 || !DIGITS.matcher(lengths.getFirst()).matches()) {
            throw HttpException.malformed("its Content-Length is " + Head.quote(String.join(",", lengths)));
        }
        return Optional.of(ofLength(Long.parseLong(lengths.getFirst())));
    }

    /** Returns the header that declares this framing. */
    public Optional<Head.Header> header() {
        return switch (kind) {
            case LENGTH -> Optional.of(new Head.Header("Content-Length", Long.toString(length)));
            case CHUNKED -> Optional.of(new Head.Header("Transfer-Encoding", "chunked"));
            case END_OF_STREAM -> Optional.empty();
        };
    }
}
