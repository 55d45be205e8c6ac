package dev.starling.turn;

import dev.starling.core.Bytes;
import dev.starling.core.DatagramOutput;
import dev.starling.core.Env;
import dev.starling.stun.StunAttribute;
import dev.starling.stun.StunCodec;
import dev.starling.stun.StunMessage;
import dev.starling.stun.StunSeal;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * How one request is answered: on the way on which it came, signed where the client is known, with a fingerprint where it has one.
 * Whoever is not known may have forged his address and gets no more than three times what he sent.
 *
 * @param data the request as it came
 * @param key of a client that has proven who and where it is; null for others
 */
record Reply(
        Client client,
        StunMessage request,
        byte[] data,
        @Nullable Bytes key) {
    private static final int TIMES = 3;

    void success(Env<? super DatagramOutput<Void>> env, List<StunAttribute> attributes) {
        send(env, StunMessage.Type.SUCCESS, attributes);
    }

    /** False where even a refusal would be too long for its asker. */
    boolean refuse(Env<? super DatagramOutput<Void>> env, int code, String reason, StunAttribute... more) {
        return refuse(env, StunAttribute.error(code, reason), more) || refuse(env, StunAttribute.error(code, ""), more);
    }

    private boolean refuse(Env<? super DatagramOutput<Void>> env, StunAttribute error, StunAttribute... more) {
        List<StunAttribute> attributes = new ArrayList<>(List.of(more));
        attributes.addFirst(error);
        return send(env, StunMessage.Type.ERROR, attributes);
    }

    private boolean send(Env<? super DatagramOutput<Void>> env, StunMessage.Type type, List<StunAttribute> attributes) {
        byte[] answer = StunCodec.encode(request.answer(type, attributes));
        if (key != null) {
            answer = StunSeal.SHA1.sign(answer, key);
        }
        if (StunSeal.hasFingerprint(data)) {
            answer = StunSeal.fingerprint(answer);
        }
        if (key == null && answer.length > TIMES * data.length) {
            return false;
        }
        env.out(new DatagramOutput.Send<>(client.socket(), client.at(), answer));
        return true;
    }
}
