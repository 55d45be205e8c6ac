package dev.starling.internal.http.site;

import java.security.SecureRandom;
import java.util.Base64;

/**
 * Generates the access token that proves that a request comes from the user who started the program. It is printed once
 * in the fragment of the page's URL, which browsers do not transmit, and is then sent in a header.
 */
public final class Token {
    private static final int BYTES = 32;

    private Token() {}

    /** Returns a new token: 32 random bytes in URL-safe Base64. */
    public static String random() {
        byte[] bytes = new byte[BYTES];
        new SecureRandom().nextBytes(bytes);
        return Base64.getUrlEncoder().withoutPadding().encodeToString(bytes);
    }
}
