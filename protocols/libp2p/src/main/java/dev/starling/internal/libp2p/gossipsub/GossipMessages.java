package dev.starling.internal.libp2p.gossipsub;

import dev.starling.core.Bytes;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import dev.starling.libp2p.GossipMessage;
import org.jspecify.annotations.Nullable;

/** Creates, encodes and decodes {@link GossipMessage}s. */
public final class GossipMessages {
    private static final int FROM = 1;
    private static final int DATA = 2;
    private static final int NUMBER = 3;
    private static final int TOPIC = 4;
    private static final int SIGNATURE = 5;
    private static final int KEY = 6;

    private GossipMessages() {}

    /**
     * Decodes a message.
     *
     * @throws IllegalArgumentException if the bytes are not a valid message
     */
    public static GossipMessage decode(Bytes encoded) {
        Bytes[] fields = new Bytes[KEY + 1];
        ProtoReader in = ProtoReader.of(encoded);
        while (in.next()) {
            if (in.field() <= KEY) {
                fields[in.field()] = in.bytes(encoded.length());
            }
        }
        Bytes topic = fields[TOPIC];
        return new GossipMessage(
                encoded,
                topic == null ? "" : topic.text(),
                fields[DATA],
                fields[FROM],
                fields[NUMBER],
                fields[SIGNATURE],
                fields[KEY]);
    }

    /** Creates a message without an author. */
    public static GossipMessage unsigned(String topic, Bytes data) {
        return new GossipMessage(
                write(Bytes.EMPTY, topic, data, null, null, Bytes.EMPTY), topic, data, null, null, null, null);
    }

    /**
     * Encodes the fields that a signature covers (pubsub/README.md, "Message Signing") between a prefix and a suffix, and copies the data
     * only once. They exclude the signature and also the key, although the specification does not mention the latter.
     */
    public static Bytes write(
            Bytes prefix,
            String topic,
            @Nullable Bytes data,
            @Nullable Bytes from,
            @Nullable Bytes number,
            Bytes suffix) {
        ProtoWriter before = new ProtoWriter();
        ProtoWriter after = new ProtoWriter();
        if (from != null) {
            before.bytes(FROM, from);
        }
        if (data != null) {
            before.bytesHeader(DATA, data.length());
        }
        if (number != null) {
            after.bytes(NUMBER, number);
        }
        after.text(TOPIC, topic);
        return Bytes.concat(prefix, before.toBytes(), data == null ? Bytes.EMPTY : data, after.toBytes(), suffix);
    }

    public static GossipMessage signed(String topic, Bytes data, Bytes from, Bytes number, Bytes signature, Bytes key) {
        Bytes proof =
                new ProtoWriter().bytes(SIGNATURE, signature).bytes(KEY, key).toBytes();
        return new GossipMessage(
                write(Bytes.EMPTY, topic, data, from, number, proof), topic, data, from, number, signature, key);
    }

    static boolean isFrom(GossipMessage message, Bytes peer) {
        Bytes from = message.from();
        return from != null && from.equals(peer);
    }
}
