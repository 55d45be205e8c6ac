package dev.starling.http;

import dev.starling.internal.core.headers.Head;
import dev.starling.peer.PeerException;
import java.util.Optional;

/**
 * How the end of a body is recognized (RFC 9112, section 6).
 *
 * @param length the number of bytes if the kind is {@code LENGTH}
 */
record Framing(Kind kind, long length) {
    enum Kind {
        LENGTH,
        CHUNKED,
        END_OF_STREAM
    }

    static final Framing EMPTY = ofLength(0);
    static final Framing CHUNKED = new Framing(Kind.CHUNKED, 0);
    static final Framing END_OF_STREAM = new Framing(Kind.END_OF_STREAM, 0);

    static Framing ofLength(long length) {
        return new Framing(Kind.LENGTH, length);
    }

    /** Returns the framing for a length from an application, where −1 means unknown. */
    static Framing ofDeclared(long length) {
        if (length < -1) {
            throw new IllegalArgumentException("a body's length must be -1 (unknown) or more, but is " + length);
        }
        return length == -1 ? CHUNKED : ofLength(length);
    }

    /** Returns whether a response with this status never has a body. */
    static boolean forbidsBody(int status) {
        return status == 204 || status == 304;
    }

    /**
     * Returns the framing that a received head declares.
     *
     * @throws PeerException with {@code PROTOCOL} if it is ambiguous, or {@code UNSUPPORTED} for another transfer coding
     */
    static Optional<Framing> of(Head head) {
        Optional<String> coding = head.value("Transfer-Encoding");
        Optional<String> length = head.value("Content-Length");
        if (coding.isPresent() && length.isPresent()) {
            throw MessageReader.malformed("it has both Transfer-Encoding and Content-Length");
        }
        if (coding.isPresent()) {
            if (!coding.get().equalsIgnoreCase("chunked")) {
                throw new PeerException(
                        PeerException.Code.UNSUPPORTED,
                        "the transfer coding " + Fields.quote(coding.get()) + " is not supported; use chunked");
            }
            return Optional.of(CHUNKED);
        }
        if (length.isPresent() && !length.get().matches("[0-9]{1,18}")) {
            throw MessageReader.malformed("its Content-Length is " + Fields.quote(length.get()));
        }
        return length.map(digits -> ofLength(Long.parseLong(digits)));
    }

    /** Returns the header that declares this framing. */
    Optional<Head.Header> header() {
        return switch (kind) {
            case LENGTH -> Optional.of(new Head.Header("Content-Length", Long.toString(length)));
            case CHUNKED -> Optional.of(new Head.Header("Transfer-Encoding", "chunked"));
            case END_OF_STREAM -> Optional.empty();
        };
    }
}
