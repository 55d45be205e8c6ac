package dev.starling.internal.ipfs.ipld;

import dev.starling.core.Bytes;
import dev.starling.encoding.Cid;
import dev.starling.internal.core.util.CborReader;
import java.nio.ByteBuffer;
import java.util.List;

/** Selects the decoder or encoder for a multicodec code. All methods are thread-safe. */
public final class Codecs {
    /** The names of the supported codecs, for messages. */
    public static final String NAMES = "raw, dag-pb, dag-cbor, dag-json, cbor and json";

    private Codecs() {}

    /** Returns whether blocks with this codec can be decoded. */
    public static boolean isSupported(long codec) {
        return codec == Cid.RAW || codec == Cid.DAG_PB || isStructured(codec);
    }

    /** Returns whether this is one of the CBOR and JSON codecs, whose blocks hold arbitrary values instead of UnixFS. */
    public static boolean isStructured(long codec) {
        return codec == Cid.DAG_CBOR || codec == Cid.DAG_JSON || codec == Cid.CBOR || codec == Cid.JSON;
    }

    /** Decodes a block with a {@linkplain #isSupported supported} codec. */
    public static Value decode(long codec, ByteBuffer block) {
        if (codec == Cid.RAW) {
            return new Value.Binary(Bytes.wrap(Blocks.copy(block)));
        } else if (codec == Cid.DAG_PB) {
            return DagPb.decodeValue(block);
        }
        return isCbor(codec)
                ? CborDecoder.decode(block, codec == Cid.DAG_CBOR)
                : JsonReader.decode(block, codec == Cid.DAG_JSON);
    }

    /**
     * Encodes a value with a {@linkplain #isStructured structured} codec.
     *
     * @throws IllegalArgumentException if the codec cannot express the value
     */
    public static Bytes encode(long codec, Value value) {
        return isCbor(codec)
                ? CborEncoder.encode(value, codec == Cid.DAG_CBOR)
                : JsonWriter.encode(value, codec == Cid.DAG_JSON);
    }

    /** Returns the links of a block with a supported codec, in the order of their appearance. */
    public static List<Link> links(long codec, ByteBuffer block) {
        if (codec == Cid.DAG_PB) {
            return DagPb.decode(block).links();
        }
        List<Cid> cids = codec == Cid.DAG_CBOR
                ? CborDecoder.linksOfItem(CborReader.definite(block))
                : codec == Cid.DAG_JSON ? JsonReader.links(block) : List.of();
        return cids.stream().map(cid -> new Link(cid, Bytes.EMPTY, 0)).toList();
    }

    private static boolean isCbor(long codec) {
        if (!isStructured(codec)) {
            throw new IllegalStateException("0x" + Long.toHexString(codec) + " is neither CBOR nor JSON");
        }
        return codec == Cid.DAG_CBOR || codec == Cid.CBOR;
    }
}
