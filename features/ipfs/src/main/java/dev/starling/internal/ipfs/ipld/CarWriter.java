package dev.starling.internal.ipfs.ipld;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.internal.core.encoding.Varint;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/** Writes a CAR file of version 1 with one root (ipld.io/specs/transport/car/carv1). A failed write throws {@link UncheckedIOException}. */
public final class CarWriter {
    private final OutputStream out;

    /** Writes the header. */
    public CarWriter(OutputStream out, Cid root) {
        this.out = out;
        SequencedMap<Bytes, Value> fields = new LinkedHashMap<>();
        fields.put(Bytes.utf8("roots"), new Value.Items(List.of(new Value.Reference(root))));
        fields.put(Bytes.utf8("version"), new Value.Int(/* negative= */ false, 1));
        Bytes header = Codecs.encode(Cid.DAG_CBOR, new Value.Fields(fields));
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
}
