package dev.starling.internal.nat.turn;

import dev.starling.config.TurnCredentials;
import dev.starling.core.Bytes;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.nat.stun.StunSeal;
import java.util.Base64;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The credentials that a TURN server accepts: static passwords, and time-limited credentials derived from a shared
 * secret.
 *
 * <p>Web servers issue the latter kind (coturn's {@code use-auth-secret}). The user name is {@code EXPIRY:NAME}, with
 * the expiry in seconds since 1970, and the password is the HMAC-SHA-1 of the user name.
 */
public final class TurnUsers {
    private static final int SECONDS_DIGITS_MAX = 18;
    private static final String ISSUED_ACCOUNT = "issued";

    private final String realm;
    private final Map<String, Bytes> keys = new HashMap<>();
    private final @Nullable String secret;
    /** Whether the server still honours the credentials that it has issued; null if a web server issues them. */
    private final @Nullable BooleanSupplier issuing;

    /**
     * Creates the user database of one server.
     *
     * @param realm the server's realm, to which the passwords belong
     * @param passwords the static passwords by user name
     * @param secret the shared secret for time-limited credentials, or empty to accept only static passwords
     */
    public TurnUsers(String realm, Map<String, String> passwords, Optional<String> secret) {
        this(realm, passwords, secret, null);
    }

    /**
     * Creates the user database of a server that {@linkplain #issue issues} credentials to anyone who asks. They share one account, so
     * that a client gains no quota by asking again.
     *
     * @param honoured whether issued credentials are accepted at the moment; it must not block
     */
    public static TurnUsers issuing(
            String realm, Map<String, String> passwords, String secret, BooleanSupplier honoured) {
        return new TurnUsers(realm, passwords, Optional.of(secret), honoured);
    }

    /** Returns time-limited credentials for a client, which expire at a time in seconds since 1970. */
    public static TurnCredentials issue(String client, long expirySeconds, String secret) {
        String user = expirySeconds + ":" + client;
        return new TurnCredentials(user, password(user, secret));
    }

    private TurnUsers(
            String realm, Map<String, String> passwords, Optional<String> secret, @Nullable BooleanSupplier issuing) {
        this.issuing = issuing;
        this.realm = realm;
        this.secret = secret.orElse(null);
        passwords.forEach((name, password) -> keys.put(name, StunSeal.longTermKey(name, realm, password)));
    }

    String realm() {
        return realm;
    }

    /** Returns the user's message integrity key, or empty if the user is unknown or the credentials have expired. */
    Optional<Bytes> key(String name, long epochMs) {
        Bytes known = keys.get(name);
        if (known != null || secret == null) {
            return Optional.ofNullable(known);
        }
        return expiryMs(name) > epochMs && (issuing == null || issuing.getAsBoolean())
                ? Optional.of(StunSeal.longTermKey(name, realm, password(name, secret)))
                : Optional.empty();
    }

    /** Returns whether the credentials with which an account has logged in under earlier users are still accepted. */
    boolean stillAccepts(String account, TurnUsers earlier) {
        return earlier.keys.containsKey(account)
                ? Objects.equals(earlier.keys.get(account), keys.get(account))
                : Objects.equals(secret, earlier.secret) && (issuing == null || issuing.getAsBoolean());
    }

    /** Returns the expiry time in a user name, or 0 if the name has no expiry. */
    private static long expiryMs(String name) {
        int colon = name.indexOf(':');
        String digits = colon < 0 ? name : name.substring(0, colon);
        boolean number = !digits.isEmpty()
                && digits.length() <= SECONDS_DIGITS_MAX
                && digits.chars().allMatch(c -> c >= '0' && c <= '9');
        return number ? Math.min(Long.parseLong(digits), Long.MAX_VALUE / 1000) * 1000 : 0;
    }

    /** Returns the password for a time-limited user name. */
    public static String password(String name, String secret) {
        byte[] mac = Hashes.hmacSha1(
                Bytes.utf8(secret).backingArray(), Bytes.utf8(name).backingArray());
        return Base64.getEncoder().encodeToString(mac);
    }

    /** Returns the account name without any expiry prefix. Quotas apply per account. */
    String account(String name) {
        if (issuing != null && !keys.containsKey(name)) {
            return ISSUED_ACCOUNT;
        }
        int colon = name.indexOf(':');
        return colon >= 0 && expiryMs(name) > 0 ? name.substring(colon + 1) : name;
    }
}
