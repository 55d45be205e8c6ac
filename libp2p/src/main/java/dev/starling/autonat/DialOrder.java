package dev.starling.autonat;

import dev.starling.encoding.LengthPrefixed;
import dev.starling.encoding.Multiaddr;
import java.nio.ByteBuffer;

/**
 * What a server is to dial, once it was asked in order and paid where that is due.
 *
 * @param index of the address in the question
 * @param nonce to be said over the new connection
 */
public record DialOrder(int index, Multiaddr address, long nonce) {
    /** The answer of a server that has no time for it after all. */
    public ByteBuffer rejection() {
        return LengthPrefixed.framed(new DialMessage.Response(DialMessage.Response.REJECTED, 0, 0).encoded());
    }

    /** The answer, as it stands on the wire: what became of the dial, and of the nonce over it. */
    public ByteBuffer answer(boolean dialed, boolean told) {
        int outcome = !dialed
                ? DialMessage.Response.DIAL_ERROR
                : told ? DialMessage.Response.OK : DialMessage.Response.DIAL_BACK_ERROR;
        return LengthPrefixed.framed(new DialMessage.Response(DialMessage.Response.OK, index, outcome).encoded());
    }
}
