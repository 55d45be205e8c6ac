package dev.starling.wormhole.mailbox;

/** What a mailbox server wants to be done. */
public sealed interface MailboxOutput {
    /** A text, in a text frame: some programs understand nothing else. */
    record Send(long visitor, String text) implements MailboxOutput {}

    /** A connection is to be closed, with the reason for its person. */
    record Dismiss(long visitor, String reason) implements MailboxOutput {}

    /** Something has changed that is worth keeping over a restart: {@link MailboxServer#snapshot}. */
    record Changed() implements MailboxOutput {}
}
