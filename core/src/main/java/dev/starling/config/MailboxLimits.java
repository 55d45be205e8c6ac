package dev.starling.config;

import java.time.Duration;

/** The storage limits of a mailbox server. */
public final class MailboxLimits extends ImmutableSettings<MailboxLimits> {
    /** Limits that allow a text of a million characters, and a thousand users at once. */
    public static final MailboxLimits DEFAULT = new MailboxLimits();

    private int mailboxes = 2_000;
    private long mailboxBytes = 4 << 20;
    private long bytes = 12 << 20;
    private Duration idle = Duration.ofMinutes(11);

    private MailboxLimits() {}

    /** Returns the maximum number of mailboxes. */
    public int mailboxes() {
        return mailboxes;
    }

    /** Returns a copy with another value for {@link #mailboxes()}. */
    public MailboxLimits mailboxes(int value) {
        return with(copy -> copy.mailboxes = value);
    }

    /** Returns the total size of the messages in one mailbox. */
    public long mailboxBytes() {
        return mailboxBytes;
    }

    /** Returns a copy with another value for {@link #mailboxBytes()}. */
    public MailboxLimits mailboxBytes(long value) {
        return with(copy -> copy.mailboxBytes = value);
    }

    /** Returns the total size of all messages. */
    public long bytes() {
        return bytes;
    }

    /** Returns a copy with another value for {@link #bytes()}. */
    public MailboxLimits bytes(long value) {
        return with(copy -> copy.bytes = value);
    }

    /** Returns the time after which a mailbox without connected clients is removed. */
    public Duration idle() {
        return idle;
    }

    /** Returns a copy with another value for {@link #idle()}. */
    public MailboxLimits idle(Duration value) {
        return with(copy -> copy.idle = value);
    }
}
