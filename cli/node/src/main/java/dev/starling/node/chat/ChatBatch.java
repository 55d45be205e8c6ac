package dev.starling.node.chat;

import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;

/**
 * The one message of the chat protocol, which the two sides send in turns.
 *
 * @param messages the oldest messages that the other side has not acknowledged
 * @param stored the ids of the messages in the other side's last batch that are now on this side's disk
 * @param full whether this side could not store all of them
 * @param diskFailed whether the reason is the disk, and not the limit on unread messages
 */
record ChatBatch(List<ChatMessage> messages, List<Long> stored, boolean full, boolean diskFailed) {
    static final int MESSAGES_MAX = 256;

    /** A batch is closed once its texts have reached this size. */
    static final int TEXT_BYTES = 32 << 10;

    private static final int BYTES_MAX = 128 << 10;

    void write(Stream stream) {
        ProtoWriter batch = new ProtoWriter();
        for (ChatMessage message : messages) {
            batch.message(
                    1,
                    new ProtoWriter()
                            .fixed64(1, message.id())
                            .varint(2, message.at().toEpochMilli())
                            .text(3, message.text()));
        }
        stored.forEach(id -> batch.fixed64(2, id));
        batch.bool(3, full);
        byte[] body = (diskFailed ? batch.bool(4, true) : batch).toArray();
        stream.write(ByteBuffer.allocate(Integer.BYTES + body.length)
                .putInt(body.length)
                .put(body)
                .array());
    }

    /** Reads a batch, or throws with {@code PROTOCOL} if it is malformed or exceeds a limit. */
    static ChatBatch read(Stream stream) {
        int length = ByteBuffer.wrap(stream.readExactly(Integer.BYTES)).getInt();
        try {
            if (length < 0 || length > BYTES_MAX) {
                throw new IllegalArgumentException("it has " + Integer.toUnsignedString(length) + " bytes");
            }
            return decode(ProtoReader.of(stream.readExactly(length)));
        } catch (IllegalArgumentException e) {
            throw new PeerException(
                    PeerException.Code.PROTOCOL,
                    "the contact sent a malformed chat message (" + e.getMessage()
                            + "); check that both sides run a current version of Starling",
                    e);
        }
    }

    private static ChatBatch decode(ProtoReader reader) {
        List<ChatMessage> messages = new ArrayList<>();
        List<Long> stored = new ArrayList<>();
        boolean full = false;
        boolean diskFailed = false;
        while (reader.next()) {
            switch (reader.field()) {
                case 1 -> messages.add(message(reader.message()));
                case 2 -> stored.add(reader.fixed64());
                case 3 -> full = reader.bool();
                case 4 -> diskFailed = reader.bool();
                default -> reader.skip();
            }
        }
        if (messages.size() > MESSAGES_MAX || stored.size() > MESSAGES_MAX) {
            throw new IllegalArgumentException("it has more than " + MESSAGES_MAX + " entries");
        }
        return new ChatBatch(messages, stored, full, diskFailed);
    }

    private static ChatMessage message(ProtoReader reader) {
        long id = 0;
        long epochMs = 0;
        String text = "";
        while (reader.next()) {
            switch (reader.field()) {
                case 1 -> id = reader.fixed64();
                case 2 -> epochMs = reader.varint();
                case 3 -> text = reader.text(ChatMessage.TEXT_BYTES_MAX);
                default -> reader.skip();
            }
        }
        return ChatMessage.pending(id, false, epochMs, text);
    }
}
