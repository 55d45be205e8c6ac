package dev.starling.wormhole.mailbox;

/** What happens to a mailbox server. */
public sealed interface MailboxInput {
    /** Somebody has connected by WebSocket; the number is never used twice. */
    record Joined(long visitor) implements MailboxInput {}

    /** A message of theirs, in a text frame or a binary one. */
    record Said(long visitor, String text) implements MailboxInput {}

    /** Their connection has ended. */
    record Left(long visitor) implements MailboxInput {}

    /** The deadline has come. */
    record Tick() implements MailboxInput {}
}
