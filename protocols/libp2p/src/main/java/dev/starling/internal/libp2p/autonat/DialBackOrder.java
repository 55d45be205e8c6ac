package dev.starling.internal.libp2p.autonat;

import dev.starling.encoding.Multiaddr;
import dev.starling.internal.core.encoding.LengthPrefixed;
import java.nio.ByteBuffer;

/**
 * The dial-back that an AutoNAT v2 server has to perform after it has accepted a request and received any required dial
 * data.
 *
 * @param index the index of the address in the request
 * @param nonce the value to send on the new connection
 */
public record DialBackOrder(int index, Multiaddr address, long nonce) {
    /** Returns the encoded response that rejects the request, for a server that lacks the resources to dial. */
    public ByteBuffer rejection() {
        return LengthPrefixed.framed(new DialMessage.Response(DialMessage.Response.REJECTED, 0, 0).encoded());
    }

    /** Returns the encoded response that reports whether the dial succeeded and whether the nonce was delivered. */
    public ByteBuffer response(boolean dialed, boolean nonceDelivered) {
        int outcome = !dialed
                ? DialMessage.Response.DIAL_ERROR
                : nonceDelivered ? DialMessage.Response.OK : DialMessage.Response.DIAL_BACK_ERROR;
        return LengthPrefixed.framed(new DialMessage.Response(DialMessage.Response.OK, index, outcome).encoded());
    }
}
