package dev.starling.wormhole.mailbox;

import java.time.Duration;

/**
 * How much a mailbox server keeps for others.
 *
 * @param mailboxes of all together; another one is refused
 * @param mailboxBytes all messages of one
 * @param bytes all messages of all
 * @param idle after which a mailbox goes that nobody is connected to
 */
public record MailboxLimits(int mailboxes, long mailboxBytes, long bytes, Duration idle) {
    /** A text of a million letters fits into a mailbox, and a thousand people into the server. */
    public static final MailboxLimits DEFAULT = new MailboxLimits(2_000, 4 << 20, 12 << 20, Duration.ofMinutes(11));
}
