package dev.starling.config;

import dev.starling.core.IpAddress;
import dev.starling.encoding.PeerId;
import java.util.Optional;

/**
 * A request that a server has refused, or a client whose access it has revoked. It contains no text from the client and
 * no secret, so it can be logged.
 *
 * @param service {@code relay}, {@code mailbox}, {@code transit} or {@code turn}
 * @param request what was refused, such as {@code reservation} or {@code connection}
 * @param reason one of the constants of this class, or a status code of the protocol
 * @param address the client's address, if it is known
 * @param peer the client's peer id, if the protocol has one
 */
public record Refusal(
        String service, String request, String reason, Optional<IpAddress> address, Optional<PeerId> peer) {
    /** The client is not on the allow-list. */
    public static final String NOT_ALLOWED = "not-allowed";
    /** The client had been admitted, but a new allow-list excludes it. */
    public static final String REVOKED = "revoked";
    /** The server has reached a limit on connections, allocations or storage. */
    public static final String FULL = "full";
    /** The client has used up its own share. */
    public static final String QUOTA = "quota";
    /** All clients together exceed the total bandwidth. */
    public static final String BANDWIDTH = "bandwidth";
    /** The user name or the password is wrong or has expired. */
    public static final String CREDENTIALS = "credentials";
    /** The request violates the protocol. */
    public static final String MALFORMED = "malformed";
}
