package dev.starling.internal.transfer.wormhole.mailbox;

/** An input of {@link MailboxServer}. */
public sealed interface MailboxInput {
    /** A client has connected by WebSocket. Its number is never reused. */
    record Joined(long visitor) implements MailboxInput {}

    /** A client has sent a message, in a text or a binary frame. */
    record Said(long visitor, String text) implements MailboxInput {}

    /** A client's connection has ended. */
    record Left(long visitor) implements MailboxInput {}

    /** The deadline has passed. */
    record Tick() implements MailboxInput {}
}
