package dev.starling.internal.nat.turn;

import dev.starling.core.Bytes;
import dev.starling.core.Endpoint;
import dev.starling.core.Env;
import dev.starling.core.IpAddress;
import dev.starling.internal.nat.stun.StunAttribute;
import dev.starling.internal.nat.stun.StunMessage;
import dev.starling.internal.nat.stun.StunSeal;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Authenticates TURN requests with the long-term credential mechanism (RFC 8489 §9.2.4). */
final class Authenticator {
    /** The result of an authentication. */
    sealed interface Result {}

    /**
     * The client knows a password, and its nonce proves that it receives datagrams at its source address.
     *
     * @param key the client's message integrity key
     */
    record Authenticated(User user, Bytes key) implements Result {}

    /**
     * The request is rejected, and the client has to send a new one.
     *
     * @param challenge whether the error response includes a realm and a nonce
     */
    record Rejected(int code, String reason, boolean challenge) implements Result {}

    /** The unit that quotas apply to: an account at one IP address. */
    record User(String account, IpAddress from) {}

    private static final int BAD_REQUEST = 400;

    private TurnUsers users;
    private final NonceIssuer nonces = new NonceIssuer();

    Authenticator(TurnUsers users) {
        this.users = users;
    }

    void users(TurnUsers next) {
        users = next;
    }

    TurnUsers users() {
        return users;
    }

    /**
     * Authenticates a request.
     *
     * @param allocation the client's existing allocation, or null. Credentials that were valid when it was created remain
     *     valid for it
     */
    Result check(StunMessage request, byte[] data, Endpoint from, @Nullable Allocation allocation, Env<?> env) {
        if (!StunSeal.of(data).isOn(data)) {
            return new Rejected(TurnCodec.UNAUTHORIZED, "Unauthorized", true);
        }
        Optional<String> name = request.text(StunAttribute.USERNAME);
        Optional<String> nonce = request.text(StunAttribute.NONCE);
        if (name.isEmpty()
                || nonce.isEmpty()
                || request.text(StunAttribute.REALM).isEmpty()) {
            return new Rejected(BAD_REQUEST, "Bad Request", false);
        }
        Optional<Bytes> key = users.key(name.get(), allocation == null ? env.epochMs() : allocation.sinceMs);
        if (key.isEmpty() || !StunSeal.of(data).isValid(data, key.get())) {
            return new Rejected(TurnCodec.UNAUTHORIZED, "Unauthorized", true);
        }
        if (!nonces.isFresh(nonce.get(), from, env)) {
            return new Rejected(TurnCodec.STALE_NONCE, "Stale Nonce", true);
        }
        return new Authenticated(new User(users.account(name.get()), from.ip()), key.get());
    }

    /** Returns the REALM and NONCE attributes that an unauthenticated client needs for its next request. */
    StunAttribute[] challenge(Endpoint from, Env<?> env) {
        return new StunAttribute[] {
            StunAttribute.text(StunAttribute.REALM, users.realm()),
            StunAttribute.text(StunAttribute.NONCE, nonces.issue(from, env))
        };
    }
}
