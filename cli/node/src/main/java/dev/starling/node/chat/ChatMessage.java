package dev.starling.node.chat;

import java.nio.charset.StandardCharsets;
import java.time.Instant;

/**
 * A message of a private chat.
 *
 * @param id a random number, by which a repeated message is recognized
 * @param own whether this side wrote it
 * @param at the time by the writer's clock
 * @param pending whether an own message is not yet delivered, or the contact's message is not yet read
 */
public record ChatMessage(long id, boolean own, Instant at, String text, boolean pending) {
    public static final int TEXT_BYTES_MAX = 64 << 10;

    /** The end of the year 9999. */
    private static final long EPOCH_MS_MAX = 253_402_300_799_000L;

    /** Creates a pending message. A time that no calendar can show is clamped. */
    static ChatMessage pending(long id, boolean own, long epochMs, String text) {
        return new ChatMessage(id, own, Instant.ofEpochMilli(Math.clamp(epochMs, 0, EPOCH_MS_MAX)), text, true);
    }

    ChatMessage settled() {
        return new ChatMessage(id, own, at, text, false);
    }

    int textBytes() {
        return text.getBytes(StandardCharsets.UTF_8).length;
    }
}
