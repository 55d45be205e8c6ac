package dev.starling.webrtc;

import dev.starling.core.Bytes;

/**
 * A message from a {@link DataChannel}.
 *
 * @param data the content, which is UTF-8 for a text message
 * @param isText whether the sender sent a string
 */
public record ChannelMessage(Bytes data, boolean isText) {
    /** Returns the content as text. Malformed UTF-8 is replaced with U+FFFD. */
    public String text() {
        return data.text();
    }
}
