package dev.starling.cli.topic;

import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.frame.TextStyle;
import dev.starling.core.Bytes;
import dev.starling.encoding.PeerId;
import dev.starling.topics.TopicMessage;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Formats the messages of a topic. */
final class TopicMessageFormatter {
    /** The number of trailing characters shown, because all Ed25519 peer ids have the same prefix. */
    private static final int SENDER_CHARS = 8;

    private static final int BYTES_SHOWN = 32;

    private TopicMessageFormatter() {}

    /** Formats a message as JSON. */
    static JsonEvent json(TopicMessage message) {
        return new MessageEvent(
                message.topic(),
                message.from().map(Object::toString).orElse(null),
                utf8(message.content()),
                Base64.getEncoder().encodeToString(message.content().backingArray()),
                message.id().hex());
    }

    /** Formats a message as one line that is safe for a terminal. */
    static String line(TopicMessage message, TextStyle paint) {
        String sender = message.from().map(from -> paint.strong(brief(from))).orElse(paint.faint("unsigned"));
        return sender + "  "
                + utf8(message.content())
                        .map(TerminalText::inline)
                        .orElseGet(() -> paint.faint(binary(message.content())));
    }

    /** Returns the last characters of a peer id. */
    static String brief(PeerId peer) {
        String text = peer.toString();
        return text.substring(text.length() - SENDER_CHARS);
    }

    private static String binary(Bytes content) {
        int shown = Math.min(BYTES_SHOWN, content.length());
        String hex = HexFormat.of().formatHex(content.backingArray(), 0, shown);
        return "(" + content.length() + " bytes of binary data: " + hex + (shown < content.length() ? "…" : "") + ")";
    }

    private static Optional<String> utf8(Bytes bytes) {
        try {
            return Optional.of(StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes.backingArray()))
                    .toString());
        } catch (CharacterCodingException binary) {
            return Optional.empty();
        }
    }

    record MessageEvent(String topic, @Nullable String from, Optional<String> text, String base64, String messageId)
            implements JsonEvent {}
}
