package dev.starling.internal.core.http;

/**
 * The limits of a received head. All sizes include the line ends.
 *
 * @param lineBytesMax the longest start line
 * @param headersBytesMax the longest rest of the head
 * @param bytesMax the longest start line and rest together
 * @param emptyLinesMax how many empty lines before the start line are ignored (RFC 9112 §2.2)
 */
public record HeadLimits(int lineBytesMax, int headersBytesMax, int bytesMax, int headersMax, int emptyLinesMax) {
    /** Returns limits for the whole head, which must begin at once. */
    public static HeadLimits of(int bytesMax, int headersMax) {
        return new HeadLimits(bytesMax, bytesMax, bytesMax, headersMax, 0);
    }
}
