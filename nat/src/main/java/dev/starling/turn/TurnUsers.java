package dev.starling.turn;

import dev.starling.core.Bytes;
import dev.starling.identity.Hashes;
import dev.starling.stun.StunSeal;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * Who may use a server: people with a password, and whoever was given credentials for some time by somebody who knows the server's
 * secret. The latter are what servers of web pages hand out (coturn's {@code use-auth-secret}): the name is {@code EXPIRY:NAME} with the
 * second since 1970 at which it ends, the password the HMAC-SHA-1 of the name.
 */
public final class TurnUsers {
    private static final int SECONDS_DIGITS_MAX = 18;

    private final String realm;
    private final Map<String, Bytes> keys = new HashMap<>();
    private final @Nullable String secret;

    /**
     * Users of one server.
     *
     * @param realm of the server, which passwords belong to
     * @param passwords by name
     * @param secret for credentials that end; empty for none
     */
    public TurnUsers(String realm, Map<String, String> passwords, Optional<String> secret) {
        this.realm = realm;
        this.secret = secret.orElse(null);
        passwords.forEach((name, password) -> keys.put(name, StunSeal.longTermKey(name, realm, password)));
    }

    String realm() {
        return realm;
    }

    /** What a user's requests are signed with; empty for a stranger, and where the time of a name is over. */
    Optional<Bytes> key(String name, long epochMs) {
        Bytes known = keys.get(name);
        if (known != null || secret == null) {
            return Optional.ofNullable(known);
        }
        return endsMs(name) > epochMs
                ? Optional.of(StunSeal.longTermKey(name, realm, password(name, secret)))
                : Optional.empty();
    }

    /** When a name ends; 0 for one that does not say so. */
    private static long endsMs(String name) {
        int colon = name.indexOf(':');
        String digits = colon < 0 ? name : name.substring(0, colon);
        boolean number = !digits.isEmpty()
                && digits.length() <= SECONDS_DIGITS_MAX
                && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        return number ? Math.min(Long.parseLong(digits), Long.MAX_VALUE / 1000) * 1000 : 0;
    }

    /** The password of a name that says when it ends. */
    public static String password(String name, String secret) {
        byte[] seal =
                Hashes.hmacSha1(Bytes.utf8(secret).shared(), Bytes.utf8(name).shared());
        return Base64.getEncoder().encodeToString(seal);
    }

    /** Who it is, whenever his credentials end: limits are by user. */
    static String account(String name) {
        int colon = name.indexOf(':');
        return colon >= 0 && endsMs(name) > 0 ? name.substring(colon + 1) : name;
    }
}
