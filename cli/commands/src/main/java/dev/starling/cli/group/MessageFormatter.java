package dev.starling.cli.group;

import dev.starling.cli.frame.JsonLine;
import dev.starling.cli.frame.TerminalText;
import dev.starling.cli.frame.TextStyle;
import dev.starling.core.Bytes;
import dev.starling.peer.Message;
import java.nio.ByteBuffer;
import java.nio.charset.CharacterCodingException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.HexFormat;
import org.jspecify.annotations.Nullable;

/** Formats a received group message. */
final class MessageFormatter {
    private static final int SENDER_DIGITS = 8;
    private static final int BYTES_SHOWN = 32;

    private MessageFormatter() {}

    /** Formats the message as JSON. */
    static JsonLine json(Message message, String cluster) {
        JsonLine line = JsonLine.event("message").with("cluster", cluster);
        if (message.verified() && !message.signer().isEmpty()) {
            line.with("from", message.signer().hex());
        } else {
            line.withNull("from");
        }
        String text = utf8(message.payload());
        if (text != null) {
            line.with("text", text);
        }
        return line.with(
                        "base64",
                        Base64.getEncoder().encodeToString(message.payload().backingArray()))
                .with("packetId", message.packetId().hex())
                .with("hops", message.hops());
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
}
