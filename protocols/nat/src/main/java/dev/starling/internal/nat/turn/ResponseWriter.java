package dev.starling.internal.nat.turn;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Env;
import dev.starling.internal.nat.stun.StunAttribute;
import dev.starling.internal.nat.stun.StunCodec;
import dev.starling.internal.nat.stun.StunMessage;
import dev.starling.internal.nat.stun.StunSeal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Sends the response to one request, on the 5-tuple on which the request arrived. The response has MESSAGE-INTEGRITY if
 * the client is authenticated, and FINGERPRINT if the request has it. An unauthenticated client may have spoofed its
 * address, so it receives at most three times the size of its request.
 *
 * @param data the request as it was received
 * @param key the integrity key of an authenticated client, or null
 */
record ResponseWriter(
        FiveTuple client,
        StunMessage request,
        byte[] data,
        @Nullable Bytes key) {
    private static final int AMPLIFICATION_MAX = 3;

    void success(Env<? super DatagramOutput<Void>> env, List<StunAttribute> attributes) {
        send(env, StunMessage.Type.SUCCESS, attributes);
    }

    /**
     * Sends an error response. Returns false if it would exceed the amplification limit even without a reason phrase.
     */
    boolean refuse(Env<? super DatagramOutput<Void>> env, int code, String reason, StunAttribute... more) {
        return refuse(env, StunAttribute.error(code, reason), more) || refuse(env, StunAttribute.error(code, ""), more);
    }

    private boolean refuse(Env<? super DatagramOutput<Void>> env, StunAttribute error, StunAttribute... more) {
        List<StunAttribute> attributes = new ArrayList<>(List.of(more));
        attributes.addFirst(error);
        return send(env, StunMessage.Type.ERROR, attributes);
    }

    private boolean send(Env<? super DatagramOutput<Void>> env, StunMessage.Type type, List<StunAttribute> attributes) {
        byte[] response = StunCodec.encode(request.answer(type, attributes));
        if (key != null) {
            response = StunSeal.SHA1.sign(response, key);
        }
        if (StunSeal.hasFingerprint(data)) {
            response = StunSeal.fingerprint(response);
        }
        if (key == null && response.length > AMPLIFICATION_MAX * data.length) {
            return false;
        }
        env.out(new DatagramOutput.Send<>(client.socket(), client.endpoint(), response));
        return true;
    }
}
