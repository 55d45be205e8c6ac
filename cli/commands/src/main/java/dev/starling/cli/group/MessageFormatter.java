package dev.starling.cli.group;

import dev.starling.cli.frame.JsonEvent;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.frame.TextStyle;
import dev.starling.core.Bytes;
import dev.starling.peer.Message;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Formats a received group message. */
final class MessageFormatter {
    private static final int SENDER_DIGITS = 8;
    private static final int BYTES_SHOWN = 32;

    private MessageFormatter() {}

    /** Formats the message as JSON. */
    static JsonEvent json(Message message, String cluster) {
        return new MessageEvent(
                cluster,
                message.verified() && !message.signer().isEmpty()
                        ? message.signer().hex()
                        : null,
                Optional.ofNullable(utf8(message.payload())),
                Base64.getEncoder().encodeToString(message.payload().backingArray()),
                message.packetId().hex(),
                message.hops());
    }

    /** Formats the message as one line that is safe for a terminal. */
    static String line(Message message, TextStyle paint) {
        String sender = message.verified() && !message.signer().isEmpty()
                ? paint.strong(message.signer().hex().substring(0, SENDER_DIGITS))
                : paint.faint("unproven");
        String text = utf8(message.payload());
        return sender + "  " + (text == null ? paint.faint(binary(message.payload())) : TerminalText.inline(text));
    }

    private static String binary(Bytes payload) {
        int shown = Math.min(BYTES_SHOWN, payload.length());
        String hex = HexFormat.of().formatHex(payload.backingArray(), 0, shown);
        return "(" + payload.length() + " bytes of binary data: " + hex + (shown < payload.length() ? "…" : "") + ")";
    }

    /** Decodes the bytes, or returns null if they are not valid UTF-8. */
    static @Nullable String utf8(Bytes bytes) {
        try {
            return StandardCharsets.UTF_8
                    .newDecoder()
                    .decode(ByteBuffer.wrap(bytes.backingArray()))
                    .toString();
        } catch (CharacterCodingException binary) {
            return null;
        }
    }

    record MessageEvent(
            String cluster, @Nullable String from, Optional<String> text, String base64, String packetId, long hops)
            implements JsonEvent {}
}
