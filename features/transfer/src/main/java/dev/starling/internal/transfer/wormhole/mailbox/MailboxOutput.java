package dev.starling.internal.transfer.wormhole.mailbox;

/** An output of {@link MailboxServer}. */
public sealed interface MailboxOutput {
    /** Sends a message in a text frame, because some clients accept no other kind. */
    record Send(long visitor, String text) implements MailboxOutput {}

    /** Closes a connection with a human-readable reason. */
    record Dismiss(long visitor, String reason) implements MailboxOutput {}

    /** Signals that the persistent state has changed; see {@link MailboxServer#snapshot}. */
    record Changed() implements MailboxOutput {}
}
