package dev.starling.turn;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.stun.StunAttribute;
import dev.starling.stun.StunMessage;
import dev.starling.stun.StunSeal;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Finds out who asks (RFC 8489 §9.2.4). */
final class Gate {
    /** What came of it. */
    sealed interface Verdict {}

    /**
     * Somebody who knows a password, and has been reached where he says he is.
     *
     * @param key what he signs with
     */
    record Known(User user, Bytes key) implements Verdict {}

    /**
     * Somebody who has to ask again.
     *
     * @param challenge whether he is told what to sign
     */
    record Refused(int code, String reason, boolean challenge) implements Verdict {}

    /** Whom limits are for. */
    record User(String account, IpAddress from) {}

    private static final int BAD_REQUEST = 400;

    private final TurnUsers users;
    private final Nonces nonces = new Nonces();

    Gate(TurnUsers users) {
        this.users = users;
    }

    /** @param lent what the asker has already: credentials that were good when it was lent stay good for it */
    Verdict check(StunMessage request, byte[] data, Endpoint from, @Nullable Allocation lent, Env<?> env) {
        if (!StunSeal.of(data).isOn(data)) {
            return new Refused(Turn.UNAUTHORIZED, "Unauthorized", true);
        }
        Optional<String> name = request.text(StunAttribute.USERNAME);
        Optional<String> nonce = request.text(StunAttribute.NONCE);
        if (name.isEmpty()
                || nonce.isEmpty()
                || request.text(StunAttribute.REALM).isEmpty()) {
            return new Refused(BAD_REQUEST, "Bad Request", false);
        }
        Optional<Bytes> key = users.key(name.get(), lent == null ? env.epochMs() : lent.sinceMs);
        if (key.isEmpty() || !StunSeal.of(data).isValid(data, key.get())) {
            return new Refused(Turn.UNAUTHORIZED, "Unauthorized", true);
        }
        if (!nonces.isFresh(nonce.get(), from, env)) {
            return new Refused(Turn.STALE_NONCE, "Stale Nonce", true);
        }
        return new Known(new User(TurnUsers.account(name.get()), from.ip()), key.get());
    }

    /** What a stranger needs to know to ask again. */
    StunAttribute[] challenge(Endpoint from, Env<?> env) {
        return new StunAttribute[] {
            StunAttribute.text(StunAttribute.REALM, users.realm()),
            StunAttribute.text(StunAttribute.NONCE, nonces.of(from, env))
        };
    }
}
