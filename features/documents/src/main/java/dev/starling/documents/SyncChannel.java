package dev.starling.documents;

import dev.starling.core.Bytes;
import dev.starling.document.MalformedUpdate;
import dev.starling.encoding.PeerId;
import dev.starling.internal.core.crypto.Hashes;
import dev.starling.internal.documents.sync.Digest;
import dev.starling.internal.documents.wire.ByteReader;
import dev.starling.internal.documents.wire.ByteWriter;
import dev.starling.peer.Stream;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The encrypted messages of one synchronization stream. See docs/protocol/documents.md, section 4. */
final class SyncChannel {
    /** The kinds of message. Their order gives the numbers on the wire. */
    enum Kind {
        HELLO,
        QUERY_WRITTEN,
        QUERY_DELETED,
        ANSWER,
        WANT,
        NEXT,
        RESUME,
        PART,
        DATA,
        DONE,
        CUT
    }

    record Message(Kind kind, ByteReader in) {}

    /** The payload of a {@link Kind#DATA} message, which is the most that a broken connection wastes of a part. */
    static final int DATA_BYTES = 16 << 10;

    /** The limit for the first message, which is read before the peer has proved that it knows the secret. */
    private static final int FIRST_BYTES_MAX = 256;
    /** The limit for later messages. It suffices to request the updates of a million clients. */
    private static final int BYTES_MAX = 16 << 20;

    private static final Kind[] KINDS = Kind.values();

    private final Stream stream;
    private final DocumentKeys keys;
    private final RandomGenerator random;
    private final long sendTag;
    private final long receiveTag;
    private boolean authenticated;

    SyncChannel(Stream stream, PeerId local, DocumentKeys keys, RandomGenerator random) {
        this.stream = stream;
        this.keys = keys;
        this.random = random;
        sendTag = tag(local, remote());
        receiveTag = tag(remote(), local);
    }

    /** Binds a message to its direction, so that a peer without the secret can neither reflect nor forward it. */
    private static long tag(PeerId from, PeerId to) {
        return ByteBuffer.wrap(Hashes.sha256(Bytes.utf8(from + " " + to).backingArray()))
                .getLong();
    }

    PeerId remote() {
        return stream.connection().remote();
    }

    void timeout(Duration each) {
        stream.timeout(each);
    }

    void send(Kind kind, Consumer<ByteWriter> content) {
        ByteWriter out = new ByteWriter();
        writeLong(out, sendTag);
        out.u8(kind.ordinal());
        content.accept(out);
        keys.writeFrame(stream, out.toBytes(), random);
    }

    Message receive() {
        ByteReader in = new ByteReader(keys.readFrame(stream, authenticated ? BYTES_MAX : FIRST_BYTES_MAX));
        long tag = readLong(in);
        int kind = in.u8();
        if (tag != receiveTag || kind >= KINDS.length) {
            throw new MalformedUpdate("the message is of an unknown kind, or belongs to other peers");
        }
        authenticated = true;
        return new Message(KINDS[kind], in);
    }

    ByteReader receive(Kind expected) {
        Message message = receive();
        if (message.kind != expected) {
            throw new MalformedUpdate("the peer sent " + message.kind + " instead of " + expected);
        }
        return message.in;
    }

    static void writeDigest(ByteWriter out, Digest digest) {
        writeLong(out, digest.written());
        writeLong(out, digest.deleted());
        writeLong(out, digest.units());
    }

    static Digest readDigest(ByteReader in) {
        return new Digest(readLong(in), readLong(in), readLong(in));
    }

    static void writeLong(ByteWriter out, long value) {
        out.raw(ByteBuffer.allocate(Long.BYTES).putLong(value).array());
    }

    static long readLong(ByteReader in) {
        long value = 0;
        for (int i = 0; i < Long.BYTES; i++) {
            value = value << Byte.SIZE | in.u8();
        }
        return value;
    }
}
