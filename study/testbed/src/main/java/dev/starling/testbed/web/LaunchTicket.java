package dev.starling.testbed.web;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.starling.internal.http.site.Site;
import dev.starling.internal.http.site.Token;
import dev.starling.internal.http.site.WebAnswer;
import java.security.MessageDigest;
import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A secret that a page can exchange once for the access token. A browser is started with the ticket instead of the token, because other
 * users can read its command line for as long as it runs. Thread-safe.
 */
final class LaunchTicket {
    /** Long enough for a browser's first start on a busy machine. */
    static final Duration LIFETIME = Duration.ofMinutes(2);

    private final String token;
    private final LongSupplier clockNs;
    private @Nullable String ticket;
    private long issuedNs;

    LaunchTicket(String token, LongSupplier clockNs) {
        this.token = token;
        this.clockNs = clockNs;
    }

    /** Returns the page's URL with a new ticket, which replaces any earlier one. */
    synchronized String issueUrl(int port) {
        ticket = Token.random();
        issuedNs = clockNs.getAsLong();
        return "http://localhost:" + port + "/#ticket=" + ticket;
    }

    /** Adds {@code POST /ticket} to a site. That path needs no token, but the server checks its host and origin. */
    Site addTo(Site site) {
        return request -> {
            if (!request.method().equals("POST") || !request.path().equals("/ticket")) {
                return site.answer(request);
            }
            try {
                return redeem(JsonBytes.field(request.body(), "ticket"));
            } catch (IllegalArgumentException e) {
                return WebAnswer.error(400, String.valueOf(e.getMessage()));
            }
        };
    }

    private synchronized WebAnswer redeem(String given) {
        if (ticket == null
                || !MessageDigest.isEqual(given.getBytes(UTF_8), ticket.getBytes(UTF_8))
                || clockNs.getAsLong() - issuedNs > LIFETIME.toNanos()) {
            return WebAnswer.error(
                    401, "the ticket is wrong, used or expired; open the address that the testbed printed");
        }
        ticket = null;
        return WebAnswer.json(JsonBytes.object(json -> json.writeStringProperty("token", token)));
    }
}
