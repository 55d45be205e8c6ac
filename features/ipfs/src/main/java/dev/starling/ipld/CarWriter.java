package dev.starling.ipld;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.encoding.Varint;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;

/** Writes a CAR file of version 1 with one root (ipld.io/specs/transport/car/carv1). A failed write throws {@link UncheckedIOException}. */
public final class CarWriter {
    private final OutputStream out;

    /** Writes the header. */
    public CarWriter(OutputStream out, Cid root) {
        this.out = out;
        Bytes link = Bytes.concat(Bytes.of((byte) 0), root.bytes());
        Bytes header = Bytes.concat(
                head(CborReader.MAP, 2),
                text("roots"),
                head(CborReader.ARRAY, 1),
                head(CborReader.TAG, CborReader.CID_TAG),
                head(CborReader.BYTES, link.length()),
                link,
                text("version"),
                head(CborReader.UNSIGNED, 1));
        section(Bytes.EMPTY, ByteBuffer.wrap(header.backingArray()));
    }

    /** Writes one block. */
    public void write(Cid cid, ByteBuffer block) {
        section(cid.bytes(), block);
    }

    private void section(Bytes cid, ByteBuffer data) {
        try {
            out.write(Bytes.concat(Bytes.wrap(Varint.encode((long) cid.length() + data.remaining())), cid)
                    .backingArray());
            Blocks.write(data, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static Bytes text(String ascii) {
        return Bytes.concat(head(CborReader.TEXT, ascii.length()), Bytes.utf8(ascii));
    }

    /** A CID is shorter than 256 bytes, so one byte is enough for every argument. */
    private static Bytes head(int major, int argument) {
        return argument < 24
                ? Bytes.of((byte) (major << 5 | argument))
                : Bytes.of((byte) (major << 5 | 24), (byte) argument);
    }
}
