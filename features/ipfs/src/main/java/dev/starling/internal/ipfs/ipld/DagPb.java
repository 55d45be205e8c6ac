package dev.starling.internal.ipfs.ipld;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.internal.core.encoding.ProtoReader;
import dev.starling.internal.core.encoding.ProtoWriter;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.SequencedMap;

/**
 * A node in the dag-pb codec (ipld.io/specs/codecs/dag-pb/spec).
 *
 * @param data a view into the block, which is empty if the node has no data
 */
public record DagPb(List<Link> links, ByteBuffer data) {
    private static final int DATA = 1;
    private static final int LINKS = 2;
    private static final int HASH = 1;
    private static final int NAME = 2;
    private static final int TSIZE = 3;
    private static final int CID_BYTES_MAX = 192;

    /** Decodes a block as strictly as the specification demands. Like Kubo, it accepts the data before the links, and unsorted links. */
    public static DagPb decode(ByteBuffer block) {
        List<Link> links = new ArrayList<>();
        ByteBuffer data = null;
        boolean linksClosed = false;
        ProtoReader in = ProtoReader.wrap(block);
        while (in.next()) {
            if (in.field() == DATA && data == null) {
                data = in.bytesView();
                linksClosed = !links.isEmpty();
            } else if (in.field() == LINKS && !linksClosed) {
                links.add(decodeLink(in.message()));
            } else {
                throw new IllegalArgumentException("the dag-pb node has an unknown or repeated field " + in.field());
            }
        }
        return new DagPb(links, data == null ? ByteBuffer.allocate(0) : data);
    }

    private static Link decodeLink(ProtoReader in) {
        Cid cid = null;
        Bytes name = Bytes.EMPTY;
        long dagBytes = 0;
        for (int previous = 0; in.next(); previous = in.field()) {
            if (in.field() <= previous) {
                throw new IllegalArgumentException("field " + in.field() + " of a dag-pb link is out of order");
            }
            switch (in.field()) {
                case HASH -> cid = Cid.of(in.bytes(CID_BYTES_MAX));
                case NAME -> name = in.bytes(Blocks.BYTES_MAX);
                case TSIZE -> dagBytes = in.varint();
                default -> throw new IllegalArgumentException("a dag-pb link has the unknown field " + in.field());
            }
        }
        if (cid == null) {
            throw new IllegalArgumentException("a dag-pb link has no CID");
        }
        return new Link(cid, name, dagBytes < 0 ? Long.MAX_VALUE : dagBytes);
    }

    /** Decodes a block into the form that the specification gives it in the data model, in which absent fields stay absent. */
    static Value decodeValue(ByteBuffer block) {
        DagPb node = decode(block);
        SequencedMap<Bytes, Value> fields = new LinkedHashMap<>();
        List<Value> links = new ArrayList<>();
        for (ProtoReader in = ProtoReader.wrap(block); in.next(); ) {
            if (in.field() == LINKS) {
                links.add(linkValue(in.message()));
            } else {
                in.skip();
                fields.put(Bytes.utf8("Data"), new Value.Binary(Bytes.wrap(Blocks.copy(node.data()))));
            }
        }
        fields.put(Bytes.utf8("Links"), new Value.Items(links));
        return new Value.Fields(fields);
    }

    private static Value linkValue(ProtoReader in) {
        SequencedMap<Bytes, Value> fields = new LinkedHashMap<>();
        while (in.next()) {
            switch (in.field()) {
                case HASH -> fields.put(Bytes.utf8("Hash"), new Value.Reference(Cid.of(in.bytes(CID_BYTES_MAX))));
                case NAME -> fields.put(Bytes.utf8("Name"), new Value.Text(in.bytes(Blocks.BYTES_MAX)));
                default -> fields.put(Bytes.utf8("Tsize"), new Value.Int(/* negative= */ false, in.varint()));
            }
        }
        return new Value.Fields(fields);
    }

    /** Encodes a node as Kubo does: the links come first, and each has all three fields, even an empty name. */
    public static ByteBuffer encode(List<Link> links, byte[] data) {
        ProtoWriter out = new ProtoWriter();
        for (Link link : links) {
            out.message(
                    LINKS,
                    new ProtoWriter()
                            .bytes(HASH, link.cid().bytes())
                            .bytes(NAME, link.name())
                            .varint(TSIZE, link.dagBytes()));
        }
        return ByteBuffer.wrap(out.bytes(DATA, data).toArray());
    }
}
