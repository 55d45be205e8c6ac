package dev.starling.spaces;

import dev.starling.core.Bytes;
import dev.starling.internal.spaces.acts.Wire;
import dev.starling.internal.spaces.feeds.Pin;
import dev.starling.peer.PeerException;
import dev.starling.peer.Stream;
import java.nio.ByteBuffer;
import java.util.List;

/** The wire format of the streams that carry files (docs/protocol/space-files.md). */
final class FileProtocol {
    static final String ID = "/starling/space-files/1.0.0";

    // The kinds of stream.
    static final int GET = 0;
    static final int LIST = 1;
    static final int OFFER = 2;
    static final int ASK = 3;

    // The responses to a request for a chunk.
    static final int CHUNK = 0;
    static final int NO_CHUNK = 1;
    static final int NO_FILE = 2;

    static final int PIN_BYTES = Wire.ID_BYTES + Long.BYTES;

    private FileProtocol() {}

    /** Opens a stream to a member, and writes its header. */
    static Stream open(SpaceDriver driver, Bytes device, int kind, Pin... subject) {
        Stream stream = driver.links.open(device, ID);
        try {
            stream.timeout(SpaceLinks.CALL_TIMEOUT);
            stream.write(Bytes.concat(Bytes.of((byte) kind), Bytes.wrap(encode(List.of(subject))))
                    .backingArray());
            return stream;
        } catch (PeerException failed) {
            stream.reset();
            throw failed;
        }
    }

    static byte[] encode(List<Pin> pins) {
        ByteBuffer encoded = ByteBuffer.allocate(pins.size() * PIN_BYTES);
        pins.forEach(pin -> encoded.put(pin.id().backingArray()).putLong(pin.size()));
        return encoded.array();
    }

    static Pin readPin(Stream stream) {
        byte[] encoded = stream.readExactly(PIN_BYTES);
        return new Pin(
                Bytes.of(encoded, 0, Wire.ID_BYTES), ByteBuffer.wrap(encoded).getLong(Wire.ID_BYTES));
    }

    static int readNumber(Stream stream) {
        return ByteBuffer.wrap(stream.readExactly(Integer.BYTES)).getInt();
    }

    static void readFully(Stream stream, byte[] into) {
        for (int filled = 0; filled < into.length; ) {
            int count = stream.read(into, filled, into.length - filled);
            if (count < 0) {
                throw new PeerException(PeerException.Code.RESET, "the stream has ended within a chunk");
            }
            filled += count;
        }
    }
}
