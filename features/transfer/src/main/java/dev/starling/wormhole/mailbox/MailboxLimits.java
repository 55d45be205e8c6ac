package dev.starling.wormhole.mailbox;

import java.time.Duration;

/**
 * The storage limits of a mailbox server.
 *
 * @param mailboxes the maximum number of mailboxes
 * @param mailboxBytes the total size of the messages in one mailbox
 * @param bytes the total size of all messages
 * @param idle the time after which a mailbox without connected clients is removed
 */
public record MailboxLimits(int mailboxes, long mailboxBytes, long bytes, Duration idle) {
    /** Limits that allow a text of a million characters, and a thousand users at once. */
    public static final MailboxLimits DEFAULT = new MailboxLimits(2_000, 4 << 20, 12 << 20, Duration.ofMinutes(11));
}
